package org.failoverdashboard.history.internal.charts;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.domain.charts.ChartBuckets;
import org.failoverdashboard.monitoring.api.views.LagStages;

/**
 * Reads one time series, filling its recent end from progressively finer resolutions. Each
 * resolution has its own statement, so that PostgreSQL can prune partitions and reads only the
 * missing range.
 */
public record ChartQuery(
    Connection connection, int series, Instant to, Duration step, boolean withStages) {
  private static final List<String> METRIC_COLUMNS =
      List.of("lag_bytes", "lag_ms", "latency_ms", "wal_rate");

  private static final String RAW_SAMPLES_SQL =
      "select at, available::integer, "
          + joinPerMetric(metric -> metric)
          + " from sample where series = ? and at >= ? and at < ?";

  /** The server puts rows into steps: one comes for many. */
  private static final String ROLLUP_SQL =
      "select date_bin(?, at, ?), max(at), sum(samples), sum(available), "
          + joinPerMetric(metric ->
              "sum(%1$s_n), min(%1$s_min), max(%1$s_max), sum(%1$s_mean * %1$s_n), max(%1$s_p95)"
                  .formatted(metric))
          + " from %s where series = ? and at >= ? and at < ? group by 1";

  /** The stages are in no index, so only the row with each step's highest lag is fetched. */
  private static final String LAG_STAGES_SQL =
      """
      select peak.at, peak.lag, lag_send, lag_write, lag_flush, lag_replay
        from (select distinct on (1) date_bin(?, at, ?), series, at, %2$s as lag
                from %1$s where series = ? and at >= ? and at < ? and %2$s is not null
               order by 1, lag desc, at desc) peak,
             lateral (select * from %1$s where series = peak.series and at = peak.at limit 1) stages
       where lag_send is not null\
      """;

  /** Puts what there is from the steps' beginning on into them. */
  void read(SampleResolution level, ChartBuckets steps) throws SQLException {
    Instant rangeStart = steps.from();
    for (SampleResolution resolution : level.andFiner()) {
      if (rangeStart.isBefore(to)) {
        if (withStages) {
          readLagStages(resolution, rangeStart, steps);
        }
        rangeStart =
            resolution == SampleResolution.RAW
                ? readRawSamples(rangeStart, steps)
                : readRollups(resolution, rangeStart, steps);
      }
    }
  }

  private Instant readRawSamples(Instant start, ChartBuckets steps) throws SQLException {
    Sql.each(
        connection,
        RAW_SAMPLES_SQL,
        row -> addSample(row, steps.at(readInstant(row, 1))),
        series,
        start,
        to);
    return to;
  }

  private static void addSample(ResultSet row, ChartBuckets.Step step) throws SQLException {
    step.count(1, row.getInt(2));
    for (int metricIndex = 0; metricIndex < METRIC_COLUMNS.size(); metricIndex++) {
      double metricValue = row.getDouble(3 + metricIndex);
      if (!row.wasNull()) {
        step.band(metricIndex).add(metricValue);
      }
    }
  }

  /** The primary keys of minutes and hours hold every column that is read here. */
  public static String sqlOfSums(SampleResolution level) {
    return ROLLUP_SQL.formatted(level.table());
  }

  /** Where the level ends. A row that began before and reaches into the range belongs to it. */
  private Instant readRollups(SampleResolution level, Instant start, ChartBuckets steps)
      throws SQLException {
    Instant coveredUntil = start;
    try (PreparedStatement statement = connection.prepareStatement(sqlOfSums(level))) {
      bindSteps(statement, level, start, steps);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          Instant rowEnd = readInstant(rows, 2).plus(level.width());
          coveredUntil = rowEnd.isAfter(coveredUntil) ? rowEnd : coveredUntil;
          addRollupRow(rows, steps.at(readInstant(rows, 1)));
        }
      }
    }
    return coveredUntil;
  }

  private static void addRollupRow(ResultSet row, ChartBuckets.Step step) throws SQLException {
    step.count(row.getLong(3), row.getLong(4));
    int columnIndex = 5;
    for (int metricIndex = 0; metricIndex < METRIC_COLUMNS.size(); metricIndex++) {
      long valueCount = row.getLong(columnIndex);
      if (valueCount > 0) {
        step.band(metricIndex)
            .add(
                valueCount,
                row.getDouble(columnIndex + 1),
                row.getDouble(columnIndex + 2),
                row.getDouble(columnIndex + 3),
                row.getDouble(columnIndex + 4));
      }
      columnIndex += 5;
    }
  }

  private void readLagStages(SampleResolution level, Instant start, ChartBuckets steps)
      throws SQLException {
    String lagColumn = level == SampleResolution.RAW ? "lag_bytes" : "lag_bytes_max";
    try (PreparedStatement statement =
        connection.prepareStatement(LAG_STAGES_SQL.formatted(level.table(), lagColumn))) {
      bindSteps(statement, level, start, steps);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          LagStages stages =
              new LagStages(
                  (long) rows.getFloat(3),
                  (long) rows.getFloat(4),
                  (long) rows.getFloat(5),
                  (long) rows.getFloat(6));
          steps.at(readInstant(rows, 1)).addStages(rows.getDouble(2), stages);
        }
      }
    }
  }

  private void bindSteps(
      PreparedStatement statement, SampleResolution level, Instant start, ChartBuckets steps)
      throws SQLException {
    statement.setObject(1, step.toMillis() + " ms", Types.OTHER);
    statement.setObject(2, steps.from().atOffset(ZoneOffset.UTC));
    long widthMs = level.width().toMillis();
    Instant rollupStart = Instant.ofEpochMilli(start.toEpochMilli() / widthMs * widthMs);
    statement.setInt(3, series);
    statement.setObject(
        4, (level == SampleResolution.RAW ? start : rollupStart).atOffset(ZoneOffset.UTC));
    statement.setObject(5, to.atOffset(ZoneOffset.UTC));
  }

  private static Instant readInstant(ResultSet row, int column) throws SQLException {
    return row.getObject(column, OffsetDateTime.class).toInstant();
  }

  private static String joinPerMetric(UnaryOperator<String> sql) {
    return METRIC_COLUMNS.stream().map(sql).collect(Collectors.joining(", "));
  }
}
