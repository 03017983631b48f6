package org.failoverdashboard.group.database;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.MemberState;

/** The slow, periodic care for a member's PostgreSQL: its programs and its use of the disk. */
public final class Upkeep {
  static final long USUAL_WAL_MEGABYTES = 256;

  private static final String FACTS_SQL =
      "select current_setting('server_version'), ("
          + Rebuild.SIZE_SQL
          + "), (select sum(size) from pg_ls_waldir()), pg_size_bytes(current_setting('wal_keep_size'))";

  private record Facts(String release, long databaseBytes, long walBytes, long keptBytes) {}

  private final String name;
  private final PostgresSettings settings;
  private final InstalledPostgres programs;
  private final MemberState shared;
  private volatile boolean programsWork = true;
  private volatile List<String> warnings = List.of();

  public Upkeep(
      String name, PostgresSettings settings, InstalledPostgres programs, MemberState shared) {
    this.name = name;
    this.settings = settings;
    this.programs = programs;
    this.shared = shared;
  }

  public void run() throws IOException, SQLException {
    Optional<String> installed = programs.release();
    programsWork = installed.isPresent();
    Role role = shared.database().role();
    if (role == Role.PRIMARY || role == Role.STANDBY) {
      try (Connection connection =
          new SuperuserLogin(settings)
              .dataSource(settings.port(), "postgres", Duration.ofSeconds(10))
              .getConnection()) {
        Facts facts =
            Sql.one(
                connection,
                FACTS_SQL,
                row -> new Facts(row.getString(1), row.getLong(2), row.getLong(3), row.getLong(4)));
        long free = settings.dataDirectory().toFile().getUsableSpace();
        warnings = warningsFor(facts, installed.orElse(facts.release()), free);
        GroupView view = shared.view();
        long megabytes =
            view.allStream() || view.state().members().size() < GroupState.SIZE
                ? USUAL_WAL_MEGABYTES
                : walMegabytesForAbsentMember(facts.databaseBytes(), free + facts.walBytes());
        if (megabytes != facts.keptBytes() >> 20) {
          AlterSystem.writeAndReload(connection, "wal_keep_size", megabytes + "MB");
        }
      }
    }
  }

  public Optional<String> problem() {
    return programsWork
        ? Optional.empty()
        : Optional.of(
            "The programs of PostgreSQL %d in %s are missing or fail on %s; install them again."
                .formatted(programs.version(), programs.home(), name));
  }

  public List<String> warnings() {
    return warnings;
  }

  /**
   * Beyond the size of the database, a copy is cheaper. More WAL is not always kept, because a
   * rewind transfers all of it.
   */
  static long walMegabytesForAbsentMember(long databaseBytes, long availableBytes) {
    long megabytes = Math.min(databaseBytes, availableBytes / 4) >> 20;
    return Math.max(1, megabytes / USUAL_WAL_MEGABYTES) * USUAL_WAL_MEGABYTES;
  }

  private List<String> warningsFor(Facts facts, String installed, long freeBytes) {
    List<String> found = new ArrayList<>();
    if (!installed.equals(facts.release())) {
      found.add(
          "%s runs PostgreSQL %s, but %s is installed. Restart that member."
              .formatted(name, facts.release(), installed));
    }
    long required = Rebuild.requiredMegabytes(facts.databaseBytes());
    if (freeBytes >> 20 < required) {
      found.add(
          "%s has no space for a rebuild of its control database. Keep %d MB free."
              .formatted(name, Math.ceilDiv(required, 100) * 100));
    }
    return List.copyOf(found);
  }
}
