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
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** One run of the benchmark of history against one database. */
final class HistoryTrial {
  private static final int STREAMS = 200;
  private static final int EVENT_BATCH = 500;
  private static final int POINTS = 1_000;

  /** How a read is named whose time is asked for. */
  static final String PAGE = "page of a stream, 50 events";

  /**
   * How much there is.
   *
   * @param seconds for so long each kind is written, at least
   * @param nodes how many are sampled
   * @param events are written, at least
   * @param samples are there before any is written
   */
  record Size(Duration seconds, int nodes, int events, int samples) {}

  private final DataSource control;
  private final BenchSql sql;
  private final HistoryFill fill;
  private final StandaloneHistory history;
  private final Size size;
  private final int nodes;
  private final CommandContext commandContext;
  private final SplittableRandom random = new SplittableRandom(5);
  private final IdGenerator idGenerator;
  private final Instant begin;

  HistoryTrial(DataSource control, Size size, CommandContext commandContext) {
    this.control = control;
    this.sql = new BenchSql(control);
    this.history = new StandaloneHistory(control, "bench", commandContext.time());
    this.size = size;
    this.nodes = size.nodes();
    this.commandContext = commandContext;
    this.idGenerator = new UuidV7(commandContext.time(), random);
    this.begin =
        commandContext.time().now().minus(Duration.ofHours(3)).truncatedTo(ChronoUnit.HOURS);
    this.fill = new HistoryFill(sql, begin);
  }

  HistoryResult run(int days) throws SQLException {
    Instant end = begin.plus(Duration.ofDays(1));
    // As many partitions as there are at any time: raw samples are kept for a week.
    Instant oldest = begin.minus(Duration.ofDays(7)).minusSeconds(size.samples() / nodes);
    history.createPartitions(SampleResolution.RAW, oldest, end);
    history.createPartitions(SampleResolution.MINUTE, begin.minus(Duration.ofDays(days)), end);
    history.createPartitions(SampleResolution.HOUR, begin.minus(Duration.ofDays(days)), end);
    List<Double> eventRates = perSecond("Writing events", this::events, EVENT_BATCH, size.events());
    long eventBytes = bytes("event");
    List<Double> sampleRates = writeSamples();
    long sampleBytes = bytes("sample");
    double rollUpMs = rollUp();
    commandContext
        .console()
        .step("Filling in " + days + " days of minutes and hours", () -> fill.sums(days));
    List<HistoryResult.ReadTimes> readings = readings(days);
    long began = commandContext.time().nanoTime();
    HashChainReport chain = StandaloneHistory.verify(control, null);
    double verifyMs = ms(began);
    if (!chain.intact()) {
      throw new LauncherException("The benchmark broke its own chain: " + chain.first());
    }
    return new HistoryResult(
        HistoryResult.Rate.of(eventRates, count("event"), eventBytes),
        HistoryResult.Rate.of(sampleRates, count("sample"), sampleBytes),
        nodes,
        days,
        rollUpMs,
        verifyMs,
        readings);
  }

  /** Only what the writer writes is counted in the rates. */
  private List<Double> writeSamples() throws SQLException {
    // The first makes every node known to the database.
    samples();
    if (size.samples() > 1) {
      commandContext
          .console()
          .step("Filling in older samples", () -> fill.samples(size.samples(), nodes));
    }
    return perSecond("Writing samples", this::samples, nodes, 1);
  }

  private int written;

  private void events() throws SQLException {
    List<DomainEvent> batch = new ArrayList<>();
    for (int i = 0; i < EVENT_BATCH; i++) {
      batch.add(event(written++));
    }
    history.append(batch);
  }

  private DomainEvent event(int number) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream("cluster-" + random.nextInt(STREAMS)),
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

  private int second;

  /** Every node once: a second of a fleet. */
  private void samples() throws SQLException {
    Instant at = begin.plusSeconds(second++);
    List<NodeSample> batch = new ArrayList<>(nodes);
    for (int node = 0; node < nodes; node++) {
      double latency = 20 + random.nextDouble() * 5;
      long lag = random.nextLong(100_000);
      batch.add(new NodeSample(node(node), at, true, lag, lag / 50.0, latency, 1e6 + lag));
    }
    history.write(batch);
  }

  /** How long adding up a minute of the whole fleet takes, in ms. */
  private double rollUp() throws SQLException {
    long began = commandContext.time().nanoTime();
    int buckets = history.rollUp();
    return buckets == 0 ? 0 : ms(began) / buckets;
  }

