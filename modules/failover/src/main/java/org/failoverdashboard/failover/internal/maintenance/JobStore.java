package org.failoverdashboard.failover.internal.maintenance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.RecordMaps;
import org.failoverdashboard.failover.api.ClientReport;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.operations.Admission;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores maintenance jobs. Each change commits together with its events. */
@SingletonBean
public final class JobStore {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String SELECT_SQL =
      "select job.*, cluster.name from maintenance_job job join cluster on cluster.id = job.cluster_id where ";

  /** A null state keeps the stored one, which a user may have changed to CANCELING. */
  private static final String SAVE_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update maintenance_job set progress = ?::jsonb, revision = revision + 1, state = coalesce(result.name, state),
            ended_at = case when result.name is not null then clock_timestamp() end
          from held, (select ?::text) as result(name) where id = ? and revision = ? and ended_at is null
          """;

  record StoredJob(
      MaintenanceJob job,
      ClusterId cluster,
      JobRequest request,
      JobProgress progress,
      long revision) {}

  private final AuditedDatabase database;
  private final LeaderLease lease;

  @Inject
  public JobStore(AuditedDatabase database, LeaderLease lease) {
    this.database = database;
    this.lease = lease;
  }

  List<StoredJob> activeJobs() {
    return database.list(SELECT_SQL + "ended_at is null", JobStore::readJob);
  }

  List<StoredJob> recentJobs(ClusterId cluster) {
    return database.list(
        SELECT_SQL + "cluster_id = ? order by ended_at is not null, job.id desc limit 20",
        JobStore::readJob,
        cluster.value());
  }

  Optional<StoredJob> find(UUID id) {
    return database.list(SELECT_SQL + "job.id = ?", JobStore::readJob, id).stream().findFirst();
  }

  Optional<UUID> findByIdempotencyKey(IdempotentRequest request) {
    return database.call(connection -> request.findIn(connection, "maintenance_job"));
  }

  boolean hasActiveOperation(ClusterId cluster) {
    return !database.list(Admission.BUSY_SQL, _ -> true, cluster.value()).isEmpty();
  }

  /** Returns false if the cluster has an active job or the key is in use. */
  boolean insert(
      UUID id,
      ClusterId cluster,
      JobRequest request,
      JobProgress progress,
      IdempotentRequest sender,
      DomainEvent event) {
    return database.changeAfterEvents(
        List.of(event),
        """
        insert into maintenance_job (id, cluster_id, request, progress, ordered_kind, ordered_by, idempotency_key, request_digest)
        values (?, ?, ?::jsonb, ?::jsonb, ?, ?, ?, ?) on conflict do nothing
        """,
        id,
        cluster.value(),
        toJson(request),
        toJson(progress),
        sender.by().kind(),
        sender.by().name(),
        sender.key(),
        sender.digest());
  }

  boolean cancel(UUID id, DomainEvent event) {
    return database.changeAfterEvents(
        List.of(event),
        """
        update maintenance_job set state = case state when 'RUNNING' then 'CANCELING' else 'CANCELED' end
        where id = ? and state in ('RUNNING', 'FAILED')
        """,
        id);
  }

  Optional<ClientReport> clientReport(UUID id) {
    return database
        .list(
            "select client_report from maintenance_job where id = ? and client_report is not null",
            row -> parseJson(row.getString(1), ClientReport.class),
            id)
        .stream()
        .findFirst();
  }

  void saveClientReport(UUID id, ClientReport report) {
    database.update(
        "update maintenance_job set client_report = ?::jsonb where id = ?", toJson(report), id);
  }

  /** Returns false unless the node's last rejoin failed. */
  boolean requestRejoin(NodeId node, DomainEvent event) {
    return database.changeAfterEvents(
        List.of(event),
        "update rejoin_failure set retry_requested = true where node_id = ?",
        node.value());
  }

  boolean resume(StoredJob failedJob, JobProgress progress, DomainEvent event) {
    return database.changeAfterEvents(
        List.of(event),
        """
        update maintenance_job job set state = 'RUNNING', ended_at = null, progress = ?::jsonb, revision = revision + 1
        where id = ? and state = 'FAILED' and revision = ?
          and not exists (select from maintenance_job where cluster_id = job.cluster_id and ended_at is null)
        """,
        toJson(progress),
        failedJob.job().id(),
        failedJob.revision());
  }

  /**
   * Returns false unless this instance holds the lease and knows the latest revision.
   *
   * @param result the final state; null if the job continues
   */
  boolean save(
      UUID id,
      long revision,
      JobProgress progress,
      @Nullable JobState result,
      List<DomainEvent> domainEvents) {
    return database.changeAfterEvents(
        domainEvents,
        SAVE_SQL,
        LeaderLease.NAME,
        lease.holder(),
        lease.token(),
        toJson(progress),
        result == null ? null : result.name(),
        id,
        revision);
  }

  private static String toJson(Record value) {
    return JSON.valueToTree(RecordMaps.write(value)).toString();
  }

  private static <T extends Record> T parseJson(String json, Class<T> type) {
    try {
      return RecordMaps.read(JSON.readValue(json, Map.class), type);
    } catch (JsonProcessingException parseError) {
      throw new IllegalStateException("A stored maintenance job is invalid", parseError);
    }
  }

  private static StoredJob readJob(ResultSet row) throws SQLException {
    JobRequest request = parseJson(row.getString("request"), JobRequest.class);
    JobProgress progress = parseJson(row.getString("progress"), JobProgress.class);
    return new StoredJob(
        new MaintenanceJob(
            row.getObject("id", UUID.class),
            row.getString("name"),
            request.kind(),
            JobState.valueOf(row.getString("state")),
            request.reason(),
            new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
            Sql.instant(row, "ordered_at"),
            Sql.instantOrNull(row, "ended_at"),
            progress.detail(),
            progress.copy(),
            progress.steps()),
        new ClusterId(row.getObject("cluster_id", UUID.class)),
        request,
        progress,
        row.getLong("revision"));
  }
}
