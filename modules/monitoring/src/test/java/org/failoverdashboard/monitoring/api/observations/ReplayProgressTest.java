package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.detachedStandby;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.recovering;
import static org.failoverdashboard.monitoring.ServerStates.reporting;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;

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
  void isCompleteOnceLocalWalIsReplayed(
      @Nullable String received, @Nullable String startup, boolean complete) {
    Lsn end = received == null ? null : Lsn.parse(received);

    assertThat(ReplayProgress.of(end, Lsn.parse("0/1000"), startup, "0").complete())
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
      @Nullable String startup, String delay, String received, @Nullable String heldUpBy) {
    assertThat(
            ReplayProgress.of(Lsn.parse(received), Lsn.parse("0/1000"), startup, delay).heldUpBy())
        .isEqualTo(heldUpBy);
  }

  /** A partial record is useless and is discarded on restart. */
  @Test
  void usesReplayPositionWhenReceivedWalEndsAtPageBoundary() {
    assertThat(held("0/4000", "0/3F00")).isEqualTo(Lsn.parse("0/3F00"));
    assertThat(held("0/4010", "0/3F00")).isEqualTo(Lsn.parse("0/4010"));
  }

  private static Lsn held(String received, String replayed) {
    return ReplayProgress.of(Lsn.parse(received), Lsn.parse(replayed), null, "0").held();
  }

  @Test
  void remembersHighestReportedPosition() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    observationScenario.answers("us", recovering(standbyOf("eu", "0/2010"), at("0/2010")));
    observationScenario.answers("us", recovering(standbyOf("eu", "0/1010"), at("0/1010")));

    NodeObservations us = observationScenario.seen().others().getFirst();
    assertThat(us.highestPosition()).isEqualTo(Lsn.parse("0/2010"));
    assertThat(observationScenario.seen().expectedPosition(us)).isEqualTo(Lsn.parse("0/2010"));
  }

  /**
   * Both standbys are named walreceiver. Only {@code us} was streaming, and it confirmed 0/3000.
   *
   * @param usNow its current position; null if it does not respond
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "it is there and holds it, 0/3000, 0/0, 0/3000",
    "it came back with less, 0/2800, 0/3000, 0/3000",
    "it is away, , 0/3000, 0/3000"
  })
  void walConfirmedUnderSharedNameIsExpectedUnlessAnotherStandbyHasIt(
      String where, @Nullable String usNow, String apHeld, String usHeld) {
    Lsn at = Lsn.parse("0/3000");
    ObservationScenario observationScenario =
        ObservationScenario.healthy("eu", "us", "ap")
            .answers("us", reporting("walreceiver", standbyOf("eu", "0/1000")))
            .at(10)
            .answers(
                "eu",
                primary(
                    "0/3000",
                    new Sender("walreceiver", "streaming", "quorum", at, at, at, at, null)))
            .at(20)
            .answers("ap", reporting("walreceiver", disconnectedStandby("0/2000")));
    if (usNow == null) {
      observationScenario.fails("us", FailureKind.REFUSED);
    } else {
      observationScenario.answers("us", reporting("walreceiver", disconnectedStandby(usNow)));
    }

    ClusterObservations seen = observationScenario.seen();
    assertThat(seen.expectedPosition(observationScenario.seen("ap"))).isEqualTo(Lsn.parse(apHeld));
    assertThat(seen.confirmedBy(observationScenario.seen("us"))).isEqualTo(Lsn.parse(usHeld));
  }

  private static ReplayProgress at(String position) {
    return ReplayProgress.of(Lsn.parse(position), Lsn.parse(position), null, "0");
  }

  @Test
  void detachedStandbyKeepsApplicationName() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    assertThat(observationScenario.seen().others().getFirst().receiverName()).isEqualTo("us");

    observationScenario.answers("us", reporting("db_us", standbyOf("eu", "0/1000")));
    observationScenario.answers("us", reporting("15/main", detachedStandby("0/1000")));

    assertThat(observationScenario.seen().nodesWithApplicationName("DB_US")).hasSize(1);
  }

  /** Only a connected receiver reports that name. */
  @Test
  void nameFromServiceFileIsKept() {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
    observationScenario.answers("us", reporting("db_us", standbyOf("eu", "0/1000")));
    observationScenario.answers("us", reporting(null, standbyOf("eu", "0/1000")));

    assertThat(observationScenario.seen().nodesWithApplicationName("db_us")).hasSize(1);
  }
}
