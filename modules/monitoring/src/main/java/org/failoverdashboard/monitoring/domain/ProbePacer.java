package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * Stretches the interval of routine probes while they queue for the CPU. Virtual threads have no
 * priorities, so each step of a failover would otherwise wait behind all due probes. A monitor
 * keeps reading its socket between probes, so it still detects a crash at once. Thread-safe.
 */
public final class ProbePacer implements InstanceLoad {
  /** The interval at which {@link #adjust} must be called. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  /** A failover waits for the CPU dozens of times, so this delay adds a few seconds to it. */
  private static final Duration MAX_MEAN_DELAY = Duration.ofMillis(50);

  /** With fewer waiting probes, they are not the cause of the delay, and pacing cannot help. */
  private static final int MIN_WAITING_PROBES = 16;

  /** An observation counts as stale only after more than four intervals. */
  private static final int MAX_SLOWDOWN = 4;

  private static final double INCREASE = 1.5;
  private static final double DECREASE = 0.92;

  /** An overload is reported after this many intervals at a slower pace. */
  private static final int SLOW_INTERVALS = 30;

  /** The report ends after this many intervals at the normal pace. */
  private static final int NORMAL_INTERVALS = 20;

  private final LongAdder probes = new LongAdder();
  private final LongAdder delayNanos = new LongAdder();
  private volatile double slowdown = 1;
  private volatile boolean overloaded;
  private long adjustedNanos;
  private boolean wasLate;
  private int contraryIntervals;

  public ProbePacer(long nowNanos) {
    adjustedNanos = nowNanos;
  }

  /** Returns the pace for the nodes of one cluster. */
  public NodeMonitor.Pace paceOf(Supplier<ClusterView> cluster) {
    return new NodeMonitor.Pace() {
      @Override
      public Duration interval(Policy policy) {
        return slowdown > 1 && isRoutine(cluster.get())
            ? stretch(policy, slowdown)
            : policy.probeInterval();
      }

      @Override
      public void recordDelay(long nanos) {
        probes.increment();
        delayNanos.add(Math.max(0, nanos));
      }
    };
  }

  /** A cluster that may need a decision keeps its interval. */
  private static boolean isRoutine(ClusterView cluster) {
    return cluster.diagnosis().kind() == Diagnosis.Kind.HEALTHY || cluster.nodes().size() == 1;
  }

  /** Like the configured interval, the result never exceeds the unresponsive timeout. */
  private static Duration stretch(Policy policy, double factor) {
    return Duration.ofNanos(
        Math.min(
            (long) (policy.probeInterval().toNanos() * factor), policy.silenceLimit().toNanos()));
  }

  /** Adapts the pace to the delays since the previous call. */
  public synchronized void adjust(long nowNanos) {
    long totalNanos = delayNanos.sumThenReset();
    long count = probes.sumThenReset();
    // The total delay per elapsed time is the mean number of waiting probes (Little's law).
    boolean late =
        totalNanos > count * MAX_MEAN_DELAY.toNanos()
            && totalNanos > MIN_WAITING_PROBES * (nowNanos - adjustedNanos);
    adjustedNanos = nowNanos;
    // A single late interval is a burst of work or a pause of the process.
    slowdown = Math.clamp(slowdown * (late && wasLate ? INCREASE : DECREASE), 1, MAX_SLOWDOWN);
    wasLate = late;
    contraryIntervals = (slowdown > 1) == overloaded ? 0 : contraryIntervals + 1;
    if (contraryIntervals >= (overloaded ? NORMAL_INTERVALS : SLOW_INTERVALS)) {
      overloaded = !overloaded;
      contraryIntervals = 0;
    }
  }

  @Override
  public boolean isOverloaded() {
    return overloaded;
  }
}
