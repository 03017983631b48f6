package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.internal.charts.ChartQuery;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.samples.MonitoredPeriods;
import org.failoverdashboard.history.internal.samples.SampleMaintenance;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("storage")
class SamplesIT extends StoredHistory {
  private static final NodeId NODE = new NodeId(new UUID(1, 1));
  private static final NodeId OTHER_NODE = new NodeId(new UUID(1, 2));

  private final List<Incident> runningIncidents = new ArrayList<>();
  private SampleStore store;
  private SampleMaintenance maintenance;
  private ChartReader charts;
  private Instant hour;

  @BeforeAll
  void createServices() {
    store = new SampleStore(controlDatabase.dataSource(), "here");
    maintenance =
        new SampleMaintenance(
            controlDatabase.dataSource(), new Running(), SampleRetentionPolicy.DEFAULT, TIME);
    charts =
        new ChartReader(controlDatabase.dataSource(), "here", SampleRetentionPolicy.DEFAULT, TIME);
  }

  @BeforeEach
  void clearSamples() throws SQLException {
    runningIncidents.clear();
    controlDatabase.execute(
        "truncate sample, sample_minute, sample_hour, sample_due, monitored_period");
    maintenance.createUpcomingPartitions();
    hour = TIME.now().minus(Duration.ofHours(3)).truncatedTo(ChronoUnit.HOURS);
  }

  @Test
  void storedSamplesAreReadBackUnchanged() throws SQLException {
    store.append(
        List.of(
            new NodeSample(NODE, hour, true, 5_000_000_001L, 1.5, 20.25, 1e9),
            new NodeSample(NODE, hour.plusSeconds(1), false, null, null, null, null),
            new NodeSample(OTHER_NODE, hour, true, 1L, 1.0, 1.0, 1.0)));

    List<Point> points = charts.chart(NODE, null, hour, hour.plusSeconds(60), 60).points();
    assertThat(points)
        .containsExactly(
            new Point(
                hour,
                1,
                1.0,
                flatBand(5_000_000_001.0),
                flatBand(1.5),
                flatBand(20.25),
                flatBand(1e9),
                null),
            new Point(hour.plusSeconds(1), 1, 0.0, null, null, null, null, null));
  }

  @Test
  void everyResolutionKeepsLagBreakdownOfHighestLagSample() throws SQLException {
    LagStages peakStages = new LagStages(1, 20, 300, 6L << 30);
    store.append(
        List.of(
            lagSample(0, new LagStages(900, 900, 900, 0)),
            lagSample(61, new LagStages(7, 0, 0, 0))));
    maintenance.rollUp();
    store.append(List.of(lagSample(62, peakStages), latencySample(NODE, hour.plusSeconds(63), 1)));
    Instant end = hour.plusSeconds(3_600);
    maintenance.rollUp();

    List<Chart> chartsByResolution =
        IntStream.of(1, 20, 360)
            .mapToObj(points -> charts.chart(NODE, null, hour, end, points, true))
            .toList();

    assertThat(chartsByResolution)
        .extracting(Chart::level)
        .containsExactlyElementsOf(SampleResolution.HOUR.andFiner());
    assertThat(chartsByResolution)
        .extracting(chart -> chart.points().getLast().lagStages())
        .containsOnly(peakStages);
    assertThat(charts.chart(NODE, null, hour, end, 1).points().getFirst().lagStages()).isNull();
  }

  @Test
  void samplesWithoutLagBreakdownKeepTheirTotalLag() throws SQLException {
    store.appendAgain(List.of(new NodeSample(NODE, hour, true, 5L, 1.0, 1.0, null)));
    maintenance.rollUp();

    for (int points : new int[] {1, 20, 360}) {
      Point point =
          charts.chart(NODE, null, hour, hour.plusSeconds(3_600), points, true).points().getFirst();
      assertThat(point.lagBytes()).isEqualTo(flatBand(5));
      assertThat(point.lagStages()).isNull();
    }
  }

  private NodeSample lagSample(int second, LagStages stages) {
    return new NodeSample(
        NODE, hour.plusSeconds(second), true, stages.total(), 1.0, 1.0, null, null, stages);
  }

  @Test
  void monitoredTimeExcludesGapsAndTimeOutsideTheInventory() throws SQLException {
    store.append(samplesAt(0, 5));
    store.append(samplesAt(10, 100, 105));
    store.appendAgain(samplesAt(0, 5));
    new SampleStore(controlDatabase.dataSource(), "there").append(samplesAt(103, 110));
    try (Connection connection = controlDatabase.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      new JdbcEventStore(controlDatabase.dataSource(), "here", () -> new UUID(9, 0), TIME)
          .append(
              connection,
              List.of(
                  inventoryEvent("created", 4),
                  inventoryEvent("deleted", 7),
                  inventoryEvent("created", 108)));
      connection.commit();
    }

    var monitored = MonitoredPeriods.read(controlDatabase.dataSource(), TIME.now());

    assertThat(monitored.apply("orders").length()).hasSeconds(20);
    assertThat(monitored.apply("recreated").length()).hasSeconds(5);
  }

