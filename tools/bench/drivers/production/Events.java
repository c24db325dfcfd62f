import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Orders in JSON with random IDs, keyed by customer. Each value starts with a sequence number and a time, and the
 * sequence number determines the remaining bytes, so that a consumer can check all of them.
 */
final class Events {
  private static final int TEMPLATE_COUNT = 8191;
  private static final String START = "{\"sequence\":\"0000000000\",\"sentMicros\":\"000000000000\",";
  private static final int SEQUENCE_AT = START.indexOf('0'), SEQUENCE_DIGITS = 10;
  private static final int TIME_AT = START.lastIndexOf(":\"") + 2, TIME_DIGITS = 12;
  private static final String[] STATES = {"created", "paid", "packed", "shipped", "cancelled"};

  private final byte[][] keys = new byte[TEMPLATE_COUNT][], values = new byte[TEMPLATE_COUNT][];

  /** Builds events whose average size is about `sizeBytes`. */
  Events(int sizeBytes) {
    Random random = new Random(1);
    for (int index = 0; index < TEMPLATE_COUNT; index++) {
      String customer = randomId(random);
      StringBuilder json = new StringBuilder(START)
          .append("\"id\":\"").append(randomId(random)).append("\",\"customer\":\"").append(customer)
          .append("\",\"createdAt\":\"").append(Instant.ofEpochMilli(1_767_225_600_000L + random.nextInt(1 << 30)))
          .append("\",\"state\":\"").append(STATES[random.nextInt(STATES.length)]).append("\",\"items\":[");
      for (int target = sizeBytes * (70 + random.nextInt(52)) / 100; json.length() < target; ) {
        if (json.charAt(json.length() - 1) == '}') json.append(',');
        json.append("{\"product\":\"").append(randomId(random)).append("\",\"quantity\":").append(1 + random.nextInt(4))
            .append(",\"price\":").append(random.nextInt(20_000) / 100.0).append('}');
      }
      keys[index] = customer.getBytes(US_ASCII);
      values[index] = json.append("]}").toString().getBytes(US_ASCII);
    }
  }

  ProducerRecord<byte[], byte[]> build(String topic, int sequence, long sentMicros) {
    byte[] value = values[sequence % TEMPLATE_COUNT].clone();
    writeDigits(value, SEQUENCE_AT, SEQUENCE_DIGITS, sequence);
    writeDigits(value, TIME_AT, TIME_DIGITS, sentMicros);
    return new ProducerRecord<>(topic, keys[sequence % TEMPLATE_COUNT], value);
  }

  /** Returns the sequence number of a record, and throws if its key or value is not the one that was sent. */
  int check(ConsumerRecord<byte[], byte[]> record) {
    byte[] value = record.value();
    int sequence = (int) readDigits(value, SEQUENCE_AT, SEQUENCE_DIGITS), from = START.length();
    byte[] expected = values[sequence % TEMPLATE_COUNT];
    if (Arrays.equals(record.key(), keys[sequence % TEMPLATE_COUNT])
        && Arrays.equals(value, from, value.length, expected, from, expected.length)) return sequence;
    throw new IllegalStateException("wrong content at offset " + record.offset() + " of partition " + record.partition());
  }

  static long readSentMicros(byte[] value) {
    return readDigits(value, TIME_AT, TIME_DIGITS);
  }

  private static String randomId(Random random) {
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }

  private static void writeDigits(byte[] bytes, int at, int count, long number) {
    for (int index = at + count - 1; index >= at; index--, number /= 10) bytes[index] = (byte) ('0' + number % 10);
  }

  private static long readDigits(byte[] bytes, int at, int count) {
    long number = 0;
    for (int index = at; index < at + count; index++) number = number * 10 + bytes[index] - '0';
    return number;
  }
}
