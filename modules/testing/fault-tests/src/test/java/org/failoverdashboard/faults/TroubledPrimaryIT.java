package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.StalledDisk;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scenarios 14 and 15: a primary that lives and cannot be used, or cannot write. */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class TroubledPrimaryIT extends DedicatedLab {
  private static final String TERMINATE_INSTANCE_SESSIONS_SQL =
      "select pg_terminate_backend(pid) from pg_stat_activity"
          + " where application_name = 'failover-dashboard'";

  @Test
  @Tag("core")
  void scenario14_noFailoverWhenConnectionsAreExhausted() throws SQLException {
    LabNode primary = lab.primary();
    List<Connection> connections = new ArrayList<>();
    try {
      connections.add(primary.server().connect("postgres"));
      Eventually.holds(
          "every instance is refused a connection",
          () -> {
            exhaustConnections(primary, connections);
            Sql.execute(connections.getFirst(), TERMINATE_INSTANCE_SESSIONS_SQL);
            exhaustConnections(primary, connections);
            return areAllInstancesRejected(lab, "no free connection slots");
          });
      lab.assertNoFailoverFor(Duration.ofSeconds(2));
    } finally {
      for (Connection connection : connections) {
        connection.close();
      }
    }
    lab.assertPrimary(primary);
  }

  private static void exhaustConnections(LabNode primary, List<Connection> connections) {
    try {
      while (true) {
        connections.add(primary.server().connect("postgres"));
      }
    } catch (SQLException limitReached) {
      assertThat(limitReached.getSQLState()).isEqualTo("53300");
    }
  }

  @Test
  void scenario14_noFailoverWhenPasswordIsRejected() {
    LabNode primary = lab.primary();
    try {
      lab.execute(
          primary, "alter role failover password 'another'", TERMINATE_INSTANCE_SESSIONS_SQL);

      lab.await(
          "every instance is rejected",
          () -> areAllInstancesRejected(lab, "rejects the monitoring role's login"));
      lab.assertNoFailoverFor(Duration.ofSeconds(2));
    } finally {
      lab.execute(
          primary, "alter role failover password '" + lab.cluster.dashboardRole().password() + "'");
    }
    lab.assertPrimary(primary);
  }

  @Test
  void scenario14_noFailoverDuringCrashRecovery() {
    LabNode primary = lab.primary();
    // Enough WAL for its recovery to be caught in the act.
    lab.execute(
        primary,
        "set synchronous_commit = local",
        "create table if not exists much (n bigint)",
        "insert into much select generate_series(1, 600000)");

    ProcessHandle recoveryProcess = forceCrashRecovery(lab, primary);

    lab.await("every instance is rejected", () -> areAllInstancesRejected(lab, "crash recovery"));
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    Signal.CONT.sendTo(recoveryProcess);
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  /** One process of the server is killed, so that all of it recovers; the recovery is stopped. */
  private static ProcessHandle forceCrashRecovery(FaultLab lab, LabNode primary) {
    // A client's backend could exit by itself before it is killed.
    long backendPid =
        Long.parseLong(
            FaultLab.queryText(
                primary,
                "select pid::text from pg_stat_activity where backend_type = 'background writer'"));
    long postmasterPid = primary.server().pid().orElseThrow();
    ProcessHandle.of(backendPid).orElseThrow().destroyForcibly();
    long limit = lab.time.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (lab.time.nanoTime() - limit < 0) {
      List<ProcessHandle> startupProcesses =
          ProcessHandle.of(postmasterPid)
              .orElseThrow()
              .children()
              .filter(TroubledPrimaryIT::isStartupProcess)
              .toList();
      if (!startupProcesses.isEmpty()) {
        Signal.STOP.sendTo(startupProcesses.getFirst());
        return startupProcesses.getFirst();
      }
    }
    throw new AssertionError("the recovery was not seen");
  }

  private static boolean isStartupProcess(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
          .contains(": startup");
    } catch (IOException processExited) {
      return false;
    }
  }

  private static boolean areAllInstancesRejected(FaultLab lab, String reason) {
    return lab.instances().stream()
        .map(InProcessInstance::diagnosis)
        .allMatch(it -> it.kind() == Kind.PRIMARY_REJECTING && it.evidence().contains(reason));
  }

  @Test
  void scenario15_onlyReportsStalledDiskUnderAlertPolicy() {
    LabNode primary = lab.primary();
    lab.policy(Policies.withShortDelays("on_writes_stalled", "alert"));
    try (StalledDisk _ = StalledDisk.under(primary, lab.time)) {
      lab.awaitDiagnosis(Kind.WRITES_STALLED);
      lab.assertNoFailoverFor(Duration.ofSeconds(3));
      assertThat(lab.emittedEvents("cluster.writes_stalled")).isNotEmpty();
    }
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  @Test
  void scenario15_failsOverStalledDiskWithoutLossWhenPolicyAllows() {
    LabNode oldPrimary = lab.primary();
    lab.policy(Policies.withShortDelays("on_writes_stalled", "fail_over"));
    try (StalledDisk _ = StalledDisk.under(oldPrimary, lab.time)) {
      LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
      lab.awaitWrite();
      lab.assertPrimary(newPrimary);
      oldPrimary.server().killHost();
    }
  }

  /** PostgreSQL ends when it cannot write WAL; every write fails as on a full disk. */
  @Test
  @Tag("core")
  void scenario15_failsOverWithoutLossWhenWalWritesFail() throws IOException, InterruptedException {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();
    ProcessHandle postmaster =
        ProcessHandle.of(oldPrimary.server().pid().orElseThrow()).orElseThrow();
    List<ProcessHandle> processes =
        Stream.concat(Stream.of(postmaster), postmaster.descendants()).toList();

    for (ProcessHandle process : processes) {
      new ProcessBuilder("prlimit", "--fsize=1", "--pid", Long.toString(process.pid()))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    }

    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
    oldPrimary.server().killHost();
  }
}
