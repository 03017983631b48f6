package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertCoverageTest {
  private static final Alert LOST_REGION = alert("region-lost", 0, "orders-1");

  static Stream<String> kinds() {
    return AlertRules.RULES.stream().map(AlertRule::id);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "failover-refused",
        "approval-waits",
        "not-replaced",
        "no-primary",
        "two-primaries",
        "primary-lacks-data",
        "writes-stalled",
        "loss-unreviewed",
        "wal-at-risk",
        "archive-gap",
        "rebuild-needed",
        "storm-brake",
        "clients-misrouted"
      })
  void nothingCoversADecision(String kind) {
    assertThat(kinds().filter(cause -> covers(alert(cause, 0), alert(kind, 1), 2))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void endedAlertCoversNoNewProblemAndNoLastingOne(String kind) {
    Alert ended = LOST_REGION.endedAt(Fleets.START_TIME.plusSeconds(10));
    assertThat(covers(ended, alert(kind, 11), 11)).isFalse();
    assertThat(covers(ended, alert(kind, 1), 310)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "primary-lost, 19, true",
    "primary-lost, 20, false",
    "no-standby, 299, true",
    "no-standby, 300, false",
    "standby-away, 3600, true"
  })
  void criticalSymptomIsCoveredOnlyUntilItsLimit(String kind, int second, boolean covered) {
    assertThat(covers(LOST_REGION, alert(kind, 0, "orders-1"), second)).isEqualTo(covered);
  }

  @Test
  void regionDoesNotCoverANodeElsewhere() {
    assertThat(covers(LOST_REGION, alert("standby-away", 0, "orders-1", "orders-2"), 1)).isFalse();
  }

  private static boolean covers(Alert cause, Alert symptom, int second) {
    return new AlertCoverage(List.of(cause), _ -> true, Fleets.START_TIME.plusSeconds(second))
        .causeOf(symptom)
        .isPresent();
  }

  private static Alert alert(String kind, int second, String... nodes) {
    return Fleets.alert("orders", kind, Severity.WARNING, second)
        .withClusters(List.of(Fleets.affectedOrders(AffectedCluster.WriteState.WORKING, nodes)));
  }
}
