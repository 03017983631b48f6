package org.failoverdashboard.core.supervise.orders;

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
  void resendsEveryFiveSecondsUntilTheTimeout() throws InterruptedException {
    List<Duration> sent = new ArrayList<>();
    notTaken.put(AIM, sent);

    carryOut(null);

    assertThat(sent)
        .map(Duration::toMillis)
        .containsExactly(0L, 5_000L, 10_000L, 15_000L, 20_000L, 25_000L);
    assertThat(told).containsExactly(BACK, AS_BEFORE);
    assertThat(time.waited()).hasSeconds(30);
    assertThat(payloadOf("incident.restored"))
        .as("alpha took writes all the while")
        .containsEntry("outage_ms", 0.0);
  }

  /** Nobody may have written for an hour. History goes by the times of the events then. */
  @Test
  void omitsTheOutageWhenResumingARollback() throws InterruptedException {
    carryOut(ClusterSwitchover.Step.BACK);

    assertThat(payloadOf("incident.restored")).doesNotContainKey("outage_ms");
  }

  /** The standby cluster took 20 s to stream from alpha, in which clients still wrote. */
  @Test
  void measuresTheOutageFromDemotionToWritable() throws InterruptedException {
    room.advance(Duration.ofSeconds(-80)); // so that alpha is seen demoted when it is
    upon.put(AIM, () -> west.streams("delta", 1000, 1, "vip"));
    time.after(20, () -> west.streams("delta", 1000, 1, "alpha"));
    upon.put(PROMOTE, () -> west.receivesNothing("delta", 1100));
    time.after(23, () -> west.writes("delta", 1100, 2));

    carryOut(null);

    assertThat(room.records.log).contains("carry out cluster-switchover");
    assertThat(payloadOf("incident.writable").get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isBetween(3_000.0, 3_100.0);
  }

  @Test
  void needsAnOperatorIfNotWritableAfterAnHour() throws InterruptedException {
    upon.put(PROMOTE, () -> west.receivesNothing("delta", 1100));
    time.after(1, () -> room.advance(Duration.ofHours(1)));

    carryOut(null);

    assertThat(told).as("there is no way back").endsWith(PROMOTE);
    assertThat(payloadOf("incident.blocked"))
        .containsEntry("reason", "orders does not accept writes");
    assertThat(room.records.log).contains("refuse cluster-switchover").doesNotContain("withdraw");
  }

  /** Nobody follows by that slot any more, and it would keep all WAL. */
  @Test
  void releasesTheSlotWhenPatroniResponds() throws InterruptedException {
    upon.put(PROMOTE, () -> mainSilent = true);
    time.after(10, () -> mainSilent = false);

    carryOut(null);

    assertThat(told).endsWith(RELEASE);
    assertThat(time.waited()).hasSeconds(10);
  }

  @Test
  void completesWhenTheFormerPrimaryStreams() throws InterruptedException {
    carryOut(null);

    assertThat(time.waited()).isZero();
    assertThat(payloadOf("incident.streaming_again"))
        .containsEntry("nodes", List.of("alpha"))
        .containsEntry("missing", List.of());
  }

  static Stream<Arguments> notSettled() {
    return Stream.of(
        where("alpha receives nothing", (main, _) -> main.receivesNothing("alpha", 1100)),
        where("alpha is on the old timeline", (main, _) -> main.streams("alpha", 1100, 1, "delta")),
        where("alpha is still published", (main, _) -> main.published("alpha")),
        where("delta is not published", (_, standby) -> standby.published(null)));
  }

  private static Arguments where(String what, BiConsumer<TestCluster, TestCluster> change) {
    return Arguments.of(what, change);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notSettled")
  void reportsTheFormerPrimaryMissingAfterAMinute(
      String what, BiConsumer<TestCluster, TestCluster> change) throws InterruptedException {
    upon.put(PROMOTE, () -> change.accept(room.seen, west));

    carryOut(null);

    assertThat(time.waited()).as(what).hasMinutes(1);
    assertThat(payloadOf("incident.streaming_again"))
        .containsEntry("nodes", List.of())
        .containsEntry("missing", List.of("alpha"));
    assertThat(room.records.log).contains("carry out cluster-switchover");
  }
}
