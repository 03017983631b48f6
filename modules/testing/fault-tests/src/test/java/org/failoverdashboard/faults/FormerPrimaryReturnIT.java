package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scenario 21: an old primary returns as a primary. */
@Timeout(240)
@Tag("fault")
class FormerPrimaryReturnIT {
  /** Whether the program has every place for receivers of WAL there. */
  private static final String ALL_TAKEN =
      """
      select count(*) = current_setting('max_wal_senders')::int from pg_stat_activity
      where backend_type = 'walsender' and application_name = 'failover-dashboard'
      """;

  @TempDir Path directory;

  @Test
  void scenario21_anOldPrimaryThatReturnsIsFencedFirstAndThenMadeAStandby() throws SQLException {
    try (FaultLab lab = FaultLab.plan().observers("one", "two").rejoins().start(directory)) {
      LabNode old = lab.primary();
      old.server().killHost();
      LabNode fresh = lab.awaitFailoverFrom(old);
      lab.awaitWrite();
      long replaced = lab.time.nanoTime();

      old.server().start();

      lab.await("it is fenced", () -> !lab.told("cluster.stray_primary_fenced").isEmpty());
      assertThat(lab.told("node.rejoin_ended")).isEmpty();
      lab.nothingHappensFor(Duration.ofSeconds(1));
      assertThat(lab.splitBrainDetector.since(old, replaced))
          .as("acknowledged after its return")
          .isEmpty();

      lab.hosts().open();

      lab.await("it streams again", () -> old.streamsFrom(fresh));
      lab.await("it is said", () -> !lab.told("incident.rejoined").isEmpty());
      lab.judge();
    }
  }

  /** A server writes WAL when it comes up, which the new primary never had. */
  @Test
  @Tag("slow")
  void theOldPrimaryFeedsNobodySoThatAStandbyThatWasAwayWithItFollowsTheNewOne()
      throws SQLException {
    try (FaultLab lab = FaultLab.plan().asynchronous().observers("one").start(directory)) {
      LabNode old = lab.primary();
      LabNode away = lab.standbys().getLast();
      LabNode fresh = awaitFailoverWithout(lab, away);

      old.server().start();
      lab.await("it is fenced", () -> !lab.told("cluster.stray_primary_fenced").isEmpty());
      lab.await("it lets no standby in", () -> FaultLab.text(old, ALL_TAKEN).equals("t"));
      away.server().start();

      lab.await("the standby follows", () -> away.streamsFrom(fresh));
    }
  }

  /** Until the old primary is back, nobody else may hold what that standby has. */
  @Test
  @Tag("long")
  void aStandbyThatWentOnWithTheOldPrimaryIsMadeAnewOnceThatOneIsBack() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan().asynchronous().observers("one").rejoins().start(directory)) {
      LabNode old = lab.primary();
      LabNode away = lab.standbys().getLast();
      LabNode fresh = awaitFailoverWithout(lab, away);

      lab.observersTo(old, LinkFault.SILENT);
      old.server().start();
      lab.execute(old, "create table never_on_the_new_primary ()");
      away.server().start();
      lab.await(
          "people are told that it may hold the only copy of rows",
          () ->
              lab.told("node.rejoin_needed").stream()
                  .anyMatch(emittedEvent -> emittedEvent.payload().contains(away.name())));
      assertThat(lab.told("node.rejoin_started"))
          .noneMatch(emittedEvent -> emittedEvent.payload().contains(away.name()));
      lab.observersTo(old, LinkFault.NONE);
      lab.await(
          "its way back begins",
          () ->
              lab.told("node.rejoin_started").stream()
                  .anyMatch(emittedEvent -> emittedEvent.payload().contains(away.name())));
      lab.hosts().open();

      lab.await("the old primary streams", () -> old.streamsFrom(fresh));
    }
  }

  /** The primary and that standby go down together. */
  private static LabNode awaitFailoverWithout(FaultLab lab, LabNode away) {
    lab.policy(Policies.with(Policies.quick(), "max_loss_bytes", 16_000_000));
    LabNode old = lab.primary();
    away.server().killHost();
    old.server().killHost();
    LabNode fresh = lab.awaitFailoverFrom(old);
    lab.awaitWrite();
    return fresh;
  }
}
