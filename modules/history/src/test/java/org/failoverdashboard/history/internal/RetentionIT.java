package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.past.PastCluster;
import org.failoverdashboard.history.api.past.TimeOutOfRangeException;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.past.ClusterViewReader;
import org.failoverdashboard.history.internal.past.HistoryQueryLimiter;
import org.failoverdashboard.history.internal.past.JdbcPointInTimeService;
import org.failoverdashboard.history.internal.past.PastSampleReader;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What goes after two years, and what stays all the same; by the program's own connection. */
@Tag("slow")
class RetentionIT extends StoredHistory {
  private static final Time TIME = new SystemTime();
  private static final String ORDERS = "cluster:orders";

  private final IdGenerator idGenerator = new UuidV7(TIME, new SecureRandom());
  private final Instant now = TIME.now().truncatedTo(ChronoUnit.MICROS);
  private EventRetention retention;

  @BeforeAll
  void startStore() {
    retention = new EventRetention(control.dataSource(), "here", idGenerator, TIME);
  }

  @BeforeEach
  void begin() throws SQLException {
    control.execute(
        "truncate cluster, observer cascade",
        "insert into cluster (id, name, policy) values ('" + new UUID(5, 5) + "', 'orders', '{}')");
  }

  @Test
  void whatIsOldGoesAndEveryChainHolds() throws SQLException {
    numbered(ORDERS, 10, 800);
    numbered("system", 3, 790);
    numbered(ORDERS, 5, 0);
    HashChainReport before = verify(null);

    assertThat(retention.purge()).isEqualTo(13);
    assertThat(retention.purge()).isZero();

    HashChainReport after = verify(null);
    assertThat(after.intact()).isTrue();
    assertThat(after.retired()).isEqualTo(13);
    assertThat(after.events()).isEqualTo(5 + 1);
    HashChainReport then = verify(before.ends().position());
    assertThat(then.unknownEnds()).isZero();
    assertThat(then.ends()).isEqualTo(before.ends());
  }

  @Test
  void aStreamOfWhichNothingIsLeftGoesOnWhereItEnded() throws SQLException {
    numbered("system", 3, 790);
    numbered(ORDERS, 1, 0);
    retention.purge();
    numbered("system", 2, 0);

    assertThat(reader.ofStream("system", 0, Long.MAX_VALUE, 9))
        .extracting(StoredEvent::version)
        .containsExactly(4L, 5L);
    assertThat(verify(null).intact()).isTrue();
  }

  @Test
  void endsFromBeforeWhatIsGoneAreNotCompared() throws SQLException {
    numbered(ORDERS, 4, 800);
    HashChainReport before = verify(null);
    numbered(ORDERS, 4, 790);
    numbered(ORDERS, 4, 0);
    retention.purge();

    assertThat(verify(before.ends().position()).unknownEnds()).isEqualTo(1);
    assertThat(verify(before.ends().position()).intact()).isTrue();
  }

  @Test
  @Tag("long")
  void manyEventsOfManyStreamsGoInTurns() throws SQLException {
    for (int i = 0; i < 120; i++) {
      numbered("node:" + i, 1, 800);
    }
    numbered(ORDERS, 2 * EventRetention.EVENTS_AT_ONCE + 1, 800);
    numbered(ORDERS, 1, 0);

    assertThat(retention.purge()).isEqualTo(120 + 2L * EventRetention.EVENTS_AT_ONCE + 1);
    assertThat(verify(null).intact()).isTrue();
    assertThat(reader.ofStream(PurgedEvents.STREAM, 0, Long.MAX_VALUE, 99)).hasSizeGreaterThan(4);
  }

  @Test
  void nothingGoesFromAnHourBeforeAnOpenIncidentOnHoweverOldItIs() throws SQLException {
    numbered(ORDERS, 2, 1_000);
    numbered(ORDERS, 2, 900.03);
    UUID incident = begin(900);
    numbered("system", 2, 850);
    numbered(ORDERS, 1, 0);
    String told = told(incident);

    assertThat(retention.purge()).as("from before it").isEqualTo(2);
    assertThat(told(incident)).isEqualTo(told);
    assertThat(verify(null).intact()).isTrue();

    phase(incident, IncidentPhase.RECOVERED, 899);
    numbered(ORDERS, 1, 0);
    assertThat(retention.purge()).as("it has ended").isGreaterThan(2);
    assertThat(verify(null).intact()).isTrue();
  }

