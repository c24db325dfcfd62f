// Runs one row of `bench streams` on Kafka Streams. streams.mjs does the same work and takes the same arguments.

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.StateRestoreListener;

public class StreamsBench {
  static final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  static long total, warmUp, count, startNs, startCpuNs;

  static void begin() {
    if (startNs != 0 || count < warmUp) return;
    System.out.println("warm");
    startNs = System.nanoTime();
    startCpuNs = system.getProcessCpuTime();
  }

  static void counted(long more) {
    begin();
    count += more;
    if (count != total) return;
    System.out.println("done " + (System.nanoTime() - startNs) / 1e9 + " " + (system.getProcessCpuTime() - startCpuNs) / 1e9);
  }

  static String call(String value) {
    try {
      Thread.sleep(20);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
    return value;
  }

  public static void main(String[] args) {
    String work = args[0], output = args[4] + "-out";
    total = Long.parseLong(args[5]);
    warmUp = Long.parseLong(args[7]);
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> input =
        builder.<String, String>stream(work.equals("table") ? "keys" : work.equals("call") ? "calls" : "records").peek((key, value) -> counted(1));
    switch (work) {
      case "map" -> input.mapValues(value -> value.toUpperCase()).filter((key, value) -> !value.endsWith("0")).to(output);
      case "count" -> input.groupByKey().count().toStream().to(output, Produced.valueSerde(Serdes.Long()));
      case "window" -> input
          .groupByKey()
          .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
          .count()
          .toStream((key, value) -> key.key())
          .to(output, Produced.valueSerde(Serdes.Long()));
      case "join" -> input
          .join(builder.<String, String>table("table"), (value, other) -> value.substring(50) + other.substring(50))
          .to(output);
      case "call" -> input.mapValues(StreamsBench::call).to(output);
      default -> input.toTable(Materialized.as("keys"));
    }
    Properties settings = new Properties();
    settings.put("processing.guarantee", args[1]);
    settings.put("bootstrap.servers", args[2]);
    settings.put("state.dir", args[3]);
    settings.put("application.id", args[4]);
    settings.put("commit.interval.ms", args[6]);
    settings.put("internal.leave.group.on.close", "true");
    settings.put("session.timeout.ms", "15000");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    KafkaStreams app = new KafkaStreams(builder.build(), settings);
    app.setGlobalStateRestoreListener(new StateRestoreListener() {
      public void onRestoreStart(TopicPartition partition, String store, long start, long end) {
        if (end > start) begin();
      }

      public void onBatchRestored(TopicPartition partition, String store, long end, long restored) {
        counted(restored);
      }

      public void onRestoreEnd(TopicPartition partition, String store, long restored) {}
    });
    app.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return null;
    });
    Runtime.getRuntime().addShutdownHook(new Thread(app::close));
    app.start();
  }
}
