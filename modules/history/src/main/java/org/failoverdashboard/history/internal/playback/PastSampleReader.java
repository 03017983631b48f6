package org.failoverdashboard.history.internal.playback;

import jakarta.inject.Inject;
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
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastNode.SampledMetrics;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection.Series;
import org.jspecify.annotations.Nullable;

/** Reads node metrics at a past time, at the finest resolution still retained. */
@SingletonBean
public final class PastSampleReader {
  private static final String RAW_SQL =
      """
      select series.node_id, series.observer, kept.at, kept.lag_bytes, kept.lag_ms,
             kept.latency_ms
        from sample_series series cross join lateral (
          select * from sample where sample.series = series.id and at > ? and at <= ?
           order by at desc limit 1) kept
       where series.node_id = any (?)\
      """;

  private static final String ROLLUP_SQL =
      """
      select series.node_id, series.observer, kept.at, kept.lag_bytes_mean as lag_bytes,
             kept.lag_ms_mean as lag_ms, kept.latency_ms_mean as latency_ms
        from sample_series series cross join lateral (
          select * from {level} where {level}.series = series.id and at > ? and at <= ?
           order by at desc limit 1) kept
       where series.node_id = any (?)\
      """;

  private static final String MONITORING_INSTANCES_SQL =
      """
      select distinct series.observer from sample_series series
       where series.node_id = any (?) and exists (
             select 1 from {level} kept
              where kept.series = series.id and kept.at > ? and kept.at <= ?)\
      """;

  private final DataSource controlDatabase;
  private final SampleRetentionPolicy retentionPolicy;

  @Inject
  public PastSampleReader(DataSource controlDatabase, SampleRetentionPolicy retentionPolicy) {
    this.controlDatabase = controlDatabase;
    this.retentionPolicy = retentionPolicy;
  }

  /**
   * Returns the metrics by instance and node. A series without a sample close to that time has no
   * entry.
   */
  Map<Series, SampledMetrics> metricsAt(
      Collection<PastCluster> clusters, Instant instant, Instant now) throws SQLException {
    SampleResolution level = resolutionAt(instant, now);
    Map<Series, SampledMetrics> metricsBySeries = new HashMap<>();
    try (Connection connection = controlDatabase.getConnection()) {
      Sql.each(
          connection,
          level == SampleResolution.RAW ? RAW_SQL : ROLLUP_SQL.replace("{level}", level.table()),
          row ->
              metricsBySeries.put(
                  new Series(row.getString("observer"), row.getString("node_id")), toMetrics(row)),
          lowerBound(level, instant),
          instant,
          connection.createArrayOf("uuid", nodeIds(clusters)));
    }
    return metricsBySeries;
  }

  /** Who took samples of nodes of these clusters between two moments. */
  Set<String> monitoringInstances(
      Collection<PastCluster> clusters, Instant from, Instant to, Instant now) throws SQLException {
    SampleResolution level = resolutionAt(from, now);
    Instant windowStart = level == SampleResolution.RAW ? from : lowerBound(level, from);
    String sql = MONITORING_INSTANCES_SQL.replace("{level}", level.table());
    try (Connection connection = controlDatabase.getConnection()) {
      Array nodeIds = connection.createArrayOf("uuid", nodeIds(clusters));
      return new HashSet<>(
          Sql.list(connection, sql, row -> row.getString("observer"), nodeIds, windowStart, to));
    }
  }

  private static UUID[] nodeIds(Collection<PastCluster> clusters) {
    return clusters.stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .map(node -> UUID.fromString(node.id()))
        .distinct()
        .toArray(UUID[]::new);
  }

  private SampleResolution resolutionAt(Instant instant, Instant now) {
    if (instant.isAfter(retentionPolicy.keptSince(SampleResolution.RAW, now))) {
      return SampleResolution.RAW;
    }
    return instant.isAfter(retentionPolicy.keptSince(SampleResolution.MINUTE, now))
        ? SampleResolution.MINUTE
        : SampleResolution.HOUR;
  }

  /** A sum is of the moment when it holds it: its row begins at the last full minute or hour. */
  private static Instant lowerBound(SampleResolution level, Instant instant) {
    return switch (level) {
      case RAW -> instant.minus(PointInTimeProjection.MONITORING_TIMEOUT);
      case MINUTE -> instant.truncatedTo(ChronoUnit.MINUTES).minus(Duration.ofMillis(1));
      case HOUR -> instant.truncatedTo(ChronoUnit.HOURS).minus(Duration.ofMillis(1));
    };
  }

  private static SampledMetrics toMetrics(ResultSet row) throws SQLException {
    Double lagBytes = readRounded(row, "lag_bytes");
    return new SampledMetrics(
        Sql.instant(row, "at"),
        lagBytes == null ? null : Long.valueOf(Math.round(lagBytes)),
        readRounded(row, "lag_ms"),
        readRounded(row, "latency_ms"));
  }

  private static @Nullable Double readRounded(ResultSet row, String column) throws SQLException {
    double value = row.getDouble(column);
    return row.wasNull() ? null : Double.valueOf(Math.round(value * 1e3) / 1e3);
  }
}
