package org.failoverdashboard.monitoring.api.views;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Received WAL that a standby has not replayed, in an amount that would prolong a failover.
 *
 * @param delay see {@link LagForecast#failoverDelay}
 */
public record ReplayBacklog(NodeId node, long bytes, @Nullable Duration delay) {
  private static final Duration MIN_DELAY = Duration.ofSeconds(2);

  /** Applies while the replay speed is unknown. */
  private static final long MIN_BYTES = 16L << 20;

  /**
   * Returns the backlogs of the standbys whose lag has lasted long enough to be analyzed.
   *
   * @param reported these remain until they fall below half of the limit, so that none flaps
   */
  public static List<ReplayBacklog> of(List<NodeView> nodes, List<ReplayBacklog> reported) {
    List<ReplayBacklog> backlogs = new ArrayList<>();
    for (NodeView node : nodes) {
      if (node.lagAnalysis() == null || node.position() == null || node.replayed() == null) {
        continue;
      }
      long bytes = node.position().bytesAheadOf(node.replayed());
      Duration delay = node.lagAnalysis().forecast().failoverDelay();
      double ratio =
          delay == null
              ? (double) bytes / MIN_BYTES
              : (double) delay.toMillis() / MIN_DELAY.toMillis();
      boolean wasReported = reported.stream().anyMatch(it -> it.node().equals(node.id()));
      if (bytes > 0 && ratio >= (wasReported ? 0.5 : 1)) {
        backlogs.add(new ReplayBacklog(node.id(), bytes, delay));
      }
    }
    return List.copyOf(backlogs);
  }

  /** Whether a backlog has begun, ended, doubled or halved, or has gained or lost its estimate. */
  public static boolean haveChanged(List<NodeView> nodes, List<ReplayBacklog> reported) {
    List<ReplayBacklog> current = of(nodes, reported);
    return current.size() != reported.size()
        || current.stream().anyMatch(it -> reported.stream().noneMatch(it::resembles));
  }

  private boolean resembles(ReplayBacklog other) {
    return node.equals(other.node)
        && (delay == null) == (other.delay == null)
        && Math.max(bytes, other.bytes) < 2 * Math.min(bytes, other.bytes);
  }

  /**
   * Returns the longest delay, because standbys replay at the same time; empty if any is unknown.
   */
  public static Optional<Duration> longestDelay(List<ReplayBacklog> backlogs) {
    List<Duration> delays =
        backlogs.stream().map(ReplayBacklog::delay).filter(Objects::nonNull).toList();
    return delays.size() < backlogs.size()
        ? Optional.empty()
        : delays.stream().max(Comparator.naturalOrder());
  }

  /** Returns a clause to append to a predicted outage; empty without a backlog. */
  public static String outageClause(List<ReplayBacklog> backlogs) {
    return backlogs.isEmpty()
        ? ""
        : ", plus %s for WAL replay"
            .formatted(
                longestDelay(backlogs)
                    .map(it -> "up to " + LagForecast.formatRounded(it))
                    .orElse("an unknown time"));
  }

  /** Returns the amount and its effect, to follow "The standby has". */
  public String describe() {
    return "%s of WAL to replay, which would add %s to a failover"
        .formatted(
            UnitFormat.bytes(bytes),
            delay == null ? "an unknown time" : "about " + LagForecast.formatRounded(delay));
  }
}
