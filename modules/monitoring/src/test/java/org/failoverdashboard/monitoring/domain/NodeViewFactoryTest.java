package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.readOnlyPrimary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.withExemptions;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeViewFactoryTest {
  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final ReplicationLagTracker lagTracker = new ReplicationLagTracker();

  @Test
  void showsPrimaryAndStreamingStandby() {
    observationScenario.responds("eu", primary("0/1000", sender("us", "quorum", null)));

    assertThat(view("eu").state()).isEqualTo(NodeState.PRIMARY);
    assertThat(view("eu").role()).isEqualTo("primary");
    assertThat(view("us").state()).isEqualTo(NodeState.STREAMING);
    assertThat(view("us").role()).isEqualTo("standby");
    assertThat(view("us").syncState()).isEqualTo("quorum");
    assertThat(view("us").region()).isEqualTo("region-us");
  }

  @Test
  void showsLagInBytesAndTime() {
    lagTracker.record(Lsn.parse("0/1000"), ObservationScenario.toNanos(0));
    lagTracker.record(Lsn.parse("0/1800"), ObservationScenario.toNanos(100));
    observationScenario.at(400).responds("us", standbyOf("eu", "0/1000"));

    assertThat(view("us").lagBytes()).isEqualTo(0x800);
    assertThat(view("us").lagTime()).isEqualTo(Duration.ofMillis(300));
    assertThat(view("eu").lagBytes()).isNull();
  }

  @Test
  void standbyBeyondLagWarningIsLagging() {
    lagTracker.record(Lsn.parse("0/2000"), ObservationScenario.toNanos(0));
    observationScenario.at(10_001).responds("us", standbyOf("eu", "0/1000"));

    assertThat(view("us").state()).isEqualTo(NodeState.LAGGING);
  }

  @Test
  void caughtUpStandbyWithoutReceiverIsDisconnected() {
    lagTracker.record(Lsn.parse("0/1000"), ObservationScenario.toNanos(0));
    observationScenario.at(100).responds("us", disconnectedStandby("0/1000"));

    assertThat(view("us").state()).isEqualTo(NodeState.DISCONNECTED);
  }

  @Test
  void readOnlyPrimaryShowsAsFencedAndUnpublishedWriterAsStray() {
    observationScenario.responds("eu", readOnlyPrimary("0/1000"));
    assertThat(view("eu").state()).isEqualTo(NodeState.FENCED);

    observationScenario.withWriteCheck("eu", new WriteCheck.Fenced(true, "app (psql, process 7)"));
    assertThat(view("eu").state()).isEqualTo(NodeState.FENCED);
    assertThat(view("eu").detail()).contains("not acknowledged", "app (psql, process 7)");

    observationScenario.withWriteCheck("eu", new WriteCheck.Fenced(false, ""));
    assertThat(view("eu").state()).isEqualTo(NodeState.STRAY);

    observationScenario.responds("eu", primary("0/1000")).withPrimary("us");
    assertThat(view("eu").state()).isEqualTo(NodeState.STRAY);
  }

  /** Exempt sessions can disable read-only mode and commit. A quiesced primary has no sessions. */
  @Test
  void partiallyFencedNodeIsShownAsStrayPrimary() {
    observationScenario.responds("eu", withExemptions(readOnlyPrimary("0/1000"), "DATABASE app"));
    assertThat(view("eu").state()).isEqualTo(NodeState.FENCED);

    observationScenario.withPrimary("us").withWriteCheck("eu", new WriteCheck.Fenced(true, ""));

    assertThat(view("eu").state()).isEqualTo(NodeState.STRAY);
    assertThat(view("eu").detail())
        .isEqualTo(
            "read-only by default, but not fully fenced; exempt from synchronous commit:"
                + " DATABASE app");
  }

  @Test
  void writerIsShownAsPrimaryWhenNoneIsPublished() {
    observationScenario.withoutPrimary();

    assertThat(view("eu").state()).isEqualTo(NodeState.PRIMARY);
  }

  @ParameterizedTest
  @CsvSource({
    "STARTING_UP, STARTING",
    "STARTING_OR_STOPPING, REJECTING",
    "SHUTTING_DOWN, REJECTING",
    "TOO_MANY_CONNECTIONS, REJECTING",
    "AUTHENTICATION, REJECTING",
    "ERROR, REJECTING",
    "REFUSED, DOWN",
    "RESET, DOWN",
    "CONNECTION_LOST, STALE",
    "UNRESOLVED, STALE",
    "NOT_POSTGRESQL, STALE",
    "UNTRUSTED, STALE",
    "TIMED_OUT, STALE",
    "UNROUTABLE, STALE"
  })
  void mapsFailureKindToNodeState(FailureKind kind, NodeState state) {
    observationScenario.at(100).fails("us", kind);

    assertThat(view("us").state()).isEqualTo(state);
    assertThat(view("us").position()).isNull();
    assertThat(view("us").role()).as("the last known").isEqualTo("standby");
    assertThat(view("us").lastAnswerAt()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void unresponsiveNodeIsDownAfterTimeout() {
    observationScenario.at(100).fails("us", FailureKind.TIMED_OUT).at(599);
    assertThat(view("us").state()).isEqualTo(NodeState.STALE);

    observationScenario.at(600);
    assertThat(view("us").state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void primaryIsUnreachableWhileStandbyStreams() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);

    assertThat(view("eu").state()).isEqualTo(NodeState.UNREACHABLE);

    observationScenario.responds("us", disconnectedStandby("0/1000"));
    assertThat(view("eu").state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void showsUnknownStaleAndMaintenanceStates() {
    assertThat(
            NodeViewFactory.view(
                    ObservationScenario.withNodes("eu").observations(),
                    ObservationScenario.withNodes("eu").observations("eu"),
                    lagTracker,
                    null,
                    0,
                    Instant.EPOCH)
                .state())
        .isEqualTo(NodeState.UNKNOWN);

    observationScenario.at(observationScenario.observations().staleAfter().toMillis() + 1);
    assertThat(view("us").state()).isEqualTo(NodeState.STALE);

    observationScenario.inMaintenance("us");
    assertThat(view("us").state()).isEqualTo(NodeState.MAINTENANCE);
  }

  @Test
  void stateTimestampChangesOnlyWhenStateChanges() {
    NodeView first = view("us");
    observationScenario.at(1_000).responds("us", standbyOf("eu", "0/2000"));
    NodeView second = view("us", first);
    observationScenario.at(2_000).fails("us", FailureKind.REFUSED);
    NodeView thirdView = view("us", second);

    assertThat(second.since()).isEqualTo(Instant.EPOCH);
    assertThat(thirdView.since()).isEqualTo(Instant.EPOCH.plusSeconds(2));
  }

  private NodeView view(String name) {
    return view(name, null);
  }

  private NodeView view(String name, @Nullable NodeView before) {
    return NodeViewFactory.view(
        observationScenario.observations(),
        observationScenario.observations(name),
        lagTracker,
        before,
        observationScenario.nowNanos(),
        observationScenario.now());
  }
}
