import java.time.*;
import java.time.format.*;
import java.time.temporal.*;
import java.util.*;

/** Prints the results of DateTimeFormatter for the tests of this package, one JSON array per line. README.md has the command. */
public class JavaTimeRecorder {
  static void print(Object... cells) {
    var line = new StringJoiner(",", "[", "]");
    for (var cell : cells) line.add(cell instanceof String ? "\"" + cell + "\"" : String.valueOf(cell));
    System.out.println(line);
  }

  static DateTimeFormatter formatter(String pattern) {
    return new DateTimeFormatterBuilder().parseCaseInsensitive().appendPattern(pattern).toFormatter(Locale.US);
  }

  static void format(String pattern, String zone, String instant) {
    var time = Instant.parse(instant);
    print("timeFormat", pattern, zone, time.toEpochMilli(), formatter(pattern).format(time.atZone(ZoneId.of(zone))));
  }

  static void parse(String pattern, String... texts) {
    for (var text : texts) {
      Long result;
      try {
        var parsed = formatter(pattern).parse(text);
        var date = Objects.requireNonNullElse(parsed.query(TemporalQueries.localDate()), LocalDate.EPOCH);
        var time = Objects.requireNonNullElse(parsed.query(TemporalQueries.localTime()), LocalTime.MIDNIGHT);
        var zone = Objects.requireNonNullElse(parsed.query(TemporalQueries.zone()), ZoneId.of("Europe/Berlin"));
        result = ZonedDateTime.of(date, time, zone).toInstant().toEpochMilli();
      } catch (DateTimeException rejected) {
        result = null;
      }
      print("timeParse", pattern, text, result);
    }
  }

  public static void main(String[] arguments) {
    for (var instant : List.of("1970-01-01T00:00:00Z", "2024-02-29T12:05:09.007Z", "2019-12-30T23:59:59.999Z", "2022-01-01T01:00:00Z",
        "1500-03-01T06:00:00.120Z", "-0044-03-15T11:00:00Z", "+12345-06-07T08:09:10Z")) {
      format("G GGGG GGGGG u uu uuuu y yy yyy yyyy yyyyy Y YY YYYY Q QQ QQQ QQQQ M MM MMM MMMM MMMMM L LLL", "UTC", instant);
      format("w ww W D DD DDD d dd ppd E EEEE EEEEE e ee eee c a H HH k K h hh m mm s ss S SSS SSSSSS A n N ['o''clock' '']", "UTC", instant);
    }
    for (var zone : List.of("UTC", "+05:30", "GMT-08:00", "America/Los_Angeles", "America/Denver", "America/Chicago", "America/New_York",
        "America/Halifax", "America/Anchorage", "Pacific/Honolulu", "Europe/London", "Europe/Lisbon", "Europe/Berlin", "Europe/Athens",
        "Europe/Moscow", "Africa/Johannesburg", "Asia/Kolkata", "Asia/Singapore", "Asia/Hong_Kong", "Asia/Tokyo", "Asia/Seoul",
        "Australia/Sydney", "Pacific/Auckland")) {
      for (var instant : List.of("2023-01-15T12:00:00Z", "2023-07-15T12:00:00Z")) {
        format("HH:mm VV z zzzz O OOOO X XX XXX XXXXX x xxx Z ZZZZ ZZZZZ", zone, instant);
      }
    }
    parse("yyyy-MM-dd", "2024-02-29", "2023-02-31", "2023-02-32", "2023-13-01", "2023-1-01", "23-01-01", "0000-01-01", "12345-01-01",
        "+12345-01-01", "+2023-01-01", "2023-01-01 ", "");
    parse("uuuu-M-d", "-0044-3-15", "2023-011-005");
    parse("yyyyMMddHHmmssSSS", "20240229120509007", "2024022912050900");
    parse("yyMMdd Hmm", "990101 930", "240229 1230");
    parse("dd MMM y G", "15 mar 44 BC", "15 March 44 AD");
    parse("EEEE, MMMM d, yyyy", "Thursday, February 29, 2024", "Friday, February 29, 2024");
    parse("yyyy-DDD", "2024-366", "2023-366");
    parse("YYYY-ww-e", "2020-01-2", "2022-53-7");
    parse("hh:mm a", "12:00 AM", "12:30 pm", "00:10 PM", "13:00 PM");
    parse("HH:mm a", "13:00 PM", "13:00 AM");
    parse("kk:mm", "24:10", "01:00");
    parse("yyyy-MM-dd HH:mm", "2024-03-31 02:30", "2024-10-27 02:30", "2024-12-31 24:00", "2024-12-31 24:01", "2024-12-31 23:60");
    parse("yyyy-MM-dd['T'HH:mm[:ss[.SSSSSS][.SSS]]][XXX]", "2024-05-06", "2024-05-06t07:08", "2024-05-06T07:08:09.123456z",
        "2024-05-06T07:08:09.123-07:00", "2024-05-06T07:08:09.1", "2024-05-06T07");
    parse("HH:mmX", "10:00+02", "10:00+0230", "10:00+02:30", "10:00Z", "10:00+19");
    parse("HH:mm Z", "10:00 -0800", "10:00 +0000", "10:00 Z");
    parse("HH:mm O", "10:00 GMT", "10:00 GMT+8", "10:00 GMT-3:30");
    parse("MMM ppd yyyy", "Jan  5 2024", "Jan 15 2024", "Jan 5 2024");
    parse("A", "3723004");
    parse("yyyy-MM-dd HH:mm VV", "2024-07-01 10:00 Asia/Tokyo", "2024-07-01 10:00 +01:00", "2024-07-01 10:00 Mars/Base");
    for (var name : "UTC GMT Z GMT+03:00 PST PDT MDT CST EST EDT AKDT CET CEST EEST WEST MSK JST KST AEST NZDT Asia/Tokyo XYZ".split(" ")) {
      parse("yyyy-MM-dd HH:mm z", "2024-07-01 10:00 " + name);
    }
    parse("yyyy-MM-dd HH:mm zzzz", "2024-01-01 10:00 Pacific Standard Time");
    for (var pattern : List.of("yyyy-MM-ddTHH", "ddd", "HHH", "aa", "MMMMMM", "SSSSSSSSSS", "V", "OO", "zzzzz", "XXXXXX", "'open", "yyyy]", "#", "p")) {
      try {
        formatter(pattern);
      } catch (IllegalArgumentException rejected) {
        print("timeInvalidPattern", pattern);
      }
    }
  }
}
