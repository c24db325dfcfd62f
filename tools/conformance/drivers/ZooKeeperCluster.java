import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.*;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/**
 * Runs ZooKeeper and Kafka brokers of version 2.8 to 3.x in one JVM, which costs much less than a JVM for each. The
 * arguments are ZooKeeper's settings file and its address. Each input line is a JSON array with a command and its
 * arguments, and gets one line of JSON in response.
 */
public class ZooKeeperCluster {
  static final Map<String, KafkaServer> brokers = new HashMap<>();
  static ZooKeeper session;

  public static void main(String[] args) throws Exception {
    PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    new Thread(() -> ZooKeeperServerMain.main(new String[] {args[0]})).start();
    var connected = new java.util.concurrent.CountDownLatch(1);
    session = new ZooKeeper(args[1], 120_000, event -> {
      if (event.getState() == Watcher.Event.KeeperState.SaslAuthenticated) connected.countDown();
    });
    connected.await();
    ObjectMapper json = new ObjectMapper();
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = requests.readLine()) != null; ) {
      try {
        responses.println(json.writeValueAsString(Map.of("ok", run(json.readValue(line, String[].class)))));
      } catch (Throwable error) {
        error.printStackTrace();
        responses.println(json.writeValueAsString(Map.of("error", error.toString())));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  static Object run(String[] words) throws Exception {
    switch (words[0]) {
      case "start" -> {
        KafkaConfig config = KafkaConfig.fromProps(Utils.loadProps(words[1]));
        KafkaServer broker = new KafkaServer(config, Time.SYSTEM, scala.Option.empty(), false);
        broker.startup();
        brokers.put(words[1], broker);
      }
      case "stop" -> brokers.remove(words[1]).shutdown();
      case "configs" -> kafka.admin.ConfigCommand.main(Arrays.copyOfRange(words, 1, words.length));
      case "shell" -> new ZooKeeperMain(session).executeLine(words[1]);
      case "dump" -> {
        return dump(words[1], new TreeMap<>());
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return true;
  }

  /** Collects the version and data of each znode under a path. */
  static Map<String, Object> dump(String path, Map<String, Object> found) throws Exception {
    Stat stat = new Stat();
    byte[] data = session.getData(path, false, stat);
    found.put(path, List.of(stat.getVersion(), data == null ? "" : new String(data, StandardCharsets.UTF_8)));
    for (String child : session.getChildren(path, false)) dump(path + "/" + child, found);
    return found;
  }
}
