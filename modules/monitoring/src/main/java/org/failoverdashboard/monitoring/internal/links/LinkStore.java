package org.failoverdashboard.monitoring.internal.links;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.monitoring.api.links.LinkSample;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.RegionLink;
import org.failoverdashboard.monitoring.domain.links.Baseline;
import org.failoverdashboard.monitoring.domain.links.Measurement;
import org.jspecify.annotations.Nullable;

/** Stores this instance's measurements and the history of the links in the control database. */
record LinkStore(DataSource database, String instance) {
  /** A newer release may add fields. */
  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private static final String EXCHANGE_SQL =
      """
      with own as (
        insert into link_report values (?, clock_timestamp(), ?::jsonb)
        on conflict (instance) do update set reported_at = excluded.reported_at, measurements = excluded.measurements)
      select measurements from link_report
       where instance <> ? and reported_at > clock_timestamp() - ? * interval '1 ms'
      """;

  /** All instances write the links in the same order, so they cannot deadlock. */
  private static final String ADD_SAMPLE_SQL =
      """
      insert into link_sample as old values (date_trunc('minute', now()), ?, ?, ?, ?::float8, ?::float8, ?)
      on conflict (at, region_a, region_b) do update
         set severity = greatest(old.severity, excluded.severity),
             round_trip_ms = greatest(old.round_trip_ms, excluded.round_trip_ms),
             p95_ms = greatest(old.p95_ms, excluded.p95_ms), bad_share = greatest(old.bad_share, excluded.bad_share)
      """;

  private static final String HISTORY_SQL =
      """
      select region_a, region_b, to_timestamp(floor(extract(epoch from at) / ?) * ?) as period,
             max(severity), max(round_trip_ms), max(p95_ms), max(bad_share)
        from link_sample where at >= ? group by 1, 2, 3 order by 3
      """;

  /** Publishes the measurements, and returns the recent ones of the other instances. */
  List<Measurement> exchange(List<Measurement> own, Duration maxAge)
      throws SQLException, IOException {
    List<Measurement> others = new ArrayList<>();
    for (String json :
        Sql.list(
            database,
            EXCHANGE_SQL,
            row -> row.getString(1),
            instance,
            JSON.writeValueAsString(own),
            instance,
            maxAge.toMillis())) {
      others.addAll(List.of(JSON.readValue(json, Measurement[].class)));
    }
    return others;
  }

  Map<String, Baseline> loadBaselines() throws SQLException, IOException {
    String sql = "select coalesce((select baselines from link_report where instance = ?), '{}')";
    String json = Sql.one(database, sql, row -> row.getString(1), instance);
    return JSON.readValue(json, new TypeReference<>() {});
  }

  void saveBaselines(Map<String, Baseline> baselines) throws SQLException, IOException {
    Sql.update(
        database,
        "update link_report set baselines = ?::jsonb where instance = ?",
        JSON.writeValueAsString(baselines),
        instance);
  }

  void addSamples(List<RegionLink> links) throws SQLException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (RegionLink link : links) {
      LinkStatistics it = link.statistics();
      rows.add(
          new @Nullable Object[] {
            link.regions().getFirst(),
            link.regions().getLast(),
            it.state().ordinal(),
            it.roundTripMs(),
            it.p95Ms(),
            it.badShare()
          });
    }
    try (Connection connection = database.getConnection()) {
      Sql.updateAll(connection, ADD_SAMPLE_SQL, rows);
    }
  }

  void deleteBefore(Instant limit) throws SQLException {
    Sql.update(database, "delete from link_sample where at < ?", limit);
    Sql.update(database, "delete from link_report where reported_at < ?", limit);
  }

  Map<List<String>, List<LinkSample>> history(Instant from, Duration step) throws SQLException {
    Map<List<String>, List<LinkSample>> history = new HashMap<>();
    Sql.each(
        database,
        HISTORY_SQL,
        row ->
            history
                .computeIfAbsent(
                    List.of(row.getString(1), row.getString(2)), _ -> new ArrayList<>())
                .add(
                    new LinkSample(
                        Sql.instant(row, "period"),
                        LinkState.values()[row.getInt(4)],
                        row.getObject(5, Double.class),
                        row.getObject(6, Double.class),
                        row.getDouble(7))),
        step.toSeconds(),
        step.toSeconds(),
        from);
    return history;
  }
}
