package org.failoverdashboard.history.internal.samples;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;

/**
 * Creates and drops sample partitions through database functions, so that the application needs no
 * DDL privileges.
 */
public final class SamplePartitions {
  /** More than any batch reaches over, so that a wild clock makes no thousands of tables. */
  private static final Duration MAX_BATCH_SPAN = Duration.ofDays(31);

  private final DataSource controlDatabase;

  public SamplePartitions(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /** Creates the missing partitions for a time range. */
  public void make(SampleResolution level, Instant from, Instant to) throws SQLException {
    try (Connection connection = controlDatabase.getConnection()) {
      make(connection, level, from, to);
    }
  }

  public static void make(Connection connection, SampleResolution level, Instant from, Instant to)
      throws SQLException {
    Sql.call(connection, "select make_sample_partitions(?, ?, ?)", level.table(), from, to);
  }

  /** Drops those whose every row lies before the moment; their names. */
  List<String> dropBefore(SampleResolution level, Instant before) throws SQLException {
    String sql = "select * from drop_sample_partitions(?, ?)";
    return Sql.list(controlDatabase, sql, row -> row.getString(1), level.table(), before);
  }

  /** A statement that makes what these samples need. */
  static String createPartitionsSql(List<NodeSample> samples) {
    Instant firstSampleTime = samples.getFirst().at();
    Instant lastSampleTime = samples.getLast().at();
    return Duration.between(firstSampleTime, lastSampleTime).abs().compareTo(MAX_BATCH_SPAN) > 0
        ? "select 1"
        : "select make_sample_partitions('sample', least('%s'::timestamptz, '%s'), greatest('%s'::timestamptz, '%s'))"
            .formatted(firstSampleTime, lastSampleTime, firstSampleTime, lastSampleTime);
  }
}
