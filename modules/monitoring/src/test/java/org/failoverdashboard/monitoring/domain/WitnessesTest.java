package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.Servers.disconnectedStandby;
import static org.failoverdashboard.monitoring.Servers.primary;
import static org.failoverdashboard.monitoring.Servers.reporting;
import static org.failoverdashboard.monitoring.Servers.sender;
import static org.failoverdashboard.monitoring.Servers.sending;
import static org.failoverdashboard.monitoring.Servers.standbyOf;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class WitnessesTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final Scene scene = Scene.healthy("eu", "us", "ap");

  @Test
  void requestsKeepaliveFromIdleStandbysOfUnresponsivePrimary() {
    primaryFallsSilent();
    scene.at(500).answers("us", standbyOf("eu", "0/1000", Duration.ofMillis(500)));
    scene.answers("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(worthAsking()).containsExactly("us");
  }

  @Test
  void noKeepaliveWhilePrimaryResponds() {
    scene.at(500).answers("eu", primary("0/1000"));
    scene.answers("us", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveWhenPrimaryReturnsError() {
    scene.at(500).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    scene.answers("us", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveFromDisconnectedStandby() {
    primaryFallsSilent();
    scene.at(5_000).answers("us", disconnectedStandby("0/1000"));
    scene.answers("ap", standbyOf("eu", "0/1000", LONG));

    assertThat(worthAsking()).containsExactly("ap");
  }

  @Test
  void probesStandbyBeforeKeepaliveWhenPrimaryStopped() {
    scene.at(500).fails("eu", FailureKind.REFUSED);
    assertThat(worthAsking()).isEmpty();

    scene.at(520).answers("us", standbyOf("eu", "0/1000", LONG));
    assertThat(worthAsking()).containsExactly("us");
  }

  @Test
  void noKeepaliveInPausedCluster() {
    primaryFallsSilent();
    scene.at(5_000).answers("us", standbyOf("eu", "0/1000", LONG)).paused();

    assertThat(worthAsking()).isEmpty();
  }

  @Test
  void noKeepaliveFromNodeInMaintenance() {
    primaryFallsSilent();
    scene.at(5_000).answers("us", standbyOf("eu", "0/1000", LONG)).inMaintenance("us");

    assertThat(worthAsking()).doesNotContain("us");
  }

  /** Its {@code primary_conninfo} uses a different host name than the inventory. */
  @Test
  void cascadingStandbyIsNotWitness() {
    ServerState cascaded = standbyOf("the host of us", "0/1000");
    scene.at(100).answers("us", sending(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    scene.answers("ap", cascaded);
    scene.at(200).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** For example, their region is partitioned while the primary keeps running. */
  @Test
  void cascadingStandbyIsNotWitnessWhenUpstreamFailsWithPrimary() {
    scene.at(100).answers("us", sending(standbyOf("eu", "0/1000"), sender("ap", "async", null)));
    scene.answers("ap", standbyOf("the host of us", "0/1000"));
    scene.at(200).answers("eu", primary("0/1000", sender("unknown", "async", null)));
    scene.at(300).fails("eu", FailureKind.TIMED_OUT).fails("us", FailureKind.TIMED_OUT);
    scene.at(400).answers("ap", disconnectedStandby("0/1000"));

    assertThat(witnesses()).isEmpty();
  }

  /** On Debian, every server is named 15/main. */
  @Test
  void cascadingStandbyWithSharedNameIsNotWitness() {
    String name = "15/main";
    ServerState cascaded = reporting(name, standbyOf("the host of us", "0/1000"));
    scene.at(100).answers("ap", cascaded);
    scene.answers(
        "us",
        reporting(
            name, sending(standbyOf("the host of eu", "0/1000"), sender(name, "async", null))));
    scene.at(200).answers("eu", primary("0/1000", sender(name, "async", null)));
    scene.at(300).answers("ap", cascaded);
    scene.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  @Test
  void standbyNotListedByPrimaryIsNotWitness() {
    scene.at(100).answers("ap", standbyOf("somewhere", "0/1000"));
    scene.at(200).answers("eu", primary("0/1000", sender("us", "async", null)));
    scene.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    scene.at(400).fails("eu", FailureKind.REFUSED);

    assertThat(witnesses()).containsExactly("us");
  }

  /** It may be listed under an unknown name, or may have connected since. */
  @Test
  void standbyThatMayStreamFromPrimaryIsWitness() {
    scene.at(100).answers("ap", standbyOf("somewhere", "0/1000"));
    scene.at(200).answers("eu", primary("0/1000", sender("unknown", "async", null)));
    scene.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    scene.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(witnesses()).containsExactly("us", "ap");

    Scene late = Scene.healthy("eu", "us", "ap");
    late.at(200).answers("eu", primary("0/1000", sender("us", "async", null)));
    late.at(300).answers("ap", standbyOf("somewhere", "0/1000"));
    late.at(400).fails("eu", FailureKind.REFUSED);
    assertThat(Witnesses.answering(late.seen())).hasSize(2);
  }

  private List<String> witnesses() {
    return Witnesses.answering(scene.seen()).stream().map(seen -> seen.node().name()).toList();
  }

  private void primaryFallsSilent() {
    scene.at(100).fails("eu", FailureKind.TIMED_OUT);
  }

  private List<String> worthAsking() {
    return Witnesses.worthAsking(scene.seen(), scene.nowNanos()).stream().map(Node::name).toList();
  }

  @Test
  void ignoresAStuckReceiverOnlyWhenAnotherStandbyHasLostTheStream() {
    scene.at(500).fails("eu", FailureKind.REFUSED);
    scene.at(1_000).answers("us", disconnectedStandby("0/1000"));
    scene.answers("ap", standbyOf("eu", "0/1000", LONG));
    assertThat(Witnesses.answering(scene.seen())).hasSize(2);

    scene.at(15_000).answers("ap", standbyOf("eu", "0/1000", LONG));
    assertThat(Witnesses.answering(scene.seen())).containsExactly(scene.seen("us"));

    scene.answers("us", standbyOf("eu", "0/1000", LONG));
    assertThat(Witnesses.answering(scene.seen())).hasSize(2);
  }

  @Test
  void keepsAWitnessThatStillReceivesMessages() {
    scene.at(500).fails("eu", FailureKind.REFUSED);
    scene.at(15_000).answers("us", disconnectedStandby("0/1000"));
    scene.answers("ap", standbyOf("eu", "0/1000", Duration.ofMillis(100)));

    assertThat(Witnesses.answering(scene.seen())).hasSize(2);
  }
}
