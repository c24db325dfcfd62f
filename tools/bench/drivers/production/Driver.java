// The Java clients of `bench production`. One JVM runs all rounds for both clusters, so that the clients are equally
// warm for each.
//
// Each line of input names a load and a properties file with its arguments. The driver connects the load's clients,
// prints `ready`, and waits for another line. It then runs the load and prints `done`, checks what is left to check, and
// prints its figures as JSON. Any failure ends the process.

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

public class Driver {
  interface Load {
    /** Runs the measured work. */
    void run() throws Exception;

    /** Checks the results, closes the clients, and returns the figures of the run. */
    Map<String, Number> finish() throws Exception;
  }

  interface Task {
    void run() throws Exception;
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    Events events = new Events(Integer.parseInt(args[0]));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ", 2);
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(Path.of(words[1]))));
      Arguments arguments = new Arguments(properties);
      Load load = switch (words[0]) {
        case "stream" -> new StreamLoad(arguments, events);
        case "transactions" -> new TransactionLoad(arguments, events);
        default -> throw new IllegalArgumentException("unknown load: " + words[0]);
      };
      System.out.println("ready");
      input.readLine();
      load.run();
      System.out.println("done");
      System.out.println(new ObjectMapper().writeValueAsString(load.finish()));
    }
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
