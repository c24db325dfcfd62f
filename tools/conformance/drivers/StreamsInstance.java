// A Kafka Streams instance of the `conformance streams-mixed` application.
// streams-instance.mjs has the same topology. Arguments: bootstrap server, state directory, group protocol, endpoint.

import java.time.Duration;
import java.util.Base64;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.*;

public class StreamsInstance {
  static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> events = builder.stream("events");
    events
        .groupBy((customer, id) -> id.substring(id.length() - 1))
        .count(Materialized.as("digits"))
        .toStream()
        .mapValues(count -> count.toString())
        .to("digit-counts");
    events
        .groupBy((customer, id) -> customer)
        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
        .count(Materialized.with(Serdes.String(), Serdes.Long()))
        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
        .toStream()
        .map((key, count) -> KeyValue.pair(key.key() + "@" + key.window().start(), count.toString()))
        .to("closed-windows");
    events
        .groupByKey()
        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofHours(1)))
        .count(Materialized.as("sessions"))
        .toStream()
        .filter((key, count) -> count != null)
        .map((key, count) -> KeyValue.pair(key.key(), count.toString()))
        .to("session-counts");
    KStream<String, String> questions = builder.stream("questions");
    questions
        .join(
            builder.<String, String>stream("answers"),
            (question, answer) -> question + " " + answer,
            JoinWindows.ofTimeDifferenceAndGrace(Duration.ofHours(1), Duration.ofHours(1)))
        .to("dialogs");
    KTable<String, String> orders = builder.table("orders");
    orders
        .join(builder.<String, String>table("customers"), order -> order, (order, name) -> name)
        .toStream()
        .to("order-names");
    return builder.build();
  }

  public static void main(String[] args) throws Exception {
    Properties settings = new Properties();
    settings.put("application.id", "mixed");
    settings.put("bootstrap.servers", args[0]);
    settings.put("state.dir", args[1]);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("group.protocol", args[2]);
    settings.put("application.server", args[3]);
    if (args[2].equals("classic")) {
      settings.put("num.standby.replicas", "1");
      settings.put("session.timeout.ms", "15000");
      settings.put("heartbeat.interval.ms", "1000");
    }
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    Topology topology = topology();
    System.out.println("topology " + Base64.getEncoder().encodeToString(topology.describe().toString().getBytes()));
    KafkaStreams app = new KafkaStreams(topology, settings);
    app.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return null;
    });
    Runtime.getRuntime().addShutdownHook(new Thread(app::close));
    app.start();
    for (String last = ""; ; Thread.sleep(200)) {
      String tasks = app.state() != KafkaStreams.State.RUNNING ? "" : app.metadataForLocalThreads().stream()
          .flatMap(thread -> thread.activeTasks().stream())
          .map(task -> task.taskId().toString())
          .sorted()
          .collect(Collectors.joining(" "));
      var hosts = app.metadataForAllStreamsClients();
      long withStandbys = hosts.stream().filter(host -> !host.standbyStateStoreNames().isEmpty()).count();
      String report = "active " + tasks + "\nhosts " + hosts.size() + " " + withStandbys;
      if (!report.equals(last)) System.out.println(report);
      last = report;
    }
  }
}
