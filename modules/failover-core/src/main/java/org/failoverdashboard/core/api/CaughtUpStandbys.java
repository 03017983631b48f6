package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Finds the standbys that would hold the same data if the primary failed now. Their positions
 * differ only because they are probed at different moments, which must not decide a prediction.
 */
public final class CaughtUpStandbys {
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private CaughtUpStandbys() {}

  /** Returns none unless the primary responds. A standby may cascade from one that keeps up. */
  public static List<NodeId> of(ClusterObservations cluster) {
    ServerState primary = cluster.primary().flatMap(NodeObservations::current).orElse(null);
    if (primary == null) {
      return List.of();
    }
    List<ServerState> upstreams =
        Stream.concat(
                Stream.of(primary),
                cluster.others().stream()
                    .filter(it -> isCaughtUp(it, primary, primary.position()))
                    .flatMap(it -> it.current().stream()))
            .toList();
    return cluster.others().stream()
        .filter(standby ->
            upstreams.stream().anyMatch(it -> isCaughtUp(standby, it, primary.position())))
        .map(standby -> standby.node().id())
        .toList();
  }

  private static boolean isCaughtUp(NodeObservations standby, ServerState upstream, Lsn position) {
    ServerState state = standby.current().orElse(null);
    ServerState.Receiver receiver = state == null ? null : state.receiver();
    if (state == null || receiver == null || !state.replicates()) {
      return false;
    }
    List<ServerState.Sender> senders =
        upstream.senders().stream().filter(it -> it.name().equals(standby.receiverName())).toList();
    return state.position().compareTo(position) >= 0
        || (!senders.isEmpty() && senders.stream().allMatch(it -> keepsUp(it, receiver, position)));
  }

  /**
   * On a broken link, write_lag keeps its last value. It is null for a moment whenever a standby
   * has replayed everything.
   */
  private static boolean keepsUp(
      ServerState.Sender sender, ServerState.Receiver receiver, Lsn position) {
    return sender.state().equals("streaming")
        && (sender.writeLag() == null || isShort(sender.writeLag()))
        && (sender.flushed().compareTo(position) >= 0 || isShort(receiver.lastMessageAge()));
  }

  private static boolean isShort(@Nullable Duration delay) {
    return delay != null && delay.compareTo(MAX_DELAY) < 0;
  }

  /** Gives each of these standbys the highest position among them. */
  public static List<StandbyPosition> level(
      List<StandbyPosition> positions, List<NodeId> caughtUp) {
    Lsn highest =
        positions.stream()
            .filter(it -> caughtUp.contains(it.node().id()))
            .map(StandbyPosition::position)
            .max(Comparator.naturalOrder())
            .orElse(Lsn.ZERO);
    return positions.stream()
        .map(it -> caughtUp.contains(it.node().id()) ? it.at(highest) : it)
        .toList();
  }
}
