package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.fixtures.Records.with;

import com.fasterxml.jackson.core.JsonProcessingException;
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
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.playback.JdbcPointInTimeService;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What goes after two years, and what stays all the same; by the program's own connection. */
@Tag("storage")
class RetentionIT extends StoredHistory {
  private static final String ORDERS_STREAM = "cluster:orders";

  private final Instant now = TIME.now().truncatedTo(ChronoUnit.MICROS);
  private EventRetention retention;
  private JdbcEventStore eventStore;

  @BeforeAll
  void createServices() {
    retention = new EventRetention(controlDatabase.dataSource(), "here", idGenerator, TIME);
    eventStore = new JdbcEventStore(controlDatabase.dataSource(), "here", idGenerator, TIME);
  }

  @BeforeEach
  void begin() throws SQLException {
    controlDatabase.execute(
        "truncate cluster, observer cascade",
        "insert into cluster (id, name, policy) values ('" + new UUID(5, 5) + "', 'orders', '{}')");
  }

  @Test
  @Tag("smoke")
  void purgesOldEventsAndKeepsChainsIntact() throws SQLException {
    appendNumbered(ORDERS_STREAM, 10, 800);
    appendNumbered("system", 3, 790);
    appendNumbered(ORDERS_STREAM, 5, 0);
    HashChainReport before = verify(null);

    assertThat(retention.purge()).isEqualTo(13);
    assertThat(retention.purge()).isZero();

    HashChainReport after = verify(null);
    assertThat(after.intact()).isTrue();
    assertThat(after.retired()).isEqualTo(13);
    assertThat(after.events()).isEqualTo(5 + 1);
    HashChainReport checkpointReport = verify(before.ends().position());
    assertThat(checkpointReport.unknownEnds()).isZero();
    assertThat(checkpointReport.ends()).isEqualTo(before.ends());
  }

  @Test
  void fullyPurgedStreamContinuesItsChain() throws SQLException {
    appendNumbered("system", 3, 790);
    appendNumbered(ORDERS_STREAM, 1, 0);
    retention.purge();
    appendNumbered("system", 2, 0);

    assertThat(reader.ofStream("system", 0, Long.MAX_VALUE, 9))
        .extracting(StoredEvent::version)
        .containsExactly(4L, 5L);
    assertThat(verify(null).intact()).isTrue();
  }

