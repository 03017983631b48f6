package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that instances can join and leave while the others keep running without reconfiguration.
 */
@Tag("instances")
@Tag("fault")
final class InstancesJoinAndLeaveIT extends FleetTestBase {
  /** Far below the six seconds after which a lease runs out by itself. */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(4);

  @Test
  void gracefullyStoppedLeaderHandsOverLeadershipImmediately() {
    FleetInstance leader = fleet.awaitLeader();
    List<FleetInstance> followers = fleet.instancesExcept(leader);

    leader.liberty().stop();
    long stoppedAt = fleet.time().nanoTime();
    Eventually.holds(
        "another leader",
        HANDOVER_TIMEOUT,
        () -> fleet.database().leader().filter(it -> !it.equals(leader.name())).isPresent());

    assertThat(Duration.ofNanos(fleet.time().nanoTime() - stoppedAt)).isLessThan(HANDOVER_TIMEOUT);
    for (FleetInstance other : followers) {
      Eventually.holds(
          other + " to show who leads and who left",
          () ->
              reportsLeader(other, fleet.awaitLeader())
                  && other.instanceEntry(leader.name()).isMissingNode());
    }
  }

  /**
   * The target's link is unresponsive. No other instance can take over, as in a single-instance
   * installation.
   */
  @Test
  void stoppingLeaderFinishesRunningSwitchover() {
    FleetInstance leader = fleet.awaitLeader();
    FleetInstance other = fleet.instancesExcept(leader).getFirst();
    LabNode primary = fleet.orders().primary().orElseThrow();
    String target = RunningSystem.standbyOf(fleet.orders()).name();
    fleet.instancesExcept(leader).forEach(it -> it.network().databaseProxy().fault(LinkFault.CUT));
    try (FleetBreakpoint fleetBreakpoint =
        FleetBreakpoint.beforeStep(fleet.database(), "QUIESCE", leader.name())) {
      String requestJson = "{\"target\": \"%s\", \"reason\": \"to see\"}".formatted(target);
      leader.client().send("POST", "/api/v1/clusters/orders/switchover", requestJson);
      Eventually.holds("the leader to be about to quiesce the primary", fleetBreakpoint::isHit);
      primary.replicationProxy().fault(target, LinkFault.SILENT);
    }
    Eventually.holds(
        "no node to accept writes", () -> other.hasDiagnosis(InstanceFleet.ORDERS, "NO_PRIMARY"));

    leader.liberty().stop();

    assertThat(fleet.database().failoverStates(InstanceFleet.ORDERS).getLast())
        .isEqualTo("ABANDONED");
    try (LabWriter writer = fleet.startWriter()) {
      fleet.awaitWritesOn(writer, primary);
    }
    primary.replicationProxy().heal();
    Eventually.holds(
        "a healthy cluster", () -> other.hasDiagnosis(InstanceFleet.ORDERS, "HEALTHY"));
  }

  @Test
  void fourthInstanceVotesAndLeadsWithoutReconfiguration() {
    FleetInstance fourth = fleet.add("four");
    try {
      fleet.awaitHealthy();
      for (FleetInstance instance : fleet.instances()) {
        Eventually.holds(
            instance + " to show the fourth", () -> seesCluster(instance.instanceEntry("four")));
      }
      // Only the fourth and one other are left to see the primary die: both votes are needed.
      LabNode oldPrimary = fleet.orders().primary().orElseThrow();
      FleetInstance leader = fleet.awaitLeader();
      FleetInstance otherInstance =
          leader.equals(fourth) ? fleet.instancesExcept(fourth).getFirst() : leader;
      fleet.instancesExcept(otherInstance, fourth).forEach(it -> it.liberty().kill());
      Eventually.holds("a leader", () -> fleet.database().leader().isPresent());

      oldPrimary.server().killHost();

      fleet.awaitNewPrimary(oldPrimary);
    } finally {
      fleet.remove(fourth);
    }
  }

  private static boolean reportsLeader(FleetInstance instance, FleetInstance leader) {
    return instance.instanceEntry(leader.name()).path("leads").asBoolean();
  }

  private static boolean seesCluster(JsonNode entry) {
    return !entry.path("lost").asBoolean()
        && entry.path("sees").path(0).path("diagnosis").asText().equals("HEALTHY");
  }
}
