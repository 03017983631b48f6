package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.jspecify.annotations.Nullable;

/**
 * Selects which of the leader instance's decisions about a failing cluster are recorded: each
 * change, repeats at growing intervals, and the first after recovery. Not thread-safe.
 *
 * <p>Invariant: after sixty records of one failure, records are at least a second apart.
 */
public final class DecisionRecordFilter {
  private static final int MAX_BURST = 60;
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

  private record Summary(
      String rule, Diagnosis.Kind diagnosis, List<String> vetoes, List<String> candidates) {}

  private @Nullable Summary lastRecorded;
  private long troubleStartNanos;
  private long lastRecordedNanos;
  private int recordedCount;

  /**
   * Returns whether to record this decision.
   *
   * @param rateLimit the rate limit; it does not apply to a failover, and a rejected decision is
   *     tried again
   */
  public boolean worthRecording(
      DecisionSnapshot snapshot, Decision decision, BooleanSupplier rateLimit) {
    if (!snapshot.circumstances().leading()) {
      lastRecorded = null;
      return false;
    }
    Diagnosis.Kind kind = snapshot.diagnosis().kind();
    if (isTrouble(kind)) {
      BooleanSupplier permit =
          decision.outcome() == DecisionOutcome.FAIL_OVER ? () -> true : rateLimit;
      return shouldRecordDuringTrouble(summarize(snapshot, decision), snapshot.nowNanos(), permit);
    }
    // An unknown diagnosis is not a recovery.
    if (kind == Diagnosis.Kind.UNKNOWN || lastRecorded == null || !rateLimit.getAsBoolean()) {
      return false;
    }
    lastRecorded = null;
    return true;
  }

  private boolean shouldRecordDuringTrouble(Summary now, long nowNanos, BooleanSupplier rateLimit) {
    boolean firstRecord = lastRecorded == null;
    if ((!firstRecord && !isDue(now, nowNanos)) || !rateLimit.getAsBoolean()) {
      return false;
    }
    if (firstRecord) {
      troubleStartNanos = nowNanos;
      recordedCount = 0;
    }
    lastRecorded = now;
    lastRecordedNanos = nowNanos;
    recordedCount++;
    return true;
  }

  private boolean isDue(Summary now, long nowNanos) {
    long elapsedNanos = nowNanos - lastRecordedNanos;
    boolean decisionChanged = !Objects.equals(now, lastRecorded);
    return (decisionChanged && recordedCount < MAX_BURST)
        || elapsedNanos >= (decisionChanged ? SECOND_NANOS : recordIntervalNanos(nowNanos));
  }

  private long recordIntervalNanos(long nowNanos) {
    long troubleNanos = nowNanos - troubleStartNanos;
    if (troubleNanos < MINUTE_NANOS) {
      return SECOND_NANOS;
    }
    return troubleNanos < HOUR_NANOS ? 10 * SECOND_NANOS : MINUTE_NANOS;
  }

  private static Summary summarize(DecisionSnapshot snapshot, Decision decision) {
    return new Summary(
        decision.rule(),
        snapshot.diagnosis().kind(),
        decision.vetoes().stream().map(GuardVeto::guard).toList(),
        decision.candidates().stream()
            .filter(PromotionCandidate::eligible)
            .map(candidate -> candidate.node().name())
            .toList());
  }

  private static boolean isTrouble(Diagnosis.Kind diagnosis) {
    return switch (diagnosis) {
      case HEALTHY, DEGRADED, FOLLOWING, UNKNOWN -> false;
      case COMMITS_STALLED,
          WRITES_STALLED,
          PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          TWO_PRIMARIES ->
          true;
    };
  }
}
