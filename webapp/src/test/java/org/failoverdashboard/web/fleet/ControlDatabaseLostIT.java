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
 * The control database goes away for all observers, in every way, and the primary dies meanwhile:
 * nothing is done, everything is shown, and the failover follows by itself.
 */
@Tag("long")
@Tag("fault")
final class ControlDatabaseLostIT extends FleetTestBase {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);
  private static final Duration SLOW = Duration.ofMillis(1_500);

  @AfterEach
  @Override
  void leaveWhole() {
    if (!fleet.database().server().isRunning()) {
      fleet.database().startAgain();
    }
    fleet.database().readOnly(false);
    slow(Duration.ZERO);
    fleet.heal();
  }

  @Test
  void downThenReadOnlyThenSlowNothingIsDoneAndItResumesByItself() throws SQLException {
    LabNode killed = fleet.orders().primary().orElseThrow();
    List<String> failovers = fleet.database().failovers(InstanceFleet.ORDERS);
    try (LabWriter writer = fleet.writer()) {
      fleet.database().readOnly(true);
      fleet.database().stop();
      awaitDegraded();
      Map<String, String> upstreams = upstreams(killed);
      killed.server().killHost();
      nothingIsDone("down", killed, upstreams);

      fleet.database().startAgain();
      nothingIsDone("read-only", killed, upstreams);
      fleet
          .observers()
          .forEach(it ->
              Eventually.keepsHolding(
                  it + " to say so all the time",
                  Duration.ofSeconds(2),
                  () -> it.degraded("control_database")));

      slow(SLOW);
      fleet.database().readOnly(false);
      nothingIsDone("slow", killed, upstreams);

      slow(Duration.ZERO);
      LabNode promoted = fleet.awaitNewPrimary(killed);
      fleet.awaitWritesOn(writer, promoted);
      assertThat(writer.lostRows(promoted)).isEmpty();
      assertThat(fleet.database().failovers(InstanceFleet.ORDERS)).hasSize(failovers.size() + 1);
      fleet
          .observers()
          .forEach(it ->
              Eventually.holds(
                  it + " to say that all is well with the control database",
                  () -> !it.degraded("control_database")));
    }
  }

  private void awaitDegraded() {
    for (FleetInstance observer : fleet.observers()) {
      Eventually.holds(
          observer + " to say that the control database is gone",
          () -> observer.degraded("control_database"));
    }
  }

  /** No standby was touched, and every observer goes on showing the dead primary. */
  private void nothingIsDone(String how, LabNode killed, Map<String, String> upstreams) {
    for (FleetInstance observer : fleet.observers()) {
      Eventually.holds(
          observer + " to show a dead primary while the control database is " + how,
          () -> observer.says(InstanceFleet.ORDERS, "PRIMARY_DEAD"));
    }
    Eventually.keepsHolding(
        "nobody is touched while the control database is " + how,
        LONG_ENOUGH,
        () ->
            fleet.orders().nodes().stream().noneMatch(LabNode::isPrimary)
                && upstreams(killed).equals(upstreams)
                && fleet.observers().stream()
                    .allMatch(it -> it.says(InstanceFleet.ORDERS, "PRIMARY_DEAD")));
  }

  private void slow(Duration oneWay) {
    fleet.observers().forEach(it -> it.network().toDatabase().latency(oneWay));
  }

  /** What every standby would stream from. */
  private Map<String, String> upstreams(LabNode dead) {
    Map<String, String> upstreams = new TreeMap<>();
    for (LabNode node : fleet.orders().nodes()) {
      if (!node.equals(dead)) {
        upstreams.put(node.name(), upstream(node));
      }
    }
    return upstreams;
  }

  private static String upstream(LabNode node) {
    return SqlClient.on(node).text("show primary_conninfo");
  }
}
