package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.jspecify.annotations.Nullable;

/** The latency samples of one path during the last eight intervals. Thread-safe. */
final class LatencyWindow {
  static final int INTERVALS = 8;
  private static final int MIN_BASELINE_SAMPLES = 3;

  private final Deque<double[]> latencies = new ArrayDeque<>();
  private final Deque<SampleCounts> counts =
      new ArrayDeque<>(Collections.nCopies(INTERVALS, SampleCounts.NONE));
  private DoubleStream.Builder pending = DoubleStream.builder();
  private int pendingFailures;
  private @Nullable Baseline baseline;

  /**
   * The closed intervals of a window.
   *
   * @param counts newest first
   * @param latencies sorted
   */
  record Snapshot(List<SampleCounts> counts, List<Double> latencies, @Nullable Baseline baseline) {
    LinkState state() {
      return SampleCounts.stateOf(counts);
    }
  }

  synchronized void add(double ms) {
    pending.add(ms);
  }

  synchronized void addFailure() {
    pendingFailures++;
  }

  synchronized @Nullable Baseline baseline() {
    return baseline;
  }

  synchronized void restore(Baseline stored) {
    baseline = baseline == null ? stored : stored.after(baseline);
  }

  synchronized Snapshot closeInterval() {
    double[] newest = pending.build().toArray();
    pending = DoubleStream.builder();
    latencies.addFirst(newest);
    if (latencies.size() > INTERVALS) {
      latencies.removeLast();
    }
    List<Double> sorted =
        latencies.stream().flatMapToDouble(Arrays::stream).sorted().boxed().toList();
    if (newest.length > 0 && sorted.size() >= MIN_BASELINE_SAMPLES) {
      Baseline current = new Baseline(percentile(sorted, 50), percentile(sorted, 95));
      baseline = baseline == null ? current : baseline.after(current);
    }
    long slow =
        baseline == null ? 0 : baseline.countSlow(Arrays.stream(newest).sorted().boxed().toList());
    counts.addFirst(new SampleCounts(newest.length, (int) slow, pendingFailures));
    counts.removeLast();
    pendingFailures = 0;
    return new Snapshot(List.copyOf(counts), sorted, baseline);
  }

  /** Pools the paths of one link. */
  static LinkStatistics statistics(Collection<Snapshot> paths) {
    List<SampleCounts> pooled =
        IntStream.range(0, INTERVALS)
            .mapToObj(age ->
                paths.stream()
                    .map(it -> it.counts().get(age))
                    .reduce(SampleCounts.NONE, SampleCounts::pooledWith))
            .toList();
    SampleCounts sum = pooled.stream().reduce(SampleCounts.NONE, SampleCounts::plus);
    List<Double> sorted = paths.stream().flatMap(it -> it.latencies().stream()).sorted().toList();
    List<Double> normals =
        paths.stream()
            .flatMap(it -> Stream.ofNullable(it.baseline()))
            .map(Baseline::medianMs)
            .sorted()
            .toList();
    double total = Math.max(1, sum.total());
    return new LinkStatistics(
        SampleCounts.stateOf(pooled),
        pooled.get(0).isBad() || pooled.get(1).isBad(),
        sum.total(),
        rounded(sorted, 50),
        rounded(sorted, 95),
        rounded(normals, 50),
        sum.slow() / total,
        sum.failed() / total);
  }

  private static @Nullable Double rounded(List<Double> sorted, int percent) {
    return sorted.isEmpty() ? null : Math.round(percentile(sorted, percent) * 10) / 10.0;
  }

  static double percentile(List<Double> sorted, int percent) {
    return sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1);
  }

  static double millis(Duration duration) {
    return duration.toNanos() / 1e6;
  }
}
