package org.failoverdashboard.monitoring.api.views;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a node, as shown to users.
 *
 * @param region its region code
 * @param role {@code primary}, {@code standby}, or {@code unknown} if it has never responded
 * @param detail why it is in this state
 * @param timeline null if it is not responding
 * @param position null if it is not responding
 * @param sender its row in the primary's {@code pg_stat_replication}; null if there is none
 * @param lagBytes the primary's WAL that it has not replayed; null if unknown
 * @param lagTime how long ago the primary passed this node's replay position; null if unknown
 * @param roundTrip the duration of the last probe; null if it failed
 * @param lastAnswerAt null if it has never responded
 * @param since when it entered this state
 * @param simulated the fault simulated on this node, for display only; null if there is none
 */
public record NodeView(
    NodeId id,
    String name,
    String region,
    String role,
    NodeState state,
    String detail,
    @Nullable Integer timeline,
    @Nullable Lsn position,
    @Nullable Lsn replayed,
    ServerState.@Nullable Sender sender,
    @Nullable Long lagBytes,
    @Nullable Duration lagTime,
    @Nullable Duration roundTrip,
    @Nullable Instant lastAnswerAt,
    Instant since,
    @Nullable SimulatedFault simulated) {

  /** Returns its {@code sync_state}; null unless it streams from the primary. */
  public @Nullable String syncState() {
    return sender == null ? null : sender.syncState();
  }

  /** Whether the node is unresponsive, which the state alone does not show during maintenance. */
  public boolean unresponsive() {
    return switch (state) {
      case UNREACHABLE, DOWN, STALE -> true;
      case MAINTENANCE -> roundTrip == null;
      case PRIMARY, STREAMING, LAGGING, DISCONNECTED, STRAY, FENCED, STARTING, REJECTING, UNKNOWN ->
          false;
    };
  }
}
