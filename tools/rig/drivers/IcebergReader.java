import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.util.ByteBuffers;

/** Reads Iceberg tables with Iceberg's own reader. src/iceberg.ts describes the queries and the rows. */
public class IcebergReader {
  static final Configuration HADOOP = new Configuration();

  public static void main(String[] args) throws Exception {
    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      Object response;
      try {
        response = Map.of("rows", read(json.readTree(line)));
      } catch (Exception error) {
        response = Map.of("error", error + " at " + error.getStackTrace()[0] + ", cause: " + error.getCause());
      }
      System.out.write(json.writeValueAsBytes(response));
      System.out.println();
    }
  }

  static List<Object> read(JsonNode query) throws Exception {
    var properties = new HashMap<String, String>();
    query.get("catalog").properties().forEach(entry -> properties.put(entry.getKey(), entry.getValue().asText()));
    try (var catalog = new RESTCatalog()) {
      catalog.setConf(HADOOP);
      catalog.initialize("test", properties);
      Table table = catalog.loadTable(TableIdentifier.parse(query.get("table").asText()));
      var rows = new ArrayList<Object>();
      try (var records = IcebergGenerics.read(table).where(parseFilter(table, query.get("where"))).build()) {
        for (Record record : records) rows.add(render(record, table.schema().asStruct()));
      }
      return rows;
    }
  }

  static Expression parseFilter(Table table, JsonNode where) {
    if (where == null) return Expressions.alwaysTrue();
    String column = where.get(0).asText();
    if (where.size() == 2) return Expressions.isNull(column);
    String text = where.get(2).asText();
    Object value = switch (table.schema().findType(column).typeId()) {
      case BOOLEAN -> Boolean.valueOf(text);
      case INTEGER, LONG -> Long.valueOf(text);
      case FLOAT, DOUBLE -> Double.valueOf(text);
      case BINARY, FIXED -> ByteBuffer.wrap(HexFormat.of().parseHex(text));
      default -> text;
    };
    return switch (where.get(1).asText()) {
      // Unlike SQL, this reader orders null before all values.
      case "<" -> Expressions.and(Expressions.notNull(column), Expressions.lessThan(column, value));
      case ">" -> Expressions.greaterThan(column, value);
      default -> Expressions.equal(column, value);
    };
  }

  static Object render(Object value, Type type) {
    if (value == null) return null;
    var fields = new HashMap<Object, Object>();
    return switch (type.typeId()) {
      case STRUCT -> {
        for (var field : type.asStructType().fields()) {
          fields.put(field.name(), render(((Record) value).getField(field.name()), field.type()));
        }
        yield fields;
      }
      case MAP -> {
        var map = type.asMapType();
        ((Map<?, ?>) value).forEach((key, item) -> fields.put(render(key, map.keyType()), render(item, map.valueType())));
        yield fields;
      }
      case LIST -> ((List<?>) value).stream().map(item -> render(item, type.asListType().elementType())).toList();
      case BOOLEAN -> value;
      case FLOAT, DOUBLE -> ((Number) value).doubleValue();
      case DECIMAL -> ((BigDecimal) value).toPlainString();
      case BINARY -> HexFormat.of().formatHex(ByteBuffers.toByteArray((ByteBuffer) value));
      case FIXED -> HexFormat.of().formatHex((byte[]) value);
      case TIME, TIMESTAMP -> DateTimeFormatter.ofPattern("[uuuu-MM-dd'T']HH:mm:ss.SSSSSS[xxx]").format((TemporalAccessor) value);
      default -> value.toString();
    };
  }
}
