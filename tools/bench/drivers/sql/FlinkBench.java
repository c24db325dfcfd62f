// Runs the queries of `bench sql` on an embedded Flink, one at a time.
// `POST /start` takes lines of `name=value` settings, followed by statements. A semicolon precedes each statement, and
// the last statement starts the job. `POST /stop` cancels the job. The process exits if a job fails.

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.table.api.TableEnvironment;

public class FlinkBench {
  interface Action {
    void run(String body) throws Exception;
  }

  static JobClient job;
  static CompletableFuture<?> jobEnded;
  static volatile boolean isStopping;

  public static void main(String[] args) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/start", exchange -> respond(exchange, FlinkBench::start));
    server.createContext("/stop", exchange -> respond(exchange, body -> stop()));
    server.start();
    System.out.println("listening on " + server.getAddress().getPort());
  }

  static void start(String script) {
    String[] parts = script.split(";");
    Configuration settings = new Configuration();
    for (String line : parts[0].split("\n")) {
      String[] setting = line.split("=", 2);
      settings.setString(setting[0], setting[1]);
    }
    TableEnvironment tables = TableEnvironment.create(settings);
    for (int index = 1; index < parts.length - 1; index++) tables.executeSql(parts[index]);
    isStopping = false;
    job = tables.executeSql(parts[parts.length - 1]).getJobClient().orElseThrow();
    jobEnded = job.getJobExecutionResult().handle((result, error) -> {
      if (isStopping) return null;
      if (error != null) error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return null;
    });
  }

  static void stop() throws Exception {
    isStopping = true;
    job.cancel().get();
    jobEnded.get();
    // The next query must not pay for collecting the state of this one.
    System.gc();
  }

  static void respond(HttpExchange exchange, Action action) throws IOException {
    try (exchange) {
      try {
        action.run(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        exchange.sendResponseHeaders(204, -1);
      } catch (Exception | LinkageError error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        exchange.sendResponseHeaders(500, 0);
        exchange.getResponseBody().write(trace.toString().getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
