package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Observers come and go while the others run, who are told nothing. */
@Tag("long")
@Tag("fault")
final class ObserversComeAndGoIT extends FleetTestBase {
  /** Far below the six seconds after which a lease runs out by itself. */
  private static final Duration AT_ONCE = Duration.ofSeconds(4);

  @Test
  void aLeaderThatIsStoppedInOrderHandsOverAtOnce() {
    FleetInstance leader = fleet.leader();
    List<FleetInstance> others = fleet.observersBut(leader);

    leader.liberty().stop();
    long stopped = fleet.time().nanoTime();
    Eventually.holds(
        "another leader",
        AT_ONCE,
        () -> fleet.database().leader().filter(it -> !it.equals(leader.name())).isPresent());

    assertThat(Duration.ofNanos(fleet.time().nanoTime() - stopped)).isLessThan(AT_ONCE);
    for (FleetInstance other : others) {
      Eventually.holds(
          other + " to show who leads and who left",
          () -> leads(other, fleet.leader()) && other.shows(leader.name()).isMissingNode());
    }
  }

  /** Its target's link is silent, and nobody else can lead, as where it is the only observer. */
  @Test
  void aLeaderThatIsStoppedInTheMiddleOfASwitchoverEndsItFirst() {
    FleetInstance leader = fleet.leader();
    FleetInstance other = fleet.observersBut(leader).getFirst();
    LabNode primary = fleet.orders().primary().orElseThrow();
    String target =
        fleet.orders().nodes().stream()
            .map(LabNode::name)
            .filter(it -> !it.equals(primary.name()))
            .findFirst()
            .orElseThrow();
    fleet.observersBut(leader).forEach(it -> it.network().toDatabase().fault(LinkFault.CUT));
    try (FleetBreakpoint fleetBreakpoint =
        FleetBreakpoint.beforeStep(fleet.database(), "QUIESCE", leader.name())) {
      String order = "{\"target\": \"%s\", \"reason\": \"to see\"}".formatted(target);
      leader.client().send("POST", "/api/v1/clusters/orders/switchover", order);
      Eventually.holds("the leader about to take the writers away", fleetBreakpoint::held);
      primary.replicationProxy().fault(target, LinkFault.SILENT);
    }
    Eventually.holds("nobody to write", () -> other.says(InstanceFleet.ORDERS, "NO_PRIMARY"));

    leader.liberty().stop();

    assertThat(fleet.database().failovers(InstanceFleet.ORDERS).getLast()).isEqualTo("ABANDONED");
    Eventually.holds("writes as before", () -> other.says(InstanceFleet.ORDERS, "HEALTHY"));
    primary.replicationProxy().heal();
  }

  @Test
  void aFourthObserverVotesAndLeadsWithoutAnybodysBeingToldOfIt() {
    FleetInstance fourth = fleet.add("four");
    try {
      fleet.awaitWhole();
      for (FleetInstance observer : fleet.observers()) {
        Eventually.holds(observer + " to show the fourth", () -> sees(observer.shows("four")));
      }
      // Only the fourth and one other are left to see the primary die: both votes are needed.
      LabNode killed = fleet.orders().primary().orElseThrow();
      FleetInstance leader = fleet.leader();
      FleetInstance another =
          leader.equals(fourth) ? fleet.observersBut(fourth).getFirst() : leader;
      fleet.observersBut(another, fourth).forEach(it -> it.liberty().kill());
      Eventually.holds("a leader", () -> fleet.database().leader().isPresent());

      killed.server().killHost();

      fleet.awaitNewPrimary(killed);
    } finally {
      fleet.remove(fourth);
    }
  }

  private static boolean leads(FleetInstance asked, FleetInstance leader) {
    return asked.shows(leader.name()).path("leads").asBoolean();
  }

  private static boolean sees(JsonNode shown) {
    return !shown.path("lost").asBoolean()
        && shown.path("sees").path(0).path("diagnosis").asText().equals("HEALTHY");
  }
}
