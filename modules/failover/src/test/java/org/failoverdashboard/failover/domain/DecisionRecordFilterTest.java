package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;

class DecisionRecordFilterTest {
  private final DecisionRecordFilter decisionRecordFilter = new DecisionRecordFilter();
  private boolean rateLimitAllows = true;

  @Test
  void recordsARecoveryButNoOtherHealthyDecision() {
    assertThat(isRecorded(Kind.HEALTHY, 0)).isFalse();
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 1)).isTrue();
    assertThat(isRecorded(Kind.DEGRADED, 2)).isTrue();
    assertThat(isRecorded(Kind.DEGRADED, 3)).isFalse();
  }

  @Test
  void recordsChangedDecisionsImmediatelyAndRepeatsOncePerSecond() {
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 0)).isTrue();
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 100)).isFalse();
    assertThat(isRecorded(Kind.PRIMARY_UNREACHABLE, 200)).isTrue();
    assertThat(isRecorded(Kind.PRIMARY_UNREACHABLE, 1_100)).isFalse();
    assertThat(isRecorded(Kind.PRIMARY_UNREACHABLE, 1_200)).isTrue();
  }

  @Test
  void recordsLongLastingFailureAboutOncePerMinute() {
    int first = countRecorded(0, 60_000);
    int firstHourCount = countRecorded(60_000, 3_600_000);
    int secondHourCount = countRecorded(3_600_000, 7_200_000);

    assertThat(first).isBetween(59, 61);
    assertThat(firstHourCount).isBetween(350, 356);
    assertThat(secondHourCount).isBetween(58, 62);
  }

  @Test
  void limitsFlappingToOneRecordPerSecond() {
    int recordedCount = 0;
    for (int ms = 0; ms < 100_000; ms += 10) {
      recordedCount +=
          isRecorded(ms % 20 == 0 ? Kind.PRIMARY_SUSPECTED : Kind.NO_PRIMARY, ms) ? 1 : 0;
    }

    assertThat(recordedCount).isBetween(150, 161);
  }

  @Test
  void nonLeaderRecordsNothing() {
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 0, false)).isFalse();
    assertThat(isRecorded(Kind.HEALTHY, 1, false)).isFalse();
  }

  @Test
  void retriesARateLimitedRecord() {
    rateLimitAllows = false;
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 0)).isFalse();
    rateLimitAllows = true;
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 10)).isTrue();
    rateLimitAllows = false;
    assertThat(isRecorded(Kind.PRIMARY_UNREACHABLE, 20)).isFalse();
    rateLimitAllows = true;
    assertThat(isRecorded(Kind.PRIMARY_UNREACHABLE, 30)).isTrue();
    rateLimitAllows = false;
    assertThat(isRecorded(Kind.HEALTHY, 40)).isFalse();
    rateLimitAllows = true;
    assertThat(isRecorded(Kind.HEALTHY, 50)).isTrue();
  }

  @Test
  void failoverDecisionIsRecordedDespiteRateLimit() {
    rateLimitAllows = false;
    DecisionSnapshot deadSnapshot = snapshot(Kind.PRIMARY_DEAD, 0, true);
    Decision refusal = RuleTable.decide(deadSnapshot);
    Decision failoverDecision =
        new Decision(
            "primary-dead",
            DecisionOutcome.FAIL_OVER,
            "it is dead",
            null,
            List.of(),
            null,
            List.of(),
            List.of(),
            List.of());

    assertThat(decisionRecordFilter.worthRecording(deadSnapshot, refusal, () -> rateLimitAllows))
        .isFalse();
    assertThat(
            decisionRecordFilter.worthRecording(
                deadSnapshot, failoverDecision, () -> rateLimitAllows))
        .isTrue();
  }

  @Test
  void unknownDiagnosisIsNotARecovery() {
    assertThat(isRecorded(Kind.UNKNOWN, 0)).isFalse();
    assertThat(isRecorded(Kind.PRIMARY_SUSPECTED, 1)).isTrue();
    assertThat(isRecorded(Kind.UNKNOWN, 2)).isFalse();
    assertThat(isRecorded(Kind.HEALTHY, 3)).isTrue();
    assertThat(isRecorded(Kind.HEALTHY, 4)).isFalse();
  }

  private int countRecorded(int fromMs, int toMs) {
    int recordedCount = 0;
    for (int ms = fromMs; ms < toMs; ms += 250) {
      recordedCount += isRecorded(Kind.PRIMARY_UNREACHABLE, ms) ? 1 : 0;
    }
    return recordedCount;
  }

  private boolean isRecorded(Kind kind, long ms) {
    return isRecorded(kind, ms, true);
  }

  private boolean isRecorded(Kind kind, long ms, boolean leading) {
    DecisionSnapshot snapshot = snapshot(kind, ms, leading);
    return decisionRecordFilter.worthRecording(
        snapshot, RuleTable.decide(snapshot), () -> rateLimitAllows);
  }

  private static DecisionSnapshot snapshot(Kind kind, long ms, boolean leading) {
    Cluster cluster =
        new Cluster(
            new ClusterId(new UUID(1, 1)), "orders", Policy.FASTEST, List.of(), 1, null, false, 1);
    return new DecisionSnapshot(
        new ClusterObservations(cluster, List.of()),
        new Diagnosis(kind, null, "seen"),
        List.of(),
        new DecisionContext(leading, true, false, Duration.ofHours(1), null, null, null),
        Duration.ofMillis(ms).toNanos());
  }
}
