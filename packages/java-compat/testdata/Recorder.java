import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.*;
import java.math.*;
import java.nio.charset.StandardCharsets;
import java.text.*;
import java.time.*;
import java.time.zone.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.regex.*;
import org.joda.time.format.DateTimeFormat;
import org.postgresql.jdbc.TimestampUtils;

/** Prints Java's results for the tests of this package, one JSON array per line. README.md has the command. */
public class Recorder {
  static final ObjectMapper OUTPUT = JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
  static final Random RANDOM = new Random(1);

  public static void main(String[] arguments) throws Exception {
    Locale.setDefault(Locale.US);
    numbers(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 20);
    decimals();
    durations();
    zones();
    dates();
    patterns();
    json();
    properties();
  }

  static void print(Object... cells) throws IOException {
    System.out.println(OUTPUT.writeValueAsString(cells));
  }

  /** The result, or null if Java throws. */
  static Object attempt(Callable<Object> call) {
    try {
      return call.call();
    } catch (Exception rejected) {
      return null;
    }
  }

  static void numbers(int randomCount) throws IOException {
    var doubles = new ArrayList<>(List.of(0.0, -0.0, 1.0, -50.0, 0.001, 9.99e-4, 9999999.5, 1e7, -1e7, 2e23, 1e23, 0x1p63,
        4.9e-324, 9.9e-324, 2e-323, 2e-322, Double.MIN_NORMAL, Double.MAX_VALUE, Double.NaN, Double.NEGATIVE_INFINITY));
    var floats = new ArrayList<>(List.of(-0f, 0.1f, 19.99f, 0.001f, 1e7f, 9999999f, 2097152.25f, 2097152.75f, -1048576.25f,
        0x1p87f, 0x1p90f, 0x1p-96f, 1.4e-45f, 9.8e-45f, Float.MIN_NORMAL, Float.MAX_VALUE, Float.NaN));
    for (int index = 0; index < randomCount; index++) {
      doubles.add(Double.longBitsToDouble(RANDOM.nextLong()));
      floats.add(Float.intBitsToFloat(RANDOM.nextInt()));
    }
    for (double value : doubles) print("double", "%016x".formatted(Double.doubleToLongBits(value)), Double.toString(value));
    for (float value : floats) print("float", "%08x".formatted(Float.floatToIntBits(value)), Float.toString(value));
  }

  static void decimals() throws IOException {
    for (String text : "0 -0.0 0e5 0e-9 1.50 -0.050 +.5 5. 1e3 1.50e2 12.5E5 0.000001 0.0000001 -1.2e-7 127 128 -128 -129 9223372036854775808 1e00000000002 . e5 1e 1,5 1e9999999999".split(" ")) {
      print("decimal", text, attempt(() -> {
        var value = new BigDecimal(text);
        return List.of(value.toString(), value.toPlainString(), HexFormat.of().formatHex(value.unscaledValue().toByteArray()), value.scale());
      }));
    }
  }

  static void durations() throws IOException {
    for (String text : "P1DT12H pt1h PT0.5S PT1,5S PT1.S PT1.001S PT0.0019S -PT0.0019S PT-0.5S -P1D +P1D PT1H-30M -PT-6H+3M P PT P1DT P1M P1W PT1.5H PT1S1M PT0.1234567891S 1H P999999999999999D".split(" ")) {
      print("duration", text, attempt(() -> Duration.parse(text).toMillis()));
    }
  }

