package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The leader's process is stopped in the middle of a failover and goes on when another has led
 * meanwhile. The record that it waits for is made while it does not look, so that it wakes to a
 * success.
 */
@Tag("instances")
@Tag("fault")
final class LeaderFreezesIT extends FleetTestBase {
  private static final Duration LONGER_THAN_THE_LEASE = Duration.ofSeconds(10);
  private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(5);

  @Test
  void failoverSurvivesLeaderFreezeLongerThanLeaseBeforePromotion() throws SQLException {
    freezeLeaderDuringFailover("PROMOTE", LONGER_THAN_THE_LEASE);
  }

  private void freezeLeaderDuringFailover(String before, Duration duration) throws SQLException {
    long term = fleet.database().term(InstanceFleet.ORDERS);
    FleetInstance leader = fleet.awaitLeader();
    LabNode oldPrimary = fleet.orders().primary().orElseThrow();
    try (LabWriter writer = fleet.startWriter()) {
      long frozenAt = freezeAt(before, leader, oldPrimary);
      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
      fleet.awaitWritesOn(writer, newPrimary);
      FleetInstance newLeader = fleet.awaitLeader();
      assertThat(newLeader).isNotEqualTo(leader);
      Eventually.holds("the pause", () -> fleet.time().nanoTime() - frozenAt > duration.toNanos());
      List<String> records = failoverRecords();

      leader.liberty().resume();

      Eventually.keepsHolding(
          "it acts on nothing stale",
          OBSERVATION_PERIOD,
          () ->
              failoverRecords().equals(records)
                  && fleet.database().leader().filter(leader.name()::equals).isEmpty()
                  && primaries().equals(List.of(newPrimary.name())));
      assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term + 1);
      assertThat(fleet.database().latestPromotionTargets(InstanceFleet.ORDERS))
          .containsExactly(newPrimary.name());
      assertThat(writer.lostRows(newPrimary)).isEmpty();
      fleet.awaitPrimaryOnAllInstances(newPrimary);
    } finally {
      leader.liberty().resume();
    }
  }

  private long freezeAt(String step, FleetInstance leader, LabNode oldPrimary) {
    try (FleetBreakpoint fleetBreakpoint =
        FleetBreakpoint.beforeStep(fleet.database(), step, leader.name())) {
      oldPrimary.server().killHost();
      Eventually.holds("the leader in the middle of a failover", fleetBreakpoint::isHit);
      leader.liberty().pause();
      return fleet.time().nanoTime();
    }
  }

  /** Returns all failover records in the control database. */
  private List<String> failoverRecords() {
    return fleet
        .database()
        .queryColumn(
            """
            select failover.state || failover.term || coalesce(failover.new_primary::text, '')
                   || coalesce(step || failover_step.node_id || observer || token, '')
              from failover left join failover_step on failover_step.failover_id = failover.id
             order by 1
            """);
  }

  /** Nodes that take writes. */
  private List<String> primaries() {
    return fleet.orders().nodes().stream().filter(LabNode::isPrimary).map(LabNode::name).toList();
  }
}
