import java.io.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/**
 * The applications of a shop that moves to another cluster: an idempotent and a transactional producer, a consumer, and
 * an exactly-once Streams application that counts the orders.
 *
 * Arguments: a file with client settings, a prefix that makes the values unique, and the state directory.
 * The input lines "producers" and "consumers" stop those. It prints "sent VALUE", "read VALUE" and "stopped NAME".
 */
public class LinkApplications {
  static final Properties shared = new Properties();
  static volatile boolean isProducing = true;
  static volatile boolean isConsuming = true;

  interface Task {
    void run() throws Exception;
  }

  public static void main(String[] args) throws Exception {
    shared.load(new FileReader(args[0]));
    List<Thread> producers = List.of(start(() -> order(args[1])), start(() -> pay(args[1])));
    Thread consumer = start(LinkApplications::bill);
    KafkaStreams streams = count(args[2]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    while (isProducing || isConsuming) {
      String line = input.readLine();
      if (line == null) System.exit(1);
      if (line.equals("producers")) {
        isProducing = false;
        for (Thread producer : producers) producer.join();
      } else {
        isConsuming = false;
        consumer.join();
        streams.close();
      }
      System.out.println("stopped " + line);
    }
  }

  static void order(String prefix) throws Exception {
    try (var producer = producer("compression.type", "lz4")) {
      for (int n = 0; isProducing; n++) {
        var record = new ProducerRecord<>("orders", n % 7 == 0 ? null : "customer-" + n % 50, "order-" + prefix + n);
        record.headers().add("trace", new byte[] {(byte) n}).add("empty", null);
        producer.send(record, (metadata, error) -> {
          if (error != null) fail(error);
          System.out.println("sent " + record.value());
        });
        if (n % 20 == 0) Thread.sleep(40);
      }
    }
  }

  static void pay(String prefix) throws Exception {
    try (var producer = producer("transactional.id", "payments", "compression.type", "zstd")) {
      producer.initTransactions();
      for (int n = 0; isProducing; n++) {
        var values = List.of("debit-" + prefix + n, "credit-" + prefix + n);
        producer.beginTransaction();
        for (String value : values) producer.send(new ProducerRecord<>("payments", value, value));
        producer.flush();
        if (n % 3 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          for (String value : values) System.out.println("sent " + value);
        }
        Thread.sleep(100);
      }
    }
  }

  static void bill() {
    var settings = with("group.id", "billing", "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders", "payments"));
      while (isConsuming) {
        for (var record : consumer.poll(Duration.ofMillis(200))) System.out.println("read " + record.value());
      }
      consumer.commitSync();
    }
  }

  static KafkaStreams count(String stateDirectory) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
        .groupBy((key, value) -> String.valueOf(key), Grouped.with("customers", Serdes.String(), Serdes.String()))
        .count(Materialized.as("counts"))
        .toStream()
        .mapValues(total -> total.toString())
        .to("totals", Produced.with(Serdes.String(), Serdes.String()));
    KafkaStreams streams = new KafkaStreams(builder.build(), with(
        "application.id", "totals", "processing.guarantee", "exactly_once_v2", "state.dir", stateDirectory,
        "commit.interval.ms", "500", "producer.transaction.timeout.ms", "60000",
        // As the migration guide advises: a purge that overtakes the link fails the repartition topic.
        "repartition.purge.interval.ms", "604800000"));
    streams.setUncaughtExceptionHandler(error -> {
      fail(error);
      return null;
    });
    streams.start();
    return streams;
  }

  static KafkaProducer<String, String> producer(String... pairs) {
    return new KafkaProducer<>(with(pairs), new StringSerializer(), new StringSerializer());
  }

  static Properties with(String... pairs) {
    Properties settings = new Properties();
    settings.putAll(shared);
    for (int i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
    return settings;
  }

  static Thread start(Task task) {
    Thread thread = new Thread(() -> {
      try {
        task.run();
      } catch (Exception error) {
        fail(error);
      }
    });
    thread.start();
    return thread;
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
