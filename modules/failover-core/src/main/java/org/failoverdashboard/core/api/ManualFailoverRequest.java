package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Set;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request for a failover, with the overrides that the operator accepted. The normal
 * rules apply: any guard that is not overridden still blocks the failover.
 *
 * @param reason the reason that the operator entered
 * @param target the standby to promote; null for the best candidate
 * @param overrides the ids of the guards and rules to override, from {@link #OVERRIDABLE_GUARDS}
 */
public record ManualFailoverRequest(
    Actor actor,
    String reason,
    @Nullable NodeId target,
    @JsonProperty("lifts") Set<String> overrides) {
  public static final String AUTOMATIC_FAILOVER_OFF = "automatic-failover-off";
  public static final String CIRCUIT_BREAKER = "storm-brake";
  public static final String LOSS_NOT_ALLOWED = "loss-not-allowed";

  /**
   * The guards and rules that a request can override. The others must be resolved instead:
   * competing primaries, a primary that accepts writes (use a switchover), a running failover, an
   * unavailable control database, a pause and maintenance.
   */
  public static final Set<String> OVERRIDABLE_GUARDS =
      Set.of(
          AUTOMATIC_FAILOVER_OFF,
          "cool-down",
          "warm-up",
          CIRCUIT_BREAKER,
          "not-enough-observers",
          "primary-never-seen",
          "not-proved",
          "seen-by-others",
          "competing-histories",
          LOSS_NOT_ALLOWED,
          "no-room",
          Drawback.COLLATION_CHECK,
          "silent-without-quorum");

  /** Guards that hold back only automatic failovers. Every manual request overrides them. */
  private static final Set<String> AUTOMATIC_ONLY_GUARDS =
      Set.of(AUTOMATIC_FAILOVER_OFF, "shutdown-grace", "data-loss-delay");

  /**
   * @throws IllegalArgumentException if an id cannot be overridden
   */
  public ManualFailoverRequest {
    overrides = Set.copyOf(overrides);
    if (!OVERRIDABLE_GUARDS.containsAll(overrides)) {
      throw new IllegalArgumentException(
          "a request can override only " + OVERRIDABLE_GUARDS + ", not " + overrides);
    }
  }

  /** Whether this request overrides the given guard or rule. */
  public boolean overrides(String id) {
    return AUTOMATIC_ONLY_GUARDS.contains(id) || overrides.contains(id);
  }

  /** Whether the request is present and overrides the given guard or rule. */
  public static boolean isOverridden(@Nullable ManualFailoverRequest failoverRequest, String id) {
    return failoverRequest != null && failoverRequest.overrides(id);
  }
}
