package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.reporting;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.sending;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class WitnessSelectorTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void requestsKeepaliveFromIdleStandbysOfUnresponsivePrimary() {
    primaryFallsSilent();
    observationScenario.at(500).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(500)));
    observationScenario.answers("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(worthAsking()).containsExactly("us");
  }

  @Test
  void noKeepaliveWhilePrimaryResponds() {
    observationScenario.at(500).answers("eu", primary("0/1000"));
    observationScenario.answers("us", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveWhenPrimaryReturnsError() {
    observationScenario.at(500).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    observationScenario.answers("us", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveFromDisconnectedStandby() {
    primaryFallsSilent();
    observationScenario.at(5_000).answers("us", disconnectedStandby("0/1000"));
    observationScenario.answers("ap", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).containsExactly("ap");
  }

  @Test
  void probesStandbyBeforeKeepaliveWhenPrimaryStopped() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    assertThat(worthAsking()).isEmpty();

    observationScenario.at(520).answers("us", standbyOf("eu", "0/1000", LONG));
    assertThat(worthAsking()).containsExactly("us");
  }

  @Test
  void noKeepaliveInPausedCluster() {
    primaryFallsSilent();
    observationScenario.at(5_000).answers("us", standbyOf("eu", "0/1000", LONG)).paused();

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveFromNodeInMaintenance() {
    primaryFallsSilent();
    observationScenario
        .at(5_000)
        .answers("us", standbyOf("eu", "0/1000", LONG))
        .inMaintenance("us");

    assertThat(worthAsking()).doesNotContain("us");
  }

  /** Its {@code primary_conninfo} uses a different host name than the inventory. */
  @Test
  void cascadingStandbyIsNotWitness() {
    ServerState cascaded = standbyOf("the host of us", "0/1000");
    observationScenario
        .at(100)
        .answers("us", sending(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    observationScenario.answers("ap", cascaded);
    observationScenario.at(200).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** For example, their region is partitioned while the primary keeps running. */
  @Test
  void cascadingStandbyIsNotWitnessWhenUpstreamFailsWithPrimary() {
    observationScenario
        .at(100)
        .answers("us", sending(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    observationScenario.answers("ap", standbyOf("the host of us", "0/1000"));
    observationScenario.at(200).answers("eu", primary("0/1000", sender("unknown", "async", null)));
    observationScenario
        .at(300)
        .fails("eu", FailureKind.TIMED_OUT)
        .fails("us", FailureKind.TIMED_OUT);
    observationScenario.at(400).answers("ap", disconnectedStandby("0/1000"));

    assertThat(witnesses()).isEmpty();
  }

  /** On Debian, every server is named 15/main. */
  @Test
  void cascadingStandbyWithSharedNameIsNotWitness() {
    String name = "15/main";
    ServerState cascaded = reporting(name, standbyOf("the host of us", "0/1000"));
    observationScenario.at(100).answers("ap", cascaded);
    observationScenario.answers(
        "us",
        reporting(
            name, sending(standbyOf("the host of eu", "0/1000"), sender(name, "async", null))));
    observationScenario.at(200).answers("eu", primary("0/1000", sender(name, "async", null)));
    observationScenario.at(300).answers("ap", cascaded);
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  @Test
  void standbyNotListedByPrimaryIsNotWitness() {
    observationScenario.at(100).answers("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(200).answers("eu", primary("0/1000", sender("us", "async", null)));
    observationScenario.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** It may be listed under an unknown name, or may have connected since. */
  @Test
  void standbyThatMayStreamFromPrimaryIsWitness() {
    observationScenario.at(100).answers("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(200).answers("eu", primary("0/1000", sender("unknown", "async", null)));
    observationScenario.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    observationScenario.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(witnesses()).containsExactly("us", "ap");

    ObservationScenario late = ObservationScenario.healthy("eu", "us", "ap");
    late.at(200).answers("eu", primary("0/1000", sender("us", "async", null)));
    late.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    late.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(WitnessSelector.responding(late.seen())).hasSize(2);
  }

  private List<String> witnesses() {
    return WitnessSelector.responding(observationScenario.seen()).stream()
        .map(seen -> seen.node().name())
        .toList();
  }

  private void primaryFallsSilent() {
    observationScenario.at(100).fails("eu", FailureKind.TIMED_OUT);
  }

  private List<String> worthAsking() {
    return WitnessSelector.needingKeepalive(
            observationScenario.seen(), observationScenario.nowNanos())
        .stream()
        .map(Node::name)
        .toList();
  }

  @Test
  void ignoresAStuckReceiverOnlyWhenAnotherStandbyHasLostTheStream() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    observationScenario.at(1_000).answers("us", disconnectedStandby("0/1000"));
    observationScenario.answers("ap", standbyOf("eu", "0/1000", LONG));
    assertThat(WitnessSelector.responding(observationScenario.seen())).hasSize(2);

    observationScenario.at(15_000).answers("ap", standbyOf("eu", "0/1000", LONG));
    assertThat(WitnessSelector.responding(observationScenario.seen()))
        .containsExactly(observationScenario.seen("us"));

    observationScenario.answers("us", standbyOf("eu", "0/1000", LONG));
    assertThat(WitnessSelector.responding(observationScenario.seen())).hasSize(2);
  }

  @Test
  void keepsAWitnessThatStillReceivesMessages() {
    observationScenario.at(500).fails("eu", FailureKind.REFUSED);
    observationScenario.at(15_000).answers("us", disconnectedStandby("0/1000"));
    observationScenario.answers("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(WitnessSelector.responding(observationScenario.seen())).hasSize(2);
  }
}
