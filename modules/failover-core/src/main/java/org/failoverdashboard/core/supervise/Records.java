package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Ledger;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.core.supervise.rejoin.Leftover;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Stores terms, failovers and operations in the control database.
 *
 * <p>Invariant: a method that takes a token changes data only while this instance holds the lease
 * with that token. Otherwise it throws and changes nothing.
 */
public interface Records extends Ledger {
  /**
   * Starts a failover by incrementing the term, if the term is unchanged since the decision.
   *
   * @param token the lease token at the time of the decision
   * @throws LedgerException NOT_LEADING also if the term changed or the cluster was paused
   */
  Claim claim(UUID id, UUID incident, Electorate electorate, Decision decision, long token)
      throws LedgerException;

  /** Returns the pending, unexpired operations, oldest first. */
  List<PlacedOrder> ordered() throws LedgerException;

  /**
   * Marks an unexpired operation as handed to Patroni, so that it is not started twice.
   *
   * @throws LedgerException NOT_LEADING also if it was already handed over or the cluster was
   *     paused
   */
  void handToPatroni(PlacedOrder ordered, UUID incident, long token) throws LedgerException;

  /** Clears the published primary of a cluster that has become a standby cluster. */
  void withdraw(ClusterId cluster, long token) throws LedgerException;

  /**
   * Records the intent to execute or repeat a step of a switchover to another cluster.
   *
   * @param ordered the operation with its last recorded step
   * @throws LedgerException NOT_LEADING also if another step was recorded or the operation ended;
   *     before the first step, also if it expired or either cluster was paused
   */
  void intend(PlacedOrder ordered, ClusterSwitchover.Begun next, long token) throws LedgerException;

  /**
   * Records the result of an operation that has no failover record: a refusal, an adoption,
   * released commits, or Patroni's result. The outcome NOTHING means abandoned.
   */
  void answer(PlacedOrder ordered, Decision decision, long token) throws LedgerException;

  /**
   * Publishes an existing primary in a new term.
   *
   * @param cluster the cluster at the time of the decision
   * @throws LedgerException NOT_LEADING also if the term or primary changed
   */
  void adopt(Cluster cluster, NodeId primary, long token) throws LedgerException;

  /** Returns the running failovers with the current inventory, to resume under this token. */
  List<Claim> running(long token) throws LedgerException;

  /** Returns the clusters with a running failover. Needs no lease. */
  Set<ClusterId> failingOver() throws LedgerException;

  /** Returns the node that each running failover has recorded a promotion intent for. */
  Map<ClusterId, NodeId> promoting() throws LedgerException;

  /**
   * Records the intent to fence a former primary that has returned.
   *
   * @param cluster the cluster at the time of the decision
   * @throws LedgerException NOT_LEADING also if the term or primary changed, or the cluster was
   *     paused
   */
  void intendFence(Cluster cluster, Node stray, long token) throws LedgerException;

  /**
   * Records the intent to repoint a standby to the published primary.
   *
   * @param cluster the cluster at the time of the decision
   * @return the standby's last upstream; empty if unknown
   * @throws LedgerException NOT_LEADING also if the term or primary changed, the cluster was
   *     paused, or a failover is running
   */
  String intendFollow(Cluster cluster, Node standby, long token) throws LedgerException;

  /**
   * Returns whether the standby was unavailable when this primary was replaced, and has been
   * neither repointed nor promoted since.
   */
  boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws LedgerException;

  /** Returns the timeline IDs that two promotions used for different histories. */
  Set<Integer> ambiguousTimelines(ClusterId cluster) throws LedgerException;

  /**
   * Returns the timelines that ended in a provably lossless failover. WAL beyond their switch point
   * need not be kept.
   */
  Set<Integer> timelinesLeftWhole(ClusterId cluster) throws LedgerException;

  /** Returns whether the failover or switchover of this term was rolled back. */
  boolean undone(ClusterId cluster, long term) throws LedgerException;

  /** Stores an incident as open, so that any leader instance can close it. */
  void opened(ToldIncident incident) throws LedgerException;

  void ended(UUID incident) throws LedgerException;

  /** Returns the open incidents. */
  List<ToldIncident> open() throws LedgerException;

  /** How long ago each cluster's last completed failover ended, by the database's clock. */
  Map<ClusterId, Duration> sinceLast() throws LedgerException;

  /**
   * Returns the replaced or fenced nodes that have not rejoined, except in clusters with a running
   * failover.
   */
  List<Leftover> leftovers() throws LedgerException;

  /** Marks a node as rejoined. Returns true only for the first caller. */
  boolean rejoined(Leftover leftover) throws LedgerException;
}
