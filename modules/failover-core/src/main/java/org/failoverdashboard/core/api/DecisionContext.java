package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a failover decision other than the cluster's observations.
 *
 * @param leading whether this instance holds the leader lease
 * @param controlDatabaseUp whether the control database responded recently
 * @param failoverRunning whether a failover of this cluster is in progress
 * @param sinceStart how long this instance has been monitoring
 * @param sinceLastFailover the time since the last failover ended; null if there was none
 * @param massFailure the mass failure that tripped the circuit breaker; null if it is not tripped
 * @param request the manual failover request to evaluate; null if there is none
 * @param unfenced the former primaries that accept writes and could not be fenced
 * @param voters how many instances can still vote after others were lost with the primary's region;
 *     null if all are expected to vote
 * @param hooks null if no fence command or hook is configured
 * @param sinceFailedCatchUp the time since a candidate last failed to fetch WAL from a standby that
 *     needs approval; null if none has
 */
public record DecisionContext(
    boolean leading,
    boolean controlDatabaseUp,
    boolean failoverRunning,
    Duration sinceStart,
    @Nullable Duration sinceLastFailover,
    @JsonProperty("storm") @Nullable MassFailure massFailure,
    @JsonProperty("order") @Nullable ManualFailoverRequest request,
    List<Unfenced> unfenced,
    @JsonProperty("electors") @Nullable Integer voters,
    @Nullable HookStatus hooks,
    @Nullable Duration sinceFailedCatchUp) {
  public DecisionContext {
    unfenced = List.copyOf(unfenced);
  }

  /** Creates a context with no unfenced former primary. */
  public DecisionContext(
      boolean leading,
      boolean controlDatabaseUp,
      boolean failoverRunning,
      Duration sinceStart,
      @Nullable Duration sinceLastFailover,
      @Nullable MassFailure massFailure,
      @Nullable ManualFailoverRequest request) {
    this(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        massFailure,
        request,
        List.of(),
        null,
        null,
        null);
  }

  public HookStatus hookStatus() {
    return hooks == null ? HookStatus.NONE : hooks;
  }

  /** Returns the number of votes required: the policy's value, capped at the remaining voters. */
  public int requiredVotes(int instanceCount) {
    return voters == null ? instanceCount : Math.min(instanceCount, voters);
  }

  /** Returns a copy with a manual failover request. */
  public DecisionContext withRequest(ManualFailoverRequest request) {
    return copyWith(leading, controlDatabaseUp, failoverRunning, massFailure, request, voters);
  }

  /** Returns a copy in which the given time has passed. */
  public DecisionContext after(Duration time) {
    return new DecisionContext(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart.plus(time),
        sinceLastFailover == null ? null : sinceLastFailover.plus(time),
        massFailure,
        request,
        unfenced,
        voters,
        hooks,
        sinceFailedCatchUp == null ? null : sinceFailedCatchUp.plus(time));
  }

  /** Returns a copy in which this instance is the leader, for dry runs. */
  public DecisionContext ifLeading() {
    return copyWith(true, controlDatabaseUp, failoverRunning, massFailure, request, voters);
  }

  /** Returns a copy in which the control database is unavailable. */
  public DecisionContext ifControlDatabaseLost() {
    return copyWith(leading, false, failoverRunning, massFailure, request, voters);
  }

  /** Returns a copy in which the control database is available. */
  public DecisionContext ifControlDatabaseUp() {
    return copyWith(leading, true, failoverRunning, massFailure, request, voters);
  }

  DecisionContext withVoters(int count) {
    return copyWith(leading, controlDatabaseUp, failoverRunning, massFailure, request, count);
  }

  /** Returns a copy in which no failover is in progress. */
  public DecisionContext withoutRunningFailover() {
    return copyWith(leading, controlDatabaseUp, false, massFailure, request, voters);
  }

  /** Returns a copy with the given mass failure; null for none. */
  public DecisionContext withMassFailure(@Nullable MassFailure massFailure) {
    return copyWith(leading, controlDatabaseUp, failoverRunning, massFailure, request, voters);
  }

  private DecisionContext copyWith(
      boolean leading,
      boolean controlDatabaseUp,
      boolean failoverRunning,
      @Nullable MassFailure massFailure,
      @Nullable ManualFailoverRequest request,
      @Nullable Integer voters) {
    return new DecisionContext(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        massFailure,
        request,
        unfenced,
        voters,
        hooks,
        sinceFailedCatchUp);
  }

  /**
   * A former primary that accepts writes and whose last fencing attempt failed.
   *
   * @param why the server's error message
   */
  public record Unfenced(NodeId node, String why) {}
}
