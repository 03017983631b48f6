package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The control database fails for all instances in various ways, and the primary dies during the
 * outage. The instances show the failure but change nothing. The failover runs automatically once
 * the control database returns.
 */
@Tag("control-plane")
@Tag("fault")
final class ControlDatabaseLostIT extends FleetTestBase {
  private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(5);
  private static final Duration SLOW_LATENCY = Duration.ofMillis(1_500);

  @AfterEach
  @Override
  void leaveWhole() {
    if (!fleet.database().server().isRunning()) {
      fleet.database().startAgain();
    }
    fleet.database().setReadOnly(false);
    setDatabaseLatency(Duration.ZERO);
    fleet.heal();
  }

  @Test
  void failoverWaitsUntilControlDatabaseRecovers() throws SQLException {
    LabNode oldPrimary = fleet.orders().primary().orElseThrow();
    List<String> failovers = fleet.database().failoverStates(InstanceFleet.ORDERS);
    try (LabWriter writer = fleet.startWriter()) {
      fleet.database().setReadOnly(true);
      fleet.database().stop();
      awaitDegraded();
      Map<String, String> upstreams = upstreams(oldPrimary);
      oldPrimary.server().killHost();
      assertNoFailover("down", oldPrimary, upstreams);

      fleet.database().startAgain();
      assertNoFailover("read-only", oldPrimary, upstreams);
      fleet
          .instances()
          .forEach(it ->
              Eventually.keepsHolding(
                  it + " to say so all the time",
                  Duration.ofSeconds(2),
                  () -> it.isDegraded("control_database")));

      setDatabaseLatency(SLOW_LATENCY);
      fleet.database().setReadOnly(false);
      assertNoFailover("slow", oldPrimary, upstreams);

      setDatabaseLatency(Duration.ZERO);
      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
      fleet.awaitWritesOn(writer, newPrimary);
      assertThat(writer.lostRows(newPrimary)).isEmpty();
      assertThat(fleet.database().failoverStates(InstanceFleet.ORDERS))
          .hasSize(failovers.size() + 1);
      fleet
          .instances()
          .forEach(it ->
              Eventually.holds(
                  it + " to say that all is well with the control database",
                  () -> !it.isDegraded("control_database")));
    }
  }

  private void awaitDegraded() {
    for (FleetInstance instance : fleet.instances()) {
      Eventually.holds(
          instance + " to say that the control database is gone",
          () -> instance.isDegraded("control_database"));
    }
  }

  /** Asserts that no standby was changed and that every instance keeps showing the dead primary. */
  private void assertNoFailover(
      String condition, LabNode oldPrimary, Map<String, String> upstreams) {
    for (FleetInstance instance : fleet.instances()) {
      Eventually.holds(
          instance + " to show a dead primary while the control database is " + condition,
          () -> instance.hasDiagnosis(InstanceFleet.ORDERS, "PRIMARY_DEAD"));
    }
    Eventually.keepsHolding(
        "no node is changed while the control database is " + condition,
        OBSERVATION_PERIOD,
        () ->
            fleet.orders().nodes().stream().noneMatch(LabNode::isPrimary)
                && upstreams(oldPrimary).equals(upstreams)
                && fleet.instances().stream()
                    .allMatch(it -> it.hasDiagnosis(InstanceFleet.ORDERS, "PRIMARY_DEAD")));
  }

  private void setDatabaseLatency(Duration latency) {
    fleet.instances().forEach(it -> it.network().databaseProxy().latency(latency));
  }

  /** What every standby would stream from. */
  private Map<String, String> upstreams(LabNode deadPrimary) {
    Map<String, String> upstreams = new TreeMap<>();
    for (LabNode node : fleet.orders().nodes()) {
      if (!node.equals(deadPrimary)) {
        upstreams.put(node.name(), upstream(node));
      }
    }
    return upstreams;
  }

  private static String upstream(LabNode node) {
    return SqlClient.on(node).text("show primary_conninfo");
  }
}
