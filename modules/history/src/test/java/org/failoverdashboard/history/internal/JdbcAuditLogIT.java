package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.internal.audit.JdbcAuditLog;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("storage")
class JdbcAuditLogIT extends StoredHistory {
  private static final Actor ANN = Actor.user("ann");
  private static final Actor BOT = new Actor("key", "deploy");

  private AuditLog auditLog;

  @BeforeAll
  void createAuditLog() {
    auditLog = new JdbcAuditLog(controlDatabase.dataSource());
  }

  @BeforeEach
  void appendSampleHistory() throws SQLException {
    append(
        auditEvent(
            0,
            ANN,
            "cluster:orders",
            "cluster.paused",
            "A fibre was cut",
            Map.of("name", "orders")),
        auditEvent(
            1, Actor.instance("lab"), "cluster:orders", "node.state_changed", "cut off", Map.of()),
        auditEvent(
            2,
            BOT,
            "cluster:orders",
            "inventory.node_changed",
            "deploy changed node orders/orders-us-east-1.",
            Map.of("name", "orders/orders-us-east-1")),
        auditEvent(3, ANN, "region:eu-west-1", "inventory.region_created", "Dublin, new", Map.of()),
        auditEvent(
            4,
            new Actor("anonymous", "eve"),
            "access",
            "access.denied",
            "eve may not pause",
            Map.of("object", "cluster:orders")));
  }

  @ParameterizedTest
  @CsvSource({
    "'',    '',                         '',                          4 3 2 0",
    "ann,   '',                         '',                          3 0",
    "'',    orders,                     '',                          2 0",
    "'',    cluster:orders,             '',                          4 2 0",
    "'',    orders/orders-us-east-1,    '',                          2",
    "'',    '',                         fibre,                       0",
    "'',    '',                         FIB cut,                     0",
    "'',    '',                         fibre Dublin,                ''",
    "'',    '',                         us-east-1,                   2",
    "'',    '',                         cluster.paused,              0",
    "'',    '',                         eve,                         4",
    "ann,   cluster:orders,             cut,                         0",
    "ANN,   '',                         '',                          3 0",
    "Ann,   Cluster:Orders,             CUT,                         0",
    "'',    ORDERS/Orders-US-east-1,    '',                          2",
    "nobody,'',                         '',                          ''"
  })
  void findsEventsMatchingAllFilters(
      String actor, String object, String text, String expectedSeconds) {
    AuditQuery query =
        new AuditQuery(emptyToNull(actor), emptyToNull(object), null, null, AuditQuery.words(text));

    assertThat(secondOffsets(auditLog.page(query, null, 10))).isEqualTo(expectedSeconds);
    List<RecordedEvent> exportedEvents = new ArrayList<>();
    auditLog.forEach(query, exportedEvents::add);
    assertThat(secondOffsets(exportedEvents)).isEqualTo(expectedSeconds);
  }

  /**
   * The actor filter uses the word index as well. An event that only mentions the user does not
   * match.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "jane",
        "jane~company",
        "o'brien@example.com",
        "per.son-1",
        "Jörg",
        "https://a/b?c",
        "---",
        "a & !b |"
      })
  void textSearchFiltersByActorWithAnyName(String name) throws SQLException {
    append(
        auditEvent(10, new Actor("person", name), "system", "test.said", "a fibre again", Map.of()),
        auditEvent(11, ANN, "system", "test.said", name + " cut a fibre", Map.of()),
        auditEvent(12, new Actor("person", name), "system", "test.said", "nothing", Map.of()));
    AuditQuery query = new AuditQuery(name.replace('J', 'j'), null, null, null, List.of("fib"));

    assertThat(secondOffsets(auditLog.page(query, null, 10))).isEqualTo("10");
    List<RecordedEvent> exportedEvents = new ArrayList<>();
    auditLog.forEach(query, exportedEvents::add);
    assertThat(secondOffsets(exportedEvents)).isEqualTo("10");
  }

  /** As many as are asked for are among the newest, so that no index is asked. */
  @ParameterizedTest
  @CsvSource({"fib, 0", "DUBLIN, 3", "us-east-1, 2", "paused cut, 0", "zürich, 9", "ZÜR lake, 9"})
  void recentEventScanMatchesSameWordsAsIndex(String text, String expectedSeconds)
      throws SQLException {
    append(auditEvent(9, ANN, "system", "test.happened", "Zürich lies at a lake", Map.of()));
    AuditQuery query = new AuditQuery(null, null, null, null, AuditQuery.words(text));

    assertThat(secondOffsets(auditLog.page(query, null, 1))).isEqualTo(expectedSeconds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"österreich", "ÖSTER", "Zürich lake", "école öst"})
  void findsCapitalsOutsideAscii(String text) throws SQLException {
    append(auditEvent(9, ANN, "system", "test.said", "Österreich, ZÜRICH lake, école", Map.of()));
    AuditQuery query = new AuditQuery(null, null, null, null, AuditQuery.words(text));

    assertThat(secondOffsets(auditLog.page(query, null, 1))).as("by scan").isEqualTo("9");
    assertThat(secondOffsets(auditLog.page(query, null, 10))).as("by index").isEqualTo("9");
  }

