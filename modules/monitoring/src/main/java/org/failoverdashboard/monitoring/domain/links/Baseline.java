package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;

/**
 * The normal latency of a path. It follows an improvement at once, and a lasting increase within
 * days.
 */
public record Baseline(double medianMs, double p95Ms) {
  /** A retransmission takes at least 200 ms on Linux. Scheduling delays are usually shorter. */
  private static final double MIN_INCREASE_MS = 100;

  private static final double ADAPTATION = 1.0 / Duration.ofDays(1).dividedBy(LinkSampler.INTERVAL);

  double slowAboveMs() {
    return p95Ms + Math.max(MIN_INCREASE_MS, medianMs / 2);
  }

  Baseline after(Baseline current) {
    return new Baseline(adapt(medianMs, current.medianMs), adapt(p95Ms, current.p95Ms));
  }

  private static double adapt(double normal, double current) {
    return Math.min(current, normal + (current - normal) * ADAPTATION);
  }
}
