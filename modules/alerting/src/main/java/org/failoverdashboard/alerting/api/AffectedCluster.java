package org.failoverdashboard.alerting.api;

import java.util.List;

/**
 * A cluster that an alert concerns. The column {@code alert.clusters} stores a list of these.
 *
 * @param nodes the nodes that the alert is about; empty if it is about the whole cluster
 * @param lossUnverified whether a loss is possible only because a former primary's WAL is still to
 *     be inspected
 */
public record AffectedCluster(
    String name,
    List<String> tags,
    List<String> nodes,
    WriteState writes,
    LossState loss,
    boolean lossUnverified) {
  public AffectedCluster(
      String name, List<String> tags, List<String> nodes, WriteState writes, LossState loss) {
    this(name, tags, nodes, writes, loss, false);
  }

  /** Whether clients can commit. */
  public enum WriteState {
    WORKING,
    /** The primary commits, but a route or its pg_hba.conf excludes clients. */
    PARTIAL,
    DOWN,
    /** Writes are down, and the failover does not start yet. */
    BLOCKED,
    UNKNOWN,
    /** A standby cluster has no writes of its own. */
    NOT_APPLICABLE;

    public boolean isInterrupted() {
      return this == DOWN || this == BLOCKED || this == UNKNOWN;
    }
  }

  /** What the failover that the alert is about did to acknowledged commits. */
  public enum LossState {
    /** There is none, or its loss was reviewed. */
    NO_FAILOVER,
    EXCLUDED,
    POSSIBLE
  }

  public AffectedCluster {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  public AffectedCluster withWrites(WriteState newWrites) {
    return new AffectedCluster(name, tags, nodes, newWrites, loss, lossUnverified);
  }
}