  @SuppressWarnings("deprecation")
  static void zones() throws Exception {
    for (String line : List.of("Europe/Berlin 1800-01-01", "Europe/Berlin 1945-05-01", "Europe/Berlin 2024-01-01", "Europe/Berlin 2600-01-01",
        "America/New_York 2024-01-01", "America/Sao_Paulo 2018-01-01", "America/St_Johns 2010-01-01", "Australia/Lord_Howe 2024-01-01",
        "Pacific/Apia 2011-10-01", "Africa/Monrovia 1970-01-01", "Africa/Casablanca 2024-01-01", "Europe/Dublin 2024-01-01", "America/Juneau 1800-01-01")) {
      ZoneId zone = ZoneId.of(line.split(" ")[0]);
      Instant from = Instant.parse(line.split(" ")[1] + "T00:00:00Z");
      for (int index = 0; index < 2; index++) {
        ZoneOffsetTransition change = zone.getRules().nextTransition(from);
        if (change == null) break;
        from = change.getInstant();
        print("transition", zone.getId(), from.toEpochMilli(), change.getOffsetBefore().getTotalSeconds(), change.getOffsetAfter().getTotalSeconds());
        // TimeZone, which Calendar uses, has no offsets from before 1900.
        if (change.getDateTimeBefore().getYear() < 1900) continue;
        for (var local : List.of(change.getDateTimeBefore().minusSeconds(1), change.getDateTimeBefore(), change.getDateTimeAfter().minusSeconds(1), change.getDateTimeAfter())) {
          String text = local.format(java.time.format.DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss"));
          var calendar = Calendar.getInstance(TimeZone.getTimeZone(zone));
          long jdbc = new TimestampUtils(true, TimeZone::getDefault).toTimestamp(calendar, text).getTime();
          long legacy = format("yyyy-MM-dd HH:mm:ss", zone.getId()).parse(text).getTime();
          print("local", zone.getId(), text, local.atZone(zone).toInstant().toEpochMilli(), legacy, jdbc);
        }
      }
    }
    for (String id : "UTC Z UT GMT+2 UTC-05:30 +0530 -03 +05:53:28 Etc/GMT+5 Asia/Kathmandu Europe/Nowhere +25".split(" ")) {
      print("zone", id, attempt(() -> ZoneId.of(id).getRules().getOffset(Instant.EPOCH).getTotalSeconds()));
    }
  }

  static SimpleDateFormat format(String pattern, String zone) {
    var format = new SimpleDateFormat(pattern);
    format.setTimeZone(TimeZone.getTimeZone(zone));
    format.set2DigitYearStart(Date.from(Instant.parse("1945-01-01T00:00:00Z")));
    return format;
  }

  static void dates() throws Exception {
    String all = "G y yy yyyyy Y YY M MM MMM MMMM L d D E EEEE u F w W a H k K h m s S SSSS Z X XX XXX 'o''clock'";
    String joda = "y yy yyyy Y YY YYYY x xx xxxx w ww e E EEEE M MM MMM MMMM d D H k K h m s 'o''clock'";
    for (String time : List.of("1970-01-01T00:00:00Z", "1969-12-31T23:59:59.999Z", "2024-02-29T12:05:06.007Z", "2024-12-29T00:00:00Z", "2024-12-30T13:00:00Z",
        "2021-01-03T00:00:00Z", "2022-12-31T23:00:00Z", "1582-10-15T00:00:00Z", "1582-10-14T23:59:59Z", "1582-12-31T00:00:00Z", "1500-03-10T00:00:00Z",
        "0050-06-15T00:00:00Z", "0001-01-01T00:00:00Z", "0000-06-01T00:00:00Z", "-0043-03-15T00:00:00Z", "+10000-01-01T00:00:00Z", "+123456-07-08T09:10:11Z")) {
      long ms = Instant.parse(time).toEpochMilli();
      print("format", all, "UTC", Long.toString(ms), format(all, "UTC").format(new Date(ms)));
      print("joda", joda, "en", ms, DateTimeFormat.forPattern(joda).withZoneUTC().print(ms));
    }
    for (long ms : new long[] {Long.MAX_VALUE, Long.MIN_VALUE}) print("format", all, "UTC", Long.toString(ms), format(all, "UTC").format(new Date(ms)));
    for (String zone : List.of("Asia/Kolkata", "America/St_Johns")) print("format", all, zone, "1719792000000", format(all, zone).format(new Date(1719792000000L)));
    for (String pattern : List.of("z zzzz", "XXXX", "yyyy-bb", "'open")) print("format", pattern, "UTC", "0", attempt(() -> format(pattern, "UTC").format(new Date(0))));
    for (String tag : List.of("de", "fr")) {
      print("joda", "EEEE MMMM", tag, 1719792000000L, DateTimeFormat.forPattern("EEEE MMMM").withZoneUTC().withLocale(Locale.forLanguageTag(tag)).print(1719792000000L));
    }
    for (String line : List.of("yyyy-MM-dd|2023-02-31", "yyyy-MM-dd|1582-10-10", "yyyy-MM-dd|0001-01-01", "yyyy-MM-dd|12345-01-01 and more", "G yyyy|BC 44",
        "yy|44", "yy|45", "yyyyMMddHH|2024070109", "ss.S|01.5", "YYYY-ww-u|2025-01-1", "h a|12 AM", "HH:mmXXX|10:00+05:30", "HH:mm Z|10:00 -0800",
        "HH:mm z|10:00 PST", "d MMM yyyy|1 september 2024", "yyyy-MM-dd|2023/11/14")) {
      String[] parts = line.split("\\|");
      print("parse", parts[0], parts[1], attempt(() -> format(parts[0], "UTC").parse(parts[1]).getTime()));
    }
  }

  static void patterns() throws IOException {
    String[][] cases = {
      {"(\\w+)-dev", "orders-dev", "$1"}, {"(?i)^cn=(.*)$", "CN=Ada", "$1"}, {"a(?i)b", "aB AB", "-"}, {"(?i:a)b", "Ab AB", "-"},
      {"(?i)\u00e9", "\u00c9", "-"}, {"(?iu)[\u00e0-\u00e9]+", "\u00c9\u00c0", "-"}, {"(?i)\\p{Lower}\\p{Lu}", "Aa", "-"}, {"(?i)(a)\\1", "aA", "-"},
      {"[\\p{Alpha}\\d_]+", "a1_-", "-"}, {"[\\w-.]+", "a-b.c", "x"}, {"[a-z&&[^b]]+", "abc", "-"}, {"[^\\W\\d]+", "ab1", "-"}, {"\\Qa.b\\E+", "a.bb", "-"},
      {"\\s", "\u00a0", "-"}, {"\\h", "\u00a0", "-"}, {".", "\u0085", "-"}, {".", "\ud83d\ude00", "-"}, {"(?s).", "\n", "-"}, {"a$", "a\n", "-"}, {"$", "a\r\n", "-"},
      {"a\\z", "a\n", "-"}, {"\\Aa\\Z", "a\n", "-"}, {"(?m)^", "a\r\nb\n", "-"}, {"(?m)$", "a\r\nb\u000b", "-"}, {"(?x) a b # c", "ab", "-"}, {"a]}", "a]}", "-"},
      {"\\@\\-\\/", "@-/", "-"}, {"\\p{IsGreek}\\x41\\0101", "\u03b1AA", "-"}, {".*", "ab", "<$0>"}, {"(?<id>a)(b)?", "a", "${id}$2\\$$12"},
      {"a", "a", "$1"}, {"a", "a", "${id}"}, {"a", "a", "$"}, {"a", "a", "\\"}, {"a", "b", "$1"},
      {"(", "", ""}, {"a)(b", "", ""}, {"*", "", ""}, {"a{", "", ""}, {"[a", "", ""}, {"\\y", "", ""},
    };
    for (String[] one : cases) {
      print("regex", one[0], one[1], one[2], attempt(() -> {
        Matcher matcher = Pattern.compile(one[0]).matcher(one[1]);
        try {
          return List.of(matcher.matches(), matcher.replaceFirst(one[2]), matcher.replaceAll(one[2]));
        } catch (RuntimeException error) {
          return error.getClass().getName();
        }
      }));
    }
  }

  static void json() throws IOException {
    var mapper = new ObjectMapper();
    for (String text : List.of("[9223372036854775807,-9223372036854775808,9223372036854775808,9007199254740993,-0]", "[1.0,1e3,0.00001,-0.0,4.9e-324,1e400,2e23]",
        "{\"b\":1,\"2\":{\"__proto__\":null},\"1\":[],\"b\":2}", "\"\\u0041\\/\\u001f\\t\\u007f\u00e9\ud83d\ude00\\\\\"", " [ true , false ] ", "{} trailing",
        "007", "-", "1.", ".5", "1e", "+1", "1x", "truex", "NaN", "[1,]", "{\"a\" 1}", "{a:1}", "\"a\tb\"", "\"\\x\"", "\"open", "/* comment */ 1")) {
      print("json", text, attempt(() -> {
        var tree = mapper.readTree(text);
        return List.of(mapper.writeValueAsString(tree), new String(mapper.writeValueAsBytes(tree), StandardCharsets.UTF_8));
      }));
    }
  }

  static void properties() throws IOException {
    for (String text : List.of("a = 1 \nb:2\nc 3\nd\n=4\ne==5", "# a\\\nb=1\n! c=2", "a\\ b\\=c=x\\ty\\u00e9\\q", "a=1,\\\n  2,\\\r\n\t3\rb=\\\\\nc=\\",
        "a=1\\\n\nb=2", "a=1\\\n#b", "a=\u00e9\ud83d\ude00\\ud83d\\ude00", "\fa\f=\f1\u00a0", "a=1\na=2", "a=\\u12", "a=C:\\users")) {
      print("load", text, attempt(() -> {
        var properties = new Properties();
        properties.load(new StringReader(text));
        return new TreeMap<>(properties);
      }));
    }
    for (String text : List.of(" a b=c:d#e!f\\", "\t\n\r\f\u0001\u007f", "\u00e9\u20ac\ud83d\ude00")) {
      var properties = new Properties();
      properties.put(text, text);
      var bytes = new ByteArrayOutputStream();
      properties.store(bytes, null);
      // The first line is the date.
      print("store", text, bytes.toString(StandardCharsets.ISO_8859_1).split("\n", 2)[1]);
    }
  }
}
