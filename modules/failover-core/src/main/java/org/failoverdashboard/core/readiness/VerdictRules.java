package org.failoverdashboard.core.readiness;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.Drawbacks;
import org.failoverdashboard.core.domain.FailoverProposals;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.jspecify.annotations.Nullable;

/**
 * Combines the current state, the predicted decision and the readiness findings into one verdict.
 *
 * <p>Invariant: the verdict is {@code READY} only if all three agree. The findings can be half a
 * minute old, so they never suffice alone.
 */
public final class VerdictRules {
  private VerdictRules() {}

  /**
   * Returns the verdict for a cluster.
   *
   * @param now its current state, as the leader instance would see it
   * @param readiness the latest checks; null before the first
   * @param crash the forecast if the primary crashed now
   */
  public static FailoverVerdict of(
      DecisionSnapshot now, @Nullable Readiness readiness, PromotionForecast crash) {
    if (readiness != null && readiness.monitorOnly()) {
      return new FailoverVerdict(
          FailoverState.MONITOR_ONLY,
          firstBlocker(readiness).orElse("Another system manages this cluster."));
    }
    if (now.circumstances().failoverRunning() || !now.diagnosis().kind().acceptsWrites()) {
      // Only the leader instance ranks the standbys by itself.
      DecisionSnapshot ranked = readiness == null ? now : Drawbacks.rank(now, readiness);
      return FailoverProposals.of(
              ranked, Objects.requireNonNullElse(readiness, Readiness.NO_FINDINGS))
          .map(FailoverProposals.Proposal::failover)
          .map(it ->
              new FailoverVerdict(FailoverState.ACTION_REQUIRED, it.describe() + ".", null, it))
          .orElseGet(() -> duringOutage(ranked));
    }
    if (readiness == null) {
      return new FailoverVerdict(FailoverState.CHECKING, "The readiness checks have not run yet.");
    }
    if (!readiness.ready() && predatesRoleChange(readiness, now)) {
      return new FailoverVerdict(
          FailoverState.CHECKING, "The readiness checks have not run since the primary changed.");
    }
    if (crash.mode() == PromotionMode.ON_APPROVAL) {
      return new FailoverVerdict(
          FailoverState.NOT_READY,
          "If the primary fails, "
              + crash.describe()
              + ". No standby would be promoted automatically.");
    }
    if (crash.mode() == PromotionMode.MANUAL) {
      // A finding about the time after a failover must not hide that none would start.
      return new FailoverVerdict(
          FailoverState.NOT_READY,
          readiness.clusterBlockers(Finding.Severity::forbidsFailover).stream()
              .map(Finding::consequence)
              .findFirst()
              .orElseGet(() -> "Automatic failover would be refused: " + crash.describe()));
    }
    boolean coversHost = survivesHostLoss(now, readiness, crash.decision());
    String condition = coversHost ? "If the primary fails, " : "If PostgreSQL crashes, ";
    String hostNote = coversHost ? "" : " The loss of the primary's host needs an operator.";
    if (crash.caveat() != null || !readiness.ready()) {
      return new FailoverVerdict(
          FailoverState.NOT_READY,
          condition + crash.describe() + ". " + describeProblem(crash, readiness) + hostNote);
    }
    return new FailoverVerdict(
        FailoverState.READY,
        condition
            + crash.decision().bestCandidate().orElseThrow().node().name()
            + " will be promoted automatically."
            + hostNote
            + describeBacklogs(readiness),
        failoverDelayMs(
            now, crash.decision(), Objects.requireNonNullElse(crash.actsIn(), Duration.ZERO)));
  }

  /** The rules would start a failover now, so a finding that says otherwise is outdated. */
  private static String describeProblem(PromotionForecast crash, Readiness readiness) {
    return Stream.concat(Stream.ofNullable(crash.caveat()), readiness.blockers().stream())
        .filter(it -> it.severity() != Finding.Severity.FORBIDS_FAILOVER)
        .map(Finding::consequence)
        .findFirst()
        .orElse("The next readiness check has yet to confirm this.");
  }

  private static String describeBacklogs(Readiness readiness) {
    return readiness
        .findingsOf(ReplayChecks.BACKLOG)
        .map(it -> " " + it.consequence())
        .collect(Collectors.joining());
  }

  private static boolean predatesRoleChange(Readiness readiness, DecisionSnapshot now) {
    return readiness.primary() != null
        && now.observations()
            .primary()
            .filter(primary -> !primary.node().name().equals(readiness.primary()))
            .isPresent();
  }

