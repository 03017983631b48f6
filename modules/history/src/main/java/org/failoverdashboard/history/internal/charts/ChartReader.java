package org.failoverdashboard.history.internal.charts;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.charts.ChartService.LagOnset;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.domain.charts.ChartAnnotations;
import org.failoverdashboard.history.domain.charts.ChartBuckets;
import org.failoverdashboard.history.domain.charts.LagOnsetFinder;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Reads charts from stored samples at a resolution that suits the time range. */
public final class ChartReader implements ChartService {
  private static final int BASELINE_DAYS = 7;

  private static final String LATENCY_BASELINE_SQL =
      """
      select node_id, percentile_cont(0.5) within group (order by latency_ms_p95),
             case when count(commit_ms_p95) >= 3
                  then percentile_cont(0.5) within group (order by commit_ms_p95) end
        from sample_hour join sample_series on sample_series.id = series
       where observer = ? and at = any (?) and latency_ms_p95 is not null
       group by node_id having count(*) >= 3\
      """;

  /**
   * @param levels how long the policy of its cluster keeps them
   */
  private record Series(int id, String instance, SampleRetentionPolicy levels) {}

  /** An incident has some ten of them. */
  private static final int MAX_EVENTS = 2_000;

  private final DataSource controlDatabase;
  private final String instanceName;
  private final SampleRetentionPolicy retentionPolicy;
  private final Time time;

  public ChartReader(
      DataSource controlDatabase,
      String instanceName,
      SampleRetentionPolicy retentionPolicy,
      Time time) {
    this.controlDatabase = controlDatabase;
    this.instanceName = instanceName;
    this.retentionPolicy = retentionPolicy;
    this.time = time;
  }

  @Override
  public Chart chart(
      NodeId node,
      @Nullable String requestedInstance,
      Instant from,
      Instant to,
      int points,
      boolean withStages) {
    if (!from.isBefore(to) || points < 1 || points > MAX_POINTS) {
      throw new IllegalArgumentException(
          "Invalid chart request for " + points + " points: " + from + " " + to);
    }
    try (Connection connection = controlDatabase.getConnection()) {
      Optional<Series> series = findSeries(connection, node, requestedInstance);
      SampleResolution resolution =
          series
              .map(Series::levels)
              .orElse(retentionPolicy)
              .resolutionFor(from, to, points, time.now());
      Duration step = stepDuration(from, to, points, resolution);
      ChartBuckets steps = new ChartBuckets(from, step, resolution);
      if (series.isPresent()) {
        new ChartQuery(connection, series.get().id(), to, step, withStages).read(resolution, steps);
      }
      String sampledBy = series.map(Series::instance).orElse(null);
      return new Chart(node, sampledBy, resolution, from, to, step.toMillis(), steps.points());
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public Map<NodeId, LatencyBaseline> latencyBaselines(Instant now) {
    Instant currentHour = now.truncatedTo(ChronoUnit.HOURS);
    Object[] baselineHours =
        IntStream.rangeClosed(1, BASELINE_DAYS)
            .mapToObj(day -> currentHour.minus(Duration.ofDays(day)).atOffset(ZoneOffset.UTC))
            .toArray();
    try (Connection connection = controlDatabase.getConnection()) {
      Map<NodeId, LatencyBaseline> baselines = new HashMap<>();
      Sql.each(
          connection,
          LATENCY_BASELINE_SQL,
          row ->
              baselines.put(
                  new NodeId(row.getObject(1, UUID.class)),
                  new LatencyBaseline(
                      millisToDuration(row.getDouble(2)),
                      row.getObject(3) == null ? null : millisToDuration(row.getDouble(3)))),
          instanceName,
          connection.createArrayOf("timestamptz", baselineHours));
      return baselines;
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static Duration millisToDuration(double ms) {
    return Duration.ofNanos(Math.round(ms * 1e6));
  }

  @Override
  public Optional<LagOnset> lagOnset(NodeId node, Duration limit) {
    Instant now = time.now();
    return LagOnsetFinder.of(
        (from, to, points) -> chart(node, null, from, to, points).points(),
        now,
        // Minutes are kept for longer; a standby that is late on purpose would have them all read.
        retentionPolicy.keptSince(SampleResolution.RAW, now),
        limit);
  }

  @Override
  public List<ChartAnnotation> marks(String cluster, Instant from, Instant to) {
    EventReader reader = new EventReader(controlDatabase);
    String streamName = DomainEvent.clusterStream(cluster);
    List<StoredEvent> events =
        HistoryUnavailableException.translate(() ->
            reader.ofTypesBetween(streamName, ChartAnnotations.EVENT_TYPES, from, to, MAX_EVENTS));
    List<ChartAnnotation> annotations =
        ChartAnnotations.of(StoredEvent.toDomainEvents(events.reversed()));
    return annotations.subList(
        Math.max(0, annotations.size() - MAX_ANNOTATIONS), annotations.size());
  }

  /** Whole milliseconds, and never finer than the level is. */
  private static Duration stepDuration(
      Instant from, Instant to, int points, SampleResolution resolution) {
    long rangeMs = Duration.between(from, to).toMillis();
    long stepMs = Math.max(1, Math.ceilDiv(rangeMs, points));
    return Duration.ofMillis(Math.max(stepMs, resolution.width().toMillis()));
  }

  private Optional<Series> findSeries(
      Connection connection, NodeId node, @Nullable String requestedInstance) throws SQLException {
    String sql =
        """
        select series.id, series.observer, sample_days('sample', policy),
               sample_days('sample_minute', policy), sample_days('sample_hour', policy)
          from sample_series series
          left join node on node.id = series.node_id
          left join cluster on cluster.id = node.cluster_id
         where series.node_id = ? and (?::text is null or series.observer = ?)
         order by series.observer = ? desc, series.id desc limit 1\
        """;
    return Optional.ofNullable(
        Sql.first(
            connection,
            sql,
            row ->
                new Series(
                    row.getInt(1),
                    row.getString(2),
                    retentionPolicy.orLonger(row.getInt(3), row.getInt(4), row.getInt(5))),
            node.value(),
            requestedInstance,
            requestedInstance,
            instanceName));
  }
}
