package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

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
    ClusterView healthyView = Fleets.view("orders");
    Diagnosis diagnosis =
        new Diagnosis(Diagnosis.Kind.WRITES_STALLED, healthyView.primary(), evidence);
    ClusterView stalledView = with(healthyView, ClusterView::diagnosis, diagnosis);

    assertThat(Fleets.clusterFacts(stalledView, null).diagnosisMatch().summary())
        .isEqualTo(summary);
  }
}
