package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.GatedList;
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
  private ClusterObservations observations = ObservationScenario.healthy("a", "b").observations();

  private List<ServerState.Sender> senders = List.of();
  private int version = 180_000;

  private boolean accepts(int start, String systemId, int timeline, String position) {
    Lsn lsn = Lsn.parse(position);
    var state =
        ServerStates.state(
            false,
            lsn,
            it -> {
              it.timeline = timeline;
              it.systemIdentifier = systemId;
              it.version = version;
              it.senders = senders;
              it.startedAt = Instant.ofEpochSecond(start);
            });
    NodeId primary = observations.primary().orElseThrow().node().id();
    observations =
        verifier.afterProbe(
            observations,
            new Observation(
                primary,
                "test",
                Instant.EPOCH,
                ObservationScenario.toNanos(1),
                new ProbeResult.Answered(state)),
            ObservationScenario.toNanos(1));
    return observations.primary().orElseThrow().acceptsWrites();
  }

  @ParameterizedTest
  @CsvSource({
    "7, 1, 0/1000, true",
    "8, 1, 0/9000, false",
    "7, 0, 0/9000, false",
    "7, 1, 0/F00, false",
    "7, 2, 0/F00, false"
  })
  void verifiesPrimaryBySystemIdentifierTimelineAndWalPosition(
      String systemId, int timeline, String position, boolean accepted) {
    assertThat(accepts(1, systemId, timeline, position)).isEqualTo(accepted);
  }

  @Test
  void newWritesAndRestartsDoNotHideMissingData() {
    assertThat(accepts(1, "7", 1, "0/F00")).isFalse();
    assertThat(accepts(1, "7", 1, "0/2000")).isFalse();
    assertThat(accepts(2, "7", 1, "0/2000")).isFalse();
  }

  @Test
  void acceptsPrimaryOnceCorrectDataVolumeReplacesWrongOne() {
    assertThat(accepts(1, "7", 1, "0/F00")).isFalse();
    assertThat(accepts(2, "7", 1, "0/1000")).isTrue();
  }

  @Test
  void acceptsRestoredPrimaryWhenStandbysAreInMaintenance() {
    assertThat(accepts(1, "7", 2, "0/F00")).isFalse();
    observations =
        observations.with(
            observations
                .cluster()
                .withNodesInMaintenance(Set.of(observations.others().getFirst().node().id())));
    assertThat(accepts(1, "7", 2, "0/F00")).isTrue();
  }

  @Test
  void leaseGateIsNoEvidenceThatAStandbyMatches() {
    String gate = new GatedList(null, List.of("b"), 1024).gateName();
    senders = List.of(ServerStates.sender(gate, "quorum", null));

    newInstanceRejectsAPrimaryThatNoStandbyMatches();
  }

  @Test
  void newInstanceRejectsAPrimaryThatNoStandbyMatches() {
    observations =
        ObservationScenario.withNodes("a", "b")
            .responds("a", ServerStates.primary("0/F00"))
            .responds("b", ServerStates.disconnectedStandby("0/1000"))
            .observations();
    assertThat(accepts(0, "7", 1, "0/F00")).isFalse();
    assertThat(observations.primary().orElseThrow().lastKnown()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "8, 1, 190000, true",
    "7, 2, 180000, true",
    "8, 1, 180000, false",
    "7, 1, 180000, false"
  })
  void upgradedOrRestoredPrimaryRequiresOperator(
      String systemId, int timeline, int newVersion, boolean dataReplaced) {
    version = newVersion;
    for (int probe = 0; probe < 3; probe++) {
      assertThat(accepts(1, systemId, timeline, "0/F00")).isFalse();
      assertThat(observations.primaryDataReplaced()).isEqualTo(dataReplaced);
      assertThat(observations.primary().orElseThrow().lastKnown().isEmpty())
          .isEqualTo(dataReplaced);
    }
  }

  @Test
  void maintenanceExemptsOnlyLaterRestartsFromVerification() {
    assertThat(accepts(1, "8", 1, "0/F00")).isFalse();
    observations =
        observations.with(
            observations
                .cluster()
                .withNodesInMaintenance(Set.of(observations.primary().orElseThrow().node().id())));

    assertThat(accepts(1, "8", 1, "0/F00")).isFalse();
    assertThat(observations.primaryDataReplaced()).isFalse();

    assertThat(accepts(2, "8", 1, "0/F00")).isFalse();
    assertThat(observations.primaryDataReplaced()).isTrue();
  }
}
