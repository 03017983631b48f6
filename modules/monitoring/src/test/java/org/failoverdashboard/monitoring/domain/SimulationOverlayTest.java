package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SimulationOverlayTest {
  private static final Instant START = Instant.parse("2026-11-24T03:00:00Z");

  private ClusterView orders =
      new ClusterView(
          new ClusterId(new UUID(2, 0)),
          "orders",
          4,
          id(1),
          new Diagnosis(Diagnosis.Kind.HEALTHY, id(1), "seen"),
          false,
          List.of(),
          List.of(
              node(1, "primary", NodeState.PRIMARY, null),
              node(2, "standby", NodeState.STREAMING, Duration.ofMillis(40)),
              node(3, "standby", NodeState.STREAMING, Duration.ofMillis(50))),
          START);

  @Test
  void addsLagOnlyToTargetNode() {
    ClusterView overlaidView =
        applyOverlay(SimulatedFault.LAG, new Place("orders", "n2", null, false));

    assertThat(nodeAt(overlaidView, 2).state()).isEqualTo(NodeState.LAGGING);
    assertThat(nodeAt(overlaidView, 2).lagTime()).isEqualTo(Duration.ofMillis(2_040));
    assertThat(nodeAt(overlaidView, 2).simulated()).isEqualTo(SimulatedFault.LAG);
    assertThat(nodeAt(overlaidView, 2).detail()).isEqualTo("simulated lag; observed: fine");
    assertThat(nodeAt(overlaidView, 3)).isEqualTo(nodeAt(orders, 3));
  }

  @Test
  void describesAFaultThatIsOnlyDisplayed() {
    Simulation lag = simulation(SimulatedFault.LAG, new Place("orders", "n2", null, false));

    assertThat(lag.words()).isEqualTo("lag of 2 s on node n2 of orders");
    assertThat(lag.manner()).isEqualTo("it is only displayed and triggers no action");
  }

  @ParameterizedTest
  @EnumSource
  void keepsObservedDiagnosisPrimaryAndTerm(SimulatedFault fault) {
    ClusterView overlaidView = applyOverlay(fault, new Place("orders", "n1", null, false));

    assertThat(overlaidView)
        .usingRecursiveComparison()
        .ignoringFields("nodes", "degradation")
        .isEqualTo(orders);
    assertThat(overlaidView.degradation() != null).isEqualTo(fault == SimulatedFault.DEGRADATION);
    assertThat(nodeAt(overlaidView, 1).simulated()).isEqualTo(fault);
  }

  @ParameterizedTest
  @EnumSource
  void injectedFaultAddsLabelWithoutChangingObservedValues(SimulatedFault fault) {
    NodeView nodeView = nodeAt(applyOverlay(fault, new Place("orders", "n2", null, true)), 2);

    assertThat(nodeView.simulated()).isEqualTo(fault);
    assertThat(nodeView.state()).isEqualTo(NodeState.STREAMING);
    assertThat(nodeView.lagTime()).isEqualTo(Duration.ofMillis(40));
  }

  @Test
  void keepsTheLagAnalysisUnlessTheNodeIsShownAsFailed() {
    LagAnalysis analysis = new LagAnalysis(LagCause.NETWORK, "", List.of(), LagForecast.UNKNOWN);
    orders = orders.with(List.of(nodeAt(orders, 1), nodeAt(orders, 2).withTrends(analysis, null)));

    assertThat(
            nodeAt(applyOverlay(SimulatedFault.LAG, new Place("orders", "n2", null, true)), 2)
                .lagAnalysis())
        .isEqualTo(analysis);
    assertThat(
            nodeAt(applyOverlay(SimulatedFault.OUTAGE, new Place("orders", "n2", null, false)), 2)
                .lagAnalysis())
        .isNull();
  }

  @Test
  void mapsEachFaultToNodeState() {
    Place place = new Place("orders", "n2", null, false);

    assertThat(nodeAt(applyOverlay(SimulatedFault.OUTAGE, place), 2).state())
        .isEqualTo(NodeState.DOWN);
    assertThat(nodeAt(applyOverlay(SimulatedFault.SILENCE, place), 2).state())
        .isEqualTo(NodeState.UNREACHABLE);
    assertThat(nodeAt(applyOverlay(SimulatedFault.PARTITION, place), 2).state())
        .isEqualTo(NodeState.DISCONNECTED);
    assertThat(nodeAt(applyOverlay(SimulatedFault.FLAPPING, place, 0), 2).state())
        .isEqualTo(NodeState.DOWN);
    assertThat(nodeAt(applyOverlay(SimulatedFault.FLAPPING, place, 2), 2).state())
        .isEqualTo(NodeState.STREAMING);
  }

  @Test
  void linkFaultIsShownOnReceivingStandby() {
    ClusterView overlaidView =
        applyOverlay(SimulatedFault.OUTAGE, new Place("orders", "n1", "n3", false));

    assertThat(nodeAt(overlaidView, 1)).isEqualTo(nodeAt(orders, 1));
    assertThat(nodeAt(overlaidView, 3).state()).isEqualTo(NodeState.DISCONNECTED);
  }

  @Test
  void otherClustersAreUnchanged() {
    assertThat(applyOverlay(SimulatedFault.OUTAGE, new Place("catalog", "n2", null, false)))
        .isEqualTo(orders);
  }

  private ClusterView applyOverlay(SimulatedFault fault, Place place) {
    return applyOverlay(fault, place, 0);
  }

  private ClusterView applyOverlay(SimulatedFault fault, Place place, int secondsLater) {
    return SimulationOverlay.apply(
        orders, List.of(simulation(fault, place)), START.plusSeconds(secondsLater));
  }

  private static Simulation simulation(SimulatedFault fault, Place place) {
    return new Simulation(
        new UUID(3, 0),
        fault,
        new SimulationTarget.OfNode("orders", "n2"),
        fault == SimulatedFault.LAG ? Duration.ofSeconds(2) : Duration.ZERO,
        START,
        START.plusSeconds(60),
        Actor.user("admin"),
        "exercise",
        List.of(place));
  }

  private static NodeView nodeAt(ClusterView view, int number) {
    return view.nodes().get(number - 1);
  }

  private static NodeId id(int number) {
    return new NodeId(new UUID(1, number));
  }

  private static NodeView node(int number, String role, NodeState state, @Nullable Duration lag) {
    return new NodeView(
        id(number),
        "n" + number,
        "here",
        role,
        state,
        "fine",
        1,
        null,
        null,
        null,
        0L,
        lag,
        Duration.ofMillis(2),
        START,
        START,
        null);
  }
}
