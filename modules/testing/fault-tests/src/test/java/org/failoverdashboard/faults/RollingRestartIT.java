package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.NodeVersion.PendingSetting;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts three real servers under load. After each test, the lab checks for lost rows and split
 * brain.
 */
@Timeout(300)
@Tag("switchover")
@Tag("fault")
class RollingRestartIT extends DedicatedLab {
  private static final String CLUSTER = FaultLab.CLUSTER;
  private static final Actor USER = Actor.user("admin");
  private static final JobRequest RESTART_ALL = request(false, false, false);
  private static final String RESTART_COMMAND = "lab restart";
  private static final String WAIT_COMMAND = "while [ -e hold ]; do sleep 0.1; done; ";

  @TempDir private static Path scriptDirectory;

  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .instances("one", "two")
        .enableRejoin()
        .hooks(
            Map.of(
                "FAILOVER_RESTART_COMMAND",
                "/bin/bash " + scriptDirectory.resolve("restart") + " {node}"));
  }

  @BeforeEach
  void prepareHosts() throws IOException {
    lab.rejoinTarget().open();
    Files.writeString(scriptDirectory.resolve("calls"), "");
    Files.writeString(scriptDirectory.resolve("hold"), "");
    writeRestartScript(RESTART_COMMAND);
    lab.await(
        "a restart can start", () -> service().plan(CLUSTER, RESTART_ALL).blockers().isEmpty());
  }

  @Test
  @Tag("smoke")
  void appliesSettingsEverywhereWithoutClientErrors() throws Exception {
    LabNode originalPrimary = lab.primary();
    setEverywhere("shared_buffers = '24MB'");
    setEverywhere("max_connections = 150");
    assertThat(service().versions(CLUSTER))
        .hasSize(3)
        .allSatisfy(node -> {
          assertThat(node.version()).matches("\\d+\\.\\d+");
          assertThat(node.pendingRestart())
              .map(PendingSetting::newValue)
              .containsExactly("150", "24MB");
        });

    MaintenanceJob job = runBehindPooler(request(true, false, false));

    assertThat(job.steps())
        .map(JobStep::action)
        .containsExactly(
            StepAction.RESTART,
            StepAction.RESTART,
            StepAction.SWITCHOVER,
            StepAction.RESTART,
            StepAction.SWITCHOVER);
    assertThat(calls()).hasSize(3).doesNotHaveDuplicates().endsWith(originalPrimary.name());
    assertEverywhere("shared_buffers", "24MB");
    assertEverywhere("max_connections", "150");
    lab.assertPrimary(originalPrimary);
    assertThat(lab.emittedEvents("incident.confirmed")).isEmpty();
    assertThat(service().plan(CLUSTER, request(false, true, false)).steps()).isEmpty();
  }

  @Test
  void failedCommandLeavesClusterWritableAndCanBeResumed() throws Exception {
    writeRestartScript("lab stop >/dev/null; echo no such package; exit 7");
    UUID id = service().start(CLUSTER, RESTART_ALL, USER, "key", null).id();
    assertThat(service().start(CLUSTER, RESTART_ALL, USER, "key", null).id()).isEqualTo(id);

    MaintenanceJob failedJob = awaitEnd(id, JobState.FAILED);
    assertThat(failedJob.detail()).contains("exited with code 7: no such package");
    assertThat(calls()).hasSize(1);
    lab.awaitWrite();
    JobRequest rebuildRequest = JobRequest.rebuild(failedJob.steps().get(1).node(), "test");
    lab.await(
        "the last standby is protected",
        () ->
            service()
                .plan(CLUSTER, rebuildRequest)
                .blockers()
                .toString()
                .contains("would block commits"));

    writeRestartScript(WAIT_COMMAND + RESTART_COMMAND);
    service().resume(CLUSTER, id, USER, "fixed");
    lab.await("the command runs again", () -> calls().size() == 2);
    assertThatThrownBy(() -> start(RESTART_ALL)).hasMessageContaining("Another restart");
    assertThatThrownBy(() -> lab.leader().instance().submit(Operation.Kind.SWITCHOVER, null))
        .hasMessageContaining("rolling restart");
    service().cancel(CLUSTER, id, USER, "enough");
    Files.delete(scriptDirectory.resolve("hold"));

    awaitEnd(id, JobState.CANCELED);
    assertThat(calls()).hasSize(2).containsOnly(failedJob.steps().getFirst().node());
    assertThat(lab.runningStandbys()).hasSize(2);
  }

  @Test
  void rejectsBrokenConfigurationAndCommandThatDoesNotRestartServer() throws Exception {
    Path file = lab.standbys().getLast().server().dataDirectory().resolve("postgresql.auto.conf");
    String validConfig = Files.readString(file);
    Files.writeString(file, validConfig + "shared_buffers = 'plenty'\n");
    assertThatThrownBy(() -> start(RESTART_ALL)).hasMessageContaining("postgresql.auto.conf, line");
    Files.writeString(file, validConfig);

    writeRestartScript("true");
    assertThat(awaitEnd(start(RESTART_ALL), JobState.FAILED).detail())
        .contains("was not restarted");
  }

  @Test
  void nextLeaderContinuesWithoutRepeatingTheRestartCommand() throws Exception {
    lab.standbys()
        .forEach(node -> lab.execute(node, "alter system set max_files_per_process = 900"));
    writeRestartScript(WAIT_COMMAND + RESTART_COMMAND);
    UUID id = start(request(false, true, false));
    lab.await("the command runs", () -> calls().size() == 1);

    lab.leader().instance().setLeadershipDisabled(true);
    lab.controlDatabase.expireLease();
    lab.await(
        "the next leader waits",
        () -> service().job(CLUSTER, id).detail().contains("previous leader"));
    Files.delete(scriptDirectory.resolve("hold"));

    awaitEnd(id, JobState.COMPLETED);
    assertThat(calls()).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void primaryFailureIsHandledWhileRestartCommandHangs() throws Exception {
    LabNode oldPrimary = lab.primary();
    writeRestartScript(WAIT_COMMAND + "exit 1");
    UUID id = start(RESTART_ALL);
    lab.await("the command runs", () -> calls().size() == 1);

    oldPrimary.server().killHost();
    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    Files.delete(scriptDirectory.resolve("hold"));
    awaitEnd(id, JobState.FAILED);

    writeRestartScript(RESTART_COMMAND);
    lab.await(
        "the former primary has rejoined",
        () -> service().plan(CLUSTER, RESTART_ALL).blockers().isEmpty());
    service().resume(CLUSTER, id, USER, "healthy again");
    awaitEnd(id, JobState.COMPLETED);
    assertThat(Set.copyOf(calls())).hasSize(3);
  }

  @Test
  void restartsPrimaryFirstWhenLoweringMaxLocksSetting() throws Exception {
    long term = lab.term();
    setEverywhere("max_locks_per_transaction = 32");
    assertThatThrownBy(() -> start(RESTART_ALL))
        .hasMessageContaining("restart the primary in place");

    runBehindPooler(request(false, true, true));

    assertThat(calls()).hasSize(3).startsWith(lab.primary().name());
    assertEverywhere("max_locks_per_transaction", "32");
    lab.assertTerm(term);
  }

  @Test
  void failedRestartInPlaceEndsInAFailover() throws Exception {
    LabNode oldPrimary = lab.primary();
    lab.execute(oldPrimary, "alter system set max_files_per_process = 800");
    writeRestartScript("lab stop; exit 1");

    awaitEnd(start(request(false, true, true)), JobState.FAILED);

    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
  }

  @Test
  void invalidHbaLineBlocksTheRestart() throws IOException {
    Path file = Path.of(FaultLab.queryText(lab.primary(), "show hba_file"));
    String validHba = Files.readString(file);
    try {
      Files.writeString(file, validHba + "\nhostssl app app 192.0.2.1/32 trust\n");
      assertThat(service().plan(CLUSTER, RESTART_ALL).blockers()).isEmpty();
      Files.writeString(file, validHba + "\nhost app app app.test/32 trust\n");
      assertThat(service().plan(CLUSTER, RESTART_ALL).blockers())
          .singleElement()
          .asString()
          .contains("pg_hba.conf", "app.test/32");
    } finally {
      Files.writeString(file, validHba);
    }
  }

  @Test
  void standbyRebuildWorksOnPausedClusterAndRestoresItsSlot() {
    LabNode standby = lab.standbys().getFirst();
    lab.setClusterPaused(true);
    lab.execute(lab.primary(), "select pg_create_physical_replication_slot('lost', true)");
    lab.controlDatabase.execute(
        "insert into node_slot (node_id, slot_name) select id, 'lost' from node where name = ?",
        standby.name());
    try {
      awaitEnd(start(JobRequest.rebuild(standby.name(), "test")), JobState.COMPLETED);
      assertThat(FaultLab.queryText(standby, "show primary_slot_name")).isEqualTo("lost");
    } finally {
      lab.execute(standby, "alter system reset primary_slot_name", "select pg_reload_conf()");
      lab.controlDatabase.execute("delete from node_slot");
      lab.setClusterPaused(false);
    }
  }

  /** Writes on one connection throughout the job. Any client error fails the test. */
  private MaintenanceJob runBehindPooler(JobRequest request) throws Exception {
    try (LabPgBouncer pooler =
            new LabPgBouncer(lab.directory, lab.cluster, LabNode::replicationAddress);
        Connection client = pooler.connect()) {
      lab.declareRouting(Map.of("poolers", List.of(pooler.form(true))));
      Sql.execute(client, "drop table if exists pooled", "create table pooled ()");
      UUID id = start(request);
      int acknowledgedRows = 0;
      MaintenanceJobService service = service();
      while (service.job(CLUSTER, id).endedAt() == null) {
        acknowledgedRows += Sql.update(client, "insert into pooled select from pg_sleep(0.02)");
      }
      int storedRows = Sql.one(client, "select count(*) from pooled", row -> row.getInt(1));
      assertThat(storedRows).isPositive().isEqualTo(acknowledgedRows);
      return awaitEnd(id, JobState.COMPLETED);
    } finally {
      lab.declareRouting(Map.of());
    }
  }

  private UUID start(JobRequest request) {
    return service().start(CLUSTER, request, USER, null, null).id();
  }

  private MaintenanceJob awaitEnd(UUID id, JobState expected) {
    MaintenanceJobService service = service();
    lab.await("the job has ended", () -> service.job(CLUSTER, id).endedAt() != null);
    MaintenanceJob job = service.job(CLUSTER, id);
    assertThat(job.state()).as(() -> job + "\n" + lab.describeState()).isEqualTo(expected);
    assertThat(lab.controlDatabase.queryTexts("select name from node where maintenance")).isEmpty();
    return job;
  }

  private void setEverywhere(String setting) {
    lab.cluster.nodes().forEach(node -> lab.execute(node, "alter system set " + setting));
  }

  private void assertEverywhere(String setting, String value) {
    assertThat(lab.cluster.nodes())
        .map(node -> FaultLab.queryText(node, "show " + setting))
        .containsOnly(value);
  }

  private void writeRestartScript(String body) throws IOException {
    Files.writeString(
        scriptDirectory.resolve("restart"),
        "cd %s; node=$1; lab() { bash %s/rejoin.sh %s $node - $1; }; echo $node >>calls; %s%n"
            .formatted(scriptDirectory, lab.directory, CLUSTER, body));
  }

  private static List<String> calls() {
    try {
      return Files.readAllLines(scriptDirectory.resolve("calls"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MaintenanceJobService service() {
    return lab.leader().instance().maintenanceJobs();
  }

  private static JobRequest request(boolean switchBack, boolean pendingOnly, boolean inPlace) {
    return JobRequest.restart("test", null, switchBack, pendingOnly, inPlace, List.of(), false);
  }
}