  private List<HistoryResult.ReadTimes> readings(int days) throws SQLException {
    sql.execute("analyze event; analyze sample");
    List<NodeId> charted = charted();
    Instant end = begin.plusSeconds(second);
    long newest = count("event");
    return List.of(
        reading(PAGE, () -> page(newest)),
        reading(chartOf(days), () -> chart(charted, end, Duration.ofDays(days), POINTS)),
        reading(
            "chart of " + days + " days, 5,000 points",
            () -> chart(charted, end, Duration.ofDays(days), 5_000)),
        reading("chart of 7 days", () -> chart(charted, end, Duration.ofDays(7), POINTS)),
        reading("chart of 15 minutes", () -> chart(charted, end, Duration.ofMinutes(15), POINTS)));
  }

  private void page(long newest) throws SQLException {
    String stream = DomainEvent.clusterStream("cluster-" + random.nextInt(STREAMS));
    history.page(stream, 1 + random.nextLong(newest), 50);
  }

  private void chart(List<NodeId> charted, Instant end, Duration range, int points) {
    NodeId node = charted.get(random.nextInt(charted.size()));
    int found = history.charts().chart(node, null, end.minus(range), end, points).points().size();
    if (found == 0 || found > points) {
      throw new LauncherException("A chart of " + points + " points had " + found);
    }
  }

  private HistoryResult.ReadTimes reading(String what, Work work) throws SQLException {
    return HistoryResult.ReadTimes.of(what, commandContext.time(), work);
  }

  static String chartOf(int days) {
    return "chart of " + days + " days";
  }

  /** Does it again and again; how many were written in each whole second. */
  private List<Double> perSecond(String what, Work work, int each, int atLeast) {
    List<Double> rates = new ArrayList<>();
    commandContext.console().step(what, () -> rates.addAll(measured(work, each, atLeast)));
    return rates;
  }

  private List<Double> measured(Work work, int each, int atLeast) {
    List<Double> rates = new ArrayList<>();
    long rows = 0;
    long began = commandContext.time().nanoTime();
    long mark = began;
    long sinceMark = 0;
    try {
      while (rows < atLeast
          || commandContext.time().nanoTime() - began < size.seconds().toNanos()) {
        work.run();
        rows += each;
        sinceMark += each;
        long now = commandContext.time().nanoTime();
        if (now - mark >= 1_000_000_000L) {
          rates.add(sinceMark * 1e9 / (now - mark));
          mark = now;
          sinceMark = 0;
        }
      }
    } catch (SQLException e) {
      throw new LauncherException("Writing failed: " + e.getMessage(), e);
    }
    return rates;
  }

  private List<NodeId> charted() throws SQLException {
    String first = "select node_id from sample_series order by id limit " + HistoryFill.CHARTED;
    return Sql.list(control, first, row -> new NodeId(row.getObject(1, UUID.class)));
  }

  private static NodeId node(int number) {
    return new NodeId(new UUID(0x0190_0000_0000_7000L, 0x8000_0000_0000_0000L + number));
  }

  private double ms(long began) {
    return (commandContext.time().nanoTime() - began) / 1e6;
  }

  /** With its indexes and partitions. */
  private long bytes(String table) throws SQLException {
    return sql.number(
        """
        select sum(pg_total_relation_size(part))
          from (select '%1$s'::regclass::oid union all
                select inhrelid from pg_inherits where inhparent = '%1$s'::regclass) parts (part)\
        """
            .formatted(table));
  }

  private long count(String table) throws SQLException {
    return sql.number("select count(*) from " + table);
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
    static final int CHARTED = 50;

    /** A chart of more days is made from hours. */
    private static final int DAYS_OF_MINUTES = 8;

    private static final int HOUR = 3_600;

    /** A sample of every node a second, until there are so many. The index is made afterwards. */
    void samples(int count, int nodes) {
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
              .formatted(before, count - 1, nodes, nodes, count));
    }

    /** Minutes and hours. */
    void sums(int days) {
      sums("sample_minute", Math.min(days, DAYS_OF_MINUTES), 60);
      sums("sample_hour", days, HOUR);
    }

    private void sums(String table, int days, int seconds) {
      String metric =
          "%1$d, 10 + random(), 40 + 100 * random(), 25 + random(), 25, 38 + random(), 39 + random()"
              .formatted(seconds);
      sql.execute(
          """
          insert into %s
          select at, series.id, %d, %d, %s, %s, %s, %s
            from generate_series('%s'::timestamptz - interval '%d days',
                                 '%s'::timestamptz - interval '%d seconds', interval '%d seconds') at
           cross join (select id from sample_series order by id limit %d) series
           order by at\
          """
              .formatted(
                  table, seconds, seconds, metric, metric, metric, metric, before, days, before,
                  seconds, seconds, CHARTED));
      // As autovacuum does before long; until then no index is read alone.
      sql.execute("vacuum (analyze) " + table);
    }
  }
}
