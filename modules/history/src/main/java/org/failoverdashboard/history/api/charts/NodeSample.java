package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node at one time, as measured by one instance. Unknown values are null.
 *
 * @param at wall-clock time, truncated to PostgreSQL's microsecond precision
 * @param available whether the node responded and was usable
 * @param lagBytes replay lag in bytes
 * @param lagMs replay lag in time
 * @param latencyMs probe round-trip time
 * @param walRate WAL bytes per second since the previous sample
 * @param commitMs commit latency of the last write probe; only for a primary
 * @param lagStages the lag by stage; only for a standby
 */
public record NodeSample(
    NodeId node,
    Instant at,
    boolean available,
    @Nullable Long lagBytes,
    @Nullable Double lagMs,
    @Nullable Double latencyMs,
    @Nullable Double walRate,
    @Nullable Double commitMs,
    @Nullable LagStages lagStages) {
  /** Creates a sample without commit latency and lag stages. */
  public NodeSample(
      NodeId node,
      Instant sampledAt,
      boolean available,
      @Nullable Long lagBytes,
      @Nullable Double lagMs,
      @Nullable Double latencyMs,
      @Nullable Double walRate) {
    this(node, sampledAt, available, lagBytes, lagMs, latencyMs, walRate, null, null);
  }

  public NodeSample {
    at = at.truncatedTo(ChronoUnit.MICROS);
  }
}
