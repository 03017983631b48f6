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
  private static final int AT_ONCE = 60;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private static final long HOUR = Duration.ofHours(1).toNanos();

  private record Told(
      String rule, Diagnosis.Kind diagnosis, List<String> vetoes, List<String> candidates) {}

  private @Nullable Told last;
  private long sinceNanos;
  private long recordedNanos;
  private int recorded;

  /**
   * Returns whether to record this decision.
   *
   * @param allowed the rate limit; it does not apply to a failover, and a rejected decision is
   *     tried again
   */
  public boolean worthRecording(
      DecisionSnapshot snapshot, Decision decision, BooleanSupplier allowed) {
    if (!snapshot.circumstances().leading()) {
      last = null;
      return false;
    }
    Diagnosis.Kind kind = snapshot.diagnosis().kind();
    if (isTrouble(kind)) {
      BooleanSupplier may = decision.outcome() == DecisionOutcome.FAIL_OVER ? () -> true : allowed;
      return duringTrouble(told(snapshot, decision), snapshot.nowNanos(), may);
    }
    // An unknown diagnosis is not a recovery.
    if (kind == Diagnosis.Kind.UNKNOWN || last == null || !allowed.getAsBoolean()) {
      return false;
    }
    last = null;
    return true;
  }

  private boolean duringTrouble(Told now, long nowNanos, BooleanSupplier allowed) {
    boolean begins = last == null;
    if ((!begins && !isDue(now, nowNanos)) || !allowed.getAsBoolean()) {
      return false;
    }
    if (begins) {
      sinceNanos = nowNanos;
      recorded = 0;
    }
    last = now;
    recordedNanos = nowNanos;
    recorded++;
    return true;
  }

  private boolean isDue(Told now, long nowNanos) {
    long pause = nowNanos - recordedNanos;
    boolean changed = !Objects.equals(now, last);
    return (changed && recorded < AT_ONCE) || pause >= (changed ? SECOND : pace(nowNanos));
  }

  private long pace(long nowNanos) {
    long lasting = nowNanos - sinceNanos;
    if (lasting < MINUTE) {
      return SECOND;
    }
    return lasting < HOUR ? 10 * SECOND : MINUTE;
  }

  private static Told told(DecisionSnapshot snapshot, Decision decision) {
    return new Told(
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
