package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby that missed a failover replays the former primary's abandoned WAL from an archive. */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class PastForkIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .asynchronous()
        .nodes("eu", "us", "ap", "sa")
        .instances("one")
        .policy(Policies.withShortDelays("synchronous_goal", "node", "on_no_standby", "block"));
  }

  /** Each case needs the first timeline. */
  @AfterEach
  void discardLab() {
    stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void divergedStandbyIsNeitherHealthyNorPromoted(boolean primaryIsAhead)
      throws IOException, SQLException {
    LabNode first = lab.primary();
    LabNode absent = lab.standbys().getFirst();
    lab.execute(first, "select pg_switch_wal()");
    absent.server().stop(StopMode.FAST);
    awaitProtectionWithout(lab, absent);
    first.server().killHost();
    LabNode second = lab.awaitFailoverFrom(first);
    writeAbandonedWal(first);
    for (int i = 0; primaryIsAhead && i < 8; i++) {
      lab.awaitWrite();
      lab.execute(second, "select pg_switch_wal()");
    }

    startWithArchive(absent, first, second);

    lab.await(
        "the standby is shown as diverged",
        () ->
            lab.leader().view().nodes().stream()
                .anyMatch(it ->
                    it.name().equals(absent.name())
                        && it.state() == NodeState.DISCONNECTED
                        && it.detail().contains("diverged from the primary on timeline 1")));
    lab.awaitEvent(
        "node.rejoin_needed", it -> it.reason().startsWith(absent.name() + " must be rebuilt"));
    awaitProtectionWithout(lab, absent);
    lab.awaitWrite();
    second.server().killHost();
    LabNode third = lab.awaitFailoverFrom(second);
    assertThat(third).isNotEqualTo(absent);
    assertThat(lab.writer.lostRows(third)).isEmpty();
  }

  static void awaitProtectionWithout(FaultLab lab, LabNode node) {
    String sql =
        "select (quorum_settled and quorum_primary = primary_node and cardinality(quorum_standbys) = ?::int and not ? = any(quorum_standbys))::text from cluster";
    long count = lab.runningStandbys().stream().filter(it -> !it.equals(node)).count();
    lab.await(
        "the other standbys are synchronous",
        () -> "true".equals(lab.controlDatabase.queryText(sql, count, node.name())));
  }

  private void writeAbandonedWal(LabNode formerPrimary) {
    formerPrimary.clientProxy().fault(LinkFault.CUT);
    lab.setInstanceLinkFault(formerPrimary, LinkFault.CUT);
    formerPrimary.server().start();
    for (int i = 0; i < 4; i++) {
      lab.execute(
          formerPrimary,
          "select pg_logical_emit_message(false, 'test', '')",
          "select pg_switch_wal()");
    }
    formerPrimary.server().killHost();
  }

  /** The archive has the old timeline's segments, and only the history file of the new one. */
  private void startWithArchive(LabNode standby, LabNode formerPrimary, LabNode primary)
      throws IOException {
    LabNode follower = lab.runningStandbys().getFirst();
    String settings =
        """
        restore_command = 'case %%f in *.history) cp %s/pg_wal/%%f %%p;; *) cp %s/pg_wal/%%f %%p;; esac'
        primary_conninfo = %s
        """
            .formatted(
                primary.server().dataDirectory(),
                formerPrimary.server().dataDirectory(),
                FaultLab.queryText(
                        follower, "select quote_literal(current_setting('primary_conninfo'))")
                    .replace(follower.name(), standby.name()));
    Files.writeString(
        standby.server().dataDirectory().resolve("postgresql.auto.conf"),
        settings,
        StandardOpenOption.APPEND);
    standby.server().start();
  }
}
