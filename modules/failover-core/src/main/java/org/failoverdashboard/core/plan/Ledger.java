package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The record of a failover in the control database.
 *
 * <p>Invariant: every method that records an intent or an outcome does so only while this observer
 * holds the lease with the token of its claim; otherwise it throws and nothing was recorded.
 */
public interface Ledger {
  /**
   * An intent that is not answered within this time counts as not recorded, although it may be: a
   * primary may be waiting for it without writers, and only an observer that leads gives them back.
   * When the control database falls silent it does so for another 2.5 s at least ({@code
   * LeaseBelief}).
   */
  Duration ANSWER = Duration.ofMillis(1_500);

  /** Records, all or none, that these steps are about to be taken, each on these nodes. */
  void intend(Claim claim, Map<Step, List<Node>> steps) throws LedgerException;

  /**
   * Records that these standbys are about to be cut, and what they streamed from. What was kept of
   * a node before stays.
   *
   * @param upstreams the {@code primary_conninfo} of each; kept encrypted
   */
  void intendCut(Claim claim, Map<Node, String> upstreams) throws LedgerException;

  /**
   * What a standby streamed from when that was seen last, its {@code primary_conninfo}; empty when
   * it never was. While nothing can be read it is what this observer remembers.
   */
  String lastUpstream(Node standby) throws LedgerException;

  /** How far it came, as recorded. */
  Progress progress(Claim claim) throws LedgerException;

  /**
   * Names the new primary of the claim's term.
   *
   * @param nothingLost whether it is proved to hold all that the old one had acknowledged
   */
  void publish(Claim claim, Node primary, boolean nothingLost) throws LedgerException;

  /** The new primary's commits wait for a synchronous standby that does not exist yet. */
  void awaitsStandby(Claim claim) throws LedgerException;

  /** Ends it: every reachable standby follows the new primary. */
  void completed(Claim claim) throws LedgerException;

  /** Ends it: nobody was promoted and what was cut is restored. */
  void abandoned(Claim claim, String reason) throws LedgerException;
}
