package org.failoverdashboard.bench.history;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import javax.sql.DataSource;
import org.failoverdashboard.bench.history.BenchSql.Work;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.jspecify.annotations.Nullable;

/**
 * Measures audit searches, event pages and reports on a large store. The events are generated in
 * SQL, so their hashes are invalid. Word frequencies are skewed as in natural language.
 */
final class AuditTrial {
  static final String REPORT = "report of an incident";

  private static final int PAGE = 51;
  private static final int STREAM_PAGE = 50;
  private static final int STREAMS = 200;
  private static final int WORDS = 20_000;
  private static final int ROWS_A_STATEMENT = 200_000;
  private static final int SECONDS_APART = 6;

  private static final String FILL =
      """
      insert into event (id, stream, version, type, schema_version, at, actor_kind, actor_name, reason, payload, hash)
      select gen_random_uuid(), 'cluster:cluster-' || i %% %1$d, i,
             case when i %% 10 = 0 then 'cluster.paused' else 'node.state_changed' end, 1,
             timestamptz '2026-01-01' + i * interval '%2$d s',
             case when i %% 10 = 0 then 'person' else 'observer' end,
             case when i %% 10 = 0 then 'person-' || floor(100 * power(random(), 2)) else 'bench' end,
             (select string_agg('w' || floor(%3$d * power(random(), 3)), ' ') from generate_series(1, 8) where i > 0),
             jsonb_build_object('name', 'cluster-' || i %% %1$d, 'number', i), decode(repeat('00', 32), 'hex')
        from generate_series(%4$d, %5$d) i\
      """;

  private final BenchSql sql;
  private final StandaloneHistory history;
  private final AuditLog auditLog;
  private final CommandContext commandContext;
  private final ReportTrial reports;
  private final SplittableRandom random = new SplittableRandom(5);

  AuditTrial(DataSource control, CommandContext commandContext) {
    this.sql = new BenchSql(control);
    this.history = new StandaloneHistory(control, "bench", commandContext.time());
    this.auditLog = history.audit();
    this.commandContext = commandContext;
    this.reports = new ReportTrial(control, commandContext);
  }

  AuditResult run(int events) throws SQLException {
    commandContext.console().step("Filling %,d events".formatted(events), () -> fill(events));
    reports.fill();
    Instant begin = Instant.parse("2026-01-01T00:00:00Z");
    List<HistoryResult.ReadTimes> readings =
        List.of(
            reading("the newest", () -> page(null, null, null)),
            reading("one user", () -> page("person-" + random.nextInt(100), null, null)),
            reading("one cluster", () -> page(null, "cluster-" + 10 * random.nextInt(20), null)),
            reading("a word, any", () -> page(null, null, word(3))),
            reading("a word, mostly rare", () -> page(null, null, word(1))),
            reading("two words", () -> page(null, null, word(3) + " " + word(3))),
            reading(
                "a word and a user", () -> page("person-" + random.nextInt(100), null, word(3))),
            reading("a word with no matches", () -> page(null, null, "nobody" + random.nextInt(9))),
            reading("a day", () -> day(begin, events)),
            reading("an old page of a word", () -> old(begin, events)),
            reading(HistoryTrial.PAGE, () -> streamPage(events)),
            reports.read());
    return new AuditResult(
        sql.number("select count(*) from event"),
        sql.number("select count(*) from event where actor_kind = 'person'"),
        sql.number(
            """
            select sum(pg_relation_size(indexrelid)) from pg_index
             where indrelid = 'event'::regclass and indexrelid::regclass::text like 'event_audit%'\
            """),
        readings);
  }

  private void fill(int events) {
    for (int from = 1; from <= events; from += ROWS_A_STATEMENT) {
      int to = Math.min(events, from + ROWS_A_STATEMENT - 1);
      sql.execute(FILL.formatted(STREAMS, SECONDS_APART, WORDS, from, to));
    }
    sql.execute("vacuum analyze event");
  }

  private List<RecordedEvent> page(
      @Nullable String actor, @Nullable String object, @Nullable String text) {
    List<String> words = text == null ? List.of() : AuditQuery.words(text);
    return auditLog.page(new AuditQuery(actor, object, null, null, words), null, PAGE);
  }

  /** From one of the events on, which stands in it. */
  private void streamPage(int events) throws SQLException {
    int newest = 1 + random.nextInt(events);
    String stream = DomainEvent.clusterStream("cluster-" + newest % STREAMS);
    if (history.page(stream, newest + 1, STREAM_PAGE) == 0) {
      throw new LauncherException("A page of " + stream + " was empty.");
    }
  }

  private List<RecordedEvent> day(Instant begin, int events) {
    Instant from = begin.plusSeconds(random.nextLong((long) events * SECONDS_APART));
    return auditLog.page(
        new AuditQuery(null, null, from, from.plus(Duration.ofDays(1)), List.of()), null, PAGE);
  }

  private List<RecordedEvent> old(Instant begin, int events) {
    Instant at = begin.plusSeconds(random.nextLong((long) events * SECONDS_APART));
    return auditLog.page(
        new AuditQuery(null, null, null, null, AuditQuery.words(word(3))),
        new AuditCursor(at, Long.MAX_VALUE),
        PAGE);
  }

  /** The higher the power, the more common. A whole word may begin others. */
  private String word(int power) {
    return "w" + (int) (WORDS * Math.pow(random.nextDouble(), power));
  }

  private HistoryResult.ReadTimes reading(String what, Work work) throws SQLException {
    return HistoryResult.ReadTimes.of(what, commandContext.time(), work);
  }

  /**
   * What {@code bench history --audit} measured.
   *
   * @param events how many the store has
   * @param audited how many of them a person caused
   * @param indexBytes of all indexes of the audit
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record AuditResult(
      long events, long audited, long indexBytes, List<HistoryResult.ReadTimes> reads) {

    private static final double SEARCH_MS = 200;
    private static final double REPORT_MS = 300;

    /** Whether every kind of reading was as quick as asked, 95 times of 100. */
    boolean met() {
      return reads.stream().allMatch(read -> read.p95Ms() <= asked(read));
    }

    private static double asked(HistoryResult.ReadTimes read) {
      return switch (read.what()) {
        case AuditTrial.REPORT -> REPORT_MS;
        case HistoryTrial.PAGE -> HistoryResult.PAGE_MS;
        default -> SEARCH_MS;
      };
    }

    String table() {
      StringBuilder table = new StringBuilder();
      table.append(
          "%,d events, %,d of them by users; the audit indexes use %.0f bytes for each of those%n%n"
              .formatted(events, audited, indexBytes / (double) Math.max(1, audited)));
      table.append(HistoryResult.table(reads));
      table.append(
          "Targets: p95 of a search at most %.0f ms, of a report %.0f ms, of a page of a stream %.0f ms: %s%n"
              .formatted(SEARCH_MS, REPORT_MS, HistoryResult.PAGE_MS, met() ? "met" : "MISSED"));
      return table.toString();
    }
  }
}
