package org.failoverdashboard.history.internal.samples;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.charts.SampleResolution;

/**
 * Aggregates raw samples into minute and hour rollups. Several instances may run it concurrently.
 *
 * <p>A bucket's marker is locked before its samples are read and deleted in the same transaction.
 * Sample writers lock the same marker, so their samples are either included or make the bucket due
 * again.
 *
 * <p>A rollup is replaced only by one with at least as many samples. Late samples from a journal
 * therefore cannot overwrite a rollup whose raw samples have expired.
 */
public final class SampleRollup {
  /** Samples of a bucket may come so much later than its end, by the server's clock. */
  private static final String GRACE_PERIOD = "15 seconds";

  /** Arrays compare element by element, so this finds the sample with the highest lag. */
  private static final String PEAK_LAG_SQL =
      "(max(array[lag_bytes, lag_send, lag_write, lag_flush, lag_replay])"
          + " filter (where lag_send is not null))";

  private static final String ROLLUP_COLUMNS =
      "samples, available, commit_ms_p95, lag_send, lag_write, lag_flush, lag_replay, "
          + joinPerMetric("%1$s_n, %1$s_min, %1$s_max, %1$s_mean, %1$s_p50, %1$s_p95, %1$s_p99");

  private static final String ROLLUP_SQL =
      "insert into %s as kept (at, series, "
          + ROLLUP_COLUMNS
          + """
          ) select ?::timestamptz, series, count(*), count(*) filter (where available),
          percentile_cont(0.95) within group (order by commit_ms),\
          """
          + "%1$s[2], %1$s[3], %1$s[4], %1$s[5], ".formatted(PEAK_LAG_SQL)
          + joinPerMetric(
              """
              count(%1$s), min(%1$s), max(%1$s), avg(%1$s),
              percentile_cont(0.5) within group (order by %1$s),
              percentile_cont(0.95) within group (order by %1$s),
              percentile_cont(0.99) within group (order by %1$s)\
              """)
          + " from sample where at >= ? and at < ? group by series"
          + " on conflict (series, at) do update set ("
          + ROLLUP_COLUMNS
          + ") = row (excluded.samples, excluded.available, excluded.commit_ms_p95, "
          + "excluded.lag_send, excluded.lag_write, excluded.lag_flush, excluded.lag_replay, "
          + joinPerMetric(
              """
              excluded.%1$s_n, excluded.%1$s_min, excluded.%1$s_max, excluded.%1$s_mean,
              excluded.%1$s_p50, excluded.%1$s_p95, excluded.%1$s_p99\
              """)
          + ") where excluded.samples >= kept.samples";

  private final DataSource controlDatabase;

  public SampleRollup(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /** Adds up what is due, one bucket a transaction, the oldest first. */
  public int all(int limit) throws SQLException {
    int bucketCount = 0;
    while (bucketCount < limit && rollUpNextBucket(SampleResolution.MINUTE)) {
      bucketCount++;
    }
    while (bucketCount < limit && rollUpNextBucket(SampleResolution.HOUR)) {
      bucketCount++;
    }
    return bucketCount;
  }

  /** Whether there was one. */
  private boolean rollUpNextBucket(SampleResolution level) throws SQLException {
    return Transactions.call(
        controlDatabase,
        connection -> {
          Optional<Instant> dueBucket = claimDueBucket(connection, level);
          if (dueBucket.isPresent()) {
            Instant bucketStart = dueBucket.get();
            SamplePartitions.make(connection, level, bucketStart, bucketStart);
            Sql.call(
                connection,
                ROLLUP_SQL.formatted(level.table()),
                bucketStart,
                bucketStart,
                bucketStart.plus(level.width()));
          }
          return dueBucket.isPresent();
        });
  }

  private static Optional<Instant> claimDueBucket(Connection connection, SampleResolution level)
      throws SQLException {
    String sql =
        """
        delete from sample_due
         where (level, at) = (select level, at from sample_due
                               where level = ? and at < clock_timestamp() - ?::interval - interval '%s'
                               order by at limit 1 for update skip locked)
        returning at\
        """
            .formatted(GRACE_PERIOD);
    String levelName = level == SampleResolution.HOUR ? "hour" : "minute";
    String bucketWidth = level.width().toSeconds() + " seconds";
    return Optional.ofNullable(
        Sql.first(connection, sql, row -> Sql.instant(row, "at"), levelName, bucketWidth));
  }

  private static String joinPerMetric(String sqlTemplate) {
    return Stream.of("lag_bytes", "lag_ms", "latency_ms", "wal_rate")
        .map(sqlTemplate::formatted)
        .collect(Collectors.joining(",\n"));
  }
}
