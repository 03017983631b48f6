package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.Servers.disconnectedStandby;
import static org.failoverdashboard.monitoring.Servers.primary;
import static org.failoverdashboard.monitoring.Servers.reporting;
import static org.failoverdashboard.monitoring.Servers.sender;
import static org.failoverdashboard.monitoring.Servers.standbyOf;
import static org.failoverdashboard.monitoring.Servers.synchronousPrimary;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ObservationsTest {
  private final Scene scene = Scene.healthy("eu", "us", "ap");

  @Test
  void outageStartsAtFirstFailedProbe() {
    scene.at(100).fails("us", FailureKind.CONNECTION_LOST);
    scene.at(200).fails("us", FailureKind.REFUSED);

    assertThat(scene.seen("us").unusableSince()).hasValue(Scene.nanos(100));
    assertThat(scene.seen("us").failure())
        .map(ProbeResult.Failed::kind)
        .contains(FailureKind.REFUSED);
    assertThat(scene.seen("us").current()).isEmpty();
    assertThat(scene.seen("us").lastKnown()).isPresent();
  }

  @Test
  void successfulProbeEndsOutage() {
    scene.at(100).fails("us", FailureKind.REFUSED);
    scene.at(200).answers("us", standbyOf("eu", "0/1000"));

    assertThat(scene.seen("us").unusableSince()).isEmpty();
    assertThat(scene.seen("us").failure()).isEmpty();
    assertThat(scene.seen("us").answeredSince(Scene.nanos(200))).isTrue();
    assertThat(scene.seen("us").answeredSince(Scene.nanos(201))).isFalse();
  }

  @Test
  void responseDoesNotCountAfterLaterFailure() {
    scene.at(200).answers("us", standbyOf("eu", "0/1000")).at(300).fails("us", FailureKind.REFUSED);

    assertThat(scene.seen("us").answeredSince(Scene.nanos(100))).isFalse();
  }

  @Test
  void lastWalMessageIsKeptWhenReceiverStops() {
    scene.at(1_000).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(300)));
    scene.at(1_100).answers("us", disconnectedStandby("0/1000"));
    scene.at(1_200).fails("us", FailureKind.REFUSED);

    assertThat(scene.seen("us").heardSince(Scene.nanos(700))).isTrue();
    assertThat(scene.seen("us").heardSince(Scene.nanos(701))).isFalse();
  }

  @Test
  void lastWalMessageTimeNeverDecreases() {
    scene.at(1_000).answers("us", standbyOf("eu", "0/1000", Duration.ZERO));
    scene.at(1_100).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(200)));

    assertThat(scene.seen("us").heardSince(Scene.nanos(1_000))).isTrue();
  }

  @Test
  void nodeThatNeverStreamedHasNoWalMessage() {
    scene.at(1_000).answers("eu", disconnectedStandby("0/1000"));

    assertThat(scene.seen("eu").lastHeard()).isNull();
    assertThat(scene.seen("eu").heardSince(Scene.nanos(0))).isFalse();
  }

  @Test
  void probeLeavesOtherNodesUnchanged() {
    NodeObservations before = scene.seen("ap");
    scene.at(100).fails("us", FailureKind.REFUSED);

    assertThat(scene.seen("ap")).isEqualTo(before);
  }

  @Test
  void primaryAndOthersFollowPublishedPrimary() {
    assertThat(names(scene.seen())).containsExactly("us", "ap");
    scene.published("ap");
    assertThat(names(scene.seen())).containsExactly("eu", "us");
    scene.unpublished();
    assertThat(names(scene.seen())).containsExactly("eu", "us", "ap");
    assertThat(scene.seen().primary()).isEmpty();
  }

  @Test
  void inventoryChangeKeepsObservationsOfRemainingNodes() {
    scene.with(Scene.cluster("eu", "us", "sa"));

    assertThat(scene.seen("us").current()).isPresent();
    assertThat(scene.seen("sa").latest()).isNull();
    assertThat(scene.seen().nodes()).hasSize(3);
  }

  @Test
  void publishingStandbyInvalidatesItsCurrentState() {
    Cluster cluster = scene.seen().cluster();

    scene.with(cluster.in(cluster.term() + 1, scene.seen("us").node().id()));

    assertThat(scene.seen("us").current()).isEmpty();
    assertThat(scene.seen("us").lastKnown()).isPresent();
  }

  @Test
  void observationBecomesStaleAfterLimit() {
    Duration limit = scene.seen().staleAfter();

    assertThat(scene.seen("us").stale(limit, Scene.nanos(limit.toMillis()))).isFalse();
    assertThat(scene.seen("us").stale(limit, Scene.nanos(limit.toMillis() + 1))).isTrue();
    assertThat(limit)
        .as("longer than two probes of an unresponsive host")
        .isGreaterThan(Duration.ofSeconds(4));
  }

  /** On Debian, every server uses its cluster name, such as 15/main. */
  @Test
  void matchesReceiverByApplicationNameUnlessShared() {
    scene.answers("us", reporting("15/main", standbyOf("eu", "0/1000")));
    scene.answers("eu", primary("0/1000", sender("15/MAIN", "async", null)));
    assertThat(scene.seen().sends(scene.seen("eu"), scene.seen("us"))).isTrue();
    assertThat(scene.seen().sends(scene.seen("eu"), scene.seen("ap"))).isFalse();

    scene.answers("ap", reporting("15/main", standbyOf("eu", "0/1000")));
    assertThat(scene.seen().sends(scene.seen("eu"), scene.seen("us"))).isFalse();
  }

  @Test
  void matchesReceiverByNodeName() {
    scene.answers("us", reporting("15/main", standbyOf("eu", "0/1000")));
    scene.answers("eu", primary("0/1000", sender("us", "async", null)));

    assertThat(scene.seen().sends(scene.seen("eu"), scene.seen("us"))).isTrue();
  }

  /** For example, an operator disabled synchronous replication and then enabled it again. */
  @Test
  void newSynchronousSettingIsPendingUntilStandbysCatchUp() {
    String names = "ANY 1 (us, ap)";
    scene.at(100).answers("eu", synchronousPrimary("0/3000", names, holding("us", "0/1000")));
    assertThat(waitsSince()).isEqualTo(Lsn.parse("0/3000"));

    scene.at(200).answers("eu", synchronousPrimary("0/4000", names, holding("us", "0/2FFF")));
    assertThat(waitsSince()).isEqualTo(Lsn.parse("0/3000"));

    scene.at(300).answers("eu", synchronousPrimary("0/5000", names, holding("us", "0/3000")));
    assertThat(waitsSince()).isNull();
  }

  /** The setting may have changed just before this instance started. */
  @Test
  void firstObservedSynchronousSettingIsPendingUntilConfirmed() {
    String names = "ANY 1 (us, ap)";
    Scene lately =
        Scene.of("eu", "us", "ap")
            .answers("eu", synchronousPrimary("0/3000", names, holding("us", "0/1000")));
    assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince))
        .contains(Lsn.parse("0/3000"));

    lately.at(100).answers("eu", synchronousPrimary("0/4000", names, holding("us", "0/3000")));
    assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();
  }

  @Test
  void fencingAndUnfencingDoNotCountAsSettingChange() {
    String names = "ANY 1 (us, ap)";
    Scene lately =
        Scene.of("eu", "us", "ap")
            .answers("eu", synchronousPrimary("0/1000", names, holding("us", "0/1000")));

    for (String each : List.of("\"failover-dashboard: nobody, fenced, instead of x\"", names)) {
      lately.answers("eu", synchronousPrimary("0/2000", each));
      assertThat(lately.seen("eu").lastKnown().map(ServerState::waitsSince)).isEmpty();
    }
  }

  private @Nullable Lsn waitsSince() {
    return scene.seen("eu").lastKnown().orElseThrow().waitsSince();
  }

  private static ServerState.Sender holding(String standby, String flushed) {
    Lsn end = Lsn.parse(flushed);
    return new ServerState.Sender(standby, "streaming", "quorum", end, end, end, end, null);
  }

  private static List<String> names(ClusterObservations seen) {
    return seen.others().stream().map(node -> node.node().name()).toList();
  }
}
