package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.synchronousPrimary;
import static org.failoverdashboard.monitoring.ServerStates.withReceiverName;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ObservationsTest {
  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void outageStartsAtFirstFailedProbe() {
    observationScenario.at(100).fails("us", FailureKind.CONNECTION_LOST);
    observationScenario.at(200).fails("us", FailureKind.REFUSED);

    assertThat(observationScenario.observations("us").unusableSince())
        .hasValue(ObservationScenario.toNanos(100));
    assertThat(observationScenario.observations("us").failure())
        .map(ProbeResult.Failed::kind)
        .contains(FailureKind.REFUSED);
    assertThat(observationScenario.observations("us").current()).isEmpty();
    assertThat(observationScenario.observations("us").lastKnown()).isPresent();
  }

  @Test
  void successfulProbeEndsOutage() {
    observationScenario.at(100).fails("us", FailureKind.REFUSED);
    observationScenario.at(200).responds("us", standbyOf("eu", "0/1000"));

    assertThat(observationScenario.observations("us").unusableSince()).isEmpty();
    assertThat(observationScenario.observations("us").failure()).isEmpty();
    assertThat(
            observationScenario.observations("us").respondedSince(ObservationScenario.toNanos(200)))
        .isTrue();
    assertThat(
            observationScenario.observations("us").respondedSince(ObservationScenario.toNanos(201)))
        .isFalse();
  }

  @Test
  void nodeDoesNotCountAsRespondingAfterLaterFailedProbe() {
    observationScenario
        .at(200)
        .responds("us", standbyOf("eu", "0/1000"))
        .at(300)
        .fails("us", FailureKind.REFUSED);

    assertThat(
            observationScenario.observations("us").respondedSince(ObservationScenario.toNanos(100)))
        .isFalse();
  }

  @Test
  void lastWalMessageIsKeptWhenReceiverStops() {
    observationScenario.at(1_000).responds("us", standbyOf("eu", "0/1000", Duration.ofMillis(300)));
    observationScenario.at(1_100).responds("us", disconnectedStandby("0/1000"));
    observationScenario.at(1_200).fails("us", FailureKind.REFUSED);

    assertThat(
            observationScenario
                .observations("us")
                .receivedMessageSince(ObservationScenario.toNanos(700)))
        .isTrue();
    assertThat(
            observationScenario
                .observations("us")
                .receivedMessageSince(ObservationScenario.toNanos(701)))
        .isFalse();
  }

  @Test
  void lastWalMessageTimeNeverDecreases() {
    observationScenario.at(1_000).responds("us", standbyOf("eu", "0/1000", Duration.ZERO));
    observationScenario.at(1_100).responds("us", standbyOf("eu", "0/1000", Duration.ofMillis(200)));

    assertThat(
            observationScenario
                .observations("us")
                .receivedMessageSince(ObservationScenario.toNanos(1_000)))
        .isTrue();
  }

  @Test
  void nodeThatNeverStreamedHasNoWalMessage() {
    observationScenario.at(1_000).responds("eu", disconnectedStandby("0/1000"));

    assertThat(observationScenario.observations("eu").lastHeard()).isNull();
    assertThat(
            observationScenario
                .observations("eu")
                .receivedMessageSince(ObservationScenario.toNanos(0)))
        .isFalse();
  }

  @Test
  void probeLeavesOtherNodesUnchanged() {
    NodeObservations before = observationScenario.observations("ap");
    observationScenario.at(100).fails("us", FailureKind.REFUSED);

    assertThat(observationScenario.observations("ap")).isEqualTo(before);
  }

  @Test
  void observedPrimaryIsAlwaysThePublishedPrimary() {
    assertThat(otherNodeNames(observationScenario.observations())).containsExactly("us", "ap");
    observationScenario.withPrimary("ap");
    assertThat(otherNodeNames(observationScenario.observations())).containsExactly("eu", "us");
    observationScenario.withoutPrimary();
    assertThat(otherNodeNames(observationScenario.observations()))
        .containsExactly("eu", "us", "ap");
    assertThat(observationScenario.observations().primary()).isEmpty();
  }

  @Test
  void inventoryChangeKeepsObservationsOfRemainingNodes() {
    observationScenario.withCluster(ObservationScenario.cluster("eu", "us", "sa"));

    assertThat(observationScenario.observations("us").current()).isPresent();
    assertThat(observationScenario.observations("sa").latest()).isNull();
    assertThat(observationScenario.observations().nodes()).hasSize(3);
  }

  @Test
  void publishingStandbyInvalidatesItsCurrentState() {
    Cluster cluster = observationScenario.observations().cluster();

    observationScenario.withCluster(
        cluster.withTerm(cluster.term() + 1, observationScenario.observations("us").node().id()));

    assertThat(observationScenario.observations("us").current()).isEmpty();
    assertThat(observationScenario.observations("us").lastKnown()).isPresent();
  }

  @Test
  void observationBecomesStaleAfterMaximumAge() {
    Duration limit = observationScenario.observations().staleAfter();

    assertThat(
            observationScenario
                .observations("us")
                .stale(limit, ObservationScenario.toNanos(limit.toMillis())))
        .isFalse();
    assertThat(
            observationScenario
                .observations("us")
                .stale(limit, ObservationScenario.toNanos(limit.toMillis() + 1)))
        .isTrue();
    assertThat(limit)
        .as("longer than two probes of an unresponsive host")
        .isGreaterThan(Duration.ofSeconds(4));
  }

  /** On Debian, every server uses its cluster name, such as 15/main. */
  @Test
  void matchesReceiverByApplicationNameUnlessShared() {
    observationScenario.responds("us", withReceiverName("15/main", standbyOf("eu", "0/1000")));
    observationScenario.responds("eu", primary("0/1000", sender("15/MAIN", "async", null)));
    assertThat(sends("eu", "us")).isTrue();
    assertThat(sends("eu", "ap")).isFalse();

    observationScenario.responds("ap", withReceiverName("15/main", standbyOf("eu", "0/1000")));
    assertThat(sends("eu", "us")).isFalse();
  }

  @Test
  void matchesReceiverByNodeName() {
    observationScenario.responds("us", withReceiverName("15/main", standbyOf("eu", "0/1000")));
    observationScenario.responds("eu", primary("0/1000", sender("us", "async", null)));

    assertThat(sends("eu", "us")).isTrue();
  }

  /** For example, an operator disabled synchronous replication and then enabled it again. */
  @Test
  void newSynchronousSettingIsPendingUntilStandbysCatchUp() {
    String names = "ANY 1 (us, ap)";
    observationScenario
        .at(100)
        .responds("eu", synchronousPrimary("0/3000", names, senderWithFlushLsn("us", "0/1000")));
    assertThat(synchronousSinceLsn()).isEqualTo(Lsn.parse("0/3000"));

    observationScenario
        .at(200)
        .responds("eu", synchronousPrimary("0/4000", names, senderWithFlushLsn("us", "0/2FFF")));
    assertThat(synchronousSinceLsn()).isEqualTo(Lsn.parse("0/3000"));

    observationScenario
        .at(300)
        .responds("eu", synchronousPrimary("0/5000", names, senderWithFlushLsn("us", "0/3000")));
    assertThat(synchronousSinceLsn()).isNull();
  }

  /** The setting may have changed just before this instance started. */
  @Test
  void firstObservedSynchronousSettingIsPendingUntilConfirmed() {
    String names = "ANY 1 (us, ap)";
    ObservationScenario lateScenario =
        ObservationScenario.withNodes("eu", "us", "ap")
            .responds(
                "eu", synchronousPrimary("0/3000", names, senderWithFlushLsn("us", "0/1000")));
    assertThat(lateScenario.observations("eu").lastKnown().map(ServerState::waitsSince))
        .contains(Lsn.parse("0/3000"));

    lateScenario
        .at(100)
        .responds("eu", synchronousPrimary("0/4000", names, senderWithFlushLsn("us", "0/3000")));
    assertThat(lateScenario.observations("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();
  }

  @Test
  void addingAStandbyDoesNotCountAsSettingChangeButRemovingOneDoes() {
    ObservationScenario scenario =
        ObservationScenario.withNodes("eu", "us", "ap")
            .responds(
                "eu",
                synchronousPrimary("0/1000", "ANY 1 (us)", senderWithFlushLsn("us", "0/1000")));

    scenario.responds("eu", synchronousPrimary("0/2000", "ANY 1 (us, ap)"));
    assertThat(scenario.observations("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();

    scenario.responds("eu", synchronousPrimary("0/3000", "ANY 1 (us)"));
    assertThat(scenario.observations("eu").lastKnown().map(ServerState::waitsSince))
        .contains(Lsn.parse("0/3000"));
  }

  @Test
  void fencingAndUnfencingDoNotCountAsSettingChange() {
    String names = "ANY 1 (us, ap)";
    ObservationScenario lateScenario =
        ObservationScenario.withNodes("eu", "us", "ap")
            .responds(
                "eu", synchronousPrimary("0/1000", names, senderWithFlushLsn("us", "0/1000")));

    for (String setting : List.of("\"failover-dashboard: nobody, fenced, instead of x\"", names)) {
      lateScenario.responds("eu", synchronousPrimary("0/2000", setting));
      assertThat(lateScenario.observations("eu").lastKnown().map(ServerState::waitsSince))
          .isEmpty();
    }
  }

  private @Nullable Lsn synchronousSinceLsn() {
    return observationScenario.observations("eu").lastKnown().orElseThrow().waitsSince();
  }

  private static ServerState.Sender senderWithFlushLsn(String standby, String flushLsn) {
    Lsn end = Lsn.parse(flushLsn);
    return new ServerState.Sender(standby, "streaming", "quorum", end, end, end, end, null);
  }

  private static List<String> otherNodeNames(ClusterObservations observations) {
    return observations.others().stream().map(node -> node.node().name()).toList();
  }

  private boolean sends(String from, String to) {
    return observationScenario
        .observations()
        .sends(observationScenario.observations(from), observationScenario.observations(to));
  }
}
