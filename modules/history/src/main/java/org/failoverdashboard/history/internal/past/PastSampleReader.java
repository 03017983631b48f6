package org.failoverdashboard.history.internal.past;

import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.past.PastCluster;
import org.failoverdashboard.history.api.past.PastNode.SampledMetrics;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.past.PointInTimeProjection;
import org.failoverdashboard.history.domain.past.PointInTimeProjection.Series;
import org.jspecify.annotations.Nullable;

/** Reads node metrics at a past time, at the finest resolution still retained. */
public final class PastSampleReader {
  private static final String RAW =
      """
      select series.node_id, series.observer, kept.at, kept.lag_bytes, kept.lag_ms,
             kept.latency_ms
        from sample_series series cross join lateral (
          select * from sample where sample.series = series.id and at > ? and at <= ?
           order by at desc limit 1) kept
       where series.node_id = any (?)\
      """;

  private static final String SUMS =
      """
      select series.node_id, series.observer, kept.at, kept.lag_bytes_mean as lag_bytes,
             kept.lag_ms_mean as lag_ms, kept.latency_ms_mean as latency_ms
        from sample_series series cross join lateral (
          select * from {level} where {level}.series = series.id and at > ? and at <= ?
           order by at desc limit 1) kept
       where series.node_id = any (?)\
      """;

  private static final String WATCHING =
      """
      select distinct series.observer from sample_series series
       where series.node_id = any (?) and exists (
             select 1 from {level} kept
              where kept.series = series.id and kept.at > ? and kept.at <= ?)\
      """;

  private final DataSource control;
  private final SampleRetentionPolicy retentionPolicy;

  public PastSampleReader(DataSource control, SampleRetentionPolicy retentionPolicy) {
    this.control = control;
    this.retentionPolicy = retentionPolicy;
  }

  /** By observer and node; where there is nothing close enough there is no entry. */
  Map<Series, SampledMetrics> at(Collection<PastCluster> clusters, Instant at, Instant now)
      throws SQLException {
    SampleResolution level = level(at, now);
    Map<Series, SampledMetrics> numbers = new HashMap<>();
    try (Connection connection = control.getConnection()) {
      Sql.each(
          connection,
          sql(level),
          row ->
              numbers.put(
                  new Series(row.getString("observer"), row.getString("node_id")), read(row)),
          after(level, at),
          at,
          connection.createArrayOf("uuid", nodes(clusters)));
    }
    return numbers;
  }

  /** Who took samples of nodes of these clusters between two moments. */
  Set<String> watching(Collection<PastCluster> clusters, Instant from, Instant to, Instant now)
      throws SQLException {
    SampleResolution level = level(from, now);
    Instant after = level == SampleResolution.RAW ? from : after(level, from);
    String sql = WATCHING.replace("{level}", level.table());
    try (Connection connection = control.getConnection()) {
      Array nodes = connection.createArrayOf("uuid", nodes(clusters));
      return new HashSet<>(
          Sql.list(connection, sql, row -> row.getString("observer"), nodes, after, to));
    }
  }

  private static UUID[] nodes(Collection<PastCluster> clusters) {
    return clusters.stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .map(node -> UUID.fromString(node.id()))
        .distinct()
        .toArray(UUID[]::new);
  }

  private SampleResolution level(Instant at, Instant now) {
    if (at.isAfter(retentionPolicy.keptSince(SampleResolution.RAW, now))) {
      return SampleResolution.RAW;
    }
    return at.isAfter(retentionPolicy.keptSince(SampleResolution.MINUTE, now))
        ? SampleResolution.MINUTE
        : SampleResolution.HOUR;
  }

  private static String sql(SampleResolution level) {
    return switch (level) {
      case RAW -> RAW;
      case MINUTE, HOUR -> SUMS.replace("{level}", level.table());
    };
  }

  /** A sum is of the moment when it holds it: its row begins at the last full minute or hour. */
  private static Instant after(SampleResolution level, Instant at) {
    return switch (level) {
      case RAW -> at.minus(PointInTimeProjection.UNWATCHED_AFTER);
      case MINUTE -> at.truncatedTo(ChronoUnit.MINUTES).minus(Duration.ofMillis(1));
      case HOUR -> at.truncatedTo(ChronoUnit.HOURS).minus(Duration.ofMillis(1));
    };
  }

  private static SampledMetrics read(ResultSet row) throws SQLException {
    Double lagBytes = number(row, "lag_bytes");
    return new SampledMetrics(
        Sql.instant(row, "at"),
        lagBytes == null ? null : Long.valueOf(Math.round(lagBytes)),
        number(row, "lag_ms"),
        number(row, "latency_ms"));
  }

  private static @Nullable Double number(ResultSet row, String column) throws SQLException {
    double value = row.getDouble(column);
    return row.wasNull() ? null : Double.valueOf(Math.round(value * 1e3) / 1e3);
  }
}
