package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;

class DecisionRecordFilterTest {
  private final DecisionRecordFilter decisionRecordFilter = new DecisionRecordFilter();
  private boolean allowed = true;

  @Test
  void recordsARecoveryButNoOtherHealthyDecision() {
    assertThat(recorded(Kind.HEALTHY, 0)).isFalse();
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 1)).isTrue();
    assertThat(recorded(Kind.DEGRADED, 2)).isTrue();
    assertThat(recorded(Kind.DEGRADED, 3)).isFalse();
  }

  @Test
  void recordsChangesAtOnceAndRepeatsOncePerSecond() {
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 0)).isTrue();
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 100)).isFalse();
    assertThat(recorded(Kind.PRIMARY_UNREACHABLE, 200)).isTrue();
    assertThat(recorded(Kind.PRIMARY_UNREACHABLE, 1_100)).isFalse();
    assertThat(recorded(Kind.PRIMARY_UNREACHABLE, 1_200)).isTrue();
  }

  @Test
  void recordsALastingFailureLessOften() {
    int first = count(0, 60_000);
    int thenOn = count(60_000, 3_600_000);
    int atLast = count(3_600_000, 7_200_000);

    assertThat(first).isBetween(59, 61);
    assertThat(thenOn).isBetween(350, 356);
    assertThat(atLast).isBetween(58, 62);
  }

  @Test
  void limitsFlappingToOneRecordPerSecond() {
    int recorded = 0;
    for (int ms = 0; ms < 100_000; ms += 10) {
      recorded += recorded(ms % 20 == 0 ? Kind.PRIMARY_SUSPECTED : Kind.NO_PRIMARY, ms) ? 1 : 0;
    }

    assertThat(recorded).isBetween(150, 161);
  }

  @Test
  void nonLeaderRecordsNothing() {
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 0, false)).isFalse();
    assertThat(recorded(Kind.HEALTHY, 1, false)).isFalse();
  }

  @Test
  void retriesARateLimitedRecord() {
    allowed = false;
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 0)).isFalse();
    allowed = true;
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 10)).isTrue();
    allowed = false;
    assertThat(recorded(Kind.PRIMARY_UNREACHABLE, 20)).isFalse();
    allowed = true;
    assertThat(recorded(Kind.PRIMARY_UNREACHABLE, 30)).isTrue();
    allowed = false;
    assertThat(recorded(Kind.HEALTHY, 40)).isFalse();
    allowed = true;
    assertThat(recorded(Kind.HEALTHY, 50)).isTrue();
  }

  @Test
  void failoverBypassesTheRateLimit() {
    allowed = false;
    DecisionSnapshot dead = snapshot(Kind.PRIMARY_DEAD, 0, true);
    Decision refused = dead.decide();
    Decision failover =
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

    assertThat(decisionRecordFilter.worthRecording(dead, refused, () -> allowed)).isFalse();
    assertThat(decisionRecordFilter.worthRecording(dead, failover, () -> allowed)).isTrue();
  }

  @Test
  void unknownDiagnosisIsNotARecovery() {
    assertThat(recorded(Kind.UNKNOWN, 0)).isFalse();
    assertThat(recorded(Kind.PRIMARY_SUSPECTED, 1)).isTrue();
    assertThat(recorded(Kind.UNKNOWN, 2)).isFalse();
    assertThat(recorded(Kind.HEALTHY, 3)).isTrue();
    assertThat(recorded(Kind.HEALTHY, 4)).isFalse();
  }

  private int count(int fromMs, int toMs) {
    int recorded = 0;
    for (int ms = fromMs; ms < toMs; ms += 250) {
      recorded += recorded(Kind.PRIMARY_UNREACHABLE, ms) ? 1 : 0;
    }
    return recorded;
  }

  private boolean recorded(Kind kind, long ms) {
    return recorded(kind, ms, true);
  }

  private boolean recorded(Kind kind, long ms, boolean leading) {
    DecisionSnapshot snapshot = snapshot(kind, ms, leading);
    return decisionRecordFilter.worthRecording(snapshot, snapshot.decide(), () -> allowed);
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