  @Test
  void findsEventsWithinTimeRange() {
    AuditQuery query =
        new AuditQuery(
            null,
            null,
            TestEvents.START_TIME.plusSeconds(2),
            TestEvents.START_TIME.plusSeconds(4),
            List.of());

    assertThat(secondOffsets(auditLog.page(query, null, 10))).isEqualTo("3 2");
  }

  @Test
  void pagesHaveNoGapsOrDuplicates() throws SQLException {
    append(
        IntStream.range(10, 30)
            .mapToObj(
                i -> auditEvent(9, ANN, "system", "test.same_moment", "the same", Map.of("i", i)))
            .toArray(DomainEvent[]::new));
    for (AuditQuery query :
        List.of(
            AuditQuery.ALL, new AuditQuery(null, null, null, null, List.of("same", "moment")))) {
      List<Long> positions = new ArrayList<>();
      AuditCursor before = null;
      List<RecordedEvent> page;
      do {
        page = auditLog.page(query, before, 7);
        page.forEach(event -> positions.add(event.position()));
        before =
            page.isEmpty() ? null : AuditCursor.parse(AuditCursor.of(page.getLast()).toString());
      } while (page.size() == 7);

      assertThat(positions)
          .doesNotHaveDuplicates()
          .isSortedAccordingTo((a, b) -> Long.compare(b, a));
      assertThat(positions).hasSize(query.words().isEmpty() ? 24 : 20);
    }
  }

  @Test
  void findsRareWordBehindManyNonMatchingEvents() throws SQLException {
    append(
        IntStream.range(0, 2_500)
            .mapToObj(
                i -> auditEvent(10 + i, BOT, "system", "test.many", "again and again", Map.of()))
            .toArray(DomainEvent[]::new));

    AuditQuery query = new AuditQuery(null, null, null, null, List.of("fibre"));
    assertThat(secondOffsets(auditLog.page(query, null, 10))).isEqualTo("0");
  }

  /** How many of the newest events are looked through depends on how often it stands there. */
  @ParameterizedTest
  @ValueSource(ints = {2, 10, 40, 60, 300})
  void findsWordRegardlessOfFrequency(int matchInterval) throws SQLException {
    append(
        IntStream.range(0, 3_000)
            .mapToObj(i -> {
              String reason = i % matchInterval == 0 ? "a cut fibre" : "again and again";
              return auditEvent(10 + i, BOT, "system", "test.many", reason, Map.of());
            })
            .toArray(DomainEvent[]::new));

    List<RecordedEvent> page =
        auditLog.page(new AuditQuery(null, null, null, null, List.of("fibre")), null, 10);

    int newestMatch = 2_999 / matchInterval * matchInterval;
    assertThat(secondOffsets(page))
        .isEqualTo(
            IntStream.range(0, 10)
                .mapToObj(i -> String.valueOf(10 + newestMatch - i * matchInterval))
                .collect(Collectors.joining(" ")));
  }

  /** The newest 2,500 hold the common one of both words alone, so the rare one is asked for. */
  @Test
  void twoWordSearchFindsEventsAcrossMonthsNewestFirst() throws SQLException {
    int tenDaysInSeconds = 864_000;
    append(
        IntStream.range(1, 41)
            .mapToObj(i -> {
              String reason = i % 2 == 0 ? "again a cut fibre" : "a cut fibre";
              return auditEvent(i * tenDaysInSeconds, BOT, "system", "test.many", reason, Map.of());
            })
            .toArray(DomainEvent[]::new));
    append(
        IntStream.range(0, 2_500)
            .mapToObj(i ->
                auditEvent(
                    41 * tenDaysInSeconds + i,
                    BOT,
                    "system",
                    "test.many",
                    "again and again",
                    Map.of()))
            .toArray(DomainEvent[]::new));
    AuditQuery query = new AuditQuery(null, null, null, null, List.of("again", "fib"));

    List<RecordedEvent> first = auditLog.page(query, null, 12);
    List<RecordedEvent> secondPage = auditLog.page(query, AuditCursor.of(first.getLast()), 12);

    assertThat(secondOffsets(Stream.concat(first.stream(), secondPage.stream()).toList()))
        .isEqualTo(
            IntStream.range(0, 20)
                .mapToObj(i -> String.valueOf((40 - 2 * i) * tenDaysInSeconds))
                .collect(Collectors.joining(" ")));
    List<RecordedEvent> exportedEvents = new ArrayList<>();
    auditLog.forEach(query, exportedEvents::add);
    assertThat(exportedEvents).hasSize(20);
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  /** When each was, in seconds after the first. */
  private static String secondOffsets(List<RecordedEvent> events) {
    return String.join(
        " ",
        events.stream()
            .map(event ->
                String.valueOf(
                    Duration.between(TestEvents.START_TIME, event.event().at()).toSeconds()))
            .toList());
  }

  private DomainEvent auditEvent(
      int second,
      Actor actor,
      String stream,
      String type,
      String reason,
      Map<String, Object> payload) {
    return new DomainEvent(
        events.nextId(),
        stream,
        type,
        TestEvents.START_TIME.plusSeconds(second),
        actor,
        null,
        reason,
        payload);
  }
}
