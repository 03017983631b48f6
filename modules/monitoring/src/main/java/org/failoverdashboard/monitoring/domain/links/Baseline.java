package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.List;

/**
 * The normal latency of a path. It follows an improvement at once, and a lasting increase within
 * days.
 */
public record Baseline(double medianMs, double p95Ms) {
  private static final double MIN_INCREASE_MS = 100;

  /** A retransmission takes at least 200 ms on Linux, less the variation of the round trip. */
  private static final double RETRANSMISSION_MS = 190;

  private static final double ADAPTATION = 1.0 / Duration.ofDays(1).dividedBy(LinkSampler.INTERVAL);

  double slowAboveMs() {
    return p95Ms + Math.max(MIN_INCREASE_MS, medianMs / 2);
  }

  /** Busy hosts delay a few probes on every path, but rarely as long as a lost packet does. */
  long countSlow(List<Double> sortedMs) {
    boolean mostAreSlow =
        !sortedMs.isEmpty() && LatencyWindow.percentile(sortedMs, 50) > slowAboveMs();
    double limit =
        mostAreSlow ? slowAboveMs() : Math.max(slowAboveMs(), medianMs + RETRANSMISSION_MS);
    return sortedMs.stream().filter(ms -> ms > limit).count();
  }

  Baseline after(Baseline current) {
    return new Baseline(adapt(medianMs, current.medianMs), adapt(p95Ms, current.p95Ms));
  }

  private static double adapt(double normal, double current) {
    return Math.min(current, normal + (current - normal) * ADAPTATION);
  }
}
