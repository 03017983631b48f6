package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.withReceiverName;
import static org.failoverdashboard.monitoring.ServerStates.withSenders;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class WitnessSelectorTest {
  private static final Duration LONG_IDLE_TIME = Duration.ofSeconds(20);

  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void requestsKeepaliveFromIdleStandbysOfUnresponsivePrimary() {
    timeOutPrimary();
    observationScenario.at(500).responds("us", standbyOf("eu", "0/1000", Duration.ofMillis(500)));
    observationScenario.responds("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(keepaliveTargets()).containsExactly("us");
  }

  @Test
  void requestsNoKeepaliveWhilePrimaryResponds() {
    observationScenario.at(500).responds("eu", primary("0/1000"));
    observationScenario.responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME));

    assertThat(keepaliveTargets()).isEmpty();
  }

  @Test
  void requestsNoKeepaliveWhenPrimaryReturnsError() {
    observationScenario.at(500).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    observationScenario.responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME));

    assertThat(keepaliveTargets()).isEmpty();
  }

  @Test
  void requestsNoKeepaliveFromDisconnectedStandby() {
    timeOutPrimary();
    observationScenario.at(5_000).responds("us", disconnectedStandby("0/1000"));
    observationScenario.responds("ap", standbyOf("eu", "0/1000", LONG_IDLE_TIME));

    assertThat(keepaliveTargets()).containsExactly("ap");
  }

  @Test
  void probesStandbyBeforeKeepaliveWhenPrimaryStopped() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    assertThat(keepaliveTargets()).isEmpty();

    observationScenario.at(520).responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME));
    assertThat(keepaliveTargets()).containsExactly("us");
  }

  @Test
  void requestsNoKeepaliveInPausedCluster() {
    timeOutPrimary();
    observationScenario
        .at(5_000)
        .responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME))
        .paused();

    assertThat(keepaliveTargets()).isEmpty();
  }

  @Test
  void requestsNoKeepaliveFromNodeInMaintenance() {
    timeOutPrimary();
    observationScenario
        .at(5_000)
        .responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME))
        .inMaintenance("us");

    assertThat(keepaliveTargets()).doesNotContain("us");
  }

  /** Its {@code primary_conninfo} uses a different host name than the inventory. */
  @Test
  void cascadingStandbyIsNotWitness() {
    ServerState cascadingStandby = standbyOf("the host of us", "0/1000");
    observationScenario
        .at(100)
        .responds("us", withSenders(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    observationScenario.responds("ap", cascadingStandby);
    observationScenario.at(200).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** For example, their region is partitioned while the primary keeps running. */
  @Test
  void cascadingStandbyIsNotWitnessWhenUpstreamFailsWithPrimary() {
    observationScenario
        .at(100)
        .responds("us", withSenders(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    observationScenario.responds("ap", standbyOf("the host of us", "0/1000"));
    observationScenario.at(200).responds("eu", primary("0/1000", sender("unknown", "async", null)));
    observationScenario
        .at(300)
        .fails("eu", FailureKind.TIMED_OUT)
        .fails("us", FailureKind.TIMED_OUT);
    observationScenario.at(400).responds("ap", disconnectedStandby("0/1000"));

    assertThat(witnesses()).isEmpty();
  }

  /** On Debian, every server is named 15/main. */
  @Test
  void cascadingStandbyWithSharedNameIsNotWitness() {
    String name = "15/main";
    ServerState cascadingStandby = withReceiverName(name, standbyOf("the host of us", "0/1000"));
    observationScenario.at(100).responds("ap", cascadingStandby);
    observationScenario.responds(
        "us",
        withReceiverName(
            name, withSenders(standbyOf("the host of eu", "0/1000"), sender(name, "async", null))));
    observationScenario.at(200).responds("eu", primary("0/1000", sender(name, "async", null)));
    observationScenario.at(300).responds("ap", cascadingStandby);
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  @Test
  void standbyNotListedByPrimaryIsNotWitness() {
    observationScenario.at(100).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(200).responds("eu", primary("0/1000", sender("us", "async", null)));
    observationScenario.at(300).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  @Test
  void leaseGateIsNotMistakenForAnUnlistedStandby() {
    ServerState.Sender gate =
        sender(new GatedList(null, List.of("us"), 1024).gateName(), "quorum", null);
    observationScenario.at(100).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario
        .at(200)
        .responds("eu", primary("0/1000", sender("us", "quorum", null), gate));
    observationScenario.at(300).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** It may be listed under an unknown name, or may have connected since. */
  @Test
  void standbyThatMayStreamFromPrimaryIsWitness() {
    observationScenario.at(100).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(200).responds("eu", primary("0/1000", sender("unknown", "async", null)));
    observationScenario.at(300).responds("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(witnesses()).containsExactly("us", "ap");

    ObservationScenario lateScenario = ObservationScenario.healthy("eu", "us", "ap");
    lateScenario.at(200).responds("eu", primary("0/1000", sender("us", "async", null)));
    lateScenario.at(300).responds("ap", standbyOf("somewhere", "0/1000"));
    lateScenario.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(WitnessSelector.respondingWitnesses(lateScenario.observations())).hasSize(2);
  }

  private List<String> witnesses() {
    return WitnessSelector.respondingWitnesses(observationScenario.observations()).stream()
        .map(node -> node.node().name())
        .toList();
  }

  private void timeOutPrimary() {
    observationScenario.at(100).fails("eu", FailureKind.TIMED_OUT);
  }

  private List<String> keepaliveTargets() {
    return WitnessSelector.needingKeepalive(
            observationScenario.observations(), observationScenario.nowNanos())
        .stream()
        .map(Node::name)
        .toList();
  }

  @Test
  void ignoresAStuckReceiverOnlyWhenAnotherStandbyHasLostTheStream() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    observationScenario.at(1_000).responds("us", disconnectedStandby("0/1000"));
    observationScenario.responds("ap", standbyOf("eu", "0/1000", LONG_IDLE_TIME));
    assertThat(WitnessSelector.respondingWitnesses(observationScenario.observations())).hasSize(2);

    observationScenario.at(15_000).responds("ap", standbyOf("eu", "0/1000", LONG_IDLE_TIME));
    assertThat(WitnessSelector.respondingWitnesses(observationScenario.observations()))
        .containsExactly(observationScenario.observations("us"));

    observationScenario.responds("us", standbyOf("eu", "0/1000", LONG_IDLE_TIME));
    assertThat(WitnessSelector.respondingWitnesses(observationScenario.observations())).hasSize(2);
  }

  @Test
  void keepsAWitnessThatStillReceivesMessages() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    observationScenario.at(15_000).responds("us", disconnectedStandby("0/1000"));
    observationScenario.responds("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(WitnessSelector.respondingWitnesses(observationScenario.observations())).hasSize(2);
  }
}
