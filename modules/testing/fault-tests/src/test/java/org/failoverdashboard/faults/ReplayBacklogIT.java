package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The primary fails while its synchronous standbys have received more WAL than they have replayed.
 */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class ReplayBacklogIT extends DedicatedLab {
  private static final String WAITING_SNAPSHOTS_SQL =
      """
      select count(*) from pg_stat_activity
      where application_name like 'failover-dashboard%' and backend_xmin is not null
        and wait_event = 'PgSleep' and pg_is_in_recovery()
      """;

  /**
   * While the file "slow" exists, the replay of each segment takes half a second on any machine.
   */
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .instances("one")
        .parameters(
            Map.of("restore_command", "test -e slow && test -e pg_wal/%f && sleep 0.5; false"));
  }

  @AfterEach
  void endSlowReplay() throws IOException {
    for (LabNode node : lab.cluster.nodes()) {
      Files.deleteIfExists(node.server().dataDirectory().resolve("slow"));
    }
  }

  @Test
  void promotesOneStandbyAfterLongReplayWithoutFailedStep() throws IOException {
    LabNode formerPrimary = lab.primary();
    List<LabNode> standbys = lab.standbys();

    killPrimaryWithBacklog(standbys, 45);
    LabNode promoted = lab.awaitFailoverFrom(formerPrimary);

    assertThat(lab.emittedEvents("failover.step_failed")).isEmpty();
    lab.awaitWrite();
    assertThat(standbys).filteredOn(LabNode::isPrimary).containsExactly(promoted);
    assertThat(lab.emittedEvents("failover.replay_awaited"))
        .anyMatch(it -> it.reason().matches(".* MB of WAL left to replay, which takes about .*"));
    assertThat(lab.emittedEvents("incident.promoted"))
        .singleElement()
        .matches(it -> it.payload().contains("no acknowledged commit is lost"));
  }

  @Test
  void noStatementWaitsOnStandbyWithSnapshot() throws IOException {
    LabNode formerPrimary = lab.primary();
    List<LabNode> standbys = lab.standbys();
    Set<String> counts = new HashSet<>();

    killPrimaryWithBacklog(standbys, 6);
    lab.await(
        "a new primary",
        () -> {
          standbys.forEach(node -> counts.add(FaultLab.queryText(node, WAITING_SNAPSHOTS_SQL)));
          return !lab.primary().equals(formerPrimary);
        });

    assertThat(counts).containsExactly("0");
  }

  private void killPrimaryWithBacklog(List<LabNode> standbys, int megabytes) throws IOException {
    LabNode primary = lab.primary();
    lab.setClusterPaused(true);
    for (LabNode standby : standbys) {
      lab.execute(standby, "select pg_wal_replay_pause()");
      Files.createFile(standby.server().dataDirectory().resolve("slow"));
    }
    lab.execute(
        primary,
        "select count(pg_logical_emit_message(true, 'test', repeat('x', 8192))) from generate_series(1, %d)"
            .formatted(megabytes * 128));
    String received =
        "select (pg_last_wal_receive_lsn() >= '%s')::text"
            .formatted(FaultLab.queryText(primary, "select pg_current_wal_flush_lsn()"));
    lab.await(
        "the WAL has arrived",
        () -> standbys.stream().allMatch(it -> FaultLab.queryText(it, received).equals("true")));
    primary.server().killHost();
    standbys.forEach(it -> lab.execute(it, "select pg_wal_replay_resume()"));
    lab.setClusterPaused(false);
  }
}