  private static boolean survivesHostLoss(
      DecisionSnapshot now, Readiness readiness, Decision crash) {
    return crash.loss() == null
        || crash.loss().splitBrainRisk().isEmpty()
        || PromotionForecaster.forecast(now.ifHostLost(), readiness).mode().startsByItself();
  }

  /** The data loss guard starts only at a real failure, so a prediction has to add its delay. */
  private static @Nullable Long failoverDelayMs(
      DecisionSnapshot now, Decision prediction, Duration guardDelay) {
    boolean mayLoseData = prediction.loss() != null && !prediction.loss().isExcluded();
    long delayMs =
        Math.max(
            guardDelay.toMillis(),
            mayLoseData ? now.observations().cluster().policy().dataLossDelay().toMillis() : 0);
    return delayMs > 0 ? Long.valueOf(delayMs) : null;
  }

  private static Optional<String> firstBlocker(Readiness readiness) {
    return readiness.blockers().stream().map(Finding::consequence).findFirst();
  }

  /** Reports what the supervisor does. It attempts a failover regardless of the findings. */
  public static FailoverVerdict duringOutage(DecisionSnapshot now) {
    if (now.circumstances().failoverRunning()) {
      return new FailoverVerdict(FailoverState.IN_PROGRESS, "A failover or switchover is running.");
    }
    Decision decision = RuleTable.decide(now);
    return switch (decision.outcome()) {
      case FAIL_OVER, SWITCH_OVER, ADOPT, FENCE, RELEASE ->
          new FailoverVerdict(FailoverState.IN_PROGRESS, decision.reason());
      case REFUSE ->
          RuleTable.failsOverIn(now, decision)
              .map(delay ->
                  new FailoverVerdict(FailoverState.WAITING, decision.reason(), delay.toMillis()))
              .orElseGet(() ->
                  new FailoverVerdict(
                      FailoverState.ACTION_REQUIRED,
                      RuleTable.afterTimedGuards(now, decision).reason()));
      case ASK_WITNESSES -> suspectedVerdict(now, decision);
      case WATCH, NOTHING ->
          new FailoverVerdict(stateWithoutAction(now.diagnosis().kind()), decision.reason());
    };
  }

  private static FailoverState stateWithoutAction(Diagnosis.Kind kind) {
    if (kind.primaryLost() || kind == Diagnosis.Kind.PRIMARY_REJECTING) {
      return FailoverState.UNCONFIRMED;
    }
    if (kind == Diagnosis.Kind.FOLLOWING) {
      return FailoverState.MONITOR_ONLY;
    }
    return kind == Diagnosis.Kind.UNKNOWN ? FailoverState.CHECKING : FailoverState.ACTION_REQUIRED;
  }

  /** Counts down only if a failover would follow once the standbys confirm the failure. */
  private static FailoverVerdict suspectedVerdict(DecisionSnapshot now, Decision decision) {
    long timeoutMs =
        now.observations().primary().map(primary -> remainingTimeoutMs(now, primary)).orElse(0L);
    DecisionSnapshot crashSnapshot = now.ifPrimaryDied();
    Decision prediction = RuleTable.decide(crashSnapshot);
    Optional<Duration> delay =
        prediction.outcome() == DecisionOutcome.FAIL_OVER
            ? Optional.of(Duration.ZERO)
            : RuleTable.failsOverIn(crashSnapshot, prediction);
    return timeoutMs > 0 && delay.isPresent()
        ? new FailoverVerdict(
            FailoverState.WAITING, decision.reason(), Math.max(timeoutMs, delay.get().toMillis()))
        : new FailoverVerdict(FailoverState.UNCONFIRMED, decision.reason());
  }

  /**
   * Returns the rest of the unresponsive timeout; 0 for failures that time cannot confirm, such as
   * an untrusted certificate.
   */
  private static long remainingTimeoutMs(DecisionSnapshot now, NodeObservations primary) {
    if (primary
        .failure()
        .filter(it -> it.kind().meaning() != FailureKind.Meaning.UNKNOWN)
        .isEmpty()) {
      return 0;
    }
    long elapsedNanos = now.nowNanos() - primary.unusableSince().orElse(now.nowNanos());
    return now.observations().cluster().policy().silenceLimit().minusNanos(elapsedNanos).toMillis();
  }
}
