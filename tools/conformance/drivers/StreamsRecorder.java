import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import java.util.function.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.*;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.*;

/**
 * Reads one program per line, runs it in Kafka's TopologyTestDriver, and prints one recording per line.
 * The formats are the types in src/streams/recorded.ts. The only argument is the state directory.
 */
@SuppressWarnings({"rawtypes", "unchecked", "deprecation"})
public class StreamsRecorder {
  static final ObjectMapper JSON = new ObjectMapper();
  static final HexFormat HEX = HexFormat.of();

  public static void main(String[] args) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    long count = 0;
    for (String line; (line = lines.readLine()) != null; ) {
      System.out.println(JSON.writeValueAsString(record(JSON.readTree(line), args[0] + "/" + count++)));
    }
  }

  static ObjectNode record(JsonNode job, String stateDir) {
    ObjectNode result = JSON.createObjectNode().putNull("describe");
    result.putArray("output");
    result.putArray("internal");
    Properties config = new Properties();
    job.get("config").properties().forEach(entry -> config.put(entry.getKey(), setting(entry.getValue().asText())));
    config.remove("configToBuilder");
    config.put("bootstrap.servers", "unused:1");
    config.put("state.dir", stateDir);
    String at = "build";
    int step = 0;
    Run run = null;
    try {
      Topology topology = new Program(config).build(job.get("program"));
      result.put("describe", topology.describe().toString());
      at = "start";
      run = new Run(new TopologyTestDriver(topology, config, Instant.EPOCH), result);
      at = "input";
      for (; step < job.get("input").size(); step++) run.play(job.get("input").get(step), step);
    } catch (Exception error) {
      Throwable root = error;
      while (root.getCause() != null) root = root.getCause();
      result.putObject("error").put("at", at).put("step", step).put("message", root + " at " + root.getStackTrace()[0]);
      if (run != null) run.takeWritten(step);
    }
    try {
      if (run != null) run.driver.close();
    } catch (RuntimeException error) {
      // A task that has failed may fail again when it closes.
      if (!result.has("error")) result.put("closeError", error.toString());
    }
    return result;
  }

  static String setting(String value) {
    return switch (value) {
      case "string" -> Serdes.StringSerde.class.getName();
      case "inMemoryDslStoreSuppliers" -> BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class.getName();
      default -> value;
    };
  }

  /** Drives the task of the test driver directly, because its public methods commit after every record. */
  static class Run {
    final TopologyTestDriver driver;
    final ObjectNode result;
    final StreamTask task;
    final MockProducer<byte[], byte[]> producer;
    final Map<String, TopicPartition> inputs;
    final Method enqueue;
    int written = 0;

    Run(TopologyTestDriver driver, ObjectNode result) throws Exception {
      this.driver = driver;
      this.result = result;
      task = field("task");
      producer = field("producer");
      inputs = field("partitionsByInputTopic");
      enqueue = TopologyTestDriver.class.getDeclaredMethod(
          "enqueueTaskRecord", String.class, TopicPartition.class, long.class, byte[].class, byte[].class, Headers.class);
      enqueue.setAccessible(true);
      ObjectNode stores = result.putObject("stores");
      driver.getAllStateStores().forEach((name, store) -> stores.putObject(name));
    }

    <T> T field(String name) throws Exception {
      Field field = TopologyTestDriver.class.getDeclaredField(name);
      field.setAccessible(true);
      return (T) field.get(driver);
    }

    /** An entry without a topic is a commit. The test driver cannot restart, so a restart is a commit too. */
    void play(JsonNode input, int step) throws Exception {
      boolean commits = input.path("commit").asBoolean(true);
      if (input.has("topic")) {
        String topic = input.get("topic").asText();
        Headers headers = new RecordHeaders();
        for (JsonNode header : input.get("headers")) headers.add(header.get(0).asText(), bytes(header.get(1)));
        byte[] key = bytes(input.get("keyHex")), value = bytes(input.get("valueHex"));
        long time = input.get("timestamp").asLong();
        if (!inputs.containsKey(topic)) {
          driver.createInputTopic(topic, new ByteArraySerializer(), new ByteArraySerializer())
              .pipeInput(new org.apache.kafka.streams.test.TestRecord<>(key, value, headers, time));
          return;
        }
        enqueue.invoke(driver, topic, inputs.get(topic), time, key, value, headers);
      } else {
        task.prepareCommit(true);
        feedBack(step);
      }
      task.updateLags();
      while (task.hasRecordsQueued() && task.isProcessable(0)) {
        task.process(0);
        task.maybePunctuateStreamTime();
        if (commits) task.prepareCommit(true);
        feedBack(step);
      }
    }

    void feedBack(int step) throws Exception {
      for (var record : takeWritten(step)) {
        TopicPartition input = inputs.get(record.topic());
        if (input == null) continue;
        // A broker hands each reader its own copy of the headers.
        Headers headers = new RecordHeaders(record.headers().toArray());
        enqueue.invoke(driver, record.topic(), input, record.timestamp(), record.key(), record.value(), headers);
      }
    }

    List<ProducerRecord<byte[], byte[]>> takeWritten(int step) {
      var records = producer.history();
      producer.clear();
      for (var record : records) {
        ObjectNode one = ((ArrayNode) result.get(record.topic().startsWith("app-") ? "internal" : "output")).addObject();
        one.put("step", step).put("n", written++).put("topic", record.topic()).put("partition", record.partition());
        one.put("keyHex", hex(record.key())).put("valueHex", hex(record.value())).put("timestamp", record.timestamp());
        ArrayNode headers = one.putArray("headers");
        for (Header header : record.headers()) headers.addArray().add(header.key()).add(hex(header.value()));
      }
      return records;
    }
  }

  static byte[] bytes(JsonNode hex) {
    return hex.isNull() ? null : HEX.parseHex(hex.asText());
  }

  static String hex(byte[] bytes) {
    return bytes == null ? null : HEX.formatHex(bytes);
  }

  /** Makes the calls of a program. The counterpart is src/streams/program.ts. */
  static class Program {
    final Properties config;
    final StreamsBuilder builder;
    final Map<String, Object> results = new HashMap<>();

    Program(Properties config) {
      this.config = config;
      builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(config)));
    }

    Topology build(JsonNode steps) {
      for (JsonNode step : steps) results.put(step.path("as").asText(), call(step, results.get(step.path("on").asText())));
      return builder.build(config);
    }

    Object call(JsonNode step, Object on) {
      String op = step.get("op").asText();
      return switch (op) {
        case "stream" -> builder.stream(step.get("topic").asText());
        case "table" -> step.has("store")
            ? builder.table(step.get("topic").asText(), store(step)) : builder.table(step.get("topic").asText());
        case "globalTable" -> builder.globalTable(step.get("topic").asText(), store(step));
        case "windowedBy" -> windowed(step, on);
        case "emitStrategy" -> on instanceof TimeWindowedKStream windowed
            ? windowed.emitStrategy(EmitStrategy.onWindowClose())
            : ((SessionWindowedKStream) on).emitStrategy(EmitStrategy.onWindowClose());
        case "cogroup" -> on instanceof CogroupedKStream cogrouped
            ? cogrouped.cogroup((KGroupedStream) results.get(step.get("group").asText()), aggregator(step, "adder"))
            : ((KGroupedStream) on).cogroup(aggregator(step, "adder"));
        case "count", "reduce", "aggregate" -> aggregate(op, step, on);
        default -> on instanceof KTable table ? onTable(op, step, table) : onStream(op, step, (KStream) on);
      };
    }

    Object onStream(String op, JsonNode step, KStream<Object, Object> stream) {
      BiFunction<Object, Object, Object> fn = step.has("fn") ? mapper(step, "fn") : null;
      Grouped grouped = Grouped.with(Serdes.String(), Serdes.String());
      switch (op) {
        case "filter": return stream.filter((k, v) -> (Boolean) fn.apply(k, v));
        case "filterNot": return stream.filterNot((k, v) -> (Boolean) fn.apply(k, v));
        case "mapValues": return stream.mapValues((k, v) -> fn.apply(k, v));
        case "flatMapValues": return stream.flatMapValues((k, v) -> (Iterable) fn.apply(k, v));
        case "selectKey": return stream.selectKey(fn::apply);
        case "map": return stream.map((k, v) -> (KeyValue) fn.apply(k, v));
        case "flatMap": return stream.flatMap((k, v) -> (Iterable) fn.apply(k, v));
        case "merge": return stream.merge((KStream) results.get(step.get("other").asText()));
        case "repartition": return stream.repartition();
        case "toTable": return step.has("store") ? stream.toTable(store(step)) : stream.toTable();
        case "groupByKey": return stream.groupByKey(grouped);
        case "groupBy": return stream.groupBy(fn::apply, grouped);
        case "process": return stream.process(processor(step));
        case "to":
          stream.to(step.get("topic").asText());
          return null;
        default: return joinStream(op, step, stream);
      }
    }

    Object joinStream(String op, JsonNode step, KStream<Object, Object> stream) {
      Object other = results.get(step.get("other").asText());
      ValueJoiner<Object, Object, Object> joiner = joiner(step);
      boolean isInner = op.equals("join");
      if (other instanceof GlobalKTable global) {
        KeyValueMapper by = mapper(step, "by")::apply;
        return isInner ? stream.join(global, by, joiner) : stream.leftJoin(global, by, joiner);
      }
      if (other instanceof KTable table) {
        Joined joined = Joined.with(null, null, null);
        if (step.has("joined")) joined = joined.withGracePeriod(ms(step.get("joined"), "graceMs"));
        return isInner ? stream.join(table, joiner, joined) : stream.leftJoin(table, joiner, joined);
      }
      JsonNode spec = step.get("windows");
      JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(ms(spec, "sizeMs"), ms(spec, "graceMs"));
      if (spec.has("beforeMs")) windows = windows.before(ms(spec, "beforeMs"));
      if (spec.has("afterMs")) windows = windows.after(ms(spec, "afterMs"));
      KStream right = (KStream) other;
      if (isInner) return stream.join(right, joiner, windows);
      return op.equals("leftJoin") ? stream.leftJoin(right, joiner, windows) : stream.outerJoin(right, joiner, windows);
    }

    Object onTable(String op, JsonNode step, KTable<Object, Object> table) {
      BiFunction<Object, Object, Object> fn = step.has("fn") ? mapper(step, "fn") : null;
      org.apache.kafka.streams.kstream.Predicate test = (k, v) -> (Boolean) fn.apply(k, v);
      ValueMapperWithKey map = (k, v) -> fn.apply(k, v);
      boolean isStored = step.has("store");
      switch (op) {
        case "filter": return isStored ? table.filter(test, store(step)) : table.filter(test);
        case "filterNot": return isStored ? table.filterNot(test, store(step)) : table.filterNot(test);
        case "mapValues": return isStored ? table.mapValues(map, store(step)) : table.mapValues(map);
        case "toStream": return fn == null ? table.toStream() : table.toStream(fn::apply);
        case "suppress": return table.suppress(suppressed(step));
        case "groupBy": return table.groupBy(
            (k, v) -> fn.apply(k, v) instanceof KeyValue pair ? pair : KeyValue.pair(fn.apply(k, v), v),
            (Grouped) Grouped.with(Serdes.String(), Serdes.String()));
        default: return joinTable(op, step, table);
      }
    }

    Object joinTable(String op, JsonNode step, KTable table) {
      KTable other = (KTable) results.get(step.get("other").asText());
      ValueJoiner joiner = joiner(step);
      boolean isStored = step.has("store");
      if (step.has("foreignKey")) {
        Function key = value -> mapper(step, "foreignKey").apply(null, value);
        if (op.equals("join")) return isStored ? table.join(other, key, joiner, store(step)) : table.join(other, key, joiner);
        return isStored ? table.leftJoin(other, key, joiner, store(step)) : table.leftJoin(other, key, joiner);
      }
      return switch (op) {
        case "join" -> isStored ? table.join(other, joiner, store(step)) : table.join(other, joiner);
        case "leftJoin" -> isStored ? table.leftJoin(other, joiner, store(step)) : table.leftJoin(other, joiner);
        case "outerJoin" -> isStored ? table.outerJoin(other, joiner, store(step)) : table.outerJoin(other, joiner);
        default -> throw new IllegalArgumentException("unknown step " + op);
      };
    }

    Object windowed(JsonNode step, Object on) {
      Duration grace = ms(step, "graceMs");
      KGroupedStream grouped = on instanceof KGroupedStream one ? one : null;
      CogroupedKStream cogrouped = on instanceof CogroupedKStream one ? one : null;
      if (step.has("gapMs")) {
        var windows = SessionWindows.ofInactivityGapAndGrace(ms(step, "gapMs"), grace);
        return grouped != null ? grouped.windowedBy(windows) : cogrouped.windowedBy(windows);
      }
      if (step.has("differenceMs")) {
        var windows = SlidingWindows.ofTimeDifferenceAndGrace(ms(step, "differenceMs"), grace);
        return grouped != null ? grouped.windowedBy(windows) : cogrouped.windowedBy(windows);
      }
      var windows = TimeWindows.ofSizeAndGrace(ms(step, "sizeMs"), grace);
      if (step.has("advanceMs")) windows = windows.advanceBy(ms(step, "advanceMs"));
      return grouped != null ? grouped.windowedBy(windows) : cogrouped.windowedBy(windows);
    }

    Object aggregate(String op, JsonNode step, Object on) {
      Materialized store = store(step);
      Initializer begin = () -> ".";
      Merger merge = (k, a, b) -> "(" + a + "&" + b + ")";
      Reducer reduce = reducer(step, step.has("fn") ? "fn" : "adder");
      Aggregator add = aggregator(step, "adder");
      boolean counts = op.equals("count"), reduces = op.equals("reduce");
      if (on instanceof KGroupedStream s) return counts ? s.count(store) : reduces ? s.reduce(reduce, store) : s.aggregate(begin, add, store);
      if (on instanceof TimeWindowedKStream s) return counts ? s.count(store) : reduces ? s.reduce(reduce, store) : s.aggregate(begin, add, store);
      if (on instanceof SessionWindowedKStream s) return counts ? s.count(store) : reduces ? s.reduce(reduce, store) : s.aggregate(begin, add, merge, store);
      if (on instanceof CogroupedKStream s) return s.aggregate(begin, store);
      if (on instanceof TimeWindowedCogroupedKStream s) return s.aggregate(begin, store);
      if (on instanceof SessionWindowedCogroupedKStream s) return s.aggregate(begin, merge, store);
      KGroupedTable table = (KGroupedTable) on;
      if (counts) return table.count(store);
      return reduces
          ? table.reduce(reduce, reducer(step, "subtractor"), store)
          : table.aggregate(begin, add, aggregator(step, "subtractor"), store);
    }
  }

  static Duration ms(JsonNode node, String name) {
    return Duration.ofMillis(node.path(name).asLong());
  }

  static Materialized store(JsonNode step) {
    JsonNode spec = step.get("store"), supplier = spec.get("supplier");
    if (supplier != null) {
      return Materialized.as(Stores.persistentVersionedKeyValueStore(supplier.get("name").asText(), ms(supplier, "historyMs")));
    }
    Materialized store = spec.has("name") ? Materialized.as(spec.get("name").asText()) : Materialized.with(null, null);
    if (spec.has("key")) store.withKeySerde(Serdes.String());
    if (spec.has("value")) store.withValueSerde(Serdes.String());
    if (!spec.path("caching").asBoolean(true)) store.withCachingDisabled();
    return spec.has("retentionMs") ? store.withRetention(ms(spec, "retentionMs")) : store;
  }

  static Suppressed suppressed(JsonNode step) {
    if (!step.has("limitMs")) return Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
    JsonNode max = step.get("buffer").get("maxRecords");
    return Suppressed.untilTimeLimit(ms(step, "limitMs"),
        max == null ? Suppressed.BufferConfig.unbounded() : Suppressed.BufferConfig.maxRecords(max.asLong()).emitEarlyWhenFull());
  }

  static List<String> words(Object value) {
    return value == null ? List.of() : List.of(((String) value).split(" "));
  }

  /** The counterpart of these functions is src/streams/functions.ts. */
  static BiFunction<Object, Object, Object> mapper(JsonNode step, String option) {
    return switch (step.get(option).asText()) {
      case "upper" -> (k, v) -> v == null ? null : ((String) v).toUpperCase(Locale.ROOT);
      case "text" -> (k, v) -> String.valueOf(v);
      case "wrap" -> (k, v) -> "[" + v + "]";
      case "key" -> (k, v) -> k;
      case "firstWord" -> (k, v) -> v == null ? null : words(v).get(0);
      case "secondWord" -> (k, v) -> words(v).size() < 2 ? null : words(v).get(1);
      case "firstLetter" -> (k, v) -> v == null || v.equals("") ? null : ((String) v).substring(0, 1);
      case "keyAndValue" -> (k, v) -> k + ":" + v;
      case "nullIfDel" -> (k, v) -> "del".equals(v) ? null : v;
      case "windowKey" -> (k, v) -> {
        Windowed key = (Windowed) k;
        return key.key() + "@" + key.window().start() + "-" + key.window().end();
      };
      case "swap" -> (k, v) -> KeyValue.pair(v, k);
      case "words" -> (k, v) -> words(v);
      case "wordPairs" -> (k, v) -> words(v).stream().map(word -> KeyValue.pair(word, k)).toList();
      case "longerThan3" -> (k, v) -> v != null && ((String) v).length() > 3;
      case "startsWithA" -> (k, v) -> v != null && ((String) v).startsWith("a");
      case "notNull" -> (k, v) -> v != null;
      default -> throw new IllegalArgumentException("unknown function " + step.get(option));
    };
  }

  static Reducer reducer(JsonNode step, String option) {
    String name = step.path(option).asText();
    return (a, b) -> switch (name) {
      case "last" -> b;
      case "minus" -> a + "-" + b;
      default -> name.equals("toNullOnDel") && "del".equals(b) ? null : a + "+" + b;
    };
  }

  static Aggregator aggregator(JsonNode step, String option) {
    String name = step.path(option).asText();
    return (k, v, sum) -> name.equals("appendOrNull") && "del".equals(v) ? null : sum + (name.equals("remove") ? "-" : "+") + v;
  }

  static ValueJoiner<Object, Object, Object> joiner(JsonNode step) {
    boolean deletes = step.path("joiner").asText().equals("nullOnDel");
    return (left, right) -> deletes && ("del".equals(left) || "del".equals(right)) ? null : left + "/" + right;
  }

  static StoreBuilder storeBuilder(JsonNode spec) {
    String name = spec.get("name").asText();
    boolean isInMemory = spec.get("kind").asText().startsWith("inMemory");
    Duration retention = ms(spec, "retentionMs"), size = ms(spec, "windowMs");
    boolean hasDuplicates = spec.path("retainDuplicates").asBoolean();
    Serde<String> text = Serdes.String();
    StoreBuilder builder = switch (spec.get("builder").asText()) {
      case "keyValue" -> Stores.keyValueStoreBuilder(
          isInMemory ? Stores.inMemoryKeyValueStore(name) : Stores.persistentKeyValueStore(name), text, text);
      case "timestampedKeyValueWithHeaders" -> Stores.timestampedKeyValueStoreWithHeadersBuilder(
          isInMemory ? Stores.inMemoryKeyValueStore(name) : Stores.persistentTimestampedKeyValueStoreWithHeaders(name), text, text);
      case "window" -> Stores.windowStoreBuilder(isInMemory
          ? Stores.inMemoryWindowStore(name, retention, size, hasDuplicates)
          : Stores.persistentWindowStore(name, retention, size, hasDuplicates), text, text);
      case "session" -> Stores.sessionStoreBuilder(
          isInMemory ? Stores.inMemorySessionStore(name, retention) : Stores.persistentSessionStore(name, retention), text, text);
      default -> throw new IllegalArgumentException("unknown store builder " + spec.get("builder"));
    };
    return spec.path("caching").asBoolean() ? builder.withCachingEnabled() : builder;
  }

  static ProcessorSupplier<Object, Object, Object, Object> processor(JsonNode step) {
    Set<StoreBuilder<?>> stores = new HashSet<>();
    for (JsonNode spec : step.path("ownStores")) stores.add(storeBuilder(spec));
    return new ProcessorSupplier<>() {
      public Set<StoreBuilder<?>> stores() {
        return stores;
      }

      public Processor<Object, Object, Object, Object> get() {
        return new ContextualProcessor<>() {
          public void process(Record<Object, Object> record) {
            runProcessor(step, context(), record);
          }
        };
      }
    };
  }

  /** The counterpart is src/streams/processors.ts. */
  static void runProcessor(JsonNode step, ProcessorContext<Object, Object> context, Record<Object, Object> record) {
    Object key = record.key(), value = record.value();
    long time = record.timestamp();
    Object store = step.has("use") ? context.getStateStore(step.get("use").asText()) : null;
    StringBuilder found = new StringBuilder();
    switch (step.get("processor").asText()) {
      case "twice" -> {
        context.forward(record);
        context.forward(record.withTimestamp(time + 1).withValue(value + "!"));
        return;
      }
      case "addHeader" -> {
        Headers headers = new RecordHeaders(record.headers().toArray());
        context.forward(record.withHeaders(headers.add("seen", String.valueOf(value).getBytes(StandardCharsets.UTF_8))));
        return;
      }
      case "lastInStore" -> {
        found.append(((KeyValueStore) store).get(key)).append(">").append(value);
        ((KeyValueStore) store).put(key, value);
      }
      case "headersOps" -> {
        var entries = (KeyValueStore<Object, ValueTimestampHeaders<Object>>) store;
        var old = entries.get(key);
        found.append(old == null ? "null" : old.value() + "@" + old.timestamp() + "#" + old.headers().toArray().length);
        found.append(">").append(value);
        entries.put(key, ValueTimestampHeaders.make(value, time, record.headers()));
      }
      case "windowPut" -> {
        var windows = (WindowStore<Object, Object>) store;
        windows.put(key, value, time);
        try (var entries = windows.fetch(key, time - step.get("back").asLong(), time + step.get("ahead").asLong())) {
          entries.forEachRemaining(entry -> found.append(entry.key + "=" + entry.value + " "));
        }
      }
      case "sessionPut" -> {
        var sessions = (SessionStore<Object, Object>) store;
        sessions.put(new Windowed<>(key, new SessionWindow(Math.max(0, time - step.get("length").asLong()), time)), value);
        try (var entries = sessions.fetch(key)) {
          entries.forEachRemaining(entry ->
              found.append(entry.key.window().start() + "-" + entry.key.window().end() + "=" + entry.value + " "));
        }
      }
      default -> throw new IllegalArgumentException("unknown processor " + step.get("processor"));
    }
    context.forward(record.withValue(found.toString()));
  }
}
