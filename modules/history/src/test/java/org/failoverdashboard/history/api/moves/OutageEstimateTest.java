package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.api.incidents.Incident;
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

  private static Incident incident(String cluster, @Nullable Long rtoMs) {
    return new Incident(
        new UUID(0, 1),
        cluster,
        Incident.Kind.FAILOVER,
        Incident.State.RESOLVED,
        Instant.EPOCH,
        Instant.EPOCH,
        "a",
        "b",
        rtoMs,
        0L,
        List.of());
  }
}
