package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.HashChain.Break;
import org.failoverdashboard.history.domain.events.HashChains;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class EventStoreIT extends StoredHistory {
  @Test
  void storedEventIsReadBackUnchanged() throws SQLException {
    EventContent content =
        EventContent.of(
            events.phaseEvent(
                events.nextId(),
                IncidentPhase.PROMOTED,
                41.25,
                Map.of("node", "orders-us", "loss_bytes", 0, "votes", List.of("a", "b"))));
    appender.append(List.of(content));

    StoredEvent stored = storedEvents().getFirst();
    assertThat(stored.content().toDomainEvent()).isEqualTo(content.toDomainEvent());
    assertThat(stored.version()).isEqualTo(1);
    assertThat(HashChains.firstBreak(storedEvents())).isEmpty();
  }

  @Test
  void eachStreamCountsItsOwnVersions() throws SQLException {
    append(events.event("cluster:orders", "a", Map.of()), events.event("system", "b", Map.of()));
    append(events.event("cluster:orders", "c", Map.of()));

    assertThat(reader.before("cluster:orders", Long.MAX_VALUE, 10))
        .extracting(StoredEvent::version)
        .containsExactly(2L, 1L);
    assertThat(reader.before("system", Long.MAX_VALUE, 10)).hasSize(1);
  }

  @Test
  void batchAppendedTwiceIsStoredOnce() throws SQLException {
    DomainEvent first = events.numberedEvent(1);
    DomainEvent second = events.numberedEvent(2);
    append(first);
    append(first, second, second);

    assertThat(storedEvents())
        .extracting(event -> event.content().id())
        .containsExactly(first.id(), second.id());
    assertThat(HashChains.firstBreak(storedEvents())).isEmpty();
  }

  @Test
  void concurrentAppendersProduceGaplessChain() throws Exception {
    int appenderCount = 4;
    int batchCount = 25;
    List<Callable<Boolean>> tasks =
        IntStream.range(0, appenderCount)
            .<Callable<Boolean>>mapToObj(_ -> () -> appendBatches(batchCount))
            .toList();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(tasks)).allMatch(future -> future.resultNow());
    }

    assertThat(storedEvents())
        .extracting(StoredEvent::version)
        .containsExactlyElementsOf(
            LongStream.rangeClosed(1, appenderCount * batchCount).boxed().toList());
    assertThat(HashChains.firstBreak(storedEvents())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update event set reason = 'nothing happened'",
        "delete from event",
        "truncate event"
      })
  void databaseRejectsChangesToHistory(String sql) throws SQLException {
    append(events.numberedEvent(1));

    assertThatThrownBy(() -> controlDatabase.execute(sql))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("append-only");
    assertThat(storedEvents()).hasSize(1);
  }

  @Test
  void detectsTamperedRow() throws SQLException {
    append(events.numberedEvent(1), events.numberedEvent(2), events.numberedEvent(3));
    UUID tamperedId = storedEvents().get(1).content().id();

    controlDatabase.tamper(
        "update event set payload = '{\"number\": 7}' where id = '" + tamperedId + "'");

    Break chainBreak = HashChains.firstBreak(storedEvents()).orElseThrow();
    assertThat(chainBreak.event().content().id()).isEqualTo(tamperedId);
    assertThat(chainBreak.reason()).contains(tamperedId.toString());
  }

  @Test
  void incidentsArePagedFromTheNewest() throws SQLException {
    List<UUID> ids = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      ids.add(events.nextId());
      append(events.phaseEvent(ids.getLast(), IncidentPhase.SUSPECTED, 0, Map.of("primary", "a")));
    }
    append(events.phaseEvent(ids.getFirst(), IncidentPhase.RECOVERED, 5, Map.of()));

    assertThat(reader.ofIncidentsBefore(EventStorePoller.MAX_UUID, 2))
        .extracting(event -> event.content().incident())
        .containsExactly(ids.get(1), ids.get(2));
    assertThat(reader.ofIncidentsBefore(ids.get(1), 2)).hasSize(2);
    assertThat(reader.ofIncident(ids.getFirst())).hasSize(2);
    assertThat(reader.ofOpenIncidents(9))
        .as("the first has ended")
        .extracting(event -> event.content().incident())
        .containsExactly(ids.get(1), ids.get(2));
    assertThat(reader.ofOpenIncidents(1)).hasSize(1);
  }

  private boolean appendBatches(int batchCount) throws SQLException {
    for (int i = 0; i < batchCount; i++) {
      append(events.numberedEvent(i));
    }
    return true;
  }
}
