package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.faults.FaultLab.CLUSTER;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ownership and term markers that installations store on the servers. */
@Timeout(360)
@Tag("slow")
@Tag("fault")
class TwoInstallationsIT {
  private static final ClusterId ORDERS = new ClusterId(NodeFixtures.id(CLUSTER));

  /** What stands on a server of whoever holds it. */
  private static final String HOLD =
      "select coalesce(max(setconfig::text), '') from pg_db_role_setting"
          + " where setconfig::text like '%held by%'";

  @TempDir private Path directory;

  /** As a staging installation with the same inventory. */
  @Test
  void aSecondInstallationOnlyWatchesUntilItIsOrderedToTakeOver() throws SQLException {
    try (FaultLab lab = FaultLab.plan().observers("one").start(directory);
        LabControlDatabase room = new LabControlDatabase(directory.resolve("copy"))) {
      lab.await("it is held", () -> !FaultLab.text(lab.primary(), HOLD).isEmpty());
      room.declare(CLUSTER, lab.cluster.nodes(), Policies.quick());
      try (InProcessInstance copy = copy(lab, room)) {
        lab.await("the copy only watches", () -> onlyWatches(copy));
        assertThat(replaced(lab, lab.room)).isNotEqualTo(lab.cluster.nodes().getFirst());
        lab.await(
            "the copy follows", () -> room.published(CLUSTER).equals(lab.room.published(CLUSTER)));
        assertThat(room.text("select count(*)::text from failover")).isEqualTo("0");
        lab.settle();

        copy.observer()
            .takeOvers()
            .takeOver(
                copy.observer().cluster(CLUSTER),
                Actor.person("admin"),
                "the other one is retired");
        lab.await("the other one only watches", () -> onlyWatches(lab.seats().getFirst()));
        lab.await(
            "the copy has looked anew",
            () -> copy.observer().readying().latest(ORDERS).isPresent());
        assertThat(onlyWatches(copy)).as("it waits until that has noticed").isTrue();
        room.execute("update take_over set ordered_at = ordered_at - interval '1 hour'");
        lab.await("the copy acts", () -> !onlyWatches(copy));
        replaced(lab, room);
        assertThat(room.failovers(CLUSTER, "COMPLETED")).isEqualTo(1);
        lab.await(
            "the other one follows",
            () -> lab.room.published(CLUSTER).equals(room.published(CLUSTER)));
        assertThat(lab.room.failovers(CLUSTER, "COMPLETED")).isEqualTo(1);
        lab.settle();

        // As if it had been lost in its failover, and came back now.
        lab.seats().getFirst().close();
        lab.room.execute("update failover set state = 'RUNNING', ended_at = null");
        lab.room.expireLease();
        lab.join("returned");
        lab.await("it is given up", () -> lab.room.failovers(CLUSTER, "ABANDONED") == 1);
        assertThat(lab.room.texts("select step from failover_step where observer = 'returned'"))
            .isEmpty();
      }
    }
  }

  /** Neither acts by itself, as every cluster begins that is added. */
  @Test
  @Tag("long")
  void aSwitchoverIsLeftToWhomItWasOrderedOf() throws SQLException {
    Policy onOrder = Policies.with(Policies.quick(), "automatic_failover", false);
    try (FaultLab lab = FaultLab.plan().observers("one").policy(onOrder).start(directory);
        LabControlDatabase room = new LabControlDatabase(directory.resolve("copy"))) {
      room.declare(CLUSTER, lab.cluster.nodes(), onOrder);
      try (InProcessInstance copy = copy(lab, room)) {
        lab.await(
            "the copy has looked", () -> copy.observer().readying().latest(ORDERS).isPresent());
        lab.await("the copy leads its own", () -> room.leader().equals("copy"));
        assertThat(onlyWatches(copy)).as("nobody holds it").isFalse();
        LabNode old = lab.primary();

        try (FailoverBreakpoint promotion =
            new FailoverBreakpoint(lab.room, "one", FailoverBreakpoint.Moment.PROMOTE)) {
          lab.seats()
              .getFirst()
              .observer()
              .ordering()
              .submit(
                  new Request(
                      CLUSTER, Operation.Kind.SWITCHOVER, null, List.of(), "its host is serviced"),
                  Actor.person("admin"),
                  null);
          lab.await("it has no writers", promotion::reached);
          // A record that takes longer gives the primary its writers back.
          lab.pauseShortly(Duration.ofSeconds(1));
          assertThat(FaultLab.text(old, "show default_transaction_read_only")).isEqualTo("on");
        }

        lab.awaitFailoverFrom(old);
        lab.await("the copy only watches", () -> onlyWatches(copy));
        lab.settle();
      }
    }
  }

  /**
   * The control database was restored, or failed over without its last seconds, and the old primary
   * is back. Of two nodes nobody else could say which one the cluster follows, whose clients are
   * led there while everything is paused, as after a restore.
   */
  @Test
  @Tag("long")
  void theServersKnowWhoWasPublishedInATermThatIsLost() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan()
            .asynchronous()
            .nodes("eu", "us")
            .observers("one")
            .policy(Policies.with(Policies.quick(), "max_loss_bytes", 16_000_000))
            .start(directory)) {
      LabNode old = lab.primary();
      old.server().killHost();
      LabNode fresh = lab.awaitFailoverFrom(old);
      long term = lab.term();
      lab.await("its term stands there", () -> termOn(fresh, term));
      lab.seats().getFirst().close();
      lab.room.execute("delete from failover");
      lab.room.execute(
          "update cluster set term = ?, primary_node = ?, paused = true",
          term - 1,
          NodeFixtures.id(old.name()));
      lab.room.expireLease();
      old.server().start();

      lab.join("two");

      lab.await("the term is known again", () -> lab.term() >= term);
      lab.assertPrimary(fresh);
      lab.clusterPaused(false);
      lab.await(
          "the old primary is fenced", () -> !lab.told("cluster.stray_primary_fenced").isEmpty());
      assertThat(FaultLab.text(fresh, "show default_transaction_read_only")).isEqualTo("off");
    }
  }

  private static boolean termOn(LabNode node, long term) {
    return FaultLab.text(node, HOLD).contains("term " + term + ",");
  }

  private static InProcessInstance copy(FaultLab lab, LabControlDatabase room) {
    InstanceNetwork network = new InstanceNetwork(lab.cluster, room, lab.time);
    return new InProcessInstance(
        new LabInstanceSettings(
            "copy",
            network.controlAddress(),
            network.addresses(),
            lab.cluster.observer(),
            Optional.empty(),
            Optional.empty()),
        network,
        CLUSTER);
  }

  private static boolean onlyWatches(InProcessInstance inProcessInstance) {
    return inProcessInstance
        .observer()
        .readying()
        .latest(ORDERS)
        .filter(Readiness::watchedOnly)
        .isPresent();
  }

  /** The primary dies, and whoever that control database belongs to replaces it. */
  private static LabNode replaced(FaultLab lab, LabControlDatabase room) {
    LabNode old = lab.primary();
    old.server().killHost();
    lab.await("another primary is published", () -> !room.published(CLUSTER).equals(old.name()));
    lab.await("the failover has ended", () -> room.failovers(CLUSTER, "RUNNING") == 0);
    return lab.cluster.node(room.published(CLUSTER));
  }
}
