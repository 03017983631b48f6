package org.failoverdashboard.failover.internal.repository;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverLogException.Kind;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Stores the open incidents in the control database. */
final class OpenIncidentStore {
  private static final String INSERT_INCIDENT_SQL =
      """
      insert into open_incident (cluster_id, incident_id, primary_name) values (?, ?, ?)
      on conflict (cluster_id) do nothing
      """;

  /** Leaves most connections to the lease, failovers and alerts when many clusters fail at once. */
  private static final int MAX_CONCURRENT_WRITES = 4;

  private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(2);

  private final LeaseGuardedStatements statements;
  private final Semaphore writePermits = new Semaphore(MAX_CONCURRENT_WRITES, true);

  OpenIncidentStore(LeaseGuardedStatements statements) {
    this.statements = statements;
  }

  void recordOpened(RecordedIncident incident) throws FailoverLogException {
    update(INSERT_INCIDENT_SQL, incident.cluster().value(), incident.id(), incident.primary());
  }

  void recordEnded(UUID incident) throws FailoverLogException {
    update("delete from open_incident where incident_id = ?", incident);
  }

  private void update(String sql, Object... parameters) throws FailoverLogException {
    try {
      if (!writePermits.tryAcquire(ACQUIRE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new FailoverLogException(Kind.UNAVAILABLE, "the control database is overloaded");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new FailoverLogException(
          Kind.UNAVAILABLE, "this instance is shutting down", interrupted);
    }
    try {
      statements.updateWithoutLease(sql, parameters);
    } finally {
      writePermits.release();
    }
  }

  List<RecordedIncident> openIncidents() throws FailoverLogException {
    return statements.read(
        "select incident_id, cluster_id, primary_name from open_incident",
        row ->
            new RecordedIncident(
                row.getObject(1, UUID.class),
                new ClusterId(row.getObject(2, UUID.class)),
                row.getString(3)));
  }
}
