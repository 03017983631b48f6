package org.failoverdashboard.web.alert;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.junit.jupiter.api.Test;

class AlertsResourceTest {
  @Test
  void limitedUserSeesARegionAlertWithOnlyTheirClusters() {
    List<AffectedCluster> clusters =
        Stream.of("crm", "orders")
            .map(name ->
                new AffectedCluster(
                    name,
                    List.of(),
                    List.of(),
                    AffectedCluster.WriteState.DOWN,
                    AffectedCluster.LossState.NO_FAILOVER))
            .toList();
    List<Alert> alerts =
        List.of(
            new Alert(
                new UUID(0, 1),
                "region a",
                "region-lost",
                Severity.CRITICAL,
                "Region a is unavailable",
                null,
                "a",
                List.of(),
                Instant.EPOCH,
                null,
                null,
                List.of(),
                clusters,
                null,
                null,
                null));

    assertThat(AlertsResource.filterVisible(VisibleClusters.only(Set.of("crm")), alerts))
        .map(Alert::description)
        .containsExactly("Region a is unavailable. Writes are down in crm.");
    assertThat(AlertsResource.filterVisible(VisibleClusters.only(Set.of("mail")), alerts))
        .isEmpty();
    assertThat(AlertsResource.filterVisible(VisibleClusters.EVERYTHING, alerts)).isEqualTo(alerts);
  }
}
