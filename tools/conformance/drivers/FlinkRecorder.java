// Runs statements on an embedded Flink. Each line of the input file is a JSON array of statements, and each printed line
// has the final rows of its last SELECT, or the error. Times are milliseconds, and decimals are strings.

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;

public class FlinkRecorder {
  public static void main(String[] args) throws Exception {
    ObjectMapper json = new ObjectMapper();
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      Object outcome;
      try {
        outcome = Map.of("rows", run(json.readValue(line, String[].class)));
      } catch (Throwable error) {
        while (error.getCause() != null) error = error.getCause();
        outcome = Map.of("error", error.toString());
      }
      System.out.println("outcome " + new String(json.writeValueAsBytes(outcome), "UTF-8"));
    }
    Runtime.getRuntime().halt(0);
  }

  static List<Object> run(String[] statements) throws Exception {
    Configuration settings = new Configuration();
    for (String name : List.of("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host", "taskmanager.host"))
      settings.setString(name, "127.0.0.1");
    settings.setString("parallelism.default", "1");
    settings.setString("restart-strategy.type", "none");
    settings.setString("table.local-time-zone", "UTC");
    // Watermarks would otherwise depend on timing. The end of the input sets the only one.
    settings.setString("pipeline.auto-watermark-interval", "1 h");
    settings.setString("table.exec.sink.require-on-conflict", "false");
    TableEnvironment tables = TableEnvironment.create(settings);
    List<Object> rows = new ArrayList<>();
    for (String statement : statements) {
      // Only Flink's shell knows SET.
      if (statement.startsWith("SET '")) {
        tables.getConfig().set(statement.split("'")[1], statement.split("'")[3]);
        continue;
      }
      TableResult result = tables.executeSql(statement);
      if (statement.matches("(?is)\\s*(SELECT|WITH|\\().*")) {
        rows.clear();
        for (Iterator<Row> changes = result.collect(); changes.hasNext(); ) {
          Row row = changes.next();
          if (row.getKind() == RowKind.INSERT || row.getKind() == RowKind.UPDATE_AFTER) rows.add(convert(row));
          else rows.remove(convert(row));
        }
      } else result.await();
    }
    return rows;
  }

  static Object convert(Object value) {
    if (value instanceof LocalDateTime time) return time.toInstant(ZoneOffset.UTC).toEpochMilli();
    if (value instanceof Instant time) return time.toEpochMilli();
    if (value instanceof LocalDate date) return date.toEpochDay() * 86_400_000;
    if (value instanceof LocalTime time) return time.toNanoOfDay() / 1_000_000;
    if (value instanceof BigDecimal decimal) return decimal.toPlainString();
    if (value instanceof Double number && !Double.isFinite(number)) return number.toString();
    List<Object> list = new ArrayList<>();
    if (value instanceof Row row) for (int index = 0; index < row.getArity(); index++) list.add(convert(row.getField(index)));
    else if (value instanceof Object[] array) for (Object element : array) list.add(convert(element));
    else if (value instanceof Map<?, ?> map) new TreeMap<>(map).forEach((key, item) -> list.add(Arrays.asList(key, convert(item))));
    else return value;
    return list;
  }
}
