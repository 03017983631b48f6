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
 * The control database's record of terms and failovers.
 *
 * <p>Invariant: whatever changes a record does so only while this observer holds the lease with the
 * token passed in; otherwise it throws and nothing was recorded.
 */
public interface Records extends Ledger {
  /**
   * Begins a failover: raises the cluster's term by one, if it is still the one decided on.
   *
   * @param token the lease's, as it was when the decision was made
   * @throws LedgerException NOT_LEADING too when the term has moved on, or the cluster was paused
   */
  Claim claim(UUID id, UUID incident, Electorate electorate, Decision decision, long token)
      throws LedgerException;

  /** What people ordered and nobody has begun, unless it has expired; the oldest first. */
  List<PlacedOrder> ordered() throws LedgerException;

  /**
   * An order goes to Patroni, unless it has expired: from here on nobody begins with it.
   *
   * @param incident that tells how it goes on
   * @throws LedgerException NOT_LEADING too when somebody else has done so, or the cluster was
   *     paused
   */
  void handToPatroni(PlacedOrder ordered, UUID incident, long token) throws LedgerException;

  /** The cluster follows another one by now: none of its nodes is published as its primary. */
  void withdraw(ClusterId cluster, long token) throws LedgerException;

  /**
   * The next step of a switchover to another cluster is about to be taken, or the same once more.
   *
   * @param ordered with the step that was recorded last
   * @throws LedgerException NOT_LEADING too when another one was, or it has ended; before the first
   *     step also when it has expired, or one of the clusters was paused
   */
  void intend(PlacedOrder ordered, ClusterSwitchover.Begun next, long token) throws LedgerException;

  /**
   * Ends an order that no failover of this program carries out: it was refused, or done by adopting
   * the node that it named, by releasing the primary's commits, or by Patroni. With NOTHING it
   * began and was given up.
   */
  void answer(PlacedOrder ordered, Decision decision, long token) throws LedgerException;

  /**
   * Names as primary, in a new term, the node that the servers themselves made their primary.
   *
   * @param cluster as it was decided on
   * @throws LedgerException NOT_LEADING too when the cluster has another term or primary by now
   */
  void adopt(Cluster cluster, NodeId primary, long token) throws LedgerException;

  /**
   * The failovers that have begun and not ended, to be carried on under that token, with the
   * clusters as the inventory has them now.
   */
  List<Claim> running(long token) throws LedgerException;

  /** The clusters of which a failover has begun and not ended; anybody may ask. */
  Set<ClusterId> failingOver() throws LedgerException;

  /** Whom each failover that has not ended is about to promote; none before that is intended. */
  Map<ClusterId, NodeId> promoting() throws LedgerException;

  /**
   * Records that an old primary that came back is about to be fenced.
   *
   * @param cluster as it was decided on
   * @throws LedgerException NOT_LEADING too when the cluster has another term or primary by now, or
   *     was paused
   */
  void intendFence(Cluster cluster, Node stray, long token) throws LedgerException;

  /**
   * Records that a standby which follows nobody is about to be pointed to the published primary.
   *
   * @param cluster as it was decided on
   * @return what it streamed from last; empty when it was never seen to
   * @throws LedgerException NOT_LEADING too when the cluster has another term or primary by now,
   *     was paused, or a failover of it runs
   */
  String intendFollow(Cluster cluster, Node standby, long token) throws LedgerException;

  /**
   * Whether a standby follows that node because it was the primary: it was replaced while the
   * standby was away, and since then nobody turned this one, nor was it the primary itself.
   */
  boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws LedgerException;

  /**
   * The timelines whose number two promotions gave to two histories: one promoted node had died
   * before the next was promoted from the same timeline.
   */
  Set<Integer> ambiguousTimelines(ClusterId cluster) throws LedgerException;

  /**
   * The timelines that were left for the next with all that was acknowledged on them, as their
   * failovers proved: what anybody holds beyond need not be kept.
   */
  Set<Integer> timelinesLeftWhole(ClusterId cluster) throws LedgerException;

  /** Whether the switchover or failover of that term was given up, and all given back. */
  boolean undone(ClusterId cluster, long term) throws LedgerException;

  /** An incident was told that belongs to no failover under way; whoever leads ends it. */
  void opened(ToldIncident incident) throws LedgerException;

  void ended(UUID incident) throws LedgerException;

  /** Those that were told and have not ended. */
  List<ToldIncident> open() throws LedgerException;

  /** How long ago each cluster's last completed failover ended, by the database's clock. */
  Map<ClusterId, Duration> sinceLast() throws LedgerException;

  /**
   * What completed failovers left, and whom fences cut off without one, and was not seen streaming
   * since; nothing of a cluster while a failover of it runs.
   */
  List<Leftover> leftovers() throws LedgerException;

  /** That node streams or leads again; true for the one caller who is the first to say so. */
  boolean rejoined(Leftover leftover) throws LedgerException;
}
