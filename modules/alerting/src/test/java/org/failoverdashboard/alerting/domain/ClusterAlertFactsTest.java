package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterAlertFactsTest {
  @ParameterizedTest
  @CsvSource({
    "orders-1 is out of disk space, orders-1 is out of disk space",
    "commits are blocked, Commits are blocked"
  })
  void capitalizesDiagnosisUnlessItStartsWithNodeName(String evidence, String summary) {
    ClusterView healthy = Fleets.view("orders");
    Diagnosis diagnosis = new Diagnosis(Diagnosis.Kind.WRITES_STALLED, healthy.primary(), evidence);
    ClusterView stalled =
        new ClusterView(
            healthy.id(),
            "orders",
            1,
            healthy.primary(),
            diagnosis,
            false,
            List.of(),
            healthy.nodes(),
            Fleets.SINCE);

    assertThat(new ClusterAlertFacts(stalled, null, List.of()).diagnosisMatch().summary())
        .isEqualTo(summary);
  }
}
