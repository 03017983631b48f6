package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.common.postgres.Sql;
import org.jspecify.annotations.Nullable;

/** Reads and writes the {@code alert} table. */
final class AlertRows {
  static final String OPEN_CLAUSE = "where resolved_at is null order by opened_at desc, id desc";
  static final String RESOLVED_CLAUSE =
      "where resolved_at is not null order by resolved_at desc, id desc limit ?";

  /** Selects alerts that may still need a notification. */
  static final String PENDING_CLAUSE =
      """
      where resolved_at is null or resolved_at > ?
            or id in (select alert_id from alert_told where not over)
         order by opened_at, id\
      """;

  private static final String DELIVERIES_SQL =
      """
      select alert_id, alert_channel.name, notice, first_at, last_at, in_hand, over, without_writes
        from alert_told join alert_channel on alert_channel.id = channel_id
       where alert_id = any (?) order by first_at, name\
      """;

  private static final String SELECT_SQL =
      """
      select id, subject, kind, severity, summary, cluster, region, tags, opened_at,
             acknowledged_at, acknowledged_by, acknowledged_reason, resolved_at,
             clusters, incident, recovered, outcome, remedy
        from alert
      """;

  /** On conflict, another instance has already opened the alert and recorded its event. */
  private static final String INSERT_SQL =
      """
      insert into alert (id, subject, kind, severity, summary, cluster, region, tags, opened_at,
                         clusters, incident, remedy, changed_at)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?::jsonb, ?, ?, ?)
      on conflict (subject, kind) where resolved_at is null do nothing\
      """;

  /** Without a state of that time, an earlier version wrote the row. Only its summary is known. */
  private static final String OPEN_AT_SQL =
      """
      select id, subject, kind, severity, coalesce(state.summary, alert.summary) as summary, cluster,
             region, tags, opened_at, acknowledged_at, acknowledged_by, acknowledged_reason,
             null::timestamptz as resolved_at, coalesce(state.clusters, '[]') as clusters,
             coalesce(state.incident, alert.incident) as incident, state.recovered, state.outcome,
             state.remedy
        from alert left join lateral (
               select since, summary, clusters, incident, recovered, outcome, remedy
                 from alert_history where alert_id = alert.id and since <= ?
                union all
               select changed_at, summary, clusters, incident, recovered, outcome, remedy
                where coalesce(resolved_at, changed_at) <= ? and changed_at is not null
                order by since desc limit 1) state on true
       where opened_at <= ? and (resolved_at is null or resolved_at > ?)
       order by opened_at desc, id desc\
      """;

  /**
   * Moves the replaced state to the history. Figures can change every second, so a state that
   * differs only in its text is kept at intervals of a tenth of the alert's age, at most hourly.
   */
  private static final String SAVE_SQL =
      """
      with change as (select ?::uuid as alert_id, ?::timestamptz as at),
      kept as (
        insert into alert_history (alert_id, since, summary, clusters, incident, recovered, outcome,
                                   remedy)
        select id, changed_at, summary, clusters, incident, recovered, outcome, remedy
          from alert join change on id = alert_id
         where resolved_at is null and changed_at is not null and not exists (
           select from (select * from alert_history where alert_id = alert.id
                         order by since desc limit 1) last
            where (last.clusters, last.incident, last.recovered, last.remedy) is not distinct from
                  (alert.clusters, alert.incident, alert.recovered, alert.remedy)
              and at < last.since + least((last.since - opened_at) / 10, interval '1 h'))
        on conflict do nothing)
      update alert set summary = ?, clusters = ?::jsonb, incident = ?, recovered = ?, outcome = ?,
                       remedy = ?, resolved_at = ?, changed_at = at
        from change where id = alert_id and resolved_at is null\
      """;

  /** Tolerates the fields of a newer version during a rolling upgrade. */
  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private AlertRows() {}

  static List<Alert> read(Connection connection, String clause, Object... arguments)
      throws SQLException {
    return query(connection, SELECT_SQL + clause, arguments);
  }

  /** Returns the alerts that were open at that time, in their state of that time. */
  static List<Alert> readOpenAt(Connection connection, Instant time) throws SQLException {
    return query(connection, OPEN_AT_SQL, time, time, time, time).stream()
        .map(alert -> alert.asOf(time))
        .toList();
  }

  private static List<Alert> query(Connection connection, String sql, Object... arguments)
      throws SQLException {
    List<Alert> alerts = Sql.list(connection, sql, AlertRows::parseAlert, arguments);
    return alerts.isEmpty() ? alerts : readDeliveries(connection, alerts);
  }

