package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Function;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's process is killed during a failover, and another instance finishes it. */
@Tag("instances")
@Tag("fault")
final class LeaderDiesIT extends FleetTestBase {
  /** The lease runs out after six seconds; then the others look for it every second and a half. */
  private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(20);

  @Test
  @Tag("smoke")
  void failoverCompletesWhenLeaderDiesAfterDetach() throws SQLException {
    killLeaderAt(leader -> FleetBreakpoint.beforeStep(fleet.database(), "PROMOTE", leader.name()));
  }

  @Test
  void failoverCompletesWhenLeaderDiesBeforePublishing() throws SQLException {
    killLeaderAt(_ -> FleetBreakpoint.beforePublishing(fleet.database()));
  }

  private void killLeaderAt(Function<FleetInstance, FleetBreakpoint> breakpointFactory)
      throws SQLException {
    long term = fleet.database().term(InstanceFleet.ORDERS);
    FleetInstance leader = fleet.awaitLeader();
    LabNode oldPrimary = fleet.orders().primary().orElseThrow();
    try (LabWriter writer = fleet.startWriter();
        FleetBreakpoint fleetBreakpoint = breakpointFactory.apply(leader)) {
      oldPrimary.server().killHost();
      Eventually.holds("the leader in the middle of a failover", fleetBreakpoint::isHit);
      leader.liberty().kill();
      fleetBreakpoint.abortWaiter();

      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary, TAKEOVER_TIMEOUT);
      fleet.awaitWritesOn(writer, newPrimary);

      assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term + 1);
      assertThat(fleet.database().latestPromotionTargets(InstanceFleet.ORDERS))
          .containsExactly(newPrimary.name());
      assertThat(writer.lostRows(newPrimary)).isEmpty();
      assertThat(fleet.awaitLeader()).isNotEqualTo(leader);
      fleet.awaitPrimaryOnAllInstances(newPrimary);
      for (FleetInstance other : fleet.instancesExcept(leader)) {
        Eventually.holds(
            other + " to show that " + leader + " is lost",
            () -> other.instanceEntry(leader.name()).path("lost").asBoolean());
      }
    }
  }
}