  private List<NodeSample> samplesAt(int... seconds) {
    return IntStream.of(seconds)
        .mapToObj(second -> latencySample(NODE, hour.plusSeconds(second), 1))
        .toList();
  }

  private DomainEvent inventoryEvent(String action, int second) {
    String type = "inventory.cluster_" + action;
    return event(hour.plusSeconds(second), "cluster:recreated", type, Map.of());
  }

  @Test
  void chartKeepsSpikeAtAnyPointCount() throws SQLException {
    storeSamplesWithSpike(Duration.ofMinutes(90));
    maintenance.rollUp();

    for (int points : new int[] {1, 2, 7, 60, 500}) {
      Chart chart = charts.chart(NODE, "here", hour, hour.plusSeconds(5_400), points);
      assertThat(chart.points()).hasSizeBetween(1, points);
      assertThat(chart.points().stream().mapToLong(Point::samples).sum()).isEqualTo(5_400);
      assertThat(chart.points().stream().map(Point::latencyMs).mapToDouble(Band::max).max())
          .hasValue(950);
      assertThat(chart.points().stream().map(Point::latencyMs).mapToDouble(Band::min).min())
          .hasValue(0);
    }
  }

  @Test
  void coarseChartIncludesSamplesNotYetRolledUp() throws SQLException {
    storeSamplesWithSpike(Duration.ofMinutes(90));
    controlDatabase.execute("delete from sample_due where level = 'hour' and at > '" + hour + "'");
    maintenance.rollUp();
    controlDatabase.execute(
        "delete from sample_minute where at >= '" + hour.plus(Duration.ofMinutes(80)) + "'");

    Chart chart = charts.chart(NODE, null, hour, hour.plusSeconds(5_400), 1);
    assertThat(chart.level()).isEqualTo(SampleResolution.HOUR);
    assertThat(chart.points().getFirst().samples()).isEqualTo(5_400);
    assertThat(countRows("sample_hour")).isEqualTo(1);
  }

  @Test
  void latencyBaselineIsAvailableAfterThreeDays() throws SQLException {
    storeSamplesWithSpike(Duration.ofMinutes(60));
    maintenance.rollUp();
    Instant now = hour.plus(Duration.ofDays(3)).plusSeconds(77);
    assertThat(charts.latencyBaselines(now)).isEmpty();
    controlDatabase.execute(
        """
        insert into sample_hour
        select (jsonb_populate_record(one, jsonb_build_object('at', at + days * interval '1 day'))).*
          from sample_hour one, generate_series(1, 2) days\
        """);

    Band hourlyBand =
        Objects.requireNonNull(
            charts
                .chart(NODE, "here", hour, hour.plusSeconds(3_600), 1)
                .points()
                .getFirst()
                .latencyMs());
    assertThat(charts.latencyBaselines(now))
        .hasEntrySatisfying(
            NODE,
            baseline -> {
              assertThat(toMillis(baseline.latency()))
                  .isCloseTo(hourlyBand.p95(), Offset.offset(0.01));
              assertThat(toMillis(baseline.commit()))
                  .isCloseTo(hourlyBand.p95() / 2, Offset.offset(0.01));
            });
    controlDatabase.execute(
        "update sample_hour set commit_ms_p95 = null where at = '" + hour + "'");
    assertThat(charts.latencyBaselines(now))
        .as("a primary for two days")
        .hasEntrySatisfying(NODE, baseline -> assertThat(baseline.commit()).isNull());
  }

  private static double toMillis(@Nullable Duration duration) {
    return Objects.requireNonNull(duration).toNanos() / 1e6;
  }

