import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Each of `workers` applications copies the topic `input` to the topic `output` exactly once, for `seconds`. A
 * transaction has up to `recordsPerTransaction` records and their consumer offsets. A header names the application.
 */
final class TransactionLoad implements Driver.Load {
  private static final long STALL_NS = Duration.ofSeconds(60).toNanos();
  /** With the default of 1 MB for each partition, a short round would mostly fetch records that it never processes. */
  private static final int FETCH_BYTES = 16 * 1024;

  private final Arguments arguments;
  private final Events events;
  private final List<Worker> workers = new ArrayList<>();
  private long startNs, endNs;

  TransactionLoad(Arguments arguments, Events events) throws Exception {
    this.arguments = arguments;
    this.events = events;
    for (byte id = 0; id < arguments.number("workers"); id++) workers.add(new Worker(id));
    inParallel(worker -> worker::connect);
  }

  public void run() throws Exception {
    startNs = System.nanoTime();
    inParallel(worker -> worker::copy);
    endNs = System.nanoTime();
  }

  public Map<String, Number> finish() throws Exception {
    checkOutput();
    inParallel(worker -> worker::checkOffsetsAndClose);
    var figures = new HashMap<>(Samples.summarize(workers.stream().map(worker -> worker.latencies).toList()));
    figures.put("count", workers.stream().mapToInt(worker -> worker.transactionCount).sum());
    figures.put("seconds", (endNs - startNs) / 1e9);
    return figures;
  }

  private void inParallel(Function<Worker, Driver.Task> step) throws InterruptedException {
    for (Thread thread : workers.stream().map(step).map(Driver::start).toList()) thread.join();
  }

  /** Requires that the committed output has each record that an application has read, once, and no other record. */
  private void checkOutput() {
    String output = arguments.string("output");
    try (var consumer = arguments.openConsumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 20))) {
      var partitions = consumer.partitionsFor(output).stream().map(one -> new TopicPartition(output, one.partition())).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long deadlineNs = System.nanoTime() + STALL_NS;
      int missingCount = workers.stream().mapToInt(worker -> worker.copied.cardinality()).sum();
      // The second condition finds a duplicate after the last expected record.
      while (missingCount > 0 || partitions.stream().anyMatch(one -> consumer.currentLag(one).orElse(1) > 0)) {
        if (System.nanoTime() > deadlineNs) throw new IllegalStateException(missingCount + " committed records are missing");
        for (var record : consumer.poll(Duration.ofMillis(20))) {
          BitSet copied = workers.get(record.headers().lastHeader("application").value()[0]).copied;
          int sequence = events.check(record);
          if (!copied.get(sequence)) throw new IllegalStateException("record " + sequence + " is in the output too often");
          copied.clear(sequence);
          missingCount--;
        }
      }
    }
  }

  private final class Worker {
    final byte[] id;
    final BitSet copied = new BitSet();
    final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    final Samples latencies = new Samples();
    KafkaConsumer<byte[], byte[]> consumer;
    KafkaProducer<byte[], byte[]> producer;
    int transactionCount;

    Worker(byte id) {
      this.id = new byte[] {id};
    }

    void connect() {
      producer = arguments.openProducer(arguments.string("output"), Map.of("transactional.id", Arguments.newId()));
      producer.initTransactions();
      int recordCount = (int) arguments.number("recordsPerTransaction");
      consumer = arguments.joinNewGroup(
          arguments.string("input"),
          Map.of("isolation.level", "read_committed", "enable.auto.commit", false, "max.poll.records", recordCount,
              "max.partition.fetch.bytes", FETCH_BYTES));
      // The first transactions open the connections, so they are not measured.
      for (int count = 0; count < 2; count++) copyOnce();
    }

    void copy() {
      for (long stopNs = startNs + (long) (arguments.number("seconds") * 1e9); System.nanoTime() < stopNs; ) {
        latencies.add(copyOnce() / 1000);
        transactionCount++;
      }
    }

    /** Runs one transaction, and returns its duration in nanoseconds. */
    long copyOnce() {
      var records = consumer.poll(Duration.ofNanos(STALL_NS));
      if (records.isEmpty()) throw new IllegalStateException("the input ended after " + copied.cardinality() + " records");
      long beginNs = System.nanoTime();
      producer.beginTransaction();
      for (var record : records) {
        int sequence = events.check(record);
        if (copied.get(sequence)) throw new IllegalStateException("record " + sequence + " arrived twice");
        copied.set(sequence);
        var copy = new ProducerRecord<>(arguments.string("output"), record.key(), record.value());
        copy.headers().add("application", id);
        producer.send(copy);
      }
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
      committed.putAll(records.nextOffsets());
      return System.nanoTime() - beginNs;
    }

    void checkOffsetsAndClose() {
      var stored = consumer.committed(committed.keySet());
      if (!stored.equals(committed)) throw new IllegalStateException("the group has " + stored + ", not " + committed);
      producer.close();
      consumer.close();
    }
  }
}
