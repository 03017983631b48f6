package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutageEstimateTest {
  @Test
  void estimatesOutageAsMedianOfClusterIncidents() {
    List<Incident> incidents =
        List.of(
            incident("orders", 900L),
            incident("orders", 100L),
            incident("orders", 200L),
            incident("catalog", 5L),
            incident("orders", null));

    assertThat(OutageEstimate.of("orders", true, incidents).durationMs()).isEqualTo(200);
  }

  @Test
  void medianOfEvenCountAveragesMiddleValues() {
    List<Incident> incidents = List.of(incident("orders", 100L), incident("orders", 200L));

    assertThat(OutageEstimate.of("orders", true, incidents).durationMs()).isEqualTo(150);
  }

  @Test
  void givesReasonInsteadOfEstimateWithoutHistory() {
    OutageEstimate estimate = OutageEstimate.of("orders", true, List.of());

    assertThat(estimate.durationMs()).isNull();
    assertThat(estimate.reason()).contains("no failover yet");
  }

  @Test
  void givesNoEstimateWithoutAutomaticFailover() {
    OutageEstimate estimate = OutageEstimate.of("orders", false, List.of(incident("orders", 100L)));

    assertThat(estimate.durationMs()).isNull();
    assertThat(estimate.reason()).contains("without an operator");
  }

  @Test
  void addsTheLongestReplayOrBecomesUnknown() {
    OutageEstimate usual = OutageEstimate.of("orders", true, List.of(incident("orders", 100L)));
    NodeId node = new NodeId(new UUID(0, 1));
    ReplayBacklog slow = new ReplayBacklog(node, 1, Duration.ofSeconds(9));
    ReplayBacklog fast = new ReplayBacklog(node, 1, Duration.ofSeconds(3));

    assertThat(usual.plusReplayOf(List.of(fast, slow)).durationMs()).isEqualTo(9_100);
    assertThat(usual.plusReplayOf(List.of(fast, new ReplayBacklog(node, 1, null))).durationMs())
        .isNull();
  }

  private static Incident incident(String cluster, @Nullable Long rtoMs) {
    Incident failover = RegionFailureDetectorTest.failoverIncident(cluster, "eu", 0, 0);
    return with(failover, Incident::rtoMs, rtoMs);
  }
}
