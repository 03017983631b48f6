package org.failoverdashboard.regions.api.policy;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Policy} as written in documents and API requests. A null field takes its default.
 * Durations are milliseconds; a {@link FailureResponse} is {@code alert} or {@code fail_over}.
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record PolicyForm(
    @Nullable Boolean automaticFailover,
    @Nullable Long silenceLimitMs,
    @Nullable Integer observersRequired,
    @Nullable Long maxLossBytes,
    @Nullable Long coolDownMs,
    @Nullable Long warmUpMs,
    @Nullable Long probeIntervalMs,
    @Nullable Long lagWarningMs,
    @Nullable List<String> regionOrder,
    @Nullable Long writeProbeIntervalMs,
    @Nullable Long writeStallLimitMs,
    @Nullable String onWritesStalled,
    @Nullable String onSilenceWithoutQuorum,
    @Nullable Boolean drillsAllowed,
    @Nullable Long slotLimitBytes,
    @Nullable Boolean approvalRequired,
    @Nullable Integer approvalMinutes,
    @Nullable Double objectivePercent,
    @Nullable Integer keepRawDays,
    @Nullable Integer keepMinutesDays,
    @Nullable Integer keepHoursDays,
    @Nullable String home,
    @Nullable String profile,
    @Nullable Long shutdownGraceMs,
    @Nullable Long dataLossDelayMs,
    @Nullable String synchronousGoal,
    @Nullable String onNoStandby,
    @Nullable Boolean preserveLogicalSlots,
    @Nullable Long walRetentionBytes,
    @Nullable Long evacuateAfterMs,
    @Nullable String otherDomains,
    @Nullable Long maxBackupAgeMs) {

  /** Nothing declared. */
  public static final PolicyForm EMPTY = PolicyField.emptyForm();

  /** The policy with every field filled in. */
  public static PolicyForm of(Policy policy) {
    return PolicyField.toForm(policy);
  }

  /** A copy with one field changed; null leaves it out. */
  public PolicyForm with(PolicyField field, @Nullable Object value) {
    return field.withValue(this, value);
  }

  /** Returns a form with the fastest profile, a loss limit, a cool-down and a warm-up. */
  public static PolicyForm fastest(
      @Nullable Long maxLossBytes, @Nullable Long coolDownMs, @Nullable Long warmUpMs) {
    return EMPTY
        .with(PolicyField.PROFILE, TimingProfile.FASTEST.word())
        .with(PolicyField.MAX_LOSS_BYTES, maxLossBytes)
        .with(PolicyField.COOL_DOWN_MS, coolDownMs)
        .with(PolicyField.WARM_UP_MS, warmUpMs);
  }

  /**
   * Fills omitted fields from the declared profile, then from {@code fallback}. Does not validate.
   */
  public Policy or(Policy fallback) {
    TimingProfile timingProfile = TimingProfile.of(profile);
    return PolicyField.toPolicy(
        this, timingProfile == null ? fallback : timingProfile.applyTo(fallback));
  }
}
