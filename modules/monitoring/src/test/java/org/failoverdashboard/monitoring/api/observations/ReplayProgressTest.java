package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.detachedStandby;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.withReceiverName;
import static org.failoverdashboard.monitoring.ServerStates.withReplayProgress;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayProgressTest {
  @ParameterizedTest(name = "received {0}, startup process waits for {1}: {2}")
  @CsvSource({
    "0/2000, , true",
    ", Timeout/RecoveryRetrieveRetryInterval, true",
    ", Activity/RecoveryWalStream, true",
    ", IPC/RecoveryWalStream, true",
    ", Timeout/RecoveryApplyDelay, false",
    ", IPC/RestoreCommand, false",
    ", '', false",
    ", , false"
  })
  void replayIsCompleteOnceLocalWalIsReplayed(
      @Nullable String receiveLsn, @Nullable String startupWait, boolean complete) {
    Lsn end = receiveLsn == null ? null : Lsn.parse(receiveLsn);

    assertThat(ReplayProgress.of(end, Lsn.parse("0/1000"), startupWait, "0").complete())
        .isEqualTo(complete);
  }

  @ParameterizedTest(name = "{0}, delay {1}, {2} received: {3}")
  @CsvSource({
    "IPC/RestoreCommand, 0, 0/1000, its restore_command is running",
    "IPC/RecoveryEndCommand, 0, 0/1000, its recovery_end_command is running",
    "IPC/RecoveryConflictSnapshot, 0, 0/1000, sessions of clients hold its replay up",
    "Lock/relation, 0, 0/1000, sessions of clients hold its replay up",
    "BufferPin/BufferPin, 0, 0/1000, sessions of clients hold its replay up",
    "LWLock/WALWrite, 0, 0/1000,",
    "Buffer/BufferCleanup, 0, 0/1000, sessions of clients hold its replay up",
    "Buffer/BufferExclusive, 0, 0/1000,",
    "Buffer/BufferShared, 0, 0/1000,",
    "Buffer/BufferShareExclusive, 0, 0/1000,",
    ", 1h, 0/1000, its replay is delayed by 1h (recovery_min_apply_delay)",
    ", 0, 0/20000000, it has more than 256 MB of WAL to replay",
    ", 0, 0/1000,"
  })
  void namesCauseOfPromotionDelay(
      @Nullable String startupWait,
      String delay,
      String receiveLsn,
      @Nullable String expectedCause) {
    assertThat(
            ReplayProgress.of(Lsn.parse(receiveLsn), Lsn.parse("0/1000"), startupWait, delay)
                .heldUpBy())
        .isEqualTo(expectedCause);
  }

  /** A partial record is useless and is discarded on restart. */
  @Test
  void usesReplayPositionWhenReceivedWalEndsAtPageBoundary() {
    assertThat(availableLsn("0/4000", "0/3F00")).isEqualTo(Lsn.parse("0/3F00"));
    assertThat(availableLsn("0/4010", "0/3F00")).isEqualTo(Lsn.parse("0/4010"));
  }

  private static Lsn availableLsn(String receiveLsn, String replayLsn) {
    return ReplayProgress.of(Lsn.parse(receiveLsn), Lsn.parse(replayLsn), null, "0").held();
  }

  @Test
  void remembersHighestReportedWalPosition() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    observationScenario.responds(
        "us", withReplayProgress(standbyOf("eu", "0/2010"), progressAt("0/2010")));
    observationScenario.responds(
        "us", withReplayProgress(standbyOf("eu", "0/1010"), progressAt("0/1010")));

    NodeObservations usNode = observationScenario.observations().others().getFirst();
    assertThat(usNode.highestPosition()).isEqualTo(Lsn.parse("0/2010"));
    assertThat(observationScenario.observations().expectedPosition(usNode))
        .isEqualTo(Lsn.parse("0/2010"));
  }

  /**
   * Both standbys are named walreceiver. Only {@code us} was streaming, and it confirmed 0/3000.
   *
   * @param usPosition its current position; null if it does not respond
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "it is there and holds it, 0/3000, 0/0, 0/3000",
    "it returned with less, 0/2800, 0/3000, 0/3000",
    "it is unavailable, , 0/3000, 0/3000"
  })
  void standbyIsExpectedToHoldSharedNameWalUnlessAnotherDoes(
      String description, @Nullable String usPosition, String apExpectedLsn, String usExpectedLsn) {
    Lsn lsn = Lsn.parse("0/3000");
    ObservationScenario observationScenario =
        ObservationScenario.healthy("eu", "us", "ap")
            .responds("us", withReceiverName("walreceiver", standbyOf("eu", "0/1000")))
            .at(10)
            .responds(
                "eu",
                primary(
                    "0/3000",
                    new Sender("walreceiver", "streaming", "quorum", lsn, lsn, lsn, lsn, null)))
            .at(20)
            .responds("ap", withReceiverName("walreceiver", disconnectedStandby("0/2000")));
    if (usPosition == null) {
      observationScenario.fails("us", FailureKind.REFUSED);
    } else {
      observationScenario.responds(
          "us", withReceiverName("walreceiver", disconnectedStandby(usPosition)));
    }

    ClusterObservations observations = observationScenario.observations();
    assertThat(observations.expectedPosition(observationScenario.observations("ap")))
        .isEqualTo(Lsn.parse(apExpectedLsn));
    assertThat(observations.confirmedBy(observationScenario.observations("us")))
        .isEqualTo(Lsn.parse(usExpectedLsn));
  }

  private static ReplayProgress progressAt(String position) {
    return ReplayProgress.of(Lsn.parse(position), Lsn.parse(position), null, "0");
  }

  @Test
  void detachedStandbyKeepsApplicationName() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    assertThat(observationScenario.observations().others().getFirst().receiverName())
        .isEqualTo("us");

    observationScenario.responds("us", withReceiverName("db_us", standbyOf("eu", "0/1000")));
    observationScenario.responds("us", withReceiverName("15/main", detachedStandby("0/1000")));

    assertThat(observationScenario.observations().nodesWithApplicationName("DB_US")).hasSize(1);
  }

  /** Only a connected receiver reports that name. */
  @Test
  void keepsApplicationNameFromServiceFile() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    observationScenario.responds("us", withReceiverName("db_us", standbyOf("eu", "0/1000")));
    observationScenario.responds("us", withReceiverName(null, standbyOf("eu", "0/1000")));

    assertThat(observationScenario.observations().nodesWithApplicationName("db_us")).hasSize(1);
  }
}
