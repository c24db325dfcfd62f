import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The arguments of a load. Those that start with `client.` are the connection settings of its clients. All other client
 * settings keep their defaults, unless a load passes them here.
 */
record Arguments(Properties properties) {
  /** The ACLs allow only groups and transactional IDs with this prefix. */
  static String newId() {
    return "bench-" + UUID.randomUUID();
  }

  String string(String name) {
    return properties.getProperty(name);
  }

  double number(String name) {
    return Double.parseDouble(properties.getProperty(name, "0"));
  }

  KafkaProducer<byte[], byte[]> openProducer(String topic, Map<String, Object> settings) {
    var producer = new KafkaProducer<>(withConnection(settings), new ByteArraySerializer(), new ByteArraySerializer());
    producer.partitionsFor(topic);
    return producer;
  }

  KafkaConsumer<byte[], byte[]> openConsumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(withConnection(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Opens the only member of a new group, and waits until it can read the topic from its start. */
  KafkaConsumer<byte[], byte[]> joinNewGroup(String topic, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("group.id", newId());
    all.putIfAbsent("auto.offset.reset", "earliest");
    var consumer = openConsumer(all);
    consumer.subscribe(List.of(topic), new PauseOnAssignment(consumer));
    long deadlineNs = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (consumer.assignment().isEmpty()) {
      if (System.nanoTime() > deadlineNs) throw new IllegalStateException("no partition of " + topic + " was assigned");
      consumer.poll(Duration.ofMillis(20));
    }
    consumer.assignment().forEach(consumer::position);
    consumer.resume(consumer.assignment());
    return consumer;
  }

  private Map<String, Object> withConnection(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith("client.")) all.put(name.substring("client.".length()), properties.get(name));
    }
    return all;
  }

  /** Keeps a consumer from reading before the measurement starts. */
  private record PauseOnAssignment(KafkaConsumer<?, ?> consumer) implements ConsumerRebalanceListener {
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      consumer.pause(partitions);
    }

    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  }
}
