package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of one node at one instant, as one observer saw them.
 *
 * @param at by the observer's wall clock, in microseconds: PostgreSQL keeps no finer
 * @param available whether it answered and could be used
 * @param lagBytes WAL of the primary that it had not replayed; null when unknown
 * @param lagMs how long ago the primary stood where it had replayed to, in ms; null when unknown
 * @param latencyMs the round trip of a probe, in ms; null when it did not answer
 * @param walRate bytes of WAL a second since the sample before; null when unknown
 * @param commitMs how long the last small write took to commit, in ms; null but for a primary
 */
public record Sample(
    NodeId node,
    Instant at,
    boolean available,
    @Nullable Long lagBytes,
    @Nullable Double lagMs,
    @Nullable Double latencyMs,
    @Nullable Double walRate,
    @Nullable Double commitMs) {
  /** Of which nobody knows how long commits take. */
  public Sample(
      NodeId node,
      Instant at,
      boolean available,
      @Nullable Long lagBytes,
      @Nullable Double lagMs,
      @Nullable Double latencyMs,
      @Nullable Double walRate) {
    this(node, at, available, lagBytes, lagMs, latencyMs, walRate, null);
  }

  public Sample {
    at = at.truncatedTo(ChronoUnit.MICROS);
  }
}