  private static List<Alert> readDeliveries(Connection connection, List<Alert> alerts)
      throws SQLException {
    Map<UUID, List<Alert.DeliveryRecord>> deliveriesByAlert = new HashMap<>();
    Sql.each(
        connection,
        DELIVERIES_SQL,
        row ->
            deliveriesByAlert
                .computeIfAbsent(row.getObject("alert_id", UUID.class), _ -> new ArrayList<>())
                .add(readDeliveries(row)),
        connection.createArrayOf("uuid", alerts.stream().map(Alert::id).toArray()));
    return alerts.stream()
        .map(alert -> alert.withDeliveries(deliveriesByAlert.getOrDefault(alert.id(), List.of())))
        .toList();
  }

  private static Alert.DeliveryRecord readDeliveries(ResultSet row) throws SQLException {
    return new Alert.DeliveryRecord(
        row.getString("name"),
        row.getObject("notice", UUID.class),
        Sql.instant(row, "first_at"),
        Sql.instant(row, "last_at"),
        row.getBoolean("in_hand"),
        row.getBoolean("over"),
        List.of((String[]) row.getArray("without_writes").getArray()));
  }

  /** Returns the alerts that were not already open. */
  static List<Alert> insert(Connection connection, List<Alert> alerts) throws SQLException {
    return update(
        connection,
        INSERT_SQL,
        alerts,
        alert ->
            new @Nullable Object[] {
              alert.id(),
              alert.subject(),
              alert.kind(),
              alert.severity().name(),
              alert.summary(),
              alert.cluster(),
              alert.region(),
              alert.tags().toArray(String[]::new),
              alert.openedAt(),
              JSON.valueToTree(alert.clusters()).toString(),
              alert.incident(),
              alert.remedy(),
              alert.openedAt()
            });
  }

  /** Stores the result of an evaluation, and returns the alerts that were still open. */
  static List<Alert> save(Connection connection, Instant now, List<Alert> alerts)
      throws SQLException {
    return update(
        connection,
        SAVE_SQL,
        alerts,
        alert ->
            new @Nullable Object[] {
              alert.id(),
              now,
              alert.summary(),
              JSON.valueToTree(alert.clusters()).toString(),
              alert.incident(),
              alert.outcome() == null ? null : alert.outcome().recovered(),
              alert.outcome() == null ? null : alert.outcome().summary(),
              alert.remedy(),
              alert.resolvedAt()
            });
  }

  /** Runs a statement for all items in one batch, and returns those that changed a row. */
  private static <T> List<T> update(
      Connection connection, String sql, List<T> items, Function<T, @Nullable Object[]> parameters)
      throws SQLException {
    int[] counts = Sql.updateAll(connection, sql, items.stream().map(parameters).toList());
    return IntStream.range(0, counts.length)
        .filter(i -> counts[i] == 1)
        .mapToObj(items::get)
        .toList();
  }

  private static Alert parseAlert(ResultSet row) throws SQLException {
    String outcome = row.getString("outcome");
    String remedy = row.getString("remedy");
    Instant acknowledgedAt = Sql.instantOrNull(row, "acknowledged_at");
    return new Alert(
        row.getObject("id", UUID.class),
        row.getString("subject"),
        row.getString("kind"),
        Severity.valueOf(row.getString("severity")),
        row.getString("summary"),
        row.getString("cluster"),
        row.getString("region"),
        List.of((String[]) row.getArray("tags").getArray()),
        Sql.instant(row, "opened_at"),
        acknowledgedAt == null
            ? null
            : new Alert.Acknowledged(
                row.getString("acknowledged_by"),
                acknowledgedAt,
                row.getString("acknowledged_reason")),
        Sql.instantOrNull(row, "resolved_at"),
        List.of(),
        parseClusters(row.getString("clusters")),
        row.getObject("incident", UUID.class),
        outcome == null ? null : new AlertOutcome(row.getBoolean("recovered"), outcome),
        remedy == null ? AlertRules.remedy(row.getString("kind")).orElse(null) : remedy);
  }

  private static List<AffectedCluster> parseClusters(String json) throws SQLException {
    try {
      return List.of(JSON.readValue(json, AffectedCluster[].class));
    } catch (JsonProcessingException e) {
      throw new SQLException("The column alert.clusters has an unknown format", e);
    }
  }
}
