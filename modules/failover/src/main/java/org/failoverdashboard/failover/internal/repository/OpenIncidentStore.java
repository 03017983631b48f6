package org.failoverdashboard.failover.internal.repository;

import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Stores the open incidents in the control database. */
record OpenIncidentStore(LeaseGuardedStatements statements) {
  private static final String INSERT_INCIDENT_SQL =
      """
      insert into open_incident (cluster_id, incident_id, primary_name)
      select ?, ?, ? where %s is not null
      on conflict (cluster_id) do nothing
      """
          .formatted(StatementBatcher.LIMIT_LOCK_WAIT_SQL);

  private static final String DELETE_INCIDENT_SQL =
      "delete from open_incident where incident_id = ? and %s is not null"
          .formatted(StatementBatcher.LIMIT_LOCK_WAIT_SQL);

  /** Concurrent callers share one read. */
  private static final StatementBatcher.Statement<List<RecordedIncident>> READ_ALL =
      (connection, rows) ->
          Collections.nCopies(
              rows.size(),
              Sql.list(
                  connection,
                  "select incident_id, cluster_id, primary_name from open_incident",
                  row ->
                      new RecordedIncident(
                          row.getObject(1, UUID.class),
                          new ClusterId(row.getObject(2, UUID.class)),
                          row.getString(3))));

  void recordOpened(RecordedIncident incident) throws FailoverLogException {
    statements.updateWithoutLease(
        INSERT_INCIDENT_SQL, incident.cluster().value(), incident.id(), incident.primary());
  }

  void recordEnded(UUID incident) throws FailoverLogException {
    statements.updateWithoutLease(DELETE_INCIDENT_SQL, incident);
  }

  List<RecordedIncident> openIncidents() throws FailoverLogException {
    return statements.execute(READ_ALL);
  }
}
