package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.api.SilencedAlert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SilenceMatcherTest {
  private static final Instant NOW = Instant.parse("2026-12-20T12:00:00Z");
  private static final Instant SOON = NOW.plusSeconds(60);
  private static final Instant LATER = NOW.plusSeconds(3_600);
  private static final UUID BY_USER = new UUID(0, 1);
  private static final UUID BY_MAINTENANCE = UUID.nameUUIDFromBytes(new byte[0]);

  @Test
  void longestMatchingSilenceDeterminesTheEnd() {
    assertThat(match(alert("orders"), silence(SOON, "orders"), silence(LATER)))
        .contains(new SilencedAlert(LATER, false));
    assertThat(match(alert("orders"), silence(LATER, "crm"), silence(NOW, "orders"))).isEmpty();
  }

  @Test
  void maintenanceWithoutExpiryHasNoEnd() {
    assertThat(
            match(
                alert("orders"),
                new AlertSilence(BY_MAINTENANCE, AlertScope.ALL, NOW, Instant.MAX, "", "")))
        .contains(new SilencedAlert(null, true));
  }

  @Test
  void silenceOfOneClusterDoesNotSilenceARegionAlert() {
    AffectedCluster orders =
        new AffectedCluster(
            "orders",
            List.of(),
            List.of(),
            AffectedCluster.WriteState.DOWN,
            AffectedCluster.LossState.NO_FAILOVER);
    Alert shared = alert(null).withClusters(List.of(orders));

    assertThat(match(shared, silence(LATER, "orders"))).isEmpty();
    assertThat(match(shared, silence(LATER, "orders"), silence(SOON)))
        .contains(new SilencedAlert(SOON, false));
  }

  private static Optional<SilencedAlert> match(Alert alert, AlertSilence... silences) {
    return SilenceMatcher.match(alert, List.of(silences), NOW);
  }

  private static AlertSilence silence(Instant end, String... clusters) {
    AlertScope scope =
        new AlertScope(List.of(clusters), List.of(), List.of(), List.of(), List.of());
    return new AlertSilence(BY_USER, scope, Instant.EPOCH, end, "ann", "new disks");
  }

  private static Alert alert(@Nullable String cluster) {
    return new Alert(
        new UUID(0, 2),
        "subject",
        "lag",
        Severity.WARNING,
        "A standby lags",
        cluster,
        "eu",
        List.of(),
        NOW,
        null,
        null,
        List.of());
  }
}
