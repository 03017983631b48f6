package org.failoverdashboard.bench.history;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import javax.sql.DataSource;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.history.Timings.Work;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.jspecify.annotations.Nullable;

/**
 * Measures audit searches, event pages and reports on a large store. The events are generated in
 * SQL, so their hashes are invalid. Word frequencies are skewed as in natural language.
 */
final class AuditTrial {
  private static final double SEARCH_TARGET_MS = 200;
  private static final double REPORT_TARGET_MS = 300;

  private static final int PAGE_SIZE = 51;
  private static final int STREAM_PAGE_SIZE = 50;
  private static final int STREAM_COUNT = 200;
  private static final int VOCABULARY_SIZE = 20_000;
  private static final int ROWS_PER_STATEMENT = 200_000;
  private static final int EVENT_INTERVAL_SECONDS = 6;

  private static final String FILL_SQL =
      """
      insert into event (id, stream, version, type, schema_version, at, actor_kind, actor_name, reason, payload, hash)
      select gen_random_uuid(), 'cluster:cluster-' || i %% %1$d, i,
             case when i %% 10 = 0 then 'cluster.paused' else 'node.state_changed' end, 1,
             timestamptz '2026-01-01' + i * interval '%2$d s',
             case when i %% 10 = 0 then 'person' else 'observer' end,
             case when i %% 10 = 0 then 'user-' || floor(100 * power(random(), 2)) else 'bench' end,
             (select string_agg('w' || floor(%3$d * power(random(), 3)), ' ') from generate_series(1, 8) where i > 0),
             jsonb_build_object('name', 'cluster-' || i %% %1$d, 'number', i), decode(repeat('00', 32), 'hex')
        from generate_series(%4$d, %5$d) i\
      """;

  private final SqlClient sql;
  private final StandaloneHistory history;
  private final AuditLog auditLog;
  private final CommandContext commandContext;
  private final ReportTrial reports;
  private final Timings timings;
  private final SplittableRandom random = new SplittableRandom(5);

  AuditTrial(DataSource controlDatabase, Measurements measurements, CommandContext commandContext) {
    this.timings = new Timings(measurements, commandContext.time());
    this.sql = SqlClient.on(controlDatabase);
    this.history = new StandaloneHistory(controlDatabase, "bench", commandContext.time());
    this.auditLog = history.audit();
    this.commandContext = commandContext;
    this.reports = new ReportTrial(controlDatabase, commandContext);
  }

  void run(int events) throws SQLException {
    commandContext.console().step("Filling %,d events".formatted(events), () -> fill(events));
    reports.fill();
    Instant firstEventAt = Instant.parse("2026-01-01T00:00:00Z");
    search("the newest", () -> readPage(null, null, null));
    search("one user", () -> readPage("user-" + random.nextInt(100), null, null));
    search("one cluster", () -> readPage(null, "cluster-" + 10 * random.nextInt(20), null));
    search("a word, any", () -> readPage(null, null, randomWord(3)));
    search("a word, mostly rare", () -> readPage(null, null, randomWord(1)));
    search("two words", () -> readPage(null, null, randomWord(3) + " " + randomWord(3)));
    search("a word and a user", () -> readPage("user-" + random.nextInt(100), null, randomWord(3)));
    search("a word with no matches", () -> readPage(null, null, "nobody" + random.nextInt(9)));
    search("a day", () -> readRandomDay(firstEventAt, events));
    search("an old page of a word", () -> readOldPage(firstEventAt, events));
    timings.measure(
        HistoryTrial.PAGE_LABEL, HistoryTrial.PAGE_TARGET_MS, () -> readStreamPage(events));
    timings.measure("report of an incident", REPORT_TARGET_MS, reports::readRandomReport);
  }

  private void search(String label, Work query) throws SQLException {
    timings.measure(label, SEARCH_TARGET_MS, query);
  }

  private void fill(int events) {
    for (int firstRow = 1; firstRow <= events; firstRow += ROWS_PER_STATEMENT) {
      int to = Math.min(events, firstRow + ROWS_PER_STATEMENT - 1);
      sql.execute(
          FILL_SQL.formatted(STREAM_COUNT, EVENT_INTERVAL_SECONDS, VOCABULARY_SIZE, firstRow, to));
    }
    sql.execute("vacuum analyze event");
  }

  private List<RecordedEvent> readPage(
      @Nullable String actor, @Nullable String object, @Nullable String text) {
    List<String> searchTerms = text == null ? List.of() : AuditQuery.words(text);
    return auditLog.page(new AuditQuery(actor, object, null, null, searchTerms), null, PAGE_SIZE);
  }

  /** From one of the events on, which stands in it. */
  private void readStreamPage(int events) throws SQLException {
    int fromPosition = 1 + random.nextInt(events);
    String streamName = DomainEvent.clusterStream("cluster-" + fromPosition % STREAM_COUNT);
    if (history.page(streamName, fromPosition + 1, STREAM_PAGE_SIZE) == 0) {
      throw new LauncherException("A page of " + streamName + " was empty.");
    }
  }

  private List<RecordedEvent> readRandomDay(Instant start, int events) {
    Instant dayStart = start.plusSeconds(random.nextLong((long) events * EVENT_INTERVAL_SECONDS));
    return auditLog.page(
        new AuditQuery(null, null, dayStart, dayStart.plus(Duration.ofDays(1)), List.of()),
        null,
        PAGE_SIZE);
  }

  private List<RecordedEvent> readOldPage(Instant start, int events) {
    Instant cursorTime = start.plusSeconds(random.nextLong((long) events * EVENT_INTERVAL_SECONDS));
    return auditLog.page(
        new AuditQuery(null, null, null, null, AuditQuery.words(randomWord(3))),
        new AuditCursor(cursorTime, Long.MAX_VALUE),
        PAGE_SIZE);
  }

  /** The higher the power, the more common. A whole word may begin others. */
  private String randomWord(int skew) {
    return "w" + (int) (VOCABULARY_SIZE * Math.pow(random.nextDouble(), skew));
  }
}
