package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.Monitors;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

/** Tests routing by an instance whose local inventory copy names "a" as the primary. */
class PrimaryConfirmationTest {
  private static final ServerState.Sender SENDER_TO_B = ServerStates.sender("b", "quorum", null);
  private static final ServerState STANDBY = ServerStates.standbyOf("a", "0/1000");

  private final ObservationScenario scenario =
      ObservationScenario.withNodes("a", "b", "c")
          .responds("a", ServerStates.synchronousPrimary("0/1000", "ANY 1 (b, c)", SENDER_TO_B));

  @Test
  void primaryIsNotRoutedUntilEveryNodeWasProbed() {
    scenario.responds("b", STANDBY);
    assertThat(isRouted(true)).isFalse();
    scenario.responds("c", STANDBY);
    assertThat(isRouted(true)).isTrue();
  }

  @Test
  void routingToIsolatedPrimaryRequiresControlDatabase() {
    scenario.fails("b", FailureKind.REFUSED).fails("c", FailureKind.REFUSED);
    assertThat(isRouted(true)).isFalse();
    assertThat(isRouted(false)).isTrue();
    scenario.inMaintenance("a");
    assertThat(isRouted(true)).isFalse();
  }

  @Test
  void synchronousStandbyConfirmsPrimaryUnlessPolicyAllowsLoss() {
    scenario.responds("b", STANDBY).fails("c", FailureKind.REFUSED);
    assertThat(isRouted(true)).isTrue();
    scenario.withPolicy(Policy.FASTEST.with(PolicyField.MAX_LOSS_BYTES, 1L));
    assertThat(isRouted(true)).isFalse();
  }

  @Test
  void detachedStandbyDoesNotConfirmPrimary() {
    scenario.responds("b", ServerStates.detachedStandby("0/1000")).fails("c", FailureKind.REFUSED);
    assertThat(isRouted(true)).isFalse();
  }

  @Test
  void confirmingAsynchronousPrimaryRequiresAllNodes() {
    scenario
        .responds("a", ServerStates.primary("0/1000", SENDER_TO_B))
        .responds("b", STANDBY)
        .fails("c", FailureKind.REFUSED);
    assertThat(isRouted(true)).isFalse();
    scenario.responds("c", STANDBY);
    assertThat(isRouted(true)).isTrue();
  }

  @Test
  void secondWritableNodeBlocksRoutingDespiteQuorum() {
    scenario
        .responds("b", STANDBY)
        .responds("c", ServerStates.otherServer(ServerStates.primary("0/2000")));
    assertThat(isRouted(true)).isFalse();
  }

  @Test
  void onlyDistantStandbyConfirmsPrimaryWithLeaseGate() {
    ServerState primary =
        ServerStates.synchronousPrimary(
            "0/1000",
            new GatedList("b", List.of("c"), 1024).setting(),
            SENDER_TO_B,
            ServerStates.sender("c", "quorum", null));

    scenario.responds("a", primary).responds("b", STANDBY).fails("c", FailureKind.REFUSED);
    assertThat(isRouted(true)).isFalse();

    scenario.responds("c", STANDBY).fails("b", FailureKind.REFUSED);
    assertThat(isRouted(true)).isTrue();
  }

  private boolean isRouted(boolean localCopy) {
    ManualTime time = new ManualTime();
    var monitor = Monitors.of(scenario.observations().cluster(), time);
    monitor.setLocalCopy(true);
    for (NodeObservations node : scenario.observations().nodes()) {
      if (node.latest() != null) {
        Monitors.observe(monitor, node.node(), node.latest().result(), time);
      }
    }
    monitor.setLocalCopy(localCopy);
    ClusterView view = monitor.view();
    return RoutingDecision.of(
            view, view.nodes().getFirst(), RoutingDecision.TrafficType.PRIMARY, null)
        .usable();
  }
}
