package org.failoverdashboard.regions.api.policy;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.domain.PolicyCheck;
import org.jspecify.annotations.Nullable;

/**
 * A policy as people declare it; what each limit means is told at {@link Policy}. Null means left
 * out: then {@link Policy#DEFAULT} holds. Durations are milliseconds; a {@link Response} is {@code
 * alert} or {@code fail_over}.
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
    @Nullable String home) {

  /** Nothing declared. */
  public static final PolicyForm EMPTY = PolicyField.empty();

  /** The policy with every field filled in. */
  public static PolicyForm of(Policy policy) {
    return PolicyField.form(policy);
  }

  /** A copy with one field changed; null leaves it out. */
  public PolicyForm with(PolicyField field, @Nullable Object value) {
    return field.in(this, value);
  }

  /** Nothing declared but what may be lost and for how long nothing is done. */
  public static PolicyForm losing(
      @Nullable Long maxLossBytes, @Nullable Long coolDownMs, @Nullable Long warmUpMs) {
    return EMPTY
        .with(PolicyField.MAX_LOSS_BYTES, maxLossBytes)
        .with(PolicyField.COOL_DOWN_MS, coolDownMs)
        .with(PolicyField.WARM_UP_MS, warmUpMs);
  }

  /** What is declared; where nothing is, what the other says. Checks nothing. */
  public Policy or(Policy otherwise) {
    return PolicyField.policy(this, otherwise);
  }

  /**
   * As {@link #or}, but checked.
   *
   * @throws InvalidInputException with all that is wrong
   */
  public Policy over(Policy otherwise) {
    return PolicyCheck.changed(otherwise, this);
  }
}
