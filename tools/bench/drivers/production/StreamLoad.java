import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * One producer writes to `topic`, and one consumer reads the records as they arrive. The producer sends `rate`
 * records a second, or as many as it can if the rate is 0. It stops after `seconds`, or after `records`.
 */
final class StreamLoad implements Driver.Load {
  private static final long STALL_NS = Duration.ofSeconds(60).toNanos();

  private final Arguments arguments;
  private final Events events;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Samples latencies = new Samples();
  private final double rate;
  private volatile int sentCount = Integer.MAX_VALUE;
  private long startNs, lastRecordNs;

  StreamLoad(Arguments arguments, Events events) {
    this.arguments = arguments;
    this.events = events;
    rate = arguments.number("rate");
    producer = arguments.openProducer(arguments.string("topic"), Map.of());
    consumer = arguments.joinNewGroup(arguments.string("topic"), Map.of("auto.offset.reset", "latest"));
  }

  public void run() throws Exception {
    startNs = lastRecordNs = System.nanoTime();
    Thread consuming = Driver.start(this::consume);
    sentCount = produce();
    producer.flush();
    consuming.join();
  }

  public Map<String, Number> finish() {
    producer.close();
    consumer.close();
    var figures = new HashMap<>(Samples.summarize(List.of(latencies)));
    figures.put("count", sentCount);
    figures.put("seconds", (lastRecordNs - startNs) / 1e9);
    return figures;
  }

  private int produce() {
    String topic = arguments.string("topic");
    double seconds = arguments.number("seconds"), records = arguments.number("records");
    Callback failOnError = (metadata, error) -> {
      if (error != null) Driver.fail(error);
    };
    for (int sequence = 0; ; sequence++) {
      long elapsedNs = System.nanoTime() - startNs;
      if (seconds > 0 ? elapsedNs > seconds * 1e9 : sequence == records) return sequence;
      // Latency counts from the time at which a record is due, so that a producer that is held up cannot hide the delay.
      long dueNs = rate > 0 ? (long) (sequence * 1e9 / rate) : elapsedNs;
      // Sleeping for less than a millisecond would cost more CPU time than sending the records.
      while (System.nanoTime() - startNs < dueNs) LockSupport.parkNanos(1_000_000);
      producer.send(events.build(topic, sequence, dueNs / 1000), failOnError);
    }
  }

  /** Requires every record exactly once, and the records of a partition in the order in which they were sent. */
  private void consume() {
    BitSet seen = new BitSet();
    int[] lowestNext = new int[consumer.assignment().size()];
    for (int count = 0; count < sentCount; ) {
      var records = consumer.poll(Duration.ofMillis(100));
      long nowNs = System.nanoTime();
      if (!records.isEmpty()) lastRecordNs = nowNs;
      if (nowNs - lastRecordNs > STALL_NS) throw new IllegalStateException("no record arrived after the first " + count);
      for (var record : records) {
        int sequence = events.check(record);
        if (seen.get(sequence) || sequence < lowestNext[record.partition()]) {
          throw new IllegalStateException("record " + sequence + " arrived twice or out of order");
        }
        seen.set(sequence);
        lowestNext[record.partition()] = sequence + 1;
        if (rate > 0) latencies.add((nowNs - startNs) / 1000 - Events.readSentMicros(record.value()));
        count++;
      }
    }
    if (seen.nextClearBit(0) != sentCount) throw new IllegalStateException("record " + seen.nextClearBit(0) + " is missing");
  }
}
