package org.failoverdashboard.core.api;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The manual failover that approves the promotion of a standby.
 *
 * @param loss a clause on the possible data loss
 * @param risks the obstacles that the request must override
 * @param writesWait a clause on why commits would then block; null if they would not
 */
public record ProposedFailover(
    String target,
    String region,
    String loss,
    List<OperationBlocker> risks,
    @Nullable String writesWait) {
  /** The rule ID for a failover that only a user can start. */
  public static final String RULE = "needs-approval";

  public ProposedFailover {
    risks = List.copyOf(risks);
  }

  public String describe() {
    return "The failover to %s in %s needs approval: %s".formatted(target, region, loss);
  }

  /** Returns the command line that requests it. */
  public String command(String cluster) {
    return "failover failover %s --target %s".formatted(cluster, target)
        + (risks.isEmpty()
            ? ""
            : risks.stream()
                .map(OperationBlocker::override)
                .collect(Collectors.joining(",", " --override ", "")));
  }
}
