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
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.history.Timings.Work;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** One run of the benchmark of history against one database. */
final class HistoryTrial {
  private static final int STREAM_COUNT = 200;
  private static final int EVENT_BATCH_SIZE = 500;
  private static final int CHART_POINTS = 1_000;
  private static final double TARGET_EVENTS_PER_SECOND = 5_000;
  private static final double TARGET_SAMPLES_PER_SECOND = 50_000;
  private static final double CHART_TARGET_MS = 50;
  static final double PAGE_TARGET_MS = 10;
  static final String PAGE_LABEL = "page of a stream, 50 events";

  private final DataSource controlDatabase;
  private final SqlClient sql;
  private final HistoryFill fill;
  private final StandaloneHistory history;
  private final HistoryBench.Options options;
  private final Measurements measurements;
  private final int nodeCount;
  private final CommandContext commandContext;
  private final CliConsole console;
  private final SplittableRandom random = new SplittableRandom(5);
  private final IdGenerator idGenerator;
  private final Instant startTime;

  HistoryTrial(
      DataSource controlDatabase,
      HistoryBench.Options options,
      Measurements measurements,
      CommandContext commandContext) {
    this.controlDatabase = controlDatabase;
    this.sql = SqlClient.on(controlDatabase);
    this.history = new StandaloneHistory(controlDatabase, "bench", commandContext.time());
    this.options = options;
    this.measurements = measurements;
    this.nodeCount = options.nodes;
    this.commandContext = commandContext;
    this.console = commandContext.console();
    this.idGenerator = new UuidV7(commandContext.time(), random);
    this.startTime =
        commandContext.time().now().minus(Duration.ofHours(3)).truncatedTo(ChronoUnit.HOURS);
    this.fill = new HistoryFill(sql, startTime);
  }

  void run() throws SQLException {
    int days = options.days;
    Instant end = startTime.plus(Duration.ofDays(1));
    // As many partitions as there are at any time: raw samples are kept for a week.
    Instant oldest = startTime.minus(Duration.ofDays(7)).minusSeconds(options.samples / nodeCount);
    history.createPartitions(SampleResolution.RAW, oldest, end);
    history.createPartitions(SampleResolution.MINUTE, startTime.minus(Duration.ofDays(days)), end);
    history.createPartitions(SampleResolution.HOUR, startTime.minus(Duration.ofDays(days)), end);
    double eventRate =
        measureRate("events", this::writeEventBatch, EVENT_BATCH_SIZE, options.events);
    recordWrites("event", eventRate, TARGET_EVENTS_PER_SECOND);

    // The first batch makes every node known to the database.
    writeSampleBatch();
    if (options.samples > 1) {
      console.step(
          "Filling in older samples", () -> fill.writeSampleBatch(options.samples, nodeCount));
    }
    double sampleRate = measureRate("samples", this::writeSampleBatch, nodeCount, 1);
    recordWrites("sample", sampleRate, TARGET_SAMPLES_PER_SECOND);

    measurements.recordValue("sample", "aggregating one minute", measureRollUp(), "ms");
    console.step(
        "Filling in " + days + " days of minutes and hours", () -> fill.fillAggregates(days));
    measureReads(days);

    long startNanos = commandContext.time().nanoTime();
    HashChainReport chain = StandaloneHistory.verify(controlDatabase, null);
    measurements.recordValue("event", "verify-history", elapsedMs(startNanos), "ms");
    if (!chain.intact()) {
      throw new LauncherException("The benchmark broke its own chain: " + chain.first());
    }
  }

  private void recordWrites(String table, double perSecond, double target) {
    long rows = countRows(table);
    measurements.recordValue(table, "rows", (double) rows, "");
    measurements.recordWithMinimum(table, "written", perSecond, "/s", target);
    measurements.recordValue(
        table, "size with indexes", tableBytes(table) / (double) rows, "bytes");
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
        Actor.instance("bench"),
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

  private void measureReads(int days) throws SQLException {
    sql.execute("analyze event; analyze sample");
    List<NodeId> chartedNodes = chartedNodes();
    Instant endTime = startTime.plusSeconds(elapsedSeconds);
    long eventCount = countRows("event");
    Timings timings = new Timings(measurements, commandContext.time());
    timings.measure(PAGE_LABEL, PAGE_TARGET_MS, () -> readEventPage(eventCount));
    for (Duration range :
        List.of(Duration.ofDays(days), Duration.ofDays(7), Duration.ofMinutes(15))) {
      String length =
          range.toDays() > 0 ? range.toDays() + " days" : range.toMinutes() + " minutes";
      timings.measure(
          "chart of " + length, CHART_TARGET_MS, () -> readChart(chartedNodes, endTime, range));
    }
  }

  private void readEventPage(long eventCount) throws SQLException {
    String streamName = DomainEvent.clusterStream("cluster-" + random.nextInt(STREAM_COUNT));
    history.page(streamName, 1 + random.nextLong(eventCount), 50);
  }

  private void readChart(List<NodeId> chartedNodes, Instant end, Duration range) {
    NodeId node = chartedNodes.get(random.nextInt(chartedNodes.size()));
    int pointCount =
        history.charts().chart(node, null, end.minus(range), end, CHART_POINTS).points().size();
    if (pointCount == 0 || pointCount > CHART_POINTS) {
      throw new LauncherException("A chart of " + CHART_POINTS + " points had " + pointCount);
    }
  }

  /** Repeats the work, and returns the rows written in a second. */
  private double measureRate(String label, Work work, int batchSize, int minRows)
      throws SQLException {
    console.print("Writing " + label);
    long rows = 0;
    long startNanos = commandContext.time().nanoTime();
    while (rows < minRows || elapsedMs(startNanos) < options.seconds.toMillis()) {
      work.run();
      rows += batchSize;
    }
    return rows * 1e3 / elapsedMs(startNanos);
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
  private long tableBytes(String table) {
    return sql.number(
        """
        select sum(pg_total_relation_size(part))
          from (select '%1$s'::regclass::oid union all
                select inhrelid from pg_inherits where inhparent = '%1$s'::regclass) parts (part)\
        """
            .formatted(table));
  }

  private long countRows(String table) {
    return sql.number("select count(*) from " + table);
  }

  /**
   * What the benchmark's database writes by itself: what years of a fleet would have left there. It
   * lies in the table in the order in which it would have come.
   *
   * @param before all of it lies before this moment
   */
  private record HistoryFill(SqlClient sql, Instant before) {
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
