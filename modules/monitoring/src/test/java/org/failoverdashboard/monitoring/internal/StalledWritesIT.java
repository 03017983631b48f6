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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the detection of stalled writes on a real primary that still responds. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("fault")
class StalledWritesIT {
  private static final Duration EVERY = Duration.ofMillis(500);
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private MonitoredLab watched;

  @BeforeAll
  void start(@TempDir Path directory) {
    watched = new MonitoredLab(directory, true, EVERY, LIMIT);
  }

  @BeforeEach
  void heal() {
    watched.heal();
  }

  @AfterAll
  void stop() {
    watched.close();
  }

  @Test
  void unresponsiveStandbysCauseCommitStall() {
    long silent = watched.now();
    watched.primary().replicationProxy().fault(LinkFault.SILENT);

    Duration known = watched.awaitDiagnosis(Kind.COMMITS_STALLED, silent);
    System.out.println("standbys silent -> COMMITS_STALLED: " + known.toMillis() + " ms");
    watched.pause(Duration.ofSeconds(5));

    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.WRITES_STALLED);
    assertThat(watched.view().diagnosis().evidence())
        .contains("waiting for 1 of orders-eu, orders-us, orders-ap");
    assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.PRIMARY);
    assertThat(sessionsOfProbe()).as("sessions of the write probe").isLessThanOrEqualTo(1);
  }

  @Test
  void disconnectedStandbysCauseCommitStall() {
    long cut = watched.now();
    watched.primary().replicationProxy().fault(LinkFault.CUT);

    watched.awaitDiagnosis(Kind.COMMITS_STALLED, cut);
    watched.pause(Duration.ofSeconds(3));

    assertThat(watched.view().diagnosis().kind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(watched.view().diagnosis().evidence())
        .contains("synchronous standbys connected: none");
    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.WRITES_STALLED);
  }

  @Test
  void hungDiskCausesWriteStall() {
    watched.await(_ -> sessionsOfProbe() == 1);
    long wedged = watched.now();
    try (StalledDisk _ = StalledDisk.under(watched.primary(), watched.time)) {
      Duration known = watched.awaitDiagnosis(Kind.WRITES_STALLED, wedged);
      System.out.println("disk wedged -> WRITES_STALLED: " + known.toMillis() + " ms");
      watched.pause(Duration.ofSeconds(4));

      assertThat(watched.view().diagnosis().kind()).isEqualTo(Kind.WRITES_STALLED);
      assertThat(watched.view().diagnosis().evidence()).contains("waiting for LWLock/WALWrite");
      assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.PRIMARY);
      assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.COMMITS_STALLED);
      assertThat(sessionsOfProbe()).as("sessions of the write probe").isEqualTo(1);
    }
    watched.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
  }

  /** Only the data disk is full; WAL may be on another disk. */
  @Test
  void fullDiskCausesWriteStallUntilSpaceIsFreed() throws IOException {
    Path files = watched.primary().server().dataDirectory().resolve("base/pgsql_tmp");
    Files.createDirectories(files);
    // PostgreSQL opens them by these names, whichever of the next processes the probe's will be.
    long last = number("select pg_backend_pid()");
    List<Path> full =
        LongStream.rangeClosed(last + 1, last + 2_000)
            .boxed()
            .flatMap(pid -> IntStream.range(0, 8).mapToObj(n -> "pgsql_tmp" + pid + "." + n))
            .map(files::resolve)
            .toList();
    for (Path file : full) {
      Files.createSymbolicLink(file, Path.of("/dev/full"));
    }
    watched.restartMonitoring();
    awaitEvidence("is out of disk space: No space left on device");
    assertThat(watched.view().diagnosis().kind()).isEqualTo(Kind.WRITES_STALLED);

    for (Path file : full) {
      Files.deleteIfExists(file);
    }
    watched.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
    assertThat(files).isEmptyDirectory();
  }

  private void awaitEvidence(String words) {
    watched.await(view -> view.diagnosis().evidence().contains(words));
  }

  /** The least of several, since the server writes WAL of its own now and then. */
  @Test
  void testWritesUseLittleWalAndSkipStandbys() {
    watched.await(_ -> sessionsOfProbe() == 1);
    long least = LongStream.range(0, 8).map(_ -> walOfOneSecond()).min().orElseThrow();

    System.out.println("two tries of a write: " + least + " bytes of WAL");
    assertThat(least).isBetween(1L, 800L);
    for (LabNode standby : watched.lab.nodes().subList(1, 3)) {
      assertThat(SqlClient.on(standby).number(PROBE.formatted("count(*)"))).isZero();
    }
  }

  private long walOfOneSecond() {
    long before = number(POSITION);
    watched.pause(EVERY.multipliedBy(2));
    return number(POSITION) - before;
  }

  private static final String POSITION = "select pg_current_wal_lsn() - '0/0'";

  private static final String PROBE =
      "select %s from pg_stat_activity where pid <> pg_backend_pid()"
          + " and query ~ '(emit_message|generate_series).*failover-dashboard'";

  private long sessionsOfProbe() {
    return number(PROBE.formatted("count(*)"));
  }

  private long number(String query) {
    return SqlClient.on(watched.primary()).number(query);
  }
}
