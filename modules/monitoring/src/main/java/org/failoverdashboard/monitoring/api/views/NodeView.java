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
 * @param lagAnalysis the cause and forecast; null unless it is a standby with sustained lag
 * @param walBytesPerSecond the published primary's recent WAL rate; null for other nodes, and until
 *     it is measured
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
    @Nullable SimulatedFault simulated,
    @Nullable LagAnalysis lagAnalysis,
    @Nullable Long walBytesPerSecond) {

  /** Creates a view without the values that need a series of probes. */
  public NodeView(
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
    this(
        id,
        name,
        region,
        role,
        state,
        detail,
        timeline,
        position,
        replayed,
        sender,
        lagBytes,
        lagTime,
        roundTrip,
        lastAnswerAt,
        since,
        simulated,
        null,
        null);
  }

  public NodeView withTrends(@Nullable LagAnalysis analysis, @Nullable Long walRate) {
    return copyWith(state, detail, lagTime, since, simulated, analysis, walRate);
  }

  /** Returns a copy with the same identity and probe results, but another interpretation. */
  public NodeView copyWith(
      NodeState state,
      String detail,
      @Nullable Duration lagTime,
      Instant since,
      @Nullable SimulatedFault simulated,
      @Nullable LagAnalysis lagAnalysis,
      @Nullable Long walBytesPerSecond) {
    return new NodeView(
        id,
        name,
        region,
        role,
        state,
        detail,
        timeline,
        position,
        replayed,
        sender,
        lagBytes,
        lagTime,
        roundTrip,
        lastAnswerAt,
        since,
        simulated,
        lagAnalysis,
        walBytesPerSecond);
  }

  /** Returns the lag by stage, which totals at most {@link #lagBytes}; null if that is unknown. */
  public @Nullable LagStages lagStages() {
    return lagBytes == null || position == null || replayed == null
        ? null
        : LagStages.of(new Lsn(replayed.bytes() + lagBytes), sender, position, replayed);
  }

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
