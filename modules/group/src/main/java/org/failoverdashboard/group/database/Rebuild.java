package org.failoverdashboard.group.database;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.jdbc.PasswordProtection;

/**
 * Replaces a member's data with that of the primary, by pg_rewind or pg_basebackup. It works beside
 * the old data, which remains fit for an election until the new data has proven usable.
 *
 * @param primaryPort the local end of the replication tunnel
 * @param wanted false once the epoch has ended
 */
record Rebuild(
    MemberDatabase database, long epoch, int primaryPort, BooleanSupplier wanted, Time time) {
  static final String SIZE_SQL = "select sum(pg_database_size(oid)) from pg_database";

  private static final Logger LOG = System.getLogger(Rebuild.class.getName());
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(15);

  /** Only a member's id counts as a synchronous standby. */
  private static final String APPLICATION_NAME = "rebuild";

  /** Completes or discards a rebuild that a crash interrupted. */
  static void cleanUp(Path data) throws IOException {
    if (Files.exists(sibling(data, "complete"))) {
      if (Files.exists(data)) {
        FileOperations.moveDurably(data, sibling(data, "old"));
      }
      FileOperations.moveDurably(sibling(data, "complete"), data);
    }
    FileOperations.remove(sibling(data, "old"));
    FileOperations.remove(sibling(data, "rebuild"));
  }

  static long requiredMegabytes(long databaseBytes) {
    return 300 + (databaseBytes >> 20);
  }

  /**
   * Whether the primary has removed the WAL at this position. Fails unless the link carries large
   * packets.
   */
  boolean isWalRemoved(long lsn) throws SQLException {
    return query(
            """
            select (min(substr(name, 9)) > substr(pg_walfile_name('0/1'::pg_lsn + ?::numeric), 9))::int, ?::text
            from pg_ls_waldir() where length(name) = 24
            """,
            lsn,
            CommitProbe.PADDING)
        == 1;
  }

  /**
   * @param lastWriter the epoch that wrote the last record of the old data; 0 if it is unfit for a
   *     rewind
   */
  void run(long lastWriter) throws IOException, SQLException, InterruptedException {
    Path data = settings().dataDirectory();
    database.stop();
    cleanUp(data);
    try {
      DiskSpace.require(
          data, requiredMegabytes(query(SIZE_SQL)), "Rebuilding the control database");
      if (!rewind(lastWriter)) {
        FileOperations.remove(staging());
        execute(
            program("pg_basebackup"),
            "--checkpoint=fast",
            "--no-manifest",
            "--pgdata=" + emptyStaging(),
            "--dbname=" + database.login().conninfo(primaryPort, APPLICATION_NAME));
        verify();
        LOG.log(Level.INFO, "The control database was copied from the primary.");
      }
      FileOperations.moveDurably(staging(), sibling(data, "complete"));
    } finally {
      cleanUp(data);
    }
  }

  private boolean rewind(long lastWriter) throws IOException, SQLException, InterruptedException {
    // pg_rewind trusts timeline numbers, which are unique only among the primary's own epochs.
    // It also transfers all retained WAL, so a small database is faster to copy.
    String suitable =
        "select count(*) from control_epoch where epoch = ? and (select sum(pg_database_size(oid)) from pg_database) > (select sum(size) from pg_ls_waldir())";
    if (query(suitable, lastWriter) == 0) {
      return false;
    }
    try {
      // Before PostgreSQL 16, pg_rewind reads the source's timeline from its last checkpoint.
      Sql.execute(primary(), "checkpoint");
      execute("/bin/cp", "-Rp", settings().dataDirectory() + "/.", emptyStaging().toString());
      execute(
          program("pg_rewind"),
          "--no-ensure-shutdown",
          "--target-pgdata=" + staging(),
          "--source-server=" + database.login().conninfo(primaryPort, APPLICATION_NAME));
      verify();
      LOG.log(Level.INFO, "The control database was rewound.");
      return true;
    } catch (IOException | EmbeddedServerException e) {
      LOG.log(
          Level.WARNING,
          "The rewind failed, so the control database will be copied. " + e.getMessage());
      return false;
    }
  }

  /**
   * The new data must start and reach the epoch's marker row, which follows every commit of earlier
   * epochs.
   */
  private void verify() throws IOException, SQLException, InterruptedException {
    PostgresSettings own = settings();
    MemberDatabase staged =
        new MemberDatabase(
            new PostgresSettings(
                own.name(),
                staging(),
                own.port(),
                own.password(),
                own.walSegmentMegabytes(),
                own.parameters(),
                own.user(),
                own.installed()),
            time);
    // Its start may wait for WAL from a primary that has failed, and would delay the election.
    ScheduledExecutorService canceler = Executors.newSingleThreadScheduledExecutor();
    var _ =
        canceler.scheduleWithFixedDelay(
            () -> {
              if (!wanted.getAsBoolean()) {
                staged.kill();
              }
            },
            0,
            POLL_INTERVAL.toMillis(),
            TimeUnit.MILLISECONDS);
    try (canceler) {
      staged.attach(epoch);
      staged.startFollowing(database.login().conninfo(primaryPort, APPLICATION_NAME));
      Stagnation replay = new Stagnation(time);
      while (staged.markedEpoch() != epoch) {
        if (replay.observe(staged.replayLsn()).compareTo(PROGRESS_TIMEOUT) > 0) {
          throw new IOException(
              "The rebuilt database does not follow the primary. See " + staged.settings().log());
        }
        time.sleep(POLL_INTERVAL);
      }
    } finally {
      staged.stop();
    }
  }

  private void execute(String... command) throws IOException {
    ChildProcess process =
        ChildProcess.start(
            settings().user(),
            List.of(command),
            Map.of(
                "LC_ALL", "C",
                "PGPASSWORD", "",
                "PGREQUIREAUTH", PasswordProtection.NO_CLEAR_TEXT,
                "PGOPTIONS", "-c wal_sender_timeout=1min"),
            Path.of("/"),
            settings().log());
    while (!process.awaitExit(POLL_INTERVAL)) {
      if (!wanted.getAsBoolean()) {
        process.killTree();
        throw new IOException("The primary changed during the rebuild.");
      }
    }
    if (process.exitCode() != 0) {
      throw new IOException(command[0] + " failed: " + process.logTail());
    }
  }

  private long query(String sql, Object... parameters) throws SQLException {
    return Sql.one(primary(), sql, row -> row.getLong(1), parameters);
  }

  private DataSource primary() {
    return database.login().dataSource(primaryPort, "postgres", Duration.ofMinutes(1));
  }

  private Path emptyStaging() throws IOException {
    Files.createDirectory(
        staging(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    settings().user().chown(staging());
    return staging();
  }

  private String program(String name) {
    return Objects.requireNonNull(settings().installed()).resolve("bin").resolve(name).toString();
  }

  private PostgresSettings settings() {
    return database.settings();
  }

  private Path staging() {
    return sibling(settings().dataDirectory(), "rebuild");
  }

  private static Path sibling(Path data, String suffix) {
    return data.resolveSibling(data.getFileName() + "." + suffix);
  }
}
