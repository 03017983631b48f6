package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A condition that blocks a requested operation, with the ways to resolve or override it.
 *
 * @param id the id of the guard, rule or check
 * @param reason the explanation for users
 * @param remedy how to resolve it; null if there is nothing to add
 * @param override the override to request, from {@link ManualFailoverRequest#OVERRIDABLE_GUARDS};
 *     null if there is none
 * @param risk the risk of the override; null if there is no override
 * @param actions alternative actions, best first
 */
public record OperationBlocker(
    String id,
    String reason,
    @Nullable String remedy,
    @JsonProperty("lift") @Nullable String override,
    @Nullable String risk,
    @JsonProperty("acts") List<SuggestedAction> actions) {

  /** An action that an operator can take to resolve an obstacle. */
  public enum SuggestedAction {
    /** Resume the paused cluster. */
    RESUME,
    END_MAINTENANCE,
    SWITCH_OVER,
    FAIL_OVER,
    /** Choose which of several nodes is the primary. */
    NAME_PRIMARY,
    /** Start a standby on its host. */
    START_STANDBY,
    /** Let the primary acknowledge commits without a standby. */
    COMMIT_ALONE
  }

  public OperationBlocker {
    actions = List.copyOf(actions);
  }
}
