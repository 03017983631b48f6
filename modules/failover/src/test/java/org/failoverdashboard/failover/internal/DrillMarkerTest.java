package org.failoverdashboard.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.junit.jupiter.api.Test;

class DrillMarkerTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final List<DomainEvent> events = new ArrayList<>();

  @Test
  void marksIncidentCausedBySimulatedPrimaryFailure() {
    emitEvent("incident.suspected", outageOf("orders", "orders-eu", true));

    assertThat(events.getFirst().payload()).containsEntry("kind", "DRILL");
    assertThat(events.getFirst().reason())
        .isEqualTo("it is gone (simulated: outage on node orders-eu of orders, by ada)");
  }

  @Test
  void ignoresADisplayOnlySimulation() {
    assertUnmarked("incident.suspected", outageOf("orders", "orders-eu", false));
  }

  @Test
  void ignoresAFaultOnAnotherNodeOrCluster() {
    assertUnmarked("incident.suspected", outageOf("orders", "orders-us", true));
    assertUnmarked("incident.suspected", outageOf("catalog", "orders-eu", true));
  }

  @Test
  void ignoresANonFatalFault() {
    Place primary = new Place("orders", "orders-eu", null, true);
    Place link = new Place("orders", "orders-eu", "orders-us", true);
    assertUnmarked("incident.suspected", simulation(SimulatedFault.LAG, primary));
    assertUnmarked("incident.suspected", simulation(SimulatedFault.PARTITION, primary));
    assertUnmarked("incident.suspected", simulation(SimulatedFault.OUTAGE, link));
  }

  @Test
  void marksOnlyFirstIncidentEventAsSimulated() {
    assertUnmarked("incident.confirmed", outageOf("orders", "orders-eu", true));
  }

  private void assertUnmarked(String type, Simulation simulation) {
    assertThat(emitEvent(type, simulation)).isSameAs(events.getLast());
  }

  private DomainEvent emitEvent(String type, Simulation simulation) {
    DomainEvent event =
        new DomainEvent(
            new UUID(0, 1),
            "cluster:orders",
            type,
            NOW,
            Actor.instance("one"),
            new UUID(0, 2),
            "it is gone",
            Map.of("primary", "orders-eu"));
    new DrillMarker(() -> List.of(simulation), events::add).accept(event);
    return event;
  }

  private static Simulation outageOf(String cluster, String node, boolean realFault) {
    return simulation(SimulatedFault.OUTAGE, new Place(cluster, node, null, realFault));
  }

  private static Simulation simulation(SimulatedFault fault, Place place) {
    return new Simulation(
        new UUID(0, 3),
        fault,
        new SimulationTarget.OfNode(place.cluster(), place.node()),
        Duration.ZERO,
        NOW,
        NOW.plusSeconds(30),
        Actor.user("ada"),
        "to see",
        List.of(place));
  }
}
