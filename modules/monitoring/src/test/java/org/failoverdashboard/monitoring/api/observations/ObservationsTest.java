package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.reporting;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.synchronousPrimary;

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

    assertThat(observationScenario.seen("us").unusableSince())
        .hasValue(ObservationScenario.nanos(100));
    assertThat(observationScenario.seen("us").failure())
        .map(ProbeResult.Failed::kind)
        .contains(FailureKind.REFUSED);
    assertThat(observationScenario.seen("us").current()).isEmpty();
    assertThat(observationScenario.seen("us").lastKnown()).isPresent();
  }

  @Test
  void successfulProbeEndsOutage() {
    observationScenario.at(100).fails("us", FailureKind.REFUSED);
    observationScenario.at(200).answers("us", standbyOf("eu", "0/1000"));

    assertThat(observationScenario.seen("us").unusableSince()).isEmpty();
    assertThat(observationScenario.seen("us").failure()).isEmpty();
    assertThat(observationScenario.seen("us").respondedSince(ObservationScenario.nanos(200)))
        .isTrue();
    assertThat(observationScenario.seen("us").respondedSince(ObservationScenario.nanos(201)))
        .isFalse();
  }

  @Test
  void responseDoesNotCountAfterLaterFailure() {
    observationScenario
        .at(200)
        .answers("us", standbyOf("eu", "0/1000"))
        .at(300)
        .fails("us", FailureKind.REFUSED);

    assertThat(observationScenario.seen("us").respondedSince(ObservationScenario.nanos(100)))
        .isFalse();
  }

  @Test
  void lastWalMessageIsKeptWhenReceiverStops() {
    observationScenario.at(1_000).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(300)));
    observationScenario.at(1_100).answers("us", disconnectedStandby("0/1000"));
    observationScenario.at(1_200).fails("us", FailureKind.REFUSED);

    assertThat(observationScenario.seen("us").receivedMessageSince(ObservationScenario.nanos(700)))
        .isTrue();
    assertThat(observationScenario.seen("us").receivedMessageSince(ObservationScenario.nanos(701)))
        .isFalse();
  }

  @Test
  void lastWalMessageTimeNeverDecreases() {
    observationScenario.at(1_000).answers("us", standbyOf("eu", "0/1000", Duration.ZERO));
    observationScenario.at(1_100).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(200)));

    assertThat(
            observationScenario.seen("us").receivedMessageSince(ObservationScenario.nanos(1_000)))
        .isTrue();
  }

  @Test
  void nodeThatNeverStreamedHasNoWalMessage() {
    observationScenario.at(1_000).answers("eu", disconnectedStandby("0/1000"));

    assertThat(observationScenario.seen("eu").lastHeard()).isNull();
    assertThat(observationScenario.seen("eu").receivedMessageSince(ObservationScenario.nanos(0)))
        .isFalse();
  }

  @Test
  void probeLeavesOtherNodesUnchanged() {
    NodeObservations before = observationScenario.seen("ap");
    observationScenario.at(100).fails("us", FailureKind.REFUSED);

    assertThat(observationScenario.seen("ap")).isEqualTo(before);
  }

  @Test
  void primaryAndOthersFollowPublishedPrimary() {
    assertThat(names(observationScenario.seen())).containsExactly("us", "ap");
    observationScenario.published("ap");
    assertThat(names(observationScenario.seen())).containsExactly("eu", "us");
    observationScenario.unpublished();
    assertThat(names(observationScenario.seen())).containsExactly("eu", "us", "ap");
    assertThat(observationScenario.seen().primary()).isEmpty();
  }

  @Test
  void inventoryChangeKeepsObservationsOfRemainingNodes() {
    observationScenario.with(ObservationScenario.cluster("eu", "us", "sa"));

    assertThat(observationScenario.seen("us").current()).isPresent();
    assertThat(observationScenario.seen("sa").latest()).isNull();
    assertThat(observationScenario.seen().nodes()).hasSize(3);
  }

  @Test
  void publishingStandbyInvalidatesItsCurrentState() {
    Cluster cluster = observationScenario.seen().cluster();

    observationScenario.with(
        cluster.withTerm(cluster.term() + 1, observationScenario.seen("us").node().id()));

    assertThat(observationScenario.seen("us").current()).isEmpty();
    assertThat(observationScenario.seen("us").lastKnown()).isPresent();
  }

  @Test
  void observationBecomesStaleAfterLimit() {
    Duration limit = observationScenario.seen().staleAfter();

    assertThat(
            observationScenario
                .seen("us")
                .stale(limit, ObservationScenario.nanos(limit.toMillis())))
        .isFalse();
    assertThat(
            observationScenario
                .seen("us")
                .stale(limit, ObservationScenario.nanos(limit.toMillis() + 1)))
        .isTrue();
    assertThat(limit)
        .as("longer than two probes of an unresponsive host")
        .isGreaterThan(Duration.ofSeconds(4));
  }

  /** On Debian, every server uses its cluster name, such as 15/main. */
  @Test
  void matchesReceiverByApplicationNameUnlessShared() {
    observationScenario.answers("us", reporting("15/main", standbyOf("eu", "0/1000")));
    observationScenario.answers("eu", primary("0/1000", sender("15/MAIN", "async", null)));
    assertThat(
            observationScenario
                .seen()
                .sends(observationScenario.seen("eu"), observationScenario.seen("us")))
        .isTrue();
    assertThat(
            observationScenario
                .seen()
                .sends(observationScenario.seen("eu"), observationScenario.seen("ap")))
        .isFalse();

    observationScenario.answers("ap", reporting("15/main", standbyOf("eu", "0/1000")));
    assertThat(
            observationScenario
                .seen()
                .sends(observationScenario.seen("eu"), observationScenario.seen("us")))
        .isFalse();
  }

  @Test
  void matchesReceiverByNodeName() {
    observationScenario.answers("us", reporting("15/main", standbyOf("eu", "0/1000")));
    observationScenario.answers("eu", primary("0/1000", sender("us", "async", null)));

    assertThat(
            observationScenario
                .seen()
                .sends(observationScenario.seen("eu"), observationScenario.seen("us")))
        .isTrue();
  }

  /** For example, an operator disabled synchronous replication and then enabled it again. */
  @Test
  void newSynchronousSettingIsPendingUntilStandbysCatchUp() {
    String names = "ANY 1 (us, ap)";
    observationScenario
        .at(100)
        .answers("eu", synchronousPrimary("0/3000", names, holding("us", "0/1000")));
    assertThat(waitsSince()).isEqualTo(Lsn.parse("0/3000"));

    observationScenario
        .at(200)
        .answers("eu", synchronousPrimary("0/4000", names, holding("us", "0/2FFF")));
    assertThat(waitsSince()).isEqualTo(Lsn.parse("0/3000"));

    observationScenario
        .at(300)
        .answers("eu", synchronousPrimary("0/5000", names, holding("us", "0/3000")));
    assertThat(waitsSince()).isNull();
  }

  /** The setting may have changed just before this instance started. */
  @Test
  void firstObservedSynchronousSettingIsPendingUntilConfirmed() {
    String names = "ANY 1 (us, ap)";
    ObservationScenario lately =
        ObservationScenario.of("eu", "us", "ap")
            .answers("eu", synchronousPrimary("0/3000", names, holding("us", "0/1000")));
    assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince))
        .contains(Lsn.parse("0/3000"));

    lately.at(100).answers("eu", synchronousPrimary("0/4000", names, holding("us", "0/3000")));
    assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();
  }

  @Test
  void fencingAndUnfencingDoNotCountAsSettingChange() {
    String names = "ANY 1 (us, ap)";
    ObservationScenario lately =
        ObservationScenario.of("eu", "us", "ap")
            .answers("eu", synchronousPrimary("0/1000", names, holding("us", "0/1000")));

    for (String each : List.of("\"failover-dashboard: nobody, fenced, instead of x\"", names)) {
      lately.answers("eu", synchronousPrimary("0/2000", each));
      assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();
    }
  }

  private @Nullable Lsn waitsSince() {
    return observationScenario.seen("eu").lastKnown().orElseThrow().waitsSince();
  }

  private static ServerState.Sender holding(String standby, String flushed) {
    Lsn end = Lsn.parse(flushed);
    return new ServerState.Sender(standby, "streaming", "quorum", end, end, end, end, null);
  }

  private static List<String> names(ClusterObservations seen) {
    return seen.others().stream().map(node -> node.node().name()).toList();
  }
}
