package org.failoverdashboard.web.start;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.jspecify.annotations.Nullable;

/**
 * Discards pooled connections when the control database fails over. Connections survive a DNS or
 * proxy change, so two instances could otherwise become leader on different servers. Every few
 * seconds, a new connection checks whether the timeline has changed.
 */
@ApplicationScoped
class ControlDatabaseFailoverDetector {
  private static final Logger LOG =
      System.getLogger(ControlDatabaseFailoverDetector.class.getName());

  /**
   * Reads the timeline from the WAL file name, which needs no privilege but works only on a
   * primary. A promotion changes it; a restart does not (PostgreSQL manual, 9.28.3 and 26.3.6).
   */
  private static final String TIMELINE_SQL =
      """
      select case when not pg_is_in_recovery()
                  then left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) end
      """;

  /** What {@code control-database.xml} has Liberty empty its pool for. */
  private static final String READ_ONLY_SQLSTATE = "25006";

  private static final String EVICT_SESSIONS_SQL =
      "do $$ begin raise sqlstate '%s' using message = 'the control database has moved'; end $$"
          .formatted(READ_ONLY_SQLSTATE);

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource pooledDataSource;

  @Resource(lookup = "jdbc/control-reserved", shareable = false)
  private DataSource reservedDataSource;

  @Resource(lookup = "jdbc/control-unpooled", shareable = false)
  private DataSource unpooledDataSource;

  @Inject private ControlDatabase database;

  /**
   * The last known timeline. The pool is not queried again, because one connection does not
   * represent the others.
   */
  private volatile @Nullable String lastTimeline;

  @Produces
  List<PeriodicTask> tasks(@Setting.Value(Setting.DB_ADDRESS_CHECK_SECONDS) int seconds) {
    if (seconds <= 0) {
      return List.of();
    }
    return List.of(
        new PeriodicTask("check-control-timeline", Duration.ofSeconds(seconds), this::checkTimeline)
            .atStartup()
            .when(database::migrated));
  }

  private void checkTimeline() throws SQLException {
    String previousTimeline = lastTimeline == null ? queryTimeline(pooledDataSource) : lastTimeline;
    String now = queryTimeline(unpooledDataSource);
    if (now != null && !now.equals(previousTimeline)) {
      evictSessions(reservedDataSource);
      evictSessions(pooledDataSource);
      LOG.log(
          Level.WARNING,
          "The control database has failed over: its address now points to a server"
              + " on timeline {0}. All connections to the previous server were discarded."
              + " Make sure that it is stopped.",
          Long.toString(Long.parseLong(now, 16)));
    }
    lastTimeline = now == null ? previousTimeline : now;
  }

  private static @Nullable String queryTimeline(DataSource server) throws SQLException {
    return Sql.one(server, TIMELINE_SQL, row -> row.getString(1));
  }

  private static void evictSessions(DataSource pool) throws SQLException {
    try {
      Sql.execute(pool, EVICT_SESSIONS_SQL);
    } catch (SQLException failure) {
      if (!READ_ONLY_SQLSTATE.equals(failure.getSQLState())) {
        throw failure;
      }
    }
  }
}
