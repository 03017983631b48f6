package org.failoverdashboard.monitoring.domain.links;

/** The 75th percentile of a primary's recent commit latency, and its normal. */
public record CommitLatency(double p75Ms, Baseline normal) {
  boolean isSlow() {
    return p75Ms > normal.slowAboveMs();
  }
}
