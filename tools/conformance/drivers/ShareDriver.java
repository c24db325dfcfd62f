import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Driver for Kafka's own share consumer. The protocol is described in ../README.md. */
public class ShareDriver {
  private static final ObjectMapper JSON = new ObjectMapper();
  private final Map<String, ConsumerRecord<String, String>> held = new HashMap<>();
  private KafkaShareConsumer<String, String> consumer;

  public static void main(String[] ignored) throws Exception {
    var driver = new ShareDriver();
    var input = new BufferedReader(new InputStreamReader(System.in));
    print(Map.of("version", ResourceBundle.getBundle("kafka.kafka-version").getString("version"), "cannot", Map.of()));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode request = JSON.readTree(line);
      try {
        print(Map.of("ok", driver.serve(request.get("verb").asText(), request.get("arguments"))));
      } catch (Exception error) {
        print(Map.of("error", Map.of("code", Errors.forException(error).code(), "message", error.toString())));
      }
    }
    System.exit(0);
  }

  private static void print(Object answer) throws Exception {
    System.out.println(JSON.writeValueAsString(answer));
  }

  private Object serve(String verb, JsonNode arguments) {
    switch (verb) {
      case "open" -> {
        var settings = new HashMap<String, Object>();
        arguments.get("settings").properties().forEach(one -> settings.put(one.getKey(), one.getValue().asText()));
        consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(arguments.get("topic").asText()));
      }
      case "poll" -> {
        return poll(Duration.ofMillis(arguments.get("timeout_ms").asLong()));
      }
      case "acknowledge" -> {
        for (JsonNode one : arguments.get("verdicts")) {
          var type = AcknowledgeType.valueOf(one.get("type").asText().toUpperCase(Locale.ROOT));
          consumer.acknowledge(held.get(one.get("partition") + " " + one.get("offset")), type);
        }
        for (var error : consumer.commitSync().values()) if (error.isPresent()) throw error.get();
      }
      case "close" -> consumer.close();
      default -> throw new IllegalArgumentException("unknown verb " + verb);
    }
    return true;
  }

  private List<Object> poll(Duration timeout) {
    var records = new ArrayList<Object>();
    for (var record : consumer.poll(timeout)) {
      held.put(record.partition() + " " + record.offset(), record);
      records.add(Map.of(
          "partition", record.partition(),
          "offset", record.offset(),
          "value", record.value(),
          "deliveryCount", record.deliveryCount().orElseThrow()));
    }
    return records;
  }
}
