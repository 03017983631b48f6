package org.failoverdashboard.failover.internal.archive;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.BackfillStatement;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.internal.FailoverErrorLog;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/**
 * Makes a promoted primary archive what a restore across the promotion needs. It does nothing
 * without the privileges of roles.sql or those of a superuser.
 */
@SingletonBean
public final class ArchiveRepairer {
  private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  /** Generous, because an interrupted command can leave a partial file in the archive. */
  private static final Duration FILE_TIMEOUT = Duration.ofMinutes(5);

  private static final String CAN_SWITCH_SQL =
      "select has_function_privilege('pg_switch_wal()', 'execute')";

  private static final String SWITCH_SQL =
      "select pg_switch_wal() where pg_walfile_name(pg_current_wal_insert_lsn()) = ?";

  /** A command on a dead mount outlasts its timeout, and each retry would leave another session. */
  private static final String LOCK_SQL =
      "select pg_try_advisory_lock(hashtext('failover-dashboard'), hashtext('archive_wal'))";

  private final NodeConnections connections;
  private final Leadership leadership;
  private final FailoverErrorLog errors;
  private final ThreadFactory threads;
  private final Time time;
  private final Set<NodeId> activeNodes = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, Long> lastEndNanos = new ConcurrentHashMap<>();

  @Inject
  public ArchiveRepairer(
      NodeConnections connections,
      Leadership leadership,
      FailoverErrorLog errors,
      ThreadFactory threads,
      Time time) {
    this.connections = connections;
    this.leadership = leadership;
    this.errors = errors;
    this.threads = threads;
    this.time = time;
  }

  /** Hands the segment to the archiver if the primary is still writing to it. */
  void completeSegment(Cluster cluster, Node primary, String segment) {
    try {
      connections.withNewConnection(
          primary,
          SWITCH_TIMEOUT,
          session ->
              holds(session, CAN_SWITCH_SQL)
                  && Sql.first(session, SWITCH_SQL, row -> row.getString(1), segment) != null);
    } catch (SQLException failure) {
      errors.failed("archive the start of the new timeline", cluster.name(), failure);
    }
  }

  /**
   * Starts to archive the gaps, unless that is running or has just been tried.
   *
   * @param onEnd runs after the attempt
   */
  void startBackfill(Cluster cluster, Node primary, List<ArchiveGap> gaps, Runnable onEnd) {
    lastEndNanos.values().removeIf(end -> time.nanoTime() - end >= RETRY_INTERVAL.toNanos());
    if (gaps.isEmpty()
        || lastEndNanos.containsKey(primary.id())
        || !activeNodes.add(primary.id())) {
      return;
    }
    Thread thread =
        threads.newThread(() -> {
          try {
            connections.withNewConnection(
                primary, FILE_TIMEOUT.plus(SWITCH_TIMEOUT), session -> backfill(session, gaps));
          } catch (SQLException failure) {
            // The error's context contains archive_command, which may contain a password.
            errors.failed(
                "archive the WAL from before a promotion",
                cluster.name(),
                new SQLException(Sql.errorSummary(failure), failure.getSQLState()));
          } finally {
            lastEndNanos.put(primary.id(), time.nanoTime());
            activeNodes.remove(primary.id());
            onEnd.run();
          }
        });
    thread.setName("archive-backfill-" + cluster.name());
    thread.start();
  }

  /** Continues after a failed file, because it may only be a duplicate. Returns whether it ran. */
  private boolean backfill(Connection session, List<ArchiveGap> gaps) throws SQLException {
    boolean hasFunction = holds(session, "select " + PrivilegeQueries.canCall("archive_wal"));
    if (!(hasFunction || holds(session, "select current_setting('is_superuser')::bool"))
        || !holds(session, LOCK_SQL)) {
      return false;
    }
    Sql.execute(session, "set statement_timeout = " + FILE_TIMEOUT.toMillis());
    for (ArchiveGap gap : gaps) {
      boolean queue = gap.method() == BackfillMethod.QUEUE;
      List<String> files =
          Sql.list(session, BackfillStatement.pendingFiles(gap), row -> row.getString(1));
      int batchSize = queue ? files.size() : 1;
      for (int i = 0; i < files.size() && leadership.leading(); i += batchSize) {
        List<String> batch = files.subList(i, i + batchSize);
        if (hasFunction) {
          Sql.call(
              session,
              "select failover_act.archive_wal(?, ?)",
              session.createArrayOf("text", batch.toArray()),
              queue);
        } else {
          Sql.execute(session, BackfillStatement.forFiles(gap.method(), batch));
        }
      }
    }
    return true;
  }

  private static boolean holds(Connection session, String query) throws SQLException {
    return Sql.one(session, query, row -> row.getBoolean(1));
  }
}
