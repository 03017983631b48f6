package org.failoverdashboard.core.supervise.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the waits and timeouts of a switchover to a standby cluster. */
class ClusterSwitchoverWaitsTest extends TwoClusters {
  @Test
  void resendsPatchEveryFiveSecondsUntilTimeout() throws InterruptedException {
    List<Duration> sendTimes = new ArrayList<>();
    rejectedPatches.put(REPOINT_PATCH, sendTimes);

    execute(null);

    assertThat(sendTimes)
        .map(Duration::toMillis)
        .containsExactly(0L, 5_000L, 10_000L, 15_000L, 20_000L, 25_000L);
    assertThat(patches).containsExactly(RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
    assertThat(time.elapsed()).hasSeconds(30);
    assertThat(payloadOf("incident.restored"))
        .as("alpha took writes all the while")
        .containsEntry("outage_ms", 0.0);
  }

  /**
   * The outage may have lasted an hour. The history then derives its duration from the event times.
   */
  @Test
  void omitsOutageDurationWhenResumingRollback() throws InterruptedException {
    execute(ClusterSwitchover.Step.BACK);

    assertThat(payloadOf("incident.restored")).doesNotContainKey("outage_ms");
  }

  /** The standby cluster took 20 s to stream from alpha, in which clients still wrote. */
  @Test
  void measuresTheOutageFromDemotionToWritable() throws InterruptedException {
    fixture.advance(Duration.ofSeconds(-80)); // so that alpha is seen demoted when it is
    patchActions.put(REPOINT_PATCH, () -> west.streams("delta", 1000, 1, "vip"));
    time.schedule(20, () -> west.streams("delta", 1000, 1, "alpha"));
    patchActions.put(PROMOTE_PATCH, () -> west.receivesNothing("delta", 1100));
    time.schedule(23, () -> west.writes("delta", 1100, 2));

    execute(null);

    assertThat(fixture.repository.log).contains("carry out cluster-switchover");
    assertThat(payloadOf("incident.writable").get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isBetween(3_000.0, 3_100.0);
  }

  @Test
  void requiresOperatorIfClusterIsNotWritableAfterOneHour() throws InterruptedException {
    patchActions.put(PROMOTE_PATCH, () -> west.receivesNothing("delta", 1100));
    time.schedule(1, () -> fixture.advance(Duration.ofHours(1)));

    execute(null);

    assertThat(patches).as("there is no way back").endsWith(PROMOTE_PATCH);
    assertThat(payloadOf("incident.blocked"))
        .containsEntry("reason", "orders does not accept writes");
    assertThat(fixture.repository.log)
        .contains("refuse cluster-switchover")
        .doesNotContain("withdraw");
  }

  /** No standby uses that slot any more, and it would retain all WAL. */
  @Test
  void releasesReplicationSlotOncePatroniResponds() throws InterruptedException {
    patchActions.put(PROMOTE_PATCH, () -> mainUnresponsive = true);
    time.schedule(10, () -> mainUnresponsive = false);

    execute(null);

    assertThat(patches).endsWith(RELEASE_SLOT_PATCH);
    assertThat(time.elapsed()).hasSeconds(10);
  }

  @Test
  void switchoverCompletesWhenFormerPrimaryStreams() throws InterruptedException {
    execute(null);

    assertThat(time.elapsed()).isZero();
    assertThat(payloadOf("incident.streaming_again"))
        .containsEntry("nodes", List.of("alpha"))
        .containsEntry("missing", List.of());
  }

  static Stream<Arguments> unsettledCases() {
    return Stream.of(
        testCase(
            "alpha receives nothing",
            (mainCluster, _) -> mainCluster.receivesNothing("alpha", 1100)),
        testCase(
            "alpha is on the old timeline",
            (mainCluster, _) -> mainCluster.streams("alpha", 1100, 1, "delta")),
        testCase("alpha is still published", (mainCluster, _) -> mainCluster.withPrimary("alpha")),
        testCase("delta is not published", (_, standby) -> standby.withPrimary(null)));
  }

  private static Arguments testCase(
      String description, BiConsumer<TestCluster, TestCluster> change) {
    return Arguments.of(description, change);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unsettledCases")
  void reportsTheFormerPrimaryMissingAfterAMinute(
      String description, BiConsumer<TestCluster, TestCluster> change) throws InterruptedException {
    patchActions.put(PROMOTE_PATCH, () -> change.accept(fixture.testCluster, west));

    execute(null);

    assertThat(time.elapsed()).as(description).hasMinutes(1);
    assertThat(payloadOf("incident.streaming_again"))
        .containsEntry("nodes", List.of())
        .containsEntry("missing", List.of("alpha"));
    assertThat(fixture.repository.log).contains("carry out cluster-switchover");
  }
}
