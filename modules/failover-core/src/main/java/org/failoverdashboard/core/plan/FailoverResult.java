package org.failoverdashboard.core.plan;

import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** The result of one attempt to execute a failover. */
public sealed interface FailoverResult {
  /** The new primary is published. */
  record Completed(Node primary) implements FailoverResult {}

  /**
   * The failover ended without a promotion.
   *
   * @param rule the ID of the rule that ended it
   */
  record Abandoned(String rule, String reason) implements FailoverResult {}

  /**
   * The failover stays open until the leader instance resumes it.
   *
   * @param undoing the reason for a rollback in progress; otherwise null
   */
  record Suspended(String reason, @Nullable String undoing) implements FailoverResult {
    public Suspended(String reason) {
      this(reason, null);
    }
  }
}
