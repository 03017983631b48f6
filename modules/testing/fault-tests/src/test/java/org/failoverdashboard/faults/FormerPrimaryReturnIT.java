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
@Tag("failover")
@Tag("fault")
class FormerPrimaryReturnIT {
  /** Whether the program has every place for receivers of WAL there. */
  private static final String WAL_SENDERS_EXHAUSTED_SQL =
      """
      select count(*) = current_setting('max_wal_senders')::int from pg_stat_activity
      where backend_type = 'walsender' and application_name = 'failover-dashboard'
      """;

  private static final String STANDBY_NAMES_SQL = "show synchronous_standby_names";

  @TempDir Path directory;

  @Test
  @Tag("core")
  void scenario21_fencesReturningPrimaryBeforeRejoin() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("one", "two").enableRejoin().start(directory)) {
      LabNode oldPrimary = lab.primary();
      oldPrimary.server().killHost();
      LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
      lab.awaitWrite();
      long replacedAt = lab.time.nanoTime();

      oldPrimary.server().start();

      lab.awaitEvent("cluster.stray_primary_fenced");
      assertThat(lab.emittedEvents("node.rejoin_ended")).isEmpty();
      lab.assertNoFailoverFor(Duration.ofSeconds(1));
      assertThat(lab.splitBrainDetector.writesSince(oldPrimary, replacedAt))
          .as("acknowledged after its return")
          .isEmpty();

      lab.rejoinTarget().open();

      lab.await("it streams again", () -> oldPrimary.streamsFrom(newPrimary));
      lab.awaitEvent("incident.rejoined");
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  @Tag("core")
  void removesGuardFenceOnlyOnThePublishedPrimary() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("one").start(directory)) {
      LabNode primary = lab.primary();
      String names = FaultLab.queryText(primary, STANDBY_NAMES_SQL);
      lab.setClusterPaused(true);

      writeGuardFence(lab, primary, names);

      lab.awaitEvent("cluster.primary_unfenced");
      assertThat(FaultLab.queryText(primary, STANDBY_NAMES_SQL)).isEqualTo(names);
      lab.setClusterPaused(false);
      lab.awaitWrite();

      primary.server().killHost();
      lab.awaitFailoverFrom(primary);
      lab.setClusterPaused(true);
      primary.server().start();
      writeGuardFence(lab, primary, names);
      lab.setClusterPaused(false);

      lab.awaitEvent("cluster.stray_primary_fenced");
      assertThat(FaultLab.queryText(primary, STANDBY_NAMES_SQL)).contains("term 0");
      assertThat(lab.emittedEvents("cluster.primary_unfenced")).hasSize(1);
    }
  }

  static void writeGuardFence(FaultLab lab, LabNode node, String names) {
    lab.execute(
        node,
        "alter system set synchronous_standby_names = '\"failover-dashboard: nobody, guard, instead of %s\"'"
            .formatted(names.replace("\"", "\"\"")),
        "alter system set default_transaction_read_only = on",
        "select pg_reload_conf()");
  }

  /** A server writes WAL when it comes up, which the new primary never had. */
  @Test
  void returningStandbyFollowsNewPrimaryNotFormerPrimary() throws SQLException {
    try (FaultLab lab = FaultLab.plan().asynchronous().instances("one").start(directory)) {
      LabNode oldPrimary = lab.primary();
      LabNode offlineStandby = lab.standbys().getLast();
      LabNode newPrimary = awaitFailoverWithout(lab, offlineStandby);

      oldPrimary.server().start();
      lab.awaitEvent("cluster.stray_primary_fenced");
      lab.await(
          "it lets no standby in",
          () -> FaultLab.queryText(oldPrimary, WAL_SENDERS_EXHAUSTED_SQL).equals("t"));
      offlineStandby.server().start();

      lab.await("the standby follows", () -> offlineStandby.streamsFrom(newPrimary));
    }
  }

  /** Until the former primary returns, that standby may hold the only copy of some rows. */
  @Test
  void rebuildsDivergedStandbyAfterFormerPrimaryReturns() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan().asynchronous().instances("one").enableRejoin().start(directory)) {
      LabNode oldPrimary = lab.primary();
      LabNode offlineStandby = lab.standbys().getLast();
      LabNode newPrimary = awaitFailoverWithout(lab, offlineStandby);

      lab.setInstanceLinkFault(oldPrimary, LinkFault.SILENT);
      oldPrimary.server().start();
      lab.execute(oldPrimary, "create table never_on_the_new_primary ()");
      offlineStandby.server().start();
      lab.awaitEvent("node.rejoin_needed", it -> it.payload().contains(offlineStandby.name()));
      assertThat(lab.emittedEvents("node.rejoin_started"))
          .noneMatch(emittedEvent -> emittedEvent.payload().contains(offlineStandby.name()));
      lab.setInstanceLinkFault(oldPrimary, LinkFault.NONE);
      lab.awaitEvent("node.rejoin_started", it -> it.payload().contains(offlineStandby.name()));
      lab.rejoinTarget().open();

      lab.await("the old primary streams", () -> oldPrimary.streamsFrom(newPrimary));
      // A running rejoin would write into the directory while it is deleted.
      lab.await(
          "the standby's rejoin has ended",
          () ->
              offlineStandby.streamsFrom(newPrimary)
                  || countEvents(lab, "node.rejoin_started", offlineStandby)
                      == countEvents(lab, "node.rejoin_failed", offlineStandby));
    }
  }

  private static long countEvents(FaultLab lab, String type, LabNode node) {
    return lab.emittedEvents(type).stream()
        .filter(it -> it.payload().contains(node.name()))
        .count();
  }

  /** The primary and that standby go down together. */
  private static LabNode awaitFailoverWithout(FaultLab lab, LabNode offlineStandby) {
    lab.policy(Policies.withShortDelays("max_loss_bytes", 16_000_000));
    LabNode oldPrimary = lab.primary();
    offlineStandby.server().killHost();
    oldPrimary.server().killHost();
    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    return newPrimary;
  }
}
