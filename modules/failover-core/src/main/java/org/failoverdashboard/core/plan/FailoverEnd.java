package org.failoverdashboard.core.plan;

import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** The result of one attempt to execute a failover. */
public sealed interface FailoverEnd {
  /** The new primary is published. */
  record Completed(Node primary) implements FailoverEnd {}

  /**
   * The failover ended without a promotion.
   *
   * @param rule the ID of the rule that ended it
   */
  record Abandoned(String rule, String reason) implements FailoverEnd {}

  /**
   * The failover stays open until the leader instance resumes it.
   *
   * @param undoing the reason for a rollback in progress; otherwise null
   */
  record Suspended(String reason, @Nullable String undoing) implements FailoverEnd {
    public Suspended(String reason) {
      this(reason, null);
    }
  }
}