  /** As a report of an incident asks that is older than minutes are kept. */
  @Test
  void chartOfShortRangeInDistantPastUsesHourlyRollup() throws SQLException {
    storeSamplesWithSpike(Duration.ofMinutes(60));
    maintenance.rollUp();
    controlDatabase.execute("truncate sample, sample_minute");
    Duration shortRetention = Duration.ofMinutes(1);
    ChartReader shortRetentionReader =
        new ChartReader(
            controlDatabase.dataSource(),
            "here",
            SampleRetentionPolicy.of(shortRetention, shortRetention, Duration.ofDays(1)),
            TIME);

    Chart chart =
        shortRetentionReader.chart(NODE, null, hour.plusSeconds(600), hour.plusSeconds(690), 240);
    assertThat(chart.level()).isEqualTo(SampleResolution.HOUR);
    assertThat(chart.points())
        .singleElement()
        .satisfies(point -> {
          assertThat(point.at()).isEqualTo(chart.from());
          assertThat(point.samples()).isEqualTo(3_600);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"MINUTE", "HOUR"})
  void rollupChartUsesIndexOnlyScan(SampleResolution level) throws SQLException {
    String sql = ChartQuery.sqlOfSums(level);
    for (String value : List.of("'1 hour'", "now()", "1", "now() - interval '1 day'", "now()")) {
      sql = sql.replaceFirst("\\?", value);
    }
    assertThat(explain(sql)).contains("Index Only Scan").doesNotContain("Index Scan", "Seq Scan");
  }

  private String explain(String sql) throws SQLException {
    try (Connection connection = controlDatabase.dataSource().getConnection()) {
      Sql.execute(connection, "set enable_seqscan = off", "set enable_bitmapscan = off");
      return String.join("\n", Sql.list(connection, "explain " + sql, row -> row.getString(1)));
    }
  }

  @Test
  void rollupsMatchTheRawSamples() throws SQLException {
    storeSamplesWithSpike(Duration.ofMinutes(60));
    maintenance.rollUp();

    Instant minute = hour;
    try (Connection connection = controlDatabase.dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select * from sample_minute where at = '" + minute + "' order by series")) {
      assertThat(row.next()).isTrue();
      assertThat(row.getInt("samples")).isEqualTo(60);
      assertThat(row.getInt("available")).isEqualTo(54);
      // 0..59 by turns, without every tenth.
      assertThat(row.getInt("latency_ms_n")).isEqualTo(54);
      assertThat(row.getDouble("latency_ms_max")).isEqualTo(59);
      assertThat(row.getDouble("latency_ms_mean")).isCloseTo(1_590 / 54.0, within(1e-9));
      assertThat(row.getDouble("latency_ms_p50")).isEqualTo(29.5);
      assertThat(row.getDouble("latency_ms_p99")).isCloseTo(58.47, within(0.001));
    }
    assertThat(countRows("sample_minute")).isEqualTo(60);
    assertThat(countRows("sample_hour")).isEqualTo(1);
    assertThat(countRows("sample_due")).isZero();
  }

  @Test
  void lateSamplesAreRolledUpAgain() throws SQLException {
    store.append(List.of(latencySample(NODE, hour, 1.0)));
    maintenance.rollUp();
    store.append(List.of(latencySample(NODE, hour.plusSeconds(30), 9.0)));
    assertThat(maintenance.rollUp()).isEqualTo(2);

    Point point = charts.chart(NODE, null, hour, hour.plusSeconds(3_600), 1).points().getFirst();
    assertThat(point.samples()).isEqualTo(2);
    assertThat(point.latencyMs()).isEqualTo(new Band(1, 5, 9, 8.6));
  }

  @Test
  void lateSampleAfterPartitionDropPreservesRollup() throws SQLException {
    store.append(
        List.of(
            latencySample(NODE, hour, 1.0),
            latencySample(NODE, hour.plusSeconds(1), 2.0),
            latencySample(OTHER_NODE, hour, 3.0)));
    maintenance.rollUp();
    controlDatabase.execute("truncate sample");

    new SampleStore(controlDatabase.dataSource(), "there")
        .appendAgain(List.of(latencySample(NODE, hour, 7.0)));
    store.appendAgain(List.of(latencySample(NODE, hour.plusSeconds(2), 9.0)));
    assertThat(maintenance.rollUp()).isEqualTo(2);

    assertThat(hourlyLatency(NODE, "here")).isEqualTo(new Band(1, 1.5, 2, 1.95));
    assertThat(hourlyLatency(OTHER_NODE, "here")).isEqualTo(flatBand(3));
    assertThat(hourlyLatency(NODE, "there")).isEqualTo(flatBand(7));
    assertThat(countRows("sample_minute")).isEqualTo(3);
  }

  /** Latency over the first hour, from its sum. */
  private @Nullable Band hourlyLatency(NodeId node, String instanceName) {
    Chart chart = charts.chart(node, instanceName, hour, hour.plusSeconds(3_600), 1);
    assertThat(chart.level()).isEqualTo(SampleResolution.HOUR);
    return chart.points().getFirst().latencyMs();
  }

  @Test
  void retriedBatchIsStoredOnce() throws SQLException {
    List<NodeSample> batch =
        List.of(latencySample(NODE, hour, 1.0), latencySample(OTHER_NODE, hour, 1.0));
    store.append(batch);
    store.appendAgain(batch);
    store.appendAgain(
        List.of(latencySample(NODE, hour, 1.0), latencySample(NODE, hour.plusSeconds(1), 1.0)));

    assertThat(countRows("sample")).isEqualTo(3);
  }

  @Test
  void dropsOnlyExpiredPartitions() throws SQLException {
    Instant expiredTime = TIME.now().minus(Duration.ofDays(9));
    store.appendAgain(List.of(latencySample(NODE, expiredTime, 1.0)));
    store.append(List.of(latencySample(NODE, hour, 1.0)));

    assertThat(maintenance.dropExpired()).hasSize(1).allMatch(name -> name.startsWith("sample_2"));
    assertThat(maintenance.dropExpired()).isEmpty();
    assertThat(countRows("sample")).isEqualTo(1);
  }

  @Test
  void keepsSamplesNeededByOpenIncident() throws SQLException {
    Instant expiredTime = TIME.now().minus(Duration.ofDays(9));
    store.appendAgain(List.of(latencySample(NODE, expiredTime, 1.0)));
    runningIncidents.add(incident(expiredTime.plus(Duration.ofMinutes(59))));
    assertThat(maintenance.dropExpired()).isEmpty();

    runningIncidents.clear();
    controlDatabase.execute(
        "insert into cluster (id, name, policy) values ('" + new UUID(5, 5) + "', 'c', '{}')",
        "insert into open_incident values ('%s', '%s', 'p', '%s')"
            .formatted(new UUID(5, 5), new UUID(6, 6), expiredTime.plus(Duration.ofMinutes(30))));
    assertThat(maintenance.dropExpired()).isEmpty();

    controlDatabase.execute("delete from cluster");
    assertThat(maintenance.dropExpired()).hasSize(1);
  }

  @Test
  void keepsOldSamplesOnlyWherePolicyExtendsRetention() throws SQLException {
    Instant expiredTime = TIME.now().minus(Duration.ofDays(9)).truncatedTo(ChronoUnit.HOURS);
    store.appendAgain(
        List.of(
            latencySample(NODE, expiredTime, 1.0), latencySample(OTHER_NODE, expiredTime, 1.0)));
    controlDatabase.execute(
        "insert into region values ('r', 'R', 0, 0, 'r')",
        "insert into cluster (id, name, policy) values ('%s', 'c', '{\"keep_raw_days\": 30}')"
            .formatted(new UUID(5, 5)),
        """
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name,
                          password_reference)
        values ('%s', '%s', 'n', 'r', 'h', 1, 'ALLOWED', 'u', 'd', 'env:X')\
        """
            .formatted(NODE.value(), new UUID(5, 5)));

    assertThat(maintenance.dropExpired()).hasSize(1);
    assertThat(maintenance.dropExpired()).isEmpty();
    Chart retainedChart = charts.chart(NODE, null, expiredTime, expiredTime.plusSeconds(60), 60);
    assertThat(retainedChart.level()).isEqualTo(SampleResolution.RAW);
    assertThat(retainedChart.points()).hasSize(1);
    assertThat(countRows("sample")).isEqualTo(1);

    controlDatabase.execute("delete from cluster", "delete from region");
    assertThat(maintenance.dropExpired()).hasSize(1);
    assertThat(countRows("sample")).isZero();
  }

  /** Every second: latency 0 to 59 by turns, once 950; every tenth did not answer. */
  private void storeSamplesWithSpike(Duration length) throws SQLException {
    List<NodeSample> samples = new ArrayList<>();
    for (int second = 0; second < length.toSeconds(); second++) {
      Instant sampledAt = hour.plusSeconds(second);
      double latency = second == 3_333 ? 950 : second % 60;
      samples.add(
          second % 10 == 5
              ? new NodeSample(NODE, sampledAt, false, null, null, null, null)
              : latencySample(NODE, sampledAt, latency));
    }
    store.append(samples);
  }

  /** A commit takes half as long. */
  private static NodeSample latencySample(NodeId node, Instant sampledAt, double latencyMs) {
    return new NodeSample(node, sampledAt, true, 0L, 0.0, latencyMs, null, latencyMs / 2, null);
  }

  private static Band flatBand(double value) {
    return new Band(value, value, value, value);
  }

  private long countRows(String table) {
    return SqlClient.on(controlDatabase.dataSource()).number("select count(*) from " + table);
  }

  private static Incident incident(Instant startedAt) {
    return new Incident(
        new UUID(7, 7),
        "orders",
        Incident.Kind.FAILOVER,
        Incident.State.RUNNING,
        startedAt,
        null,
        null,
        null,
        null,
        null,
        List.of());
  }

  private final class Running implements IncidentService {
    @Override
    public List<Incident> running() {
      return runningIncidents;
    }

    @Override
    public List<Incident> recent(int limit) {
      return runningIncidents;
    }

    @Override
    public List<Incident> pageOf(Set<String> clusters, @Nullable UUID before, int limit) {
      return running();
    }

    @Override
    public List<Incident> page(@Nullable UUID before, int limit) {
      return runningIncidents;
    }

    @Override
    public Optional<Incident> incident(UUID id) {
      return Optional.empty();
    }
  }
}
