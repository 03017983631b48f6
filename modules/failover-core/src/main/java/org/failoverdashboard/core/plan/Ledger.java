package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The log of a failover's intents and outcome in the control database.
 *
 * <p>Invariant: a write succeeds only while this instance holds the lease with the claim's token.
 * Otherwise it throws and records nothing.
 */
public interface Ledger {
  /**
   * The timeout for recording an intent, which may be committed regardless. It is shorter than the
   * 2.5 s for which the lease stays valid locally, so that the leader can still release a quiesced
   * primary.
   */
  Duration ANSWER = Duration.ofMillis(1_500);

  /** Atomically records the intent to run these steps on these nodes. */
  void intend(Claim claim, Map<Step, List<Node>> steps) throws LedgerException;

  /**
   * Records the intent to detach these standbys. A previously stored upstream is kept.
   *
   * @param upstreams each standby's {@code primary_conninfo}, which is stored encrypted
   */
  void intendCut(Claim claim, Map<Node, String> upstreams) throws LedgerException;

  /**
   * Returns the last known {@code primary_conninfo}, or an empty string. Uses a cached value while
   * the control database is unavailable.
   */
  String lastUpstream(Node standby) throws LedgerException;

  /** Returns the recorded progress. */
  Progress progress(Claim claim) throws LedgerException;

  /**
   * Publishes the primary of the claim's term.
   *
   * @param nothingLost whether it provably holds all acknowledged commits
   */
  void publish(Claim claim, Node primary, boolean nothingLost) throws LedgerException;

  /** The new primary's commits wait for a synchronous standby that does not exist yet. */
  void awaitsStandby(Claim claim) throws LedgerException;

  /** Marks the failover as completed. */
  void completed(Claim claim) throws LedgerException;

  /** Marks the failover as abandoned. */
  void abandoned(Claim claim, String reason) throws LedgerException;
}
