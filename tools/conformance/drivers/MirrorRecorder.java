import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.connect.mirror.*;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;

/**
 * Prints what Kafka's MirrorMaker makes of each of its settings, without connecting to a cluster. The first line has a
 * file and its result. Each later one has added settings and the parts of the result that change, or null for an error.
 *
 * java -cp 'KAFKA_LIBS/*' MirrorRecorder.java > packages/connect-mirror/src/dedicated/kafka-plans.jsonl
 */
public class MirrorRecorder {
  static final Map<String, String> FILE = parse("clusters=a,b;a.bootstrap.servers=a:1;b.bootstrap.servers=b:1;a->b.enabled=true");
  static final List<String> NAMES = List.of("orders", "x", "b.orders", "x.orders", "b_orders", "heartbeats", "b.heartbeats",
      "c.heartbeats", "__own", "own.internal", "own.replica", "mm2-offsets.b.internal", "c.checkpoints.internal", "connect-x");
  static final List<String> OF_WORKERS = List.of("group.id", "offset.storage.topic", "config.storage.topic", "status.storage.topic");
  static final String IDENTITY = "replication.policy.class=" + IdentityReplicationPolicy.class.getName();
  static final String BARE = "replication.policy.separator=;source.cluster.alias=";
  static final List<String> COMBINED = List.of(IDENTITY, BARE, BARE + ";target.cluster.alias=", IDENTITY + ";" + BARE,
      IDENTITY + ";" + BARE + ";target.cluster.alias=", IDENTITY + ";replication.policy.separator=", IDENTITY + ";source.cluster.alias=x",
      IDENTITY + ";source.cluster.alias=;target.cluster.alias=", "replication.policy.separator=_",
      "replication.policy.separator=_;replication.policy.internal.topic.separator.enabled=false",
      "source.cluster.alias=a;target.cluster.alias=b;b->a.enabled=true", "source.cluster.alias=x;a->b.source.cluster.alias=y",
      "offset.storage.topic=x;b.offset.storage.topic=y", "enabled=true;emit.heartbeats.enabled=false", "a->c.enabled=false",
      "c->b.topics=x", "a->a.enabled=false", "clusters=a,b,a", "topics=orders|x", "topics=ord{1,2}ers", "topics=orders,,x",
      "topics=*", "topics=x,x");

  public static void main(String[] args) throws Exception {
    // The constructor scans the class path, so one object serves all files.
    MirrorMakerConfig config = new MirrorMakerConfig(FILE);
    ObjectMapper json = new ObjectMapper();
    Map<String, String> base = describe(config, Map.of());
    System.out.println(json.writeValueAsString(List.of(FILE, base, NAMES)));
    for (String text : listCases()) {
      Map<String, String> result;
      try {
        result = describe(config, parse(text));
        for (String key : base.keySet()) result.putIfAbsent(key, null);
        result.entrySet().removeAll(base.entrySet());
      } catch (RuntimeException | InvocationTargetException rejection) {
        result = null;
      }
      System.out.println(json.writeValueAsString(Arrays.asList(parse(text), result)));
    }
  }

  static List<String> listCases() throws Exception {
    Map<String, String> values = new TreeMap<>();
    for (Class<?> type : List.of(MirrorSourceConfig.class, MirrorCheckpointConfig.class, MirrorHeartbeatConfig.class))
      for (var key : ((ConfigDef) field(type, "CONNECTOR_CONFIG_DEF").get(null)).configKeys().values())
        values.put(key.name, switch (key.type) {
          case BOOLEAN -> String.valueOf(!Boolean.TRUE.equals(key.defaultValue));
          case INT, SHORT, LONG, DOUBLE -> "1";
          default -> "x";
        });
    values.putAll(parse("offset-syncs.topic.location=target;use.defaults.from=source;topics.blacklist=x;groups.blacklist=x"));
    values.putAll(parse("source.cluster.bootstrap.servers=x:1;target.cluster.bootstrap.servers=x:1;bootstrap.servers=x:1"));
    List<String> cases = new ArrayList<>(COMBINED);
    for (String name : values.keySet()) if (name.matches("(ssl|sasl)\\..*")) cases.add(name + "=");
    values.keySet().removeIf(name -> name.matches("(ssl|sasl)\\..*"));
    values.forEach((name, value) -> cases.addAll(List.of(name + "=", name + "=" + value, "a->b." + name + "=", "a->b." + name + "=" + value)));
    for (String name : OF_WORKERS) for (String prefix : List.of("", "b.", "a->b.")) cases.add(prefix + name + "=x");
    return cases;
  }

  static Map<String, String> describe(MirrorMakerConfig config, Map<String, String> added) throws Exception {
    Map<String, String> file = new HashMap<>(FILE), result = new TreeMap<>();
    file.putAll(added);
    ((ConfigDef) call(config, "config")).parse(file);
    field(MirrorMakerConfig.class, "rawProperties").set(config, file);
    field(AbstractConfig.class, "originals").set(config, file);
    for (SourceAndTarget flow : config.clusterPairs()) {
      var worker = new DistributedConfig(config.workerConfig(flow));
      var settings = config.connectorBaseConfig(flow, MirrorSourceConnector.class);
      var source = new MirrorSourceConfig(settings);
      var checkpoint = new MirrorCheckpointConfig(settings);
      var heartbeat = new MirrorHeartbeatConfig(settings);
      var aliases = new SourceAndTarget((String) call(source, "sourceClusterAlias"), (String) call(source, "targetClusterAlias"));
      result.put(flow + " worker", String.join(" ", OF_WORKERS.stream().map(worker::getString).toList()));
      result.put(flow + " aliases", aliases.toString());
      result.put(flow + " heartbeats", String.valueOf(!((Duration) call(heartbeat, "emitHeartbeatsInterval")).isNegative()));
      if (!(Boolean) call(source, "enabled")) continue;
      var connector = new MirrorSourceConnector();
      field(connector.getClass(), "sourceAndTarget").set(connector, aliases);
      for (String name : List.of("replicationPolicy", "topicFilter", "heartbeatsReplicationEnabled"))
        field(connector.getClass(), name).set(connector, call(source, name));
      List<String> copies = new ArrayList<>();
      for (String name : NAMES) if ((Boolean) call(connector, "shouldReplicateTopic", name)) copies.add((String) call(connector, "formatRemoteTopic", name));
      result.put(flow + " topics", String.join(" ", copies));
      result.put(flow + " groups", String.join(" ", NAMES.stream().filter(((GroupFilter) call(checkpoint, "groupFilter"))::shouldReplicateGroup).toList()));
      result.put(flow + " internal", call(source, "offsetSyncsTopicLocation") + " " + call(source, "offsetSyncsTopic") + " " + call(checkpoint, "checkpointsTopic"));
      for (String client : List.of("sourceConsumer", "targetAdmin"))
        result.put(flow + " " + client, String.valueOf(((Map<?, ?>) call(source, client + "Config", "role")).get("bootstrap.servers")));
    }
    return result;
  }

  static Map<String, String> parse(String text) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String line : text.split(";")) settings.put(line.split("=", 2)[0], line.split("=", 2)[1]);
    return settings;
  }

  static Field field(Class<?> type, String name) throws Exception {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  static Object call(Object target, String name, Object... args) throws Exception {
    for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass())
      for (Method method : type.getDeclaredMethods())
        if (method.getName().equals(name) && Arrays.equals(method.getParameterTypes(), Arrays.stream(args).map(Object::getClass).toArray())) {
          method.setAccessible(true);
          return method.invoke(target, args);
        }
    throw new NoSuchMethodException(name);
  }
}
