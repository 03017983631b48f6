package org.failoverdashboard.bench.history;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.bench.history.BenchSql.Work;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** One run of the benchmark of history against one database. */
final class HistoryTrial {
  private static final int STREAM_COUNT = 200;
  private static final int EVENT_BATCH_SIZE = 500;
  private static final int CHART_POINTS = 1_000;

  /** How a read is named whose time is asked for. */
  static final String PAGE_LABEL = "page of a stream, 50 events";

  /**
   * How much there is.
   *
   * @param seconds for so long each kind is written, at least
   * @param nodes how many are sampled
   * @param events are written, at least
   * @param samples are there before any is written
   */
  record Size(Duration seconds, int nodes, int events, int samples) {}

  private final DataSource controlDatabase;
  private final BenchSql sql;
  private final HistoryFill fill;
  private final StandaloneHistory history;
  private final Size size;
  private final int nodeCount;
  private final CommandContext commandContext;
  private final CliConsole console;
  private final SplittableRandom random = new SplittableRandom(5);
  private final IdGenerator idGenerator;
  private final Instant startTime;

  HistoryTrial(DataSource controlDatabase, Size size, CommandContext commandContext) {
    this.controlDatabase = controlDatabase;
    this.sql = new BenchSql(controlDatabase);
    this.history = new StandaloneHistory(controlDatabase, "bench", commandContext.time());
    this.size = size;
    this.nodeCount = size.nodes();
    this.commandContext = commandContext;
    this.console = commandContext.console();
    this.idGenerator = new UuidV7(commandContext.time(), random);
    this.startTime =
        commandContext.time().now().minus(Duration.ofHours(3)).truncatedTo(ChronoUnit.HOURS);
    this.fill = new HistoryFill(sql, startTime);
  }

  HistoryResult run(int days) throws SQLException {
    Instant end = startTime.plus(Duration.ofDays(1));
    // As many partitions as there are at any time: raw samples are kept for a week.
    Instant oldest = startTime.minus(Duration.ofDays(7)).minusSeconds(size.samples() / nodeCount);
    history.createPartitions(SampleResolution.RAW, oldest, end);
    history.createPartitions(SampleResolution.MINUTE, startTime.minus(Duration.ofDays(days)), end);
    history.createPartitions(SampleResolution.HOUR, startTime.minus(Duration.ofDays(days)), end);
    List<Double> eventRates =
        console.stepWithResult(
            "Writing events",
            () -> measureRates(this::writeEventBatch, EVENT_BATCH_SIZE, size.events()));
    long eventBytes = tableBytes("event");
    List<Double> sampleRates = writeSamples();
    long sampleBytes = tableBytes("sample");
    double rollUpMs = measureRollUp();
    console.step(
        "Filling in " + days + " days of minutes and hours", () -> fill.fillAggregates(days));
    List<HistoryResult.ReadTimes> readTimes = measureReads(days);
    long startNanos = commandContext.time().nanoTime();
    HashChainReport chain = StandaloneHistory.verify(controlDatabase, null);
    double verifyMs = elapsedMs(startNanos);
    if (!chain.intact()) {
      throw new LauncherException("The benchmark broke its own chain: " + chain.first());
    }
    return new HistoryResult(
        HistoryResult.Rate.of(eventRates, countRows("event"), eventBytes),
        HistoryResult.Rate.of(sampleRates, countRows("sample"), sampleBytes),
        nodeCount,
        days,
        rollUpMs,
        verifyMs,
        readTimes);
  }

  /** Only what the writer writes is counted in the rates. */
  private List<Double> writeSamples() throws SQLException {
    // The first makes every node known to the database.
    writeSampleBatch();
    if (size.samples() > 1) {
      console.step(
          "Filling in older samples", () -> fill.writeSampleBatch(size.samples(), nodeCount));
    }
    return console.stepWithResult(
        "Writing samples", () -> measureRates(this::writeSampleBatch, nodeCount, 1));
  }

  private int eventCount;

