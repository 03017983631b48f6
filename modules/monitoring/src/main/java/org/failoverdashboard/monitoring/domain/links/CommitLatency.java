package org.failoverdashboard.monitoring.domain.links;

/** The 75th percentile of a primary's recent commit latency, and its normal. */
public record CommitLatency(double p75Ms, Baseline normal) {
  /** No distance explains this, even if it was learned as normal. */
  private static final double ALWAYS_SLOW_MS = 1_000;

  boolean isSlow() {
    return p75Ms > Math.min(ALWAYS_SLOW_MS, normal.slowAboveMs());
  }
}
