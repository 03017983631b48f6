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

/** The leader's process is killed in the middle of a failover; another observer finishes it. */
@Tag("long")
@Tag("fault")
final class LeaderDiesIT extends FleetTestBase {
  /** The lease runs out after six seconds; then the others look for it every second and a half. */
  private static final Duration TAKEN_OVER_WITHIN = Duration.ofSeconds(20);

  @Test
  void afterTheStandbysWereCut() throws SQLException {
    dies(leader -> FleetBreakpoint.beforeStep(fleet.database(), "PROMOTE", leader.name()));
  }

  @Test
  void afterThePromotionBeforeItIsPublished() throws SQLException {
    dies(_ -> FleetBreakpoint.beforePublishing(fleet.database()));
  }

  @Test
  @Tag("long")
  void beforeAnythingWasDone() throws SQLException {
    dies(leader -> FleetBreakpoint.beforeStep(fleet.database(), "CUT", leader.name()));
  }

  @Test
  @Tag("long")
  void beforeTheEndIsRecorded() throws SQLException {
    dies(_ -> FleetBreakpoint.beforeCompletion(fleet.database()));
  }

  private void dies(Function<FleetInstance, FleetBreakpoint> middle) throws SQLException {
    long term = fleet.database().term(InstanceFleet.ORDERS);
    FleetInstance leader = fleet.leader();
    LabNode killed = fleet.orders().primary().orElseThrow();
    try (LabWriter writer = fleet.writer();
        FleetBreakpoint fleetBreakpoint = middle.apply(leader)) {
      killed.server().killHost();
      Eventually.holds("the leader in the middle of a failover", fleetBreakpoint::held);
      leader.liberty().kill();
      fleetBreakpoint.turnBack();

      LabNode promoted = fleet.awaitNewPrimary(killed, TAKEN_OVER_WITHIN);
      fleet.awaitWritesOn(writer, promoted);

      assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term + 1);
      assertThat(fleet.database().promotionsOfNewest(InstanceFleet.ORDERS))
          .containsExactly(promoted.name());
      assertThat(writer.lostRows(promoted)).isEmpty();
      assertThat(fleet.leader()).isNotEqualTo(leader);
      fleet.awaitShownByAll(promoted);
      for (FleetInstance other : fleet.observersBut(leader)) {
        Eventually.holds(
            other + " to show that " + leader + " is lost",
            () -> other.shows(leader.name()).path("lost").asBoolean());
      }
    }
  }
}