  @Test
  void verificationSkipsCheckpointOlderThanPurgedEvents() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 800);
    HashChainReport before = verify(null);
    appendNumbered(ORDERS_STREAM, 4, 790);
    appendNumbered(ORDERS_STREAM, 4, 0);
    retention.purge();

    assertThat(verify(before.ends().position()).unknownEnds()).isEqualTo(1);
    assertThat(verify(before.ends().position()).intact()).isTrue();
  }

  @Test
  void purgesManyStreamsInBatches() throws SQLException {
    for (int i = 0; i < 120; i++) {
      appendNumbered("node:" + i, 1, 800);
    }
    appendNumbered(ORDERS_STREAM, 2 * EventRetention.BATCH_SIZE + 1, 800);
    appendNumbered(ORDERS_STREAM, 1, 0);

    assertThat(retention.purge()).isEqualTo(120 + 2L * EventRetention.BATCH_SIZE + 1);
    assertThat(verify(null).intact()).isTrue();
    assertThat(reader.ofStream(PurgedEvents.STREAM, 0, Long.MAX_VALUE, 99)).hasSizeGreaterThan(4);
  }

  @Test
  void keepsEventsFromHourBeforeOpenIncident() throws SQLException {
    appendNumbered(ORDERS_STREAM, 2, 1_000);
    appendNumbered(ORDERS_STREAM, 2, 900.03);
    UUID incident = begin(900);
    appendNumbered("system", 2, 850);
    appendNumbered(ORDERS_STREAM, 1, 0);
    String originalJson = incidentJson(incident);

    assertThat(retention.purge()).as("from before it").isEqualTo(2);
    assertThat(incidentJson(incident)).isEqualTo(originalJson);
    assertThat(verify(null).intact()).isTrue();

    appendPhase(incident, IncidentPhase.RECOVERED, 899);
    appendNumbered(ORDERS_STREAM, 1, 0);
    assertThat(retention.purge()).as("it has ended").isGreaterThan(2);
    assertThat(verify(null).intact()).isTrue();
  }

  @Test
  void incidentAwaitingClosureAlsoBlocksPurge() throws SQLException {
    appendNumbered(ORDERS_STREAM, 2, 900);
    appendNumbered(ORDERS_STREAM, 1, 0);
    controlDatabase.execute(
        "insert into open_incident values ('%s', '%s', 'p', '%s')"
            .formatted(new UUID(5, 5), new UUID(6, 6), daysAgo(900)));
    assertThat(retention.purge()).isZero();

    controlDatabase.execute("truncate open_incident");
    assertThat(retention.purge()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(IncidentPhase.class)
  void databaseAndProjectionAgreeOnOpenIncidents(IncidentPhase phase) throws SQLException {
    UUID incident = begin(900);
    appendPhase(incident, phase, 899);
    appendNumbered(ORDERS_STREAM, 1, 0);
    boolean open = incident(incident).endedAt() == null;

    assertThat(queryText("select oldest_open_incident(now()) is not null"))
        .isEqualTo(open ? "t" : "f");
    assertThat(retention.purge() == 0).isEqualTo(open);
    // The incident of a deleted cluster can never end, so it does not count as open.
    controlDatabase.execute("truncate cluster cascade");
    assertThat(queryText("select oldest_open_incident(now()) is null")).isEqualTo("t");
  }

  @Test
  void closesDeletedClusterIncidentsOnceDespiteNameReuse() throws SQLException {
    UUID left = begin(3);
    DomainEvent deletionEvent =
        event(2, ORDERS_STREAM, "inventory.cluster_deleted", Map.of("name", "orders"));
    Transactions.run(
        controlDatabase.dataSource(), it -> eventStore.append(it, List.of(deletionEvent)));
    assertThat(incident(left).state()).isEqualTo(Incident.State.CLOSED);

    appendPhase(left, IncidentPhase.BLOCKED, 2);
    UUID lateRecordedIncident = begin(2.5);
    UUID recreatedClusterIncident = begin(1);
    eventStore.closeAbandonedIncidents();
    eventStore.closeAbandonedIncidents();

    assertThat(incident(left).endedAt()).isNotNull();
    assertThat(incident(lateRecordedIncident).state()).isEqualTo(Incident.State.CLOSED);
    assertThat(incident(recreatedClusterIncident).state()).isEqualTo(Incident.State.RUNNING);
    assertThat(queryText("select count(*) from event where type = 'incident.closed'"))
        .isEqualTo("2");
  }

  /**
   * The instance that recorded the incident is gone, or the control database was restored to a time
   * before the incident ended.
   */
  @Test
  void abandonedIncidentEndsAtTheTimeTheClusterRecovered() throws SQLException {
    appendView(4, "there", TestViews.healthyView());
    UUID incident = begin(3);
    appendView(2.9, "here", TestViews.deadPrimaryView());
    eventStore.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("it is still dead").isNull();

    appendView(2, "here", TestViews.healthyView());
    appendView(1, "there", TestViews.healthyView());
    controlDatabase.execute(
        "insert into open_incident values ('%s', '%s', 'p', now())"
            .formatted(new UUID(5, 5), incident));
    eventStore.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("the leader ends it").isNull();

    controlDatabase.execute("truncate open_incident");
    eventStore.closeAbandonedIncidents();
    assertThat(incident(incident).state()).isEqualTo(Incident.State.RECOVERED);
    assertThat(incident(incident).endedAt()).isEqualTo(daysAgo(2));
  }

  /** As in a backup that was taken in the middle of it; its old primary is in no inventory. */
  @Test
  void abortedFailoverIncidentEndsAtTheTimeTheClusterRecovered() throws SQLException {
    UUID incident = begin(3);
    appendView(2, "here", TestViews.healthyView());
    controlDatabase.execute(
        """
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                              old_position, old_timeline, synchronous_standby_names, awaits_standby)
        values ('%1$s', '%1$s', '%2$s', 1, 'RUNNING', 'r', 'r', '%2$s', '0/0', 1, '', true)\
        """
            .formatted(incident, new UUID(5, 5)));
    eventStore.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).as("the leader ends it").isNull();

    controlDatabase.execute("update failover set state = 'ABANDONED'");
    eventStore.closeAbandonedIncidents();
    assertThat(incident(incident).endedAt()).isEqualTo(daysAgo(2));
  }

  @Test
  void purgesIncidentCompletelyOrNotAtAll() throws SQLException {
    UUID incident = begin(800);
    appendPhase(incident, IncidentPhase.RECOVERED, 799);
    appendNumbered("system", 1, 800);
    DomainEvent note = event(0, ORDERS_STREAM, NoteEvents.NOTE_ADDED, Map.of("text", "Look again"));
    append(with(note, DomainEvent::incident, incident));

    assertThat(retention.purge()).as("only what is not its own").isEqualTo(1);
    assertThat(reader.ofIncident(incident)).hasSize(3);
  }

  @Test
  void newInstanceSeesSameHistoryAfterPurge() throws Exception {
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 10_000)) {
      for (int day = 1_000; day > 0; day -= 9) {
        UUID incident = idGenerator.next();
        for (IncidentPhase phase :
            List.of(
                IncidentPhase.SUSPECTED, IncidentPhase.PROMOTED, IncidentPhase.STREAMING_AGAIN)) {
          instance.record(phaseEvent(incident, phase, day));
        }
      }
      instance.awaitWritten();
      Map<UUID, String> before = instance.incidentsAsJson();
      assertThat(retention.purge()).isGreaterThan(50);
      RecordingInstance.await(() -> instance.incidentService.recent(500).size() < before.size());

      try (RecordingInstance newInstance = new RecordingInstance(controlDatabase, 10_000)) {
        newInstance.awaitWritten();
        Map<UUID, String> after = newInstance.incidentsAsJson();
        assertThat(after).isEqualTo(instance.incidentsAsJson()).hasSizeGreaterThan(70);
        assertThat(before).containsAllEntriesOf(after);
        assertThat(newInstance.log.recent(500)).isEqualTo(instance.log.recent(500));
      }
    }
  }

  @Test
  void purgeKeepsLastClusterViewBeforeCutoff() throws SQLException {
    appendView(900, "here", TestViews.deadPrimaryView());
    appendView(800, "here", TestViews.healthyView());
    appendNumbered(ORDERS_STREAM, 1, 0);
    String yesterdayState = describePastState(1);

    assertThat(retention.purge()).isEqualTo(1);
    assertThat(describePastState(1)).isEqualTo(yesterdayState).contains("HEALTHY");
    assertThat(describePastState(700)).contains("HEALTHY");
    assertThatThrownBy(() -> describePastState(790))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("which begins at");
  }

  @Test
  void purgeKeepsMonitoringInstanceViewDespiteNewerViewFromAnotherInstance() throws SQLException {
    appendView(900, "here", TestViews.healthyView());
    appendView(850, "gone", TestViews.healthyView());
    appendView(800, "there", TestViews.deadPrimaryView());
    appendNumbered(ORDERS_STREAM, 1, 0);
    controlDatabase.execute("insert into observer (run, name) values (gen_random_uuid(), 'here')");
    String yesterdayState = describePastState(1);
    assertThat(retention.purge()).isZero();
    assertThat(describePastState(1)).isEqualTo(yesterdayState);

    controlDatabase.execute("truncate observer", "update event_keeping set cut = null");
    assertThat(retention.purge()).isEqualTo(2);
    assertThat(describePastState(1)).contains("PRIMARY_DEAD");
  }

  @Test
  void deletedClusterDoesNotReappearAfterPurge() throws SQLException {
    ClusterView billingView =
        TestViews.view("billing", Kind.HEALTHY, NodeState.PRIMARY, NodeState.STREAMING);
    append(event(950, "cluster:billing", "inventory.cluster_created", Map.of("name", "billing")));
    appendView(900, "here", billingView);
    append(event(850, "cluster:billing", "inventory.cluster_deleted", Map.of("name", "billing")));
    appendView(849, "there", billingView);
    appendView(800, "here", TestViews.healthyView());
    append(event(10, "cluster:billing", "inventory.cluster_created", Map.of("name", "billing")));
    appendView(9, "here", billingView);
    String stateBeforePurge = describePastState(700);
    assertThat(stateBeforePurge).doesNotContain("billing");

    assertThat(retention.purge()).isEqualTo(4);
    assertThat(describePastState(700)).isEqualTo(stateBeforePurge);
    assertThat(describePastState(1)).contains("billing");
    assertThat(retention.purge()).isZero();
  }

  @Test
  void clockRunningAheadPurgesNothing() throws SQLException {
    appendNumbered(ORDERS_STREAM, 3, 800);

    // Nothing was recorded since, so that only the server's clock says that it is old.
    assertThat(retention.purge()).isZero();
  }

  @Test
  void onlyOwnerCanSetRetentionPeriod() throws SQLException {
    appendNumbered(ORDERS_STREAM, 3, 200);
    appendNumbered(ORDERS_STREAM, 3, 0);
    assertThat(retention.purge()).isZero();

    Sql.execute(controlDatabase.ownerDataSource(), "update event_keeping set days = 90");
    assertThat(retention.purge()).isEqualTo(3);
    assertThatThrownBy(() ->
            Sql.execute(controlDatabase.ownerDataSource(), "update event_keeping set days = 7"))
        .hasMessageContaining("at_least_30");
  }

  @Test
  void detectsMovedChainAnchor() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 800);
    appendNumbered(ORDERS_STREAM, 4, 0);
    retention.purge();
    controlDatabase.tamper(
        """
        update event_anchor set (version, hash, position) =
          (select version, hash, position from event where stream = 'cluster:orders' and version = 6)\
        """,
        "delete from event where stream = 'cluster:orders' and version <= 6");

    InvalidEvent invalidEvent = firstInvalidEvent();
    assertThat(invalidEvent.stream()).isEqualTo(ORDERS_STREAM);
    assertThat(invalidEvent.version()).isEqualTo(6);
    assertThat(invalidEvent.reason()).contains("records a deletion up to version 4");
  }

  @Test
  void detectsForgedChainAnchor() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 0);
    controlDatabase.tamper(
        """
        insert into event_anchor
          select stream, version, hash, position from event where version = 2\
        """,
        "delete from event where version <= 2");

    assertThat(firstInvalidEvent().reason()).contains("records no deletion");
  }

  @Test
  void detectsDeletedChainAnchor() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 800);
    appendNumbered("system", 4, 0);
    retention.purge();
    controlDatabase.tamper("delete from event_anchor");

    assertThat(firstInvalidEvent().stream()).isEqualTo(ORDERS_STREAM);
  }

  @Test
  void detectsUnloggedPurge() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 800);
    appendNumbered("system", 4, 0);
    Sql.execute(controlDatabase.dataSource(), "select * from retire_events(100)");

    assertThat(firstInvalidEvent().reason()).contains("records no deletion");
  }

  @Test
  void ownerCannotDeleteEventsWithinRetention() throws SQLException {
    appendNumbered(ORDERS_STREAM, 4, 800);
    appendNumbered("system", 4, 0);
    retention.purge();
    appendNumbered(ORDERS_STREAM, 4, 700);

    for (String attempt :
        List.of(
            "delete from event where stream = 'system'",
            "delete from event where stream = 'cluster:orders'",
            "with a as (insert into event_anchor select stream, version, hash, position from event"
                + " where stream = 'system' and version = 2)"
                + " delete from event where stream = 'system' and version <= 2",
            "delete from event where stream = 'retention'")) {
      assertThatThrownBy(() -> Sql.execute(controlDatabase.ownerDataSource(), attempt))
          .as(attempt)
          .hasMessageContaining("append-only");
    }
    assertThat(verify(null).intact()).isTrue();
  }

  private InvalidEvent firstInvalidEvent() throws SQLException {
    HashChainReport report = verify(null);
    assertThat(report.intact()).isFalse();
    InvalidEvent first = report.first();
    assertThat(first).isNotNull();
    return first;
  }

  private String incidentJson(UUID incident) throws SQLException {
    try {
      return RecordingInstance.JSON.writeValueAsString(incident(incident));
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
  private String describePastState(double days) {
    JdbcPointInTimeService service = pointInTimeService(new FixedInventory());
    List<String> descriptions = new ArrayList<>();
    for (PastCluster cluster : service.fleet(daysAgo(days)).clusters()) {
      descriptions.add(cluster.toString());
    }
    return String.join("\n", descriptions);
  }

  private String queryText(String sql) {
    return SqlClient.on(controlDatabase.dataSource()).text(sql);
  }

  private void appendNumbered(String stream, int count, double days) throws SQLException {
    append(
        IntStream.range(0, count)
            .mapToObj(i -> event(days, stream, "test.numbered", Map.of("number", i)))
            .toArray(DomainEvent[]::new));
  }

  private UUID begin(double days) throws SQLException {
    UUID incident = idGenerator.next();
    appendPhase(incident, IncidentPhase.SUSPECTED, days);
    return incident;
  }

  private void appendPhase(UUID incident, IncidentPhase phase, double days) throws SQLException {
    append(phaseEvent(incident, phase, days));
  }

  private DomainEvent phaseEvent(UUID incident, IncidentPhase phase, double days) {
    String type = "incident." + StoredNames.of(phase).toLowerCase(Locale.ROOT);
    DomainEvent event = event(days, ORDERS_STREAM, type, Map.of("primary", "a"));
    return with(event, DomainEvent::incident, incident);
  }

  private void appendView(double days, String instanceName, ClusterView view) throws SQLException {
    append(TestViews.viewEvent(idGenerator.next(), daysAgo(days), instanceName, view));
  }

  private DomainEvent event(double days, String stream, String type, Map<String, Object> payload) {
    return event(daysAgo(days), stream, type, payload);
  }

  private Instant daysAgo(double days) {
    return now.minus(Duration.ofSeconds(Math.round(days * 86_400)));
  }
}
