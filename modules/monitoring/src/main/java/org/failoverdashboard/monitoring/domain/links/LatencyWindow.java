package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

  /** The first trusted window begins 20 s after the first sample. */
  private static final int WARM_UP_INTERVALS = INTERVALS + 4;

  /** A shorter pause of the instance does not explain a timeout. */
  private static final double TIMEOUT_PAUSE_MS = 200;

  /**
   * @param timed when this instance timed it; null if a server did
   */
  private record Sample(double ms, boolean failed, InstancePauses.@Nullable Span timed) {}

  private final Deque<double[]> latencies = new ArrayDeque<>();
  private final Deque<SampleCounts> counts =
      new ArrayDeque<>(Collections.nCopies(INTERVALS, SampleCounts.NONE));
  private final List<Sample> pending = new ArrayList<>();
  private int warmIntervals;
  private boolean trusted;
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

  synchronized void add(double ms, InstancePauses.@Nullable Span timed) {
    pending.add(new Sample(ms, false, timed));
  }

  synchronized void addFailure(InstancePauses.@Nullable Span timed) {
    pending.add(new Sample(0, true, timed));
  }

  synchronized @Nullable Baseline baseline() {
    return baseline;
  }

  synchronized void restore(Baseline stored) {
    baseline = trusted && baseline != null ? stored.after(baseline) : stored;
    trusted = true;
  }

  /**
   * @param pauses the delays to subtract
   * @param starved whether the instance was too busy to learn what is normal
   */
  synchronized Snapshot closeInterval(InstancePauses pauses, boolean starved) {
    DoubleStream.Builder responses = DoubleStream.builder();
    int failures = 0;
    double slowAboveMs = baseline == null ? Double.MAX_VALUE : baseline.slowAboveMs();
    for (Sample sample : pending) {
      double pausedMs = sample.timed() == null ? 0 : pauses.millisWithin(sample.timed());
      // A pause can overlap the time in the network, so a sample that it explains proves nothing.
      if (sample.failed()) {
        failures += pausedMs < TIMEOUT_PAUSE_MS ? 1 : 0;
      } else if (sample.ms() <= slowAboveMs) {
        responses.add(sample.ms());
      } else if (sample.ms() - pausedMs > slowAboveMs) {
        responses.add(sample.ms() - pausedMs);
      }
    }
    pending.clear();
    double[] newest = responses.build().toArray();
    latencies.addFirst(newest);
    if (latencies.size() > INTERVALS) {
      latencies.removeLast();
    }
    List<Double> sorted =
        latencies.stream().flatMapToDouble(Arrays::stream).sorted().boxed().toList();
    warmIntervals += newest.length > 0 && !starved ? 1 : 0;
    boolean learns = newest.length > 0 && sorted.size() >= MIN_BASELINE_SAMPLES;
    if (learns && (!trusted || warmIntervals >= WARM_UP_INTERVALS)) {
      // A few slow samples during startup would set a 95th percentile that hides later faults.
      Baseline current =
          new Baseline(percentile(sorted, 50), percentile(sorted, trusted ? 95 : 50));
      baseline = baseline == null ? current : baseline.after(current);
    }
    long slow =
        baseline == null ? 0 : baseline.countSlow(Arrays.stream(newest).sorted().boxed().toList());
    counts.addFirst(new SampleCounts(newest.length, (int) slow, failures));
    counts.removeLast();
    if (learns && !trusted && warmIntervals >= WARM_UP_INTERVALS && isCalm()) {
      baseline = new Baseline(percentile(sorted, 50), percentile(sorted, 95));
      trusted = true;
    }
    return new Snapshot(List.copyOf(counts), sorted, baseline);
  }

  /** Whether too few samples are slow to raise the 95th percentile. */
  private boolean isCalm() {
    return !counts.stream().reduce(SampleCounts.NONE, SampleCounts::plus).isBad();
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
