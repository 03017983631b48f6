package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A named set of the delays before an automatic failover. A policy can override each delay. */
public enum TimingProfile {
  /** Tolerates a restart and a short network outage. */
  BALANCED(3_000, 30_000, 10_000),
  /** Fails over as soon as that is safe, even during a restart. */
  FASTEST(500, 0, 0);

  private final long silenceLimitMs;
  private final long shutdownGraceMs;
  private final long dataLossDelayMs;

  TimingProfile(long silenceLimitMs, long shutdownGraceMs, long dataLossDelayMs) {
    this.silenceLimitMs = silenceLimitMs;
    this.shutdownGraceMs = shutdownGraceMs;
    this.dataLossDelayMs = dataLossDelayMs;
  }

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable TimingProfile of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  /** Returns the name used in documents. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the policy fields that this profile sets, in milliseconds. */
  public Map<PolicyField, Long> delays() {
    return Map.of(
        PolicyField.SILENCE_LIMIT_MS,
        silenceLimitMs,
        PolicyField.SHUTDOWN_GRACE_MS,
        shutdownGraceMs,
        PolicyField.DATA_LOSS_DELAY_MS,
        dataLossDelayMs);
  }

  /** Returns the policy with this profile and its delays. Overridden delays are reset. */
  public Policy applyTo(Policy policy) {
    Policy newPolicy = policy.with(PolicyField.PROFILE, word());
    for (Map.Entry<PolicyField, Long> delayEntry : delays().entrySet()) {
      newPolicy = newPolicy.with(delayEntry.getKey(), delayEntry.getValue());
    }
    return newPolicy;
  }
}
