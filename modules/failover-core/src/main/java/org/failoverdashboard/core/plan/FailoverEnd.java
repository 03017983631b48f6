package org.failoverdashboard.core.plan;

import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** How carrying out a failover ended. */
public sealed interface FailoverEnd {
  /** There is a new primary, published. */
  record Completed(Node primary) implements FailoverEnd {}

  /**
   * Nobody was promoted, and every standby has its upstream back.
   *
   * @param rule which rule forbade it
   */
  record Abandoned(String rule, String reason) implements FailoverEnd {}

  /**
   * It stands where it stands, until an observer that leads carries it on.
   *
   * @param undoing why it is being undone; null when it is not
   */
  record Suspended(String reason, @Nullable String undoing) implements FailoverEnd {
    public Suspended(String reason) {
      this(reason, null);
    }
  }
}