  @Test
  void anIncidentThatSomebodyStillHasToEndHoldsAsMuch() throws SQLException {
    numbered(ORDERS, 2, 900);
    numbered(ORDERS, 1, 0);
    control.execute(
        "insert into open_incident values ('%s', '%s', 'p', '%s')"
            .formatted(new UUID(5, 5), new UUID(6, 6), ago(900)));
    assertThat(retention.purge()).isZero();

    control.execute("truncate open_incident");
    assertThat(retention.purge()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(IncidentPhase.class)
  void theDatabaseCallsOpenWhatTheProjectionDoes(IncidentPhase phase) throws SQLException {
    UUID incident = begin(900);
    phase(incident, phase, 899);
    numbered(ORDERS, 1, 0);
    boolean open = incident(incident).endedAt() == null;

    assertThat(one("select oldest_open_incident(now()) is not null")).isEqualTo(open ? "t" : "f");
    assertThat(retention.purge() == 0).isEqualTo(open);
    // Of a cluster that is gone nobody can end it.
    control.execute("truncate cluster cascade");
    assertThat(one("select oldest_open_incident(now()) is null")).isEqualTo("t");
  }

  @Test
  void whatADeletedClusterLeftOpenIsClosedOnceWhateverItsNameIsGivenTo() throws SQLException {
    JdbcEventStore closing = new JdbcEventStore(control.dataSource(), "here", idGenerator, TIME);
    UUID left = begin(3);
    DomainEvent deleted = event(2, ORDERS, "inventory.cluster_deleted", Map.of("name", "orders"));
    try (Connection connection = control.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      closing.append(connection, List.of(deleted));
      connection.commit();
    }
    assertThat(incident(left).state()).isEqualTo(Incident.State.CLOSED);

    phase(left, IncidentPhase.BLOCKED, 2);
    UUID toldLate = begin(2.5);
    UUID ofTheNext = begin(1);
    closing.closeAbandonedIncidents();
    closing.closeAbandonedIncidents();

    assertThat(incident(left).endedAt()).isNotNull();
    assertThat(incident(toldLate).state()).isEqualTo(Incident.State.CLOSED);
    assertThat(incident(ofTheNext).state()).isEqualTo(Incident.State.RUNNING);
    assertThat(one("select count(*) from event where type = 'incident.closed'")).isEqualTo("2");
  }

  /** Whoever told it is gone, or the control database was restored to a moment before its end. */
  @Test
  void whatNobodyIsLeftToEndEndedWhenItsClusterWasSeenWellAgain() throws SQLException {
    JdbcEventStore closing = new JdbcEventStore(control.dataSource(), "here", idGenerator, TIME);
    see(4, "there", TestViews.healthy());
    UUID incident = begin(3);
    see(2.9, "here", TestViews.dead());
    closing.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("it is still dead").isNull();

    see(2, "here", TestViews.healthy());
    see(1, "there", TestViews.healthy());
    control.execute(
        "insert into open_incident values ('%s', '%s', 'p', now())"
            .formatted(new UUID(5, 5), incident));
    closing.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("whoever leads ends it").isNull();

    control.execute("truncate open_incident");
    closing.closeAbandonedIncidents();
    assertThat(incident(incident).state()).isEqualTo(Incident.State.RECOVERED);
    assertThat(incident(incident).endedAt()).isEqualTo(ago(2));
  }

  /** As in a backup that was taken in the middle of it; its old primary is in no inventory. */
  @Test
  void theIncidentOfAFailoverThatWasGivenUpEndsWhenItsClusterWasSeenWell() throws SQLException {
    JdbcEventStore closing = new JdbcEventStore(control.dataSource(), "here", idGenerator, TIME);
    UUID incident = begin(3);
    see(2, "here", TestViews.healthy());
    control.execute(
        """
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                              old_position, old_timeline, synchronous_standby_names, awaits_standby)
        values ('%1$s', '%1$s', '%2$s', 1, 'RUNNING', 'r', 'r', '%2$s', '0/0', 1, '', true)\
        """
            .formatted(incident, new UUID(5, 5)));
    closing.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("whoever leads ends it").isNull();

    control.execute("update failover set state = 'ABANDONED'");
    closing.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).isEqualTo(ago(2));
  }

  @Test
  void anIncidentGoesAsAWholeOrNotAtAll() throws SQLException {
    UUID incident = begin(800);
    phase(incident, IncidentPhase.RECOVERED, 799);
    numbered("system", 1, 800);
    append(event(0, "cluster:orders", NoteEvents.NOTE, incident, Map.of("text", "Look again")));

    assertThat(retention.purge()).as("only what is not its own").isEqualTo(1);
    assertThat(reader.ofIncident(incident)).hasSize(3);
  }

  @Test
  void whoeverStartsRemembersAfterwardsWhatTheOthersRemember() throws Exception {
    try (TestObserver observer = new TestObserver(control, 10_000)) {
      for (int day = 1_000; day > 0; day -= 9) {
        UUID incident = idGenerator.next();
        for (IncidentPhase phase :
            List.of(
                IncidentPhase.SUSPECTED, IncidentPhase.PROMOTED, IncidentPhase.STREAMING_AGAIN)) {
          observer.record(phaseOf(incident, phase, day));
        }
      }
      observer.awaitWritten();
      Map<UUID, String> before = observer.incidentsAsJson();
      assertThat(retention.purge()).isGreaterThan(50);
      TestObserver.await(() -> observer.incidentService.recent(500).size() < before.size());

      try (TestObserver fresh = new TestObserver(control, 10_000)) {
        fresh.awaitWritten();
        Map<UUID, String> after = fresh.incidentsAsJson();
        assertThat(after).isEqualTo(observer.incidentsAsJson()).hasSizeGreaterThan(70);
        assertThat(before).containsAllEntriesOf(after);
        assertThat(fresh.log.recent(500)).isEqualTo(observer.log.recent(500));
      }
    }
  }

  @Test
  void theLastViewBeforeStaysSinceItIsWhatIsSeenSince() throws SQLException {
    see(900, "here", TestViews.dead());
    see(800, "here", TestViews.healthy());
    numbered(ORDERS, 1, 0);
    String yesterday = past(1);

    assertThat(retention.purge()).isEqualTo(1);
    assertThat(past(1)).isEqualTo(yesterday).contains("HEALTHY");
    assertThat(past(700)).contains("HEALTHY");
    assertThatThrownBy(() -> past(790))
        .isInstanceOf(TimeOutOfRangeException.class)
        .hasMessageContaining("which begins at");
  }

  @Test
  void theViewOfWhoeverWatchesStaysWhereAnotherSawLater() throws SQLException {
    see(900, "here", TestViews.healthy());
    see(850, "gone", TestViews.healthy());
    see(800, "there", TestViews.dead());
    numbered(ORDERS, 1, 0);
    control.execute("insert into observer (run, name) values (gen_random_uuid(), 'here')");
    String yesterday = past(1);
    assertThat(retention.purge()).isZero();
    assertThat(past(1)).isEqualTo(yesterday);

    control.execute("truncate observer", "update event_keeping set cut = null");
    assertThat(retention.purge()).isEqualTo(2);
    assertThat(past(1)).contains("PRIMARY_DEAD");
  }

  @Test
  void aClusterThatWasDeletedLongAgoDoesNotComeBack() throws SQLException {
    ClusterView billing =
        TestViews.view("billing", Kind.HEALTHY, NodeState.PRIMARY, NodeState.STREAMING);
    append(event(950, "cluster:billing", "inventory.cluster_created", Map.of("name", "billing")));
    see(900, "here", billing);
    append(event(850, "cluster:billing", "inventory.cluster_deleted", Map.of("name", "billing")));
    see(849, "there", billing);
    see(800, "here", TestViews.healthy());
    append(event(10, "cluster:billing", "inventory.cluster_created", Map.of("name", "billing")));
    see(9, "here", billing);
    String then = past(700);
    assertThat(then).doesNotContain("billing");

    assertThat(retention.purge()).isEqualTo(4);
    assertThat(past(700)).isEqualTo(then);
    assertThat(past(1)).contains("billing");
    assertThat(retention.purge()).isZero();
  }

  @Test
  void aClockThatIsAheadMakesNothingOld() throws SQLException {
    numbered(ORDERS, 3, 800);

    // Nothing was recorded since, so that only the server's clock says that it is old.
    assertThat(retention.purge()).isZero();
  }

  @Test
  void howLongEventsAreKeptIsTheOwnersToSay() throws SQLException {
    numbered(ORDERS, 3, 200);
    numbered(ORDERS, 3, 0);
    assertThat(retention.purge()).isZero();

    HistoryDatabase.execute(control.owner(), "update event_keeping set days = 90");
    assertThat(retention.purge()).isEqualTo(3);
    assertThatThrownBy(
            () -> HistoryDatabase.execute(control.owner(), "update event_keeping set days = 7"))
        .hasMessageContaining("at_least_30");
  }

  @Test
  void whoMovesTheBeginningOfAChainIsFoundOut() throws SQLException {
    numbered(ORDERS, 4, 800);
    numbered(ORDERS, 4, 0);
    retention.purge();
    control.tamper(
        """
        update event_anchor set (version, hash, position) =
          (select version, hash, position from event where stream = 'cluster:orders' and version = 6)\
        """,
        "delete from event where stream = 'cluster:orders' and version <= 6");

    InvalidEvent found = broken();
    assertThat(found.stream()).isEqualTo(ORDERS);
    assertThat(found.version()).isEqualTo(6);
    assertThat(found.reason()).contains("records a deletion up to version 4");
  }

  @Test
  void whoMakesUpABeginningIsFoundOut() throws SQLException {
    numbered(ORDERS, 4, 0);
    control.tamper(
        """
        insert into event_anchor
          select stream, version, hash, position from event where version = 2\
        """,
        "delete from event where version <= 2");

    assertThat(broken().reason()).contains("records no deletion");
  }

  @Test
  void whoTakesTheBeginningAwayIsFoundOut() throws SQLException {
    numbered(ORDERS, 4, 800);
    numbered("system", 4, 0);
    retention.purge();
    control.tamper("delete from event_anchor");

    assertThat(broken().stream()).isEqualTo(ORDERS);
  }

  @Test
  void whoLetsGoWithoutTellingIsFoundOut() throws SQLException {
    numbered(ORDERS, 4, 800);
    numbered("system", 4, 0);
    HistoryDatabase.execute(control.dataSource(), "select * from retire_events(100)");

    assertThat(broken().reason()).contains("records no deletion");
  }

  @Test
  void theOwnerDeletesNothingThatIsToBeKept() throws SQLException {
    numbered(ORDERS, 4, 800);
    numbered("system", 4, 0);
    retention.purge();
    numbered(ORDERS, 4, 700);

    for (String attempt :
        List.of(
            "delete from event where stream = 'system'",
            "delete from event where stream = 'cluster:orders'",
            "with a as (insert into event_anchor select stream, version, hash, position from event"
                + " where stream = 'system' and version = 2)"
                + " delete from event where stream = 'system' and version <= 2",
            "delete from event where stream = 'retention'")) {
      assertThatThrownBy(() -> HistoryDatabase.execute(control.owner(), attempt))
          .as(attempt)
          .hasMessageContaining("append-only");
    }
    assertThat(verify(null).intact()).isTrue();
  }

  private InvalidEvent broken() throws SQLException {
    HashChainReport report = verify(null);
    assertThat(report.intact()).isFalse();
    InvalidEvent first = report.first();
    assertThat(first).isNotNull();
    return first;
  }

  private HashChainReport verify(@Nullable Long until) throws SQLException {
    return StandaloneHistory.verify(control.dataSource(), until);
  }

  private String told(UUID incident) throws SQLException {
    try {
      return TestObserver.JSON.writeValueAsString(incident(incident));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  private Incident incident(UUID id) throws SQLException {
    return IncidentProjection.project(
            reader.ofIncident(id).stream().map(event -> event.content().toDomainEvent()).toList())
        .orElseThrow();
  }

  /** What was seen so many days ago, in words. */
  private String past(double days) {
    JdbcPointInTimeService past =
        new JdbcPointInTimeService(
            reader,
            new ClusterViewReader(control.dataSource()),
            new PastSampleReader(control.dataSource(), SampleRetentionPolicy.DEFAULT),
            new ChartReader(control.dataSource(), "here", SampleRetentionPolicy.DEFAULT, TIME),
            List::of,
            new HistoryQueryLimiter(1, Duration.ZERO),
            "here",
            TIME);
    List<String> seen = new ArrayList<>();
    for (PastCluster cluster : past.fleet(ago(days)).clusters()) {
      seen.add(cluster.toString());
    }
    return String.join("\n", seen);
  }

  private String one(String sql) {
    return SqlClient.on(control.dataSource()).text(sql);
  }

  private void numbered(String stream, int count, double days) throws SQLException {
    append(
        IntStream.range(0, count)
            .mapToObj(i -> event(days, stream, "test.numbered", Map.of("number", i)))
            .toArray(DomainEvent[]::new));
  }

  private UUID begin(double days) throws SQLException {
    UUID incident = idGenerator.next();
    phase(incident, IncidentPhase.SUSPECTED, days);
    return incident;
  }

  private void phase(UUID incident, IncidentPhase phase, double days) throws SQLException {
    append(phaseOf(incident, phase, days));
  }

  private DomainEvent phaseOf(UUID incident, IncidentPhase phase, double days) {
    String type = "incident." + phase.name().toLowerCase(Locale.ROOT);
    return event(days, ORDERS, type, incident, Map.of("primary", "a"));
  }

  private void see(double days, String who, ClusterView view) throws SQLException {
    append(TestViews.seen(idGenerator.next(), ago(days), who, view));
  }

  private DomainEvent event(double days, String stream, String type, Map<String, Object> with) {
    return event(days, stream, type, null, with);
  }

  private DomainEvent event(
      double days, String stream, String type, @Nullable UUID incident, Map<String, Object> with) {
    return new DomainEvent(
        idGenerator.next(),
        stream,
        type,
        ago(days),
        Actor.person("ann"),
        incident,
        "It happened",
        with);
  }

  private Instant ago(double days) {
    return now.minus(Duration.ofSeconds(Math.round(days * 86_400)));
  }
}
