package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.StalledDisk;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the detection of stalled writes on a real primary that still responds. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("monitoring")
@Tag("fault")
class StalledWritesIT {
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
  private static final Duration STALL_LIMIT = Duration.ofSeconds(1);

  @AutoClose private MonitoredLab monitored;

  @BeforeAll
  void start(@TempDir Path directory) {
    monitored = new MonitoredLab(directory, true, PROBE_INTERVAL, STALL_LIMIT);
  }

  @BeforeEach
  void heal() {
    monitored.heal();
  }

  @Test
  void unresponsiveStandbysCauseCommitStall() {
    long faultAt = monitored.resetAndMarkTime();
    monitored.primary().replicationProxy().fault(LinkFault.SILENT);

    Duration detectionTime = monitored.awaitDiagnosis(Kind.COMMITS_STALLED, faultAt);
    System.out.println("standbys silent -> COMMITS_STALLED: " + detectionTime.toMillis() + " ms");
    monitored.pause(Duration.ofSeconds(5));

    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.WRITES_STALLED);
    assertThat(monitored.view().diagnosis().evidence())
        .contains("waiting for 1 of orders-eu, orders-us, orders-ap");
    assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.PRIMARY);
    assertThat(countProbeSessions()).as("sessions of the write probe").isLessThanOrEqualTo(1);
  }

  @Test
  void disconnectedStandbysCauseCommitStall() {
    long cutAt = monitored.resetAndMarkTime();
    monitored.primary().replicationProxy().fault(LinkFault.CUT);

    monitored.awaitDiagnosis(Kind.COMMITS_STALLED, cutAt);
    monitored.pause(Duration.ofSeconds(3));

    assertThat(monitored.view().diagnosis().kind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(monitored.view().diagnosis().evidence())
        .contains("synchronous standbys connected: none");
    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.WRITES_STALLED);
  }

  @Test
  void hungDiskCausesWriteStall() {
    monitored.await(_ -> countProbeSessions() == 1);
    long faultAt = monitored.resetAndMarkTime();
    try (StalledDisk _ = StalledDisk.under(monitored.primary(), monitored.time)) {
      Duration detectionTime = monitored.awaitDiagnosis(Kind.WRITES_STALLED, faultAt);
      System.out.println("disk wedged -> WRITES_STALLED: " + detectionTime.toMillis() + " ms");
      monitored.pause(Duration.ofSeconds(4));

      assertThat(monitored.view().diagnosis().kind()).isEqualTo(Kind.WRITES_STALLED);
      assertThat(monitored.view().diagnosis().evidence()).contains("waiting for LWLock/WALWrite");
      assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.PRIMARY);
      assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.COMMITS_STALLED);
      assertThat(countProbeSessions()).as("sessions of the write probe").isEqualTo(1);
    }
    monitored.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
  }

  /** Only the data disk is full; WAL may be on another disk. */
  @Test
  void fullDiskCausesWriteStallUntilSpaceIsFreed() throws IOException {
    Path files = monitored.primary().server().dataDirectory().resolve("base/pgsql_tmp");
    Files.createDirectories(files);
    // PostgreSQL opens them by these names, whichever of the next processes the probe's will be.
    long last = queryNumber("select pg_backend_pid()");
    List<Path> blockedFiles =
        LongStream.rangeClosed(last + 1, last + 2_000)
            .boxed()
            .flatMap(pid -> IntStream.range(0, 8).mapToObj(n -> "pgsql_tmp" + pid + "." + n))
            .map(files::resolve)
            .toList();
    for (Path file : blockedFiles) {
      Files.createSymbolicLink(file, Path.of("/dev/full"));
    }
    monitored.restartMonitoring();
    awaitEvidence("is out of disk space: No space left on device");
    assertThat(monitored.view().diagnosis().kind()).isEqualTo(Kind.WRITES_STALLED);

    for (Path file : blockedFiles) {
      Files.deleteIfExists(file);
    }
    monitored.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
    assertThat(files).isEmptyDirectory();
  }

  private void awaitEvidence(String text) {
    monitored.await(view -> view.diagnosis().evidence().contains(text));
  }

  /** The least of several, since the server writes WAL of its own now and then. */
  @Test
  void writeProbesUseLittleWalAndSkipStandbys() {
    monitored.await(_ -> countProbeSessions() == 1);
    long minWalBytes = LongStream.range(0, 8).map(_ -> measureWalPerSecond()).min().orElseThrow();

    System.out.println("two tries of a write: " + minWalBytes + " bytes of WAL");
    assertThat(minWalBytes).isBetween(1L, 800L);
    for (LabNode standby : monitored.lab.nodes().subList(1, 3)) {
      assertThat(SqlClient.on(standby).number(PROBE_SESSIONS_SQL.formatted("count(*)"))).isZero();
    }
  }

  private long measureWalPerSecond() {
    long before = queryNumber(WAL_POSITION_SQL);
    monitored.pause(PROBE_INTERVAL.multipliedBy(2));
    return queryNumber(WAL_POSITION_SQL) - before;
  }

  private static final String WAL_POSITION_SQL = "select pg_current_wal_lsn() - '0/0'";

  private static final String PROBE_SESSIONS_SQL =
      "select %s from pg_stat_activity where pid <> pg_backend_pid()"
          + " and query ~ '(emit_message|generate_series).*failover-dashboard'";

  private long countProbeSessions() {
    return queryNumber(PROBE_SESSIONS_SQL.formatted("count(*)"));
  }

  private long queryNumber(String query) {
    return SqlClient.on(monitored.primary()).number(query);
  }
}
