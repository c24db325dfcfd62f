import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The latencies that one thread has measured. All samples are kept, so that the percentiles are exact. */
final class Samples {
  private int[] micros = new int[1 << 16];
  private int count;

  void add(long sampleMicros) {
    if (count == micros.length) micros = Arrays.copyOf(micros, count * 2);
    micros[count++] = (int) sampleMicros;
  }

  /** Returns the percentiles of all threads together, or nothing if they have no samples. */
  static Map<String, Number> summarize(List<Samples> threads) {
    int[] all = threads.stream().flatMapToInt(one -> Arrays.stream(one.micros, 0, one.count)).toArray();
    if (all.length == 0) return Map.of();
    Arrays.sort(all);
    return Map.of("p50Ms", findMs(all, 0.5), "p99Ms", findMs(all, 0.99), "p999Ms", findMs(all, 0.999));
  }

  private static double findMs(int[] sorted, double share) {
    return sorted[(int) (sorted.length * share)] / 1e3;
  }
}
