package org.failoverdashboard.launcher.backup;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.standalone.StandaloneHistory;

/**
 * Pauses all automatic actions in a restored database, because its terms and primaries may be out
 * of date. An operator must resume each cluster.
 */
final class PauseAfterRestore implements BackupLoader.Amendment {
  /** A restore runs locally, without a signed-in user. */
  private static final Actor ACTOR = Actor.user("./failover restore");

  /** Timed pauses are replaced, because they would resume a cluster without a review. */
  private static final String END_TIMED_PAUSES_SQL =
      """
      update cluster set paused = false, paused_until = null where paused_until is not null
      returning name\
      """;

  private static final String PAUSE_CLUSTERS_SQL =
      """
      update cluster
         set paused = true, paused_kind = ?, paused_by = ?, paused_at = ?, paused_reason = ?,
             version = version + 1
       where not paused returning name\
      """;

  /** A pause alone does not stop a failover that has recorded its intent to promote. */
  private static final String END_FAILOVERS_SQL =
      """
      update failover set state = 'ABANDONED', ended_at = ?, reason = ? where state = 'RUNNING'
      returning (select name from cluster where cluster.id = cluster_id)\
      """;

  /** Skips expired operations, and those whose failover records the outcome. */
  private static final String END_OPERATIONS_SQL =
      """
      update operation set ended_at = ?, ended_as = 'ABANDONED', outcome = ?
       where ended_at is null and (expires_at > ?::timestamptz %s)
         and not exists (select from failover where failover.id = operation.id)
      returning (select name from cluster where cluster.id = cluster_id)\
      """;

  /** A switchover to another cluster does not expire once it has started. */
  private static final String STARTED_CONDITION = "or successor is not null and step is not null";

  /** Scheduled switchovers would otherwise run when they become due. */
  private static final String END_SCHEDULED_SWITCHOVERS_SQL =
      """
      update appointment set ended_at = ?, ended_as = 'CALLED_OFF', outcome = ?
       where ended_at is null
      returning (select name from cluster where cluster.id = cluster_id)\
      """;

  /** A paused evacuation keeps its region closed. An operator decides whether to continue. */
  private static final String HOLD_MOVES_SQL =
      "update region_move set held = true where ended_at is null and not held returning id::text";

  /**
   * A rebuild runs even in a paused cluster. Jobs are canceled, because their plans may be out of
   * date.
   */
  private static final String CANCEL_JOBS_SQL =
      """
      update maintenance_job
         set state = 'CANCELED', ended_at = ?, revision = revision + 1,
             progress = (progress - 'copy') || jsonb_build_object('detail', ?::text)
       where ended_at is null
      returning (select name from cluster where cluster.id = cluster_id), id::text, request ->> 'kind'\
      """;

  private static final String CANCEL_REJOIN_RETRIES_SQL =
      "update rejoin_failure set retry_requested = false";

  private final BackupManifest manifest;
  private final IdGenerator idGenerator;
  private final Time time;
  private final List<DomainEvent> events = new ArrayList<>();

  PauseAfterRestore(BackupManifest manifest, IdGenerator idGenerator, Time time) {
    this.manifest = manifest;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /**
   * Pauses all clusters and region moves, and ends jobs and running and scheduled operations,
   * before the restore commits. The schema is still that of the backup.
   */
  @Override
  public void amend(Connection connection) throws SQLException {
    // Uses the database's precision, so that the events match the rows.
    Instant at = time.now().truncatedTo(ChronoUnit.MICROS);
    String from = "restored from a backup of " + manifest.takenAt();
    String pauseReason =
        from + ": the term and primary may be out of date; check them, then resume the cluster";
    String abandonReason = from + ": unfinished operations are not resumed";
    events.clear();
    addEvent(at, "system", "system.restored", from, Map.of("ends", manifest.ends()));
    if (manifest.hasColumn("cluster", "paused_until")) {
      update(connection, END_TIMED_PAUSES_SQL);
    }
    List<String> pausedClusters =
        update(connection, PAUSE_CLUSTERS_SQL, ACTOR.kind(), ACTOR.name(), at, pauseReason);
    recordEvents(at, "cluster.paused", pauseReason, pausedClusters);
    List<String> abandonedFailovers = update(connection, END_FAILOVERS_SQL, at, abandonReason);
    recordEvents(at, "failover.abandoned", abandonReason, abandonedFailovers);
    String endOperationsSql =
        END_OPERATIONS_SQL.formatted(
            manifest.hasColumn("operation", "successor") ? STARTED_CONDITION : "");
    List<String> abandonedOperations =
        new ArrayList<>(
            update(connection, endOperationsSql, at, abandonReason, manifest.takenAt()));
    if (manifest.hasColumn("appointment", "ended_at")) {
      abandonedOperations.addAll(
          update(connection, END_SCHEDULED_SWITCHOVERS_SQL, at, abandonReason));
    }
    recordEvents(at, "order.abandoned", abandonReason, abandonedOperations);
    if (manifest.hasColumn("region_move", "held")) {
      for (String moveId : update(connection, HOLD_MOVES_SQL)) {
        addEvent(
            at, "system", "fleet.region_move_changed", from + ": paused", Map.of("move", moveId));
      }
    }
    if (manifest.hasColumn("maintenance_job", "ended_at")) {
      cancelJobs(connection, at, "The job was canceled, because it was " + from + ".");
    }
    if (manifest.hasColumn("rejoin_failure", "retry_requested")) {
      Sql.execute(connection, CANCEL_REJOIN_RETRIES_SQL);
    }
  }

  private void cancelJobs(Connection connection, Instant at, String reason) throws SQLException {
    record Job(String cluster, String id, String kind) {}
    for (Job job :
        Sql.list(
            connection,
            CANCEL_JOBS_SQL,
            row -> new Job(row.getString(1), row.getString(2), row.getString(3)),
            at,
            reason)) {
      addEvent(
          at,
          DomainEvent.clusterStream(job.cluster()),
          "cluster.job_canceled",
          reason,
          Map.of("job", job.id(), "kind", job.kind()));
    }
  }

  /** Records the changes as history events. */
  void recordEvents(DataSource controlDatabase) throws SQLException {
    new StandaloneHistory(controlDatabase, "restore", time).append(events);
  }

  private void recordEvents(Instant occurredAt, String type, String reason, List<String> clusters) {
    for (String cluster : clusters) {
      addEvent(
          occurredAt, DomainEvent.clusterStream(cluster), type, reason, Map.of("name", cluster));
    }
  }

  private void addEvent(
      Instant occurredAt, String stream, String type, String reason, Map<String, Object> payload) {
    events.add(
        new DomainEvent(
            idGenerator.next(), stream, type, occurredAt, ACTOR, null, reason, payload));
  }

  private static List<String> update(Connection connection, String sql, Object... values)
      throws SQLException {
    return Sql.list(connection, sql, row -> row.getString(1), values);
  }
}
