package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;

/** Creates policies with shortened timings for simulations. */
public final class Policies {
  private Policies() {}

  public static Policy of(int requiredVotes, long maxLossBytes, Duration coolDown) {
    return Policy.FASTEST
        .with(PolicyField.OBSERVERS_REQUIRED, requiredVotes)
        .with(PolicyField.MAX_LOSS_BYTES, maxLossBytes)
        .with(PolicyField.COOL_DOWN_MS, coolDown)
        .with(PolicyField.WARM_UP_MS, 2_000);
  }

  /** That policy, allowing any loss. */
  public static Policy withAnyLoss(Policy policy) {
    return policy.with(PolicyField.MAX_LOSS_BYTES, Long.MAX_VALUE);
  }

  /** That policy, with no time between two failovers. */
  static Policy withoutCoolDown(Policy policy) {
    return policy.with(PolicyField.COOL_DOWN_MS, 0);
  }
}
