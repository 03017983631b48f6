package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.RepointCandidate;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/**
 * Stores terms, failovers and operations in the control database.
 *
 * <p>Invariant: a method that takes a token changes data only while this instance holds the lease
 * with that token. Otherwise it throws and changes nothing.
 */
public interface FailoverRepository extends FailoverLog {
  /**
   * Starts a failover by incrementing the term, if the term is unchanged since the decision.
   *
   * @param token the lease token at the time of the decision
   * @throws FailoverLogException NOT_LEADING also if the term changed or the cluster was paused
   */
  FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException;

  /** Returns the pending, unexpired operations, oldest first. */
  List<PendingOperation> pendingOperations() throws FailoverLogException;

  /**
   * Marks an unexpired operation as handed to Patroni, so that it is not started twice.
   *
   * @throws FailoverLogException NOT_LEADING also if it was already handed over or the cluster was
   *     paused
   */
  void handToPatroni(PendingOperation operation, UUID incident, long token)
      throws FailoverLogException;

  /** Clears the published primary of a cluster that has become a standby cluster. */
  void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException;

  /**
   * Records the intent to execute or repeat a step of a switchover to another cluster.
   *
   * @param operation the operation with its last recorded step
   * @throws FailoverLogException NOT_LEADING also if another step was recorded or the operation
   *     ended; before the first step, also if it expired or either cluster was paused
   */
  void intend(PendingOperation operation, ClusterSwitchover.Begun next, long token)
      throws FailoverLogException;

  /**
   * Records the result of an operation that has no failover record: a refusal, an adoption,
   * released commits, or Patroni's result. The outcome NOTHING means abandoned.
   */
  void recordResult(PendingOperation operation, Decision decision, long token)
      throws FailoverLogException;

  /**
   * Publishes an existing primary in a new term.
   *
   * @param cluster the cluster at the time of the decision
   * @throws FailoverLogException NOT_LEADING also if the term or primary changed
   */
  void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException;

  /** Returns the running failovers with the current inventory, to resume under this token. */
  List<FailoverClaim> running(long token) throws FailoverLogException;

  /** Returns the recorded progress. */
  FailoverProgress progress(FailoverClaim claim) throws FailoverLogException;

  /** Returns the clusters with a running failover. Needs no lease. */
  Set<ClusterId> failingOver() throws FailoverLogException;

  /** Returns the node that each running failover has recorded a promotion intent for. */
  Map<ClusterId, NodeId> promoting() throws FailoverLogException;

  /**
   * Records the intent to fence a former primary that has returned.
   *
   * @param cluster the cluster at the time of the decision
   * @throws FailoverLogException NOT_LEADING also if the term or primary changed, or the cluster
   *     was paused
   */
  void intendFence(Cluster cluster, Node formerPrimary, long token) throws FailoverLogException;

  /**
   * Records the intent to repoint a standby to the published primary.
   *
   * @param cluster the cluster at the time of the decision
   * @return the standby's last upstream; empty if unknown
   * @throws FailoverLogException NOT_LEADING also if the term or primary changed, the cluster was
   *     paused, or a failover is running
   */
  String intendFollow(Cluster cluster, Node standby, long token) throws FailoverLogException;

  /**
   * Records that a standby streams from the published primary. Fails like {@link #intendFollow}.
   */
  void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException;

  /**
   * Returns whether a cascade from this node would be unintended. Either the standby has not been
   * seen following a primary since the node was replaced, or a failover or switchover that attached
   * it was just rolled back.
   */
  boolean missedReplacement(ClusterId cluster, NodeId replacedNode, NodeId standby)
      throws FailoverLogException;

  /** Returns the former primaries that were replaced while they were on this timeline. */
  Set<NodeId> primariesReplacedOn(ClusterId cluster, int timeline) throws FailoverLogException;

  /**
   * Returns whether the standby may hold WAL that a former primary wrote on the current timeline. A
   * server that crashes during its promotion can start as a primary on the old timeline. Only a
   * comparison of the WAL then shows whether a standby that missed the failover can follow.
   */
  default boolean mayHoldForeignWal(RepointCandidate standby) throws FailoverLogException {
    if (!standby.isOnPrimaryTimeline()) {
      return false;
    }
    ClusterId cluster = standby.cluster().cluster().id();
    for (NodeId formerPrimary : primariesReplacedOn(cluster, standby.primaryTimeline())) {
      if (missedReplacement(cluster, formerPrimary, standby.node().id())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether recorded failovers ended all timelines on which the standby has diverged. An
   * operator or the policy has then accepted the loss of its additional WAL, like that of the
   * former primary.
   */
  default boolean explainsDivergence(RepointCandidate standby) throws FailoverLogException {
    ClusterId cluster = standby.cluster().cluster().id();
    if (!standby.hasDiverged(ambiguousTimelines(cluster))) {
      return false;
    }
    for (int timeline : standby.abandonedTimelines()) {
      if (primariesReplacedOn(cluster, timeline).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the timeline IDs that two promotions used for different histories. */
  Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException;

  /**
   * Returns the timelines that ended in a provably lossless failover. WAL beyond their switch point
   * need not be kept.
   */
  Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException;

  /** Returns whether the failover or switchover of this term was rolled back. */
  boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException;

  /** Stores an incident as open, so that any leader instance can close it. */
  void openIncident(RecordedIncident incident) throws FailoverLogException;

  void closeIncident(UUID incident) throws FailoverLogException;

  /** Returns the open incidents. */
  List<RecordedIncident> openIncidents() throws FailoverLogException;

  /** How long ago each cluster's last completed failover ended, by the database's clock. */
  Map<ClusterId, Duration> timeSinceLastFailover() throws FailoverLogException;

  /**
   * Returns the replaced or fenced nodes that have not rejoined, except in clusters with a running
   * failover.
   */
  List<RejoinCandidate> rejoinCandidates() throws FailoverLogException;

  List<RejoinFailure> rejoinFailures() throws FailoverLogException;

  /**
   * Stores why a node's rejoin failed, and clears any request for a retry.
   *
   * @param cause null deletes the record
   */
  void recordRejoinFailure(NodeId node, @Nullable String cause) throws FailoverLogException;

  /**
   * Records that commits no longer wait after this failover. Returns true only for the first
   * caller.
   */
  boolean markCommitsResumed(UUID failoverId) throws FailoverLogException;

  /** Marks a node as rejoined. Returns true only for the first caller. */
  boolean markRejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException;

  /**
   * Authorizes a change of a managed {@code synchronous_standby_names}, and stores the new quorum.
   *
   * @param cluster the cluster at the time of the decision
   * @param quorum null for a change on a standby, which stores nothing
   * @throws FailoverLogException NOT_LEADING also if the term, primary, inventory or quorum
   *     changed, the cluster was paused, or a failover is running
   */
  void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException;
}
