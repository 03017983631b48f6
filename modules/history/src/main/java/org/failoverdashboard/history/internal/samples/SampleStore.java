package org.failoverdashboard.history.internal.samples;

import jakarta.inject.Inject;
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
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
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
@SingletonBean
public final class SampleStore {
  private static final String MARK_DUE_SQL =
      """
      insert into sample_due (level, at, touched)
      select 'minute', minute, now() from unnest(?::timestamptz[]) minute
      union all
      select distinct 'hour', date_trunc('hour', minute, 'UTC'), now()
        from unnest(?::timestamptz[]) minute
       order by 1, 2
          on conflict (level, at) do update set touched = excluded.touched\
      """;

  private final DataSource controlDatabase;
  private final String instanceName;
  private final Map<NodeId, Integer> seriesIds = new HashMap<>();

  @Inject
  public SampleStore(
      DataSource controlDatabase, @Setting.Value(Setting.INSTANCE) String instanceName) {
    this.controlDatabase = controlDatabase;
    this.instanceName = instanceName;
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
            SamplePartitions.createPartitionsSql(samples)),
        List.of("insert into sample select * from sample_again on conflict do nothing"));
  }

  private void write(
      List<NodeSample> samples, String copySql, List<String> before, List<String> after)
      throws SQLException {
    try {
      Transactions.run(
          controlDatabase,
          connection -> {
            loadSeriesIds(connection, samples);
            Sql.execute(connection, before.toArray(String[]::new));
            copyRows(connection, copySql, SampleCopy.formatLines(samples, seriesIds));
            Sql.execute(connection, after.toArray(String[]::new));
            MonitoredPeriods.record(connection, instanceName, samples);
            markDue(connection, samples);
          });
    } catch (SQLException | RuntimeException e) {
      seriesIds.clear();
      throw e;
    }
  }

  private static void copyRows(Connection connection, String copySql, byte[] lines)
      throws SQLException {
    try (InputStream in = new ByteArrayInputStream(lines)) {
      connection.unwrap(PGConnection.class).getCopyAPI().copyIn(copySql, in);
    } catch (IOException e) {
      throw new SQLException("The connection was lost while samples were copied", "08006", e);
    }
  }

  private void loadSeriesIds(Connection connection, List<NodeSample> samples) throws SQLException {
    UUID[] unknownNodes =
        samples.stream()
            .map(NodeSample::node)
            .filter(node -> !seriesIds.containsKey(node))
            .map(NodeId::value)
            .distinct()
            .sorted()
            .toArray(UUID[]::new);
    if (unknownNodes.length == 0) {
      return;
    }
    Array nodeIds = connection.createArrayOf("uuid", unknownNodes);
    Sql.call(
        connection,
        "insert into sample_series (node_id, observer)"
            + " select node, ? from unnest(?) node on conflict do nothing",
        instanceName,
        nodeIds);
    Sql.each(
        connection,
        "select node_id, id from sample_series where observer = ? and node_id = any (?)",
        row -> seriesIds.put(new NodeId(row.getObject(1, UUID.class)), row.getInt(2)),
        instanceName,
        nodeIds);
  }

  private static void markDue(Connection connection, List<NodeSample> samples) throws SQLException {
    TreeSet<Instant> minutes = new TreeSet<>();
    samples.forEach(sample -> minutes.add(sample.at().truncatedTo(ChronoUnit.MINUTES)));
    Object[] timestamps =
        minutes.stream().map(minute -> OffsetDateTime.ofInstant(minute, ZoneOffset.UTC)).toArray();
    Array dueMinutes = connection.createArrayOf("timestamptz", timestamps);
    Sql.call(connection, MARK_DUE_SQL, dueMinutes, dueMinutes);
  }

  /** Samples as lines of COPY's text format (PostgreSQL manual, COPY). */
  private static final class SampleCopy {
    static final String COLUMNS =
        "at, lag_bytes, wal_rate, series, lag_ms, latency_ms, commit_ms,"
            + " lag_send, lag_write, lag_flush, lag_replay, available";

    private static final String NULL_MARKER = "\\N";

    private SampleCopy() {}

    static byte[] formatLines(List<NodeSample> samples, Map<NodeId, Integer> seriesIds) {
      StringBuilder copyLines = new StringBuilder(samples.size() * 64);
      for (NodeSample sample : samples) {
        appendLine(copyLines, sample, String.valueOf(seriesIds.get(sample.node())));
      }
      return copyLines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void appendLine(StringBuilder copyLines, NodeSample sample, String seriesId) {
      Instant sampledAt = sample.at();
      copyLines.append(sampledAt).append('\t');
      copyLines.append(formatNullable(sample.lagBytes())).append('\t');
      copyLines.append(formatNullable(sample.walRate())).append('\t');
      copyLines.append(seriesId).append('\t');
      copyLines.append(formatReal(sample.lagMs())).append('\t');
      copyLines.append(formatReal(sample.latencyMs())).append('\t');
      copyLines.append(formatReal(sample.commitMs())).append('\t');
      appendLagStages(copyLines, sample.lagStages());
      copyLines.append(sample.available() ? 't' : 'f').append('\n');
    }

    private static void appendLagStages(StringBuilder copyLines, @Nullable LagStages stages) {
      if (stages == null) {
        copyLines.repeat(NULL_MARKER + '\t', 4);
        return;
      }
      copyLines.append(stages.sendBytes()).append('\t');
      copyLines.append(stages.writeBytes()).append('\t');
      copyLines.append(stages.flushBytes()).append('\t');
      copyLines.append(stages.replayBytes()).append('\t');
    }

    private static String formatNullable(@Nullable Object value) {
      return value == null ? NULL_MARKER : value.toString();
    }

    /** Columns of four bytes: what is more exact would be rounded there. */
    private static String formatReal(@Nullable Double value) {
      return value == null ? NULL_MARKER : Float.toString(value.floatValue());
    }
  }
}
