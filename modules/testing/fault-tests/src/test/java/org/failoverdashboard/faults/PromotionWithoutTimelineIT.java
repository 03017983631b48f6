package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standby crashes during its promotion, and starts as a primary on the old timeline. */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class PromotionWithoutTimelineIT {
  /** A promotion asks for this file after it has removed standby.signal (xlog.c, StartupXLOG). */
  private static final String CRASH_SQL =
      """
      alter system set restore_command =
        'case %f in 00000001.history) kill -9 $(head -1 postmaster.pid) $PPID;; esac; false'
      """;

  @Test
  void standbyWithTheFormerPrimarysWalIsNotRepointed(@TempDir Path directory) throws SQLException {
    FaultLab.Plan plan = FaultLab.plan().asynchronous().nodes("eu", "us", "ap", "sa");
    try (FaultLab lab =
        plan.instances("one")
            .policy(Policies.withShortDelays("synchronous_goal", "node"))
            .start(directory)) {
      LabNode first = lab.primary();
      LabNode absent = lab.standbys().getFirst();
      absent.server().stop(StopMode.FAST);
      PastForkIT.awaitProtectionWithout(lab, absent);
      LabNode second = failOverWithCrash(lab);
      assertThat(lab.timeline(second)).isEqualTo(1);

      replayAbandonedWal(lab, first, absent);
      // The positions no longer show the divergence.
      for (int i = 0; i < 2; i++) {
        lab.awaitWrite();
        lab.execute(second, "select pg_switch_wal()");
      }
      lab.setInstanceLinkFault(absent, LinkFault.NONE);

      lab.awaitEvent(
          "node.rejoin_needed", it -> it.reason().startsWith(absent.name() + " must be rebuilt"));
      lab.assertNoFailoverFor(Duration.ofSeconds(6));
      assertThat(FaultLab.queryText(absent, "show primary_conninfo"))
          .contains(String.valueOf(first.replicationAddress().port()));
      assertThat(lab.emittedEvents("node.rejoin_needed"))
          .allMatch(
              it -> it.reason().startsWith(absent.name()) || it.reason().startsWith(first.name()));
      assertThat(lab.writer.lostRows(second)).isEmpty();
    }
  }

  private static LabNode failOverWithCrash(FaultLab lab) {
    LabNode primary = lab.primary();
    List<LabNode> standbys = lab.runningStandbys();
    standbys.forEach(it -> lab.execute(it, CRASH_SQL, "select pg_reload_conf()"));
    primary.server().killHost();
    lab.await(
        "a promotion has crashed",
        () -> standbys.stream().anyMatch(PromotionWithoutTimelineIT::hasCrashed));
    LabNode candidate =
        standbys.stream().filter(PromotionWithoutTimelineIT::hasCrashed).findFirst().orElseThrow();
    candidate.server().killHost();
    candidate.server().start();
    return lab.awaitFailoverFrom(primary);
  }

  private static boolean hasCrashed(LabNode node) {
    return Files.notExists(node.server().dataDirectory().resolve("standby.signal"))
        && !node.isStandby();
  }

  private static void replayAbandonedWal(FaultLab lab, LabNode formerPrimary, LabNode standby) {
    formerPrimary.clientProxy().fault(LinkFault.CUT);
    lab.setInstanceLinkFault(formerPrimary, LinkFault.CUT);
    lab.setInstanceLinkFault(standby, LinkFault.CUT);
    formerPrimary.server().start();
    lab.execute(formerPrimary, "set synchronous_commit = local", "create table abandoned ()");
    standby.server().start();
    lab.await(
        "the standby has replayed the former primary's WAL",
        () ->
            standby.isStandby()
                && FaultLab.queryText(standby, "select to_regclass('abandoned') is not null")
                    .equals("t"));
    formerPrimary.server().killHost();
  }
}
