package org.failoverdashboard.history.internal.samples;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Writes the samples of one instance. Used by one thread.
 *
 * <p>The same transaction marks their minutes and hours for rollup, so late samples are also
 * aggregated.
 */
public final class SampleStore {
  private static final String DUE =
      """
      insert into sample_due (level, at, touched)
      select 'minute', minute, now() from unnest(?::timestamptz[]) minute
      union all
      select distinct 'hour', date_trunc('hour', minute, 'UTC'), now()
        from unnest(?::timestamptz[]) minute
       order by 1, 2
          on conflict (level, at) do update set touched = excluded.touched\
      """;

  private final DataSource control;
  private final String observer;
  private final Map<NodeId, Integer> series = new HashMap<>();

  public SampleStore(DataSource control, String observer) {
    this.control = control;
    this.observer = observer;
  }

  /** Writes samples that were never tried before, all or none. */
  public void append(List<NodeSample> samples) throws SQLException {
    write(samples, "copy sample (" + SampleCopy.COLUMNS + ") from stdin", List.of(), List.of());
  }

  /**
   * Writes samples, skipping those stored by an earlier attempt. It creates partitions for old
   * samples.
   */
  public void appendAgain(List<NodeSample> samples) throws SQLException {
    write(
        samples,
        "copy sample_again (" + SampleCopy.COLUMNS + ") from stdin",
        List.of(
            "create temporary table sample_again (like sample) on commit drop",
            SamplePartitions.covering(samples)),
        List.of("insert into sample select * from sample_again on conflict do nothing"));
  }

  private void write(List<NodeSample> samples, String copy, List<String> before, List<String> after)
      throws SQLException {
    try {
      Transactions.run(
          control,
          connection -> {
            learnSeries(connection, samples);
            Sql.execute(connection, before.toArray(String[]::new));
            copy(connection, copy, SampleCopy.lines(samples, series));
            Sql.execute(connection, after.toArray(String[]::new));
            MonitoredPeriods.record(connection, observer, samples);
            markDue(connection, samples);
          });
    } catch (SQLException | RuntimeException e) {
      series.clear();
      throw e;
    }
  }

  private static void copy(Connection connection, String copy, byte[] lines) throws SQLException {
    try (InputStream in = new ByteArrayInputStream(lines)) {
      connection.unwrap(PGConnection.class).getCopyAPI().copyIn(copy, in);
    } catch (IOException e) {
      throw new SQLException("The connection was lost while samples were copied", "08006", e);
    }
  }

  private void learnSeries(Connection connection, List<NodeSample> samples) throws SQLException {
    UUID[] unknown =
        samples.stream()
            .map(NodeSample::node)
            .filter(node -> !series.containsKey(node))
            .map(NodeId::value)
            .distinct()
            .sorted()
            .toArray(UUID[]::new);
    if (unknown.length == 0) {
      return;
    }
    Array nodes = connection.createArrayOf("uuid", unknown);
    Sql.call(
        connection,
        "insert into sample_series (node_id, observer)"
            + " select node, ? from unnest(?) node on conflict do nothing",
        observer,
        nodes);
    Sql.each(
        connection,
        "select node_id, id from sample_series where observer = ? and node_id = any (?)",
        row -> series.put(new NodeId(row.getObject(1, UUID.class)), row.getInt(2)),
        observer,
        nodes);
  }

  private static void markDue(Connection connection, List<NodeSample> samples) throws SQLException {
    TreeSet<Instant> minutes = new TreeSet<>();
    samples.forEach(sample -> minutes.add(sample.at().truncatedTo(ChronoUnit.MINUTES)));
    Object[] marks =
        minutes.stream().map(minute -> OffsetDateTime.ofInstant(minute, ZoneOffset.UTC)).toArray();
    Array due = connection.createArrayOf("timestamptz", marks);
    Sql.call(connection, DUE, due, due);
  }

  /** Samples as lines of COPY's text format (PostgreSQL manual, COPY). */
  private static final class SampleCopy {
    static final String COLUMNS =
        "at, lag_bytes, wal_rate, series, lag_ms, latency_ms, commit_ms,"
            + " lag_send, lag_write, lag_flush, lag_replay, available";

    private static final String NULL = "\\N";

    private SampleCopy() {}

    static byte[] lines(List<NodeSample> samples, Map<NodeId, Integer> series) {
      StringBuilder lines = new StringBuilder(samples.size() * 64);
      for (NodeSample sample : samples) {
        line(lines, sample, String.valueOf(series.get(sample.node())));
      }
      return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void line(StringBuilder lines, NodeSample sample, String series) {
      Instant at = sample.at();
      lines.append(at).append('\t');
      lines.append(orNull(sample.lagBytes())).append('\t');
      lines.append(orNull(sample.walRate())).append('\t');
      lines.append(series).append('\t');
      lines.append(real(sample.lagMs())).append('\t');
      lines.append(real(sample.latencyMs())).append('\t');
      lines.append(real(sample.commitMs())).append('\t');
      stages(lines, sample.lagStages());
      lines.append(sample.available() ? 't' : 'f').append('\n');
    }

    private static void stages(StringBuilder lines, @Nullable LagStages stages) {
      if (stages == null) {
        lines.repeat(NULL + '\t', 4);
        return;
      }
      lines.append(stages.sendBytes()).append('\t');
      lines.append(stages.writeBytes()).append('\t');
      lines.append(stages.flushBytes()).append('\t');
      lines.append(stages.replayBytes()).append('\t');
    }

    private static String orNull(@Nullable Object value) {
      return value == null ? NULL : value.toString();
    }

    /** Columns of four bytes: what is more exact would be rounded there. */
    private static String real(@Nullable Double value) {
      return value == null ? NULL : Float.toString(value.floatValue());
    }
  }
}
