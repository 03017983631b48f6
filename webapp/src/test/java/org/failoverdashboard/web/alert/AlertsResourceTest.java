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
  void criticalAndUnhandledAlertsComeFirst() {
    List<Alert> urgentFirst =
        List.of(
            alert(2, Severity.CRITICAL, false),
            alert(1, Severity.CRITICAL, false),
            alert(3, Severity.CRITICAL, true),
            alert(4, Severity.WARNING, false),
            alert(6, Severity.WARNING, false),
            alert(5, Severity.WARNING, true));

    assertThat(AlertsResource.urgentFirst(urgentFirst.reversed(), Set.of(new UUID(0, 6))))
        .isEqualTo(urgentFirst);
  }

  private static Alert alert(int second, Severity severity, boolean acknowledged) {
    Instant opened = Instant.ofEpochSecond(second);
    return new Alert(
        new UUID(0, second),
        "orders",
        "lag",
        severity,
        "A standby lags",
        "orders",
        null,
        List.of(),
        opened,
        acknowledged ? new Alert.Acknowledged("ann", opened, "") : null,
        null,
        List.of());
  }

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
