package org.failoverdashboard.history.internal.past;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.past.InventoryVerification;
import org.failoverdashboard.history.domain.past.InventoryProjection;
import org.failoverdashboard.history.domain.past.InventoryStates;
import org.failoverdashboard.history.domain.past.RetentionSnapshot;
import org.failoverdashboard.history.internal.events.EventReader;

/** Rebuilds the inventory from events and compares it with the inventory tables. */
public final class InventoryReplay {
  private static final int PAGE = 1_000;

  /** What was kept of events that are gone comes first: nothing that is there is older. */
  private static final String EVENTS =
      EventReader.SELECT + "where type = any (?) order by type <> ?, position";

  /** The tables in the words of the events. */
  private static final String TABLES =
      """
      select 'region:' || code as stream,
             jsonb_build_object('name', name, 'latitude', latitude, 'longitude', longitude,
                                'failure_domain', failure_domain, 'tags', tags) as state
        from region
      union all
      select 'cluster:' || name,
             (select coalesce(jsonb_object_agg('policy.' || key, value), '{}') from jsonb_each(policy))
             || jsonb_strip_nulls(jsonb_build_object(
                  'paused', paused, 'tags', tags, 'term', term, 'patroni', patroni,
                  'cloudnativepg', cloudnativepg,
                  'primary', (select name from node where node.id = primary_node),
                  'paused_said', case when paused_kind is not null then jsonb_build_object(
                    'kind', paused_kind, 'name', paused_by, 'reason', paused_reason,
                    'since', to_char(paused_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')) end))
             || coalesce(client_routing, '{}')
             || jsonb_build_object('nodes', (
                  select coalesce(jsonb_object_agg(node.name, jsonb_strip_nulls(jsonb_build_object(
                    'region', region_code, 'host', host, 'port', port,
                    'replication_host', coalesce(replication_host, host),
                    'replication_port', coalesce(replication_port, port),
                    'promotion', lower(promotion), 'priority', priority, 'maintenance', maintenance,
                    'database', db_name, 'user', db_user, 'password_reference', password_reference,
                    'maintenance_said', case when maintenance_kind is not null then jsonb_build_object(
                      'kind', maintenance_kind, 'name', maintenance_by, 'reason', maintenance_reason,
                      'since', to_char(maintenance_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')) end))), '{}')
                    from node where node.cluster_id = cluster.id))
        from cluster\
      """;

  private final DataSource control;

  public InventoryReplay(DataSource control) {
    this.control = control;
  }

  /** Both are read as of one moment: an edit and its events are in both or in neither. */
  public InventoryVerification compare() throws SQLException {
    return Transactions.snapshot(
        control, connection -> replayed(connection).compare(stored(connection)));
  }

  private static InventoryStates replayed(Connection connection) throws SQLException {
    InventoryStates told = new InventoryStates();
    Set<String> types = new HashSet<>(InventoryProjection.types());
    types.add(RetentionSnapshot.TYPE);
    try (PreparedStatement statement = connection.prepareStatement(EVENTS)) {
      statement.setFetchSize(PAGE);
      statement.setArray(1, connection.createArrayOf("text", types.toArray()));
      statement.setString(2, RetentionSnapshot.TYPE);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          DomainEvent event = EventReader.event(rows).content().toDomainEvent();
          RetentionSnapshot.of(event).ifPresentOrElse(told::begin, () -> told.add(event));
        }
      }
    }
    return told;
  }

  private static InventoryStates stored(Connection connection) throws SQLException {
    InventoryStates stored = new InventoryStates();
    Sql.each(
        connection, TABLES, row -> stored.put(row.getString("stream"), row.getString("state")));
    return stored;
  }
}
