package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryVerifierTest {
  private final PrimaryVerifier verifier = new PrimaryVerifier();
  private ClusterObservations seen = ObservationScenario.healthy("a", "b").seen();

  private int version = 180_000;

  private boolean accepts(int start, String identifier, int timeline, String position) {
    Lsn lsn = Lsn.parse(position);
    var state =
        new ServerState(
            false,
            timeline,
            lsn,
            lsn,
            null,
            List.of(),
            false,
            "",
            "on",
            false,
            true,
            identifier,
            version,
            Instant.EPOCH,
            Instant.ofEpochSecond(start),
            Duration.ZERO,
            null,
            null,
            null,
            null);
    NodeId primary = seen.primary().orElseThrow().node().id();
    seen =
        verifier.after(
            seen,
            new Observation(
                primary,
                "test",
                Instant.EPOCH,
                ObservationScenario.nanos(1),
                new ProbeResult.Answered(state)));
    return seen.primary().orElseThrow().acceptsWrites();
  }

  @ParameterizedTest
  @CsvSource({
    "7, 1, 0/1000, true",
    "8, 1, 0/9000, false",
    "7, 0, 0/9000, false",
    "7, 1, 0/F00, false",
    "7, 2, 0/F00, false"
  })
  void comparesIdentifierTimelineAndPosition(
      String identifier, int timeline, String position, boolean accepted) {
    assertThat(accepts(1, identifier, timeline, position)).isEqualTo(accepted);
  }

  @Test
  void newWritesAndRestartsDoNotHideMissingData() {
    assertThat(accepts(1, "7", 1, "0/F00")).isFalse();
    assertThat(accepts(1, "7", 1, "0/2000")).isFalse();
    assertThat(accepts(2, "7", 1, "0/2000")).isFalse();
  }

  @Test
  void acceptsTheRightVolumeAfterAWrongOne() {
    assertThat(accepts(1, "7", 1, "0/F00")).isFalse();
    assertThat(accepts(2, "7", 1, "0/1000")).isTrue();
  }

  @Test
  void maintenanceOfTheStandbysAcceptsARestore() {
    assertThat(accepts(1, "7", 2, "0/F00")).isFalse();
    seen =
        seen.with(
            seen.cluster().withNodesInMaintenance(Set.of(seen.others().getFirst().node().id())));
    assertThat(accepts(1, "7", 2, "0/F00")).isTrue();
  }

  @Test
  void newInstanceRejectsAPrimaryThatNoStandbyMatches() {
    seen =
        ObservationScenario.of("a", "b")
            .answers("a", ServerStates.primary("0/F00"))
            .answers("b", ServerStates.disconnectedStandby("0/1000"))
            .seen();
    assertThat(accepts(0, "7", 1, "0/F00")).isFalse();
    assertThat(seen.primary().orElseThrow().lastKnown()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "8, 1, 190000, true",
    "7, 2, 180000, true",
    "8, 1, 180000, false",
    "7, 1, 180000, false"
  })
  void upgradeOrRestoreNeedsAnOperator(
      String identifier, int timeline, int newVersion, boolean deliberate) {
    version = newVersion;
    for (int probe = 0; probe < 3; probe++) {
      assertThat(accepts(1, identifier, timeline, "0/F00")).isFalse();
      assertThat(seen.primaryDataReplaced()).isEqualTo(deliberate);
      assertThat(seen.primary().orElseThrow().lastKnown().isEmpty()).isEqualTo(deliberate);
    }
  }

  @Test
  void maintenanceAppliesOnlyToLaterRestarts() {
    assertThat(accepts(1, "8", 1, "0/F00")).isFalse();
    seen =
        seen.with(
            seen.cluster()
                .withNodesInMaintenance(Set.of(seen.primary().orElseThrow().node().id())));

    assertThat(accepts(1, "8", 1, "0/F00")).isFalse();
    assertThat(seen.primaryDataReplaced()).isFalse();

    assertThat(accepts(2, "8", 1, "0/F00")).isFalse();
    assertThat(seen.primaryDataReplaced()).isTrue();
  }
}
