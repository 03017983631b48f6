package org.failoverdashboard.core.plan;

import java.util.Optional;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.regions.api.inventory.Node;

/** Gives a running failover access to the current monitoring and leadership state. */
public interface Counsel {
  /**
   * Returns the veto that now forbids the promotion, if any. Performs no I/O.
   *
   * @param electorate includes the overrides of a manual request
   */
  Optional<Veto> objection(Electorate electorate);

  /** Whether this instance is the leader. Performs no I/O. */
  boolean leading();

  /**
   * Whether the promotion candidate is proven dead, by the same standard of votes and witnesses as
   * the former primary. May take seconds.
   */
  boolean dead(Node promoted) throws InterruptedException;

  /**
   * Reports that the node accepts writes. Starts a probe in the background, so that its synchronous
   * settings are known if it fails soon.
   */
  void leads(Node promoted);

  /** Reports that the standby streams from the promoted node and can act as its witness. */
  void streams(Node standby, Node promoted);
}
