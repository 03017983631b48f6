package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restarts a real primary, with its own data or an old snapshot, while it cannot be probed. */
@Tag("monitoring")
class RestartedPrimaryIT {
  @TempDir private Path directory;
  @AutoClose private MonitoredLab monitored;
  private PostgresServer primary;

  @BeforeEach
  void start() {
    monitored = new MonitoredLab(directory, true);
    primary = monitored.primary().server();
    monitored.execute(monitored.primary(), "create table orders (n int)");
    awaitReplication();
  }

  @ParameterizedTest
  @EnumSource(names = {"FAST", "IMMEDIATE"})
  void oldSnapshotIsRejectedAtItsFirstProbe(StopMode snapshotMode) throws Exception {
    restoreSnapshotAndWritePastStandbys(snapshotMode);
    monitored.resetAndMarkTime();

    monitored.primary().clientProxy().heal();

    assertRejected("it started with WAL up to");
    assertThat(monitored.diagnoses())
        .doesNotContain(Kind.HEALTHY, Kind.DEGRADED, Kind.COMMITS_STALLED);
  }

  @Test
  void newInstanceRejectsAnOldSnapshotWithOnlyOneStandbyLeft() throws Exception {
    restoreSnapshotAndWritePastStandbys(StopMode.IMMEDIATE);
    monitored.lab.nodes().getLast().server().stop(StopMode.IMMEDIATE);
    monitored.replaceInstance();

    monitored.primary().clientProxy().heal();

    assertRejected("cannot replay its WAL");
  }

  @Test
  void replayRevealsAnOldSnapshotThatWasRestartedAgain() throws Exception {
    restoreSnapshotAndWritePastStandbys(StopMode.IMMEDIATE);
    primary.restart();

    monitored.primary().clientProxy().heal();

    assertRejected("cannot replay its WAL");
    monitored.replaceInstance();
    assertRejected("cannot replay its WAL");
  }

  @Test
  void pointInTimeRestoreIsRejectedAfterItsRecovery() throws Exception {
    restoreSnapshot(StopMode.FAST);

    recoverAndPromote(5_000);

    assertRejected("it started with WAL up to");
    assertThat(monitored.diagnoses())
        .doesNotContain(Kind.HEALTHY, Kind.DEGRADED, Kind.COMMITS_STALLED);
    monitored.inventory.pause();
    monitored.replaceInstance();
    monitored.await(view -> view.diagnosis().evidence().contains("was upgraded or restored"));
  }

  @Test
  void primaryThatRecoversAllItsWalIsAccepted() throws Exception {
    insert(100);
    awaitReplication();
    stopUnobserved(StopMode.IMMEDIATE);

    recoverAndPromote(100);

    awaitReplication();
    assertThat(monitored.view().primaryLacksData()).isFalse();
  }

  /** As with {@code recovery_target_action = pause}, the server is first probed in recovery. */
  private void recoverAndPromote(int rows) throws Exception {
    Files.createFile(primary.dataDirectory().resolve("standby.signal"));
    primary.start();
    monitored.primary().clientProxy().heal();
    monitored.await(_ ->
        observations()
            .primary()
            .orElseThrow()
            .current()
            .filter(ServerState::inRecovery)
            .isPresent());
    monitored.resetAndMarkTime();
    monitored.execute(monitored.primary(), "select pg_promote()");
    insert(rows);
    monitored.await(_ ->
        observations().primary().orElseThrow().current().filter(ServerState::inRecovery).isEmpty());
  }

  @ParameterizedTest
  @EnumSource(names = {"FAST", "IMMEDIATE"})
  void ordinaryRestartsAreNeverRejected(StopMode mode) {
    monitored.resetAndMarkTime();
    for (int rows : List.of(0, 5_000)) {
      restartAndAwaitVerification(mode, rows);
      awaitReplication();
    }
    LabNode delayed = monitored.lab.nodes().getLast();
    monitored.execute(monitored.standby(), "select pg_wal_replay_pause()");
    monitored.execute(
        delayed, "alter system set recovery_min_apply_delay = '1h'", "select pg_reload_conf()");
    restartAndAwaitVerification(mode, 5_000);
    monitored.standby().server().stop(StopMode.FAST);
    delayed.server().stop(StopMode.FAST);
    restartAndAwaitVerification(mode, 5_000);

    assertThat(monitored.diagnoses()).doesNotContain(Kind.NO_PRIMARY);
  }

  private void restartAndAwaitVerification(StopMode mode, int rows) {
    insert(rows);
    stopUnobserved(mode);
    primary.start();
    insert(rows);
    long startNanos = monitored.time.nanoTime();
    monitored.primary().clientProxy().heal();
    monitored.await(_ ->
        observations().primary().orElseThrow().respondedSince(startNanos)
            && observations().verification() == null);
  }

  private void restoreSnapshotAndWritePastStandbys(StopMode snapshotMode) throws Exception {
    restoreSnapshot(snapshotMode);
    primary.start();
    insert(5_000);
  }

  private void restoreSnapshot(StopMode snapshotMode) throws Exception {
    Path data = primary.dataDirectory();
    Path snapshot = data.resolveSibling("snapshot");
    // WAL is sent in chunks from the segment's start. A short rest would pass for a partial record.
    monitored.execute(monitored.primary(), "select pg_switch_wal()");
    primary.stop(snapshotMode);
    assertThat(
            new ProcessBuilder("cp", "-a", data.toString(), snapshot.toString()).start().waitFor())
        .isZero();
    primary.start();
    insert(100);
    awaitReplication();

    stopUnobserved(StopMode.IMMEDIATE);
    Files.move(data, data.resolveSibling("lost"));
    Files.move(snapshot, data);
  }

  private void stopUnobserved(StopMode mode) {
    primary.stop(mode);
    monitored.primary().clientProxy().fault(LinkFault.CUT);
  }

  private void assertRejected(String evidence) {
    monitored.await(view -> view.diagnosis().kind() == Kind.NO_PRIMARY);
    assertThat(monitored.view().primaryLacksData()).isTrue();
    assertThat(monitored.view().diagnosis().evidence())
        .contains(evidence, "choose which data to keep");
    assertThat(SqlClient.on(monitored.standby()).number("select count(*) from orders"))
        .isEqualTo(100);
  }

  private void insert(int rows) {
    monitored.execute(
        monitored.primary(),
        "set synchronous_commit = local",
        "insert into orders select generate_series(1, " + rows + ")");
  }

  private void awaitReplication() {
    Lsn end =
        Lsn.parse(SqlClient.on(monitored.primary()).text("select pg_current_wal_flush_lsn()"));
    monitored.await(view ->
        view.diagnosis().kind() == Kind.HEALTHY
            && observations().others().stream()
                .allMatch(standby -> observations().confirmedBy(standby).compareTo(end) >= 0));
  }

  private ClusterObservations observations() {
    return monitored.monitorRegistry.cluster(monitored.view().id()).orElseThrow().observations();
  }
}