  private void writeEventBatch() throws SQLException {
    List<DomainEvent> batch = new ArrayList<>();
    for (int i = 0; i < EVENT_BATCH_SIZE; i++) {
      batch.add(createEvent(eventCount++));
    }
    history.append(batch);
  }

  private DomainEvent createEvent(int number) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream("cluster-" + random.nextInt(STREAM_COUNT)),
        "node.changed",
        commandContext.time().now(),
        Actor.observer("bench"),
        null,
        "The node answers again after a silence of 812 ms",
        Map.of(
            "node",
            "node-" + number % 7,
            "from",
            "UNREACHABLE",
            "to",
            "STREAMING",
            "lag_bytes",
            random.nextInt(1_000_000)));
  }

  private int elapsedSeconds;

  /** Every node once: a second of a fleet. */
  private void writeSampleBatch() throws SQLException {
    Instant sampledAt = startTime.plusSeconds(elapsedSeconds++);
    List<NodeSample> batch = new ArrayList<>(nodeCount);
    for (int node = 0; node < nodeCount; node++) {
      double latency = 20 + random.nextDouble() * 5;
      long lag = random.nextLong(100_000);
      batch.add(new NodeSample(nodeId(node), sampledAt, true, lag, lag / 50.0, latency, 1e6 + lag));
    }
    history.write(batch);
  }

  /** How long adding up a minute of the whole fleet takes, in ms. */
  private double measureRollUp() throws SQLException {
    long startNanos = commandContext.time().nanoTime();
    int bucketCount = history.rollUp();
    return bucketCount == 0 ? 0 : elapsedMs(startNanos) / bucketCount;
  }

  private List<HistoryResult.ReadTimes> measureReads(int days) throws SQLException {
    sql.execute("analyze event; analyze sample");
    List<NodeId> chartedNodes = chartedNodes();
    Instant endTime = startTime.plusSeconds(elapsedSeconds);
    long eventCount = countRows("event");
    return List.of(
        measureRead(PAGE_LABEL, () -> readEventPage(eventCount)),
        measureRead(
            chartLabel(days),
            () -> readChart(chartedNodes, endTime, Duration.ofDays(days), CHART_POINTS)),
        measureRead(
            "chart of " + days + " days, 5,000 points",
            () -> readChart(chartedNodes, endTime, Duration.ofDays(days), 5_000)),
        measureRead(
            "chart of 7 days",
            () -> readChart(chartedNodes, endTime, Duration.ofDays(7), CHART_POINTS)),
        measureRead(
            "chart of 15 minutes",
            () -> readChart(chartedNodes, endTime, Duration.ofMinutes(15), CHART_POINTS)));
  }

  private void readEventPage(long eventCount) throws SQLException {
    String streamName = DomainEvent.clusterStream("cluster-" + random.nextInt(STREAM_COUNT));
    history.page(streamName, 1 + random.nextLong(eventCount), 50);
  }

  private void readChart(List<NodeId> chartedNodes, Instant end, Duration range, int points) {
    NodeId node = chartedNodes.get(random.nextInt(chartedNodes.size()));
    int pointCount =
        history.charts().chart(node, null, end.minus(range), end, points).points().size();
    if (pointCount == 0 || pointCount > points) {
      throw new LauncherException("A chart of " + points + " points had " + pointCount);
    }
  }

  private HistoryResult.ReadTimes measureRead(String label, Work work) throws SQLException {
    return HistoryResult.ReadTimes.of(label, commandContext.time(), work);
  }

  static String chartLabel(int days) {
    return "chart of " + days + " days";
  }

  /** Repeats the work, and returns the rows written in each whole second. */
  private List<Double> measureRates(Work work, int batchSize, int minRows) {
    List<Double> rowsPerSecond = new ArrayList<>();
    long totalRows = 0;
    long startNanos = commandContext.time().nanoTime();
    long windowStart = startNanos;
    long windowRows = 0;
    try {
      while (totalRows < minRows
          || commandContext.time().nanoTime() - startNanos < size.seconds().toNanos()) {
        work.run();
        totalRows += batchSize;
        windowRows += batchSize;
        long now = commandContext.time().nanoTime();
        if (now - windowStart >= 1_000_000_000L) {
          rowsPerSecond.add(windowRows * 1e9 / (now - windowStart));
          windowStart = now;
          windowRows = 0;
        }
      }
    } catch (SQLException e) {
      throw new LauncherException("Writing failed: " + e.getMessage(), e);
    }
    return rowsPerSecond;
  }

  private List<NodeId> chartedNodes() throws SQLException {
    String nodeIdsSql =
        "select node_id from sample_series order by id limit " + HistoryFill.CHARTED_NODES;
    return Sql.list(controlDatabase, nodeIdsSql, row -> new NodeId(row.getObject(1, UUID.class)));
  }

  private static NodeId nodeId(int number) {
    return new NodeId(new UUID(0x0190_0000_0000_7000L, 0x8000_0000_0000_0000L + number));
  }

  private double elapsedMs(long startNanos) {
    return (commandContext.time().nanoTime() - startNanos) / 1e6;
  }

  /** With its indexes and partitions. */
  private long tableBytes(String table) throws SQLException {
    return sql.queryNumber(
        """
        select sum(pg_total_relation_size(part))
          from (select '%1$s'::regclass::oid union all
                select inhrelid from pg_inherits where inhparent = '%1$s'::regclass) parts (part)\
        """
            .formatted(table));
  }

  private long countRows(String table) throws SQLException {
    return sql.queryNumber("select count(*) from " + table);
  }

  /**
   * What the benchmark's database writes by itself: what years of a fleet would have left there. It
   * lies in the table in the order in which it would have come.
   *
   * @param before all of it lies before this moment
   */
  private record HistoryFill(BenchSql sql, Instant before) {
    /**
     * Nodes that have sums, and are charted. A page holds some 30 sums: of so many nodes no two of
     * the same one share a page, as in a fleet of thousands.
     */
    static final int CHARTED_NODES = 50;

    /** A chart of more days is made from hours. */
    private static final int MINUTE_RETENTION_DAYS = 8;

    private static final int SECONDS_PER_HOUR = 3_600;

    /** A sample of every node a second, until there are so many. The index is made afterwards. */
    void writeSampleBatch(int count, int nodeCount) {
      sql.execute(
          """
          set maintenance_work_mem = '512MB';
          alter table sample drop constraint sample_once;
          insert into sample (at, lag_bytes, wal_rate, series, lag_ms, latency_ms, available)
          select '%s'::timestamptz - interval '1 second' * ((%d - n) / %d + 1),
                 100000 * random(), 1e6 + 1e5 * random(), 1 + n %% %d, 2000 * random(), 20 + 5 * random(), true
            from (select generate_series(0, %d - 1) as n) numbers;
          alter table sample add constraint sample_once primary key (series, at);
          reset maintenance_work_mem\
          """
              .formatted(before, count - 1, nodeCount, nodeCount, count));
    }

    /** Minutes and hours. */
    void fillAggregates(int days) {
      fillAggregates("sample_minute", Math.min(days, MINUTE_RETENTION_DAYS), 60);
      fillAggregates("sample_hour", days, SECONDS_PER_HOUR);
    }

    private void fillAggregates(String table, int days, int seconds) {
      String metricValuesSql =
          "%1$d, 10 + random(), 40 + 100 * random(), 25 + random(), 25, 38 + random(), 39 + random()"
              .formatted(seconds);
      sql.execute(
          """
          insert into %1$s
          select at, series.id, %2$d, %2$d, %3$s, %3$s, %3$s, %3$s
            from generate_series('%4$s'::timestamptz - interval '%5$d days',
                                 '%4$s'::timestamptz - interval '%2$d seconds', interval '%2$d seconds') at
           cross join (select id from sample_series order by id limit %6$d) series
           order by at\
          """
              .formatted(table, seconds, metricValuesSql, before, days, CHARTED_NODES));
      // As autovacuum does before long; until then no index is read alone.
      sql.execute("vacuum (analyze) " + table);
    }
  }
}
