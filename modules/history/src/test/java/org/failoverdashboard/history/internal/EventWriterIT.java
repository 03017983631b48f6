package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.HashChains;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class EventWriterIT extends StoredHistory {
  private static final int QUEUE_CAPACITY = 2_000;

  @Test
  void eventIsCachedImmediatelyAndGetsItsPositionOnceStored() throws Exception {
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      DomainEvent event = events.numberedEvent(1);
      instance.record(event);
      assertThat(instance.log.recent(1)).extracting(RecordedEvent::event).containsExactly(event);

      instance.awaitWritten();
      assertThat(instance.log.recent(1).getFirst().version()).isEqualTo(1);
      assertThat(instance.log.page("system", null, 10)).isEqualTo(instance.log.recent(1));
      assertThat(instance.notifiedEvents).hasSize(1);
    }
  }

  @Test
  @Tag("smoke")
  void writesEventsOnceInOrderDespiteDatabaseCrashes() throws Exception {
    int killCount = 3;
    int eventsPerKill = 400;
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      for (int kill = 0; kill < killCount; kill++) {
        record(instance, kill * eventsPerKill, eventsPerKill / 2);
        controlDatabase.kill();
        record(instance, kill * eventsPerKill + eventsPerKill / 2, eventsPerKill / 2);
        RecordingInstance.await(() -> !instance.backlog.status().storing());
        controlDatabase.start();
        instance.awaitWritten();
      }
      assertThat(instance.backlog.status().lost()).isZero();
      assertThat(instance.notifiedEvents).hasSize(killCount * eventsPerKill);
    }

    assertThat(storedNumbers())
        .isEqualTo(IntStream.range(0, killCount * eventsPerKill).boxed().toList());
    assertThat(HashChains.firstBreak(storedEvents())).isEmpty();
  }

  @Test
  void dropsAndCountsOnlyEventsBeyondQueueCapacity() throws Exception {
    int capacity = 10;
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, capacity)) {
      instance.awaitWritten();
      controlDatabase.kill();
      record(instance, 0, 1);
      RecordingInstance.await(() -> !instance.backlog.status().storing());
      record(instance, 1, capacity - 1 + 7);

      assertThat(instance.backlog.status().lost()).isEqualTo(7);
      assertThatThrownBy(() -> instance.log.page(null, null, 10))
          .isInstanceOf(HistoryUnavailableException.class);
      controlDatabase.start();
      instance.awaitWritten();
    }
    assertThat(storedNumbers()).isEqualTo(IntStream.range(0, capacity).boxed().toList());
  }

  @Test
  void unstorableEventDoesNotBlockOthers() throws Exception {
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      instance.record(events.event("stream\0", "test.poison", Map.of()));
      instance.record(events.event("system", "test.poison", Map.of("not", new Object())));
      record(instance, 0, 2);
      instance.awaitWritten();

      assertThat(instance.backlog.status().lost()).isEqualTo(2);
    }
    assertThat(storedNumbers()).containsExactly(0, 1);
  }

  @Test
  void durableEventsAreInStoreOrJournalAfterRestart(@TempDir Path directory) throws Exception {
    Duration timeout = Duration.ofSeconds(30);
    EventJournal journal = EventJournal.in(directory, 1_000_000);
    RecordingInstance instance = new RecordingInstance(controlDatabase, QUEUE_CAPACITY, journal);
    instance.record(events.numberedEvent(0));
    assertThat(instance.durability.awaitDurable(0, timeout)).isTrue();
    assertThat(storedNumbers()).containsExactly(0);

    controlDatabase.kill();
    instance.record(events.numberedEvent(1));
    assertThat(instance.durability.awaitDurable(0, timeout)).isTrue();
    instance.kill();
    journal.close();
    controlDatabase.start();

    try (RecordingInstance next =
        new RecordingInstance(
            controlDatabase, QUEUE_CAPACITY, EventJournal.in(directory, 1_000_000))) {
      next.awaitWritten();
    }
    assertThat(storedNumbers()).containsExactly(0, 1);
  }

  @Test
  void bufferedOrLostEventsAreNotReportedDurable() throws Exception {
    Duration shortTimeout = Duration.ofMillis(200);
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 1)) {
      instance.awaitWritten();
      long before = instance.durability.lost();
      controlDatabase.kill();
      instance.record(events.numberedEvent(0));
      assertThat(instance.durability.awaitDurable(before, shortTimeout)).isFalse();

      instance.record(events.numberedEvent(1));
      controlDatabase.start();
      instance.awaitWritten();
      assertThat(instance.durability.awaitDurable(before, shortTimeout)).isFalse();
    }
  }

  @Test
  void incidentContinuesAfterRestart() throws Exception {
    UUID id = events.nextId();
    try (RecordingInstance before = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      before.record(
          events.phaseEvent(id, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")));
      before.record(events.phaseEvent(id, IncidentPhase.CONFIRMED, 12, Map.of()));
      before.awaitWritten();
    }
    try (RecordingInstance after = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      after.record(events.phaseEvent(id, IncidentPhase.STREAMING_AGAIN, 90, Map.of()));
      after.awaitWritten();

      Incident incident = after.incidentService.incident(id).orElseThrow();
      assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
      assertThat(incident.phases()).hasSize(3);
      assertThat(incident.state()).isEqualTo(State.RESOLVED);
      assertThat(after.incidentService.running()).isEmpty();
      assertThat(after.incidentService.page(null, 10)).containsExactly(incident);
      assertThat(after.log.recent(10)).hasSize(3);
    }
  }

  @Test
  void seesEventsRecordedByAnotherInstance() throws Exception {
    UUID id = events.nextId();
    try (RecordingInstance firstInstance = new RecordingInstance(controlDatabase, QUEUE_CAPACITY);
        RecordingInstance other = new RecordingInstance(controlDatabase, QUEUE_CAPACITY)) {
      other.awaitWritten();
      firstInstance.record(
          events.phaseEvent(id, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")));

      RecordingInstance.await(() -> !other.notifiedEvents.isEmpty());
      assertThat(other.incidentService.running()).extracting(Incident::id).containsExactly(id);
      assertThat(other.log.recent(1)).isEqualTo(other.log.page(null, null, 1));
    }
    assertThat(storedEvents()).hasSize(1);
  }

  @Test
  void journaledEventsAreStoredOnceBeforeNewEventsAfterCrash(@TempDir Path directory)
      throws Exception {
    Path savedDirectory = directory.resolve("kept");
    EventJournal journal = EventJournal.in(savedDirectory, 1_000_000);
    RecordingInstance killedInstance =
        new RecordingInstance(controlDatabase, QUEUE_CAPACITY, journal);
    record(killedInstance, 0, 100);
    killedInstance.awaitWritten();
    controlDatabase.kill();
    record(killedInstance, 100, 900);
    RecordingInstance.await(() -> killedInstance.backlog.status().journaled() == 900);
    killedInstance.kill();
    journal.close();

    controlDatabase.start();
    EventJournal recoveredJournal = EventJournal.in(savedDirectory, 1_000_000);
    assertThat(recoveredJournal.size()).isEqualTo(900);
    try (RecordingInstance next =
        new RecordingInstance(controlDatabase, QUEUE_CAPACITY, recoveredJournal)) {
      record(next, 1_000, 100);
      next.awaitWritten();
      assertThat(next.backlog.status().lost()).isZero();
      // What an earlier run kept becomes known in this one as what is new.
      assertThat(next.notifiedEvents).hasSize(1_000);
      assertThat(recoveredJournal.size()).isZero();
    }
    assertThat(storedNumbers()).isEqualTo(IntStream.range(0, 1_100).boxed().toList());
    assertThat(HashChains.firstBreak(storedEvents())).isEmpty();
  }

  @Test
  void replayingJournalTwiceStoresEachEventOnce(@TempDir Path directory) throws Exception {
    Path journalFile = directory.resolve("events.journal");
    EventJournal journal = EventJournal.in(directory, 1_000_000);
    journal.append(
        IntStream.range(0, 50).mapToObj(events::numberedEvent).map(EventContent::of).toList());
    journal.close();
    byte[] before = Files.readAllBytes(journalFile);
    for (int run = 0; run < 2; run++) {
      Files.write(journalFile, before);
      EventJournal reopenedJournal = EventJournal.in(directory, 1_000_000);
      try (RecordingInstance instance =
          new RecordingInstance(controlDatabase, QUEUE_CAPACITY, reopenedJournal)) {
        instance.awaitWritten();
      }
      reopenedJournal.close();
    }

    assertThat(storedNumbers()).isEqualTo(IntStream.range(0, 50).boxed().toList());
  }

  @Test
  void countsEventsLostWhenJournalAndQueueAreFull(@TempDir Path directory) throws Exception {
    int capacity = 10;
    EventJournal journal = EventJournal.in(directory, 4_000);
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, capacity, journal)) {
      instance.awaitWritten();
      controlDatabase.kill();
      record(instance, 0, 5);
      RecordingInstance.await(() -> instance.backlog.status().journaled() == 5);
      record(instance, 5, 195);

      long lostCount = instance.backlog.status().lost();
      assertThat(lostCount).isBetween(100L, 190L);
      assertThat(journal.bytes()).isLessThanOrEqualTo(4_000);
      controlDatabase.start();
      instance.awaitWritten();
      assertThat(instance.backlog.status().lost()).isEqualTo(lostCount);
      assertThat(storedNumbers()).hasSize(200 - (int) lostCount).doesNotHaveDuplicates();
      assertThat(storedNumbers()).startsWith(0, 1, 2, 3, 4);
    }
    journal.close();
  }

  private void record(RecordingInstance instance, int from, int count) {
    IntStream.range(from, from + count).mapToObj(events::numberedEvent).forEach(instance::record);
  }

  private List<Object> storedNumbers() throws SQLException {
    return storedEvents().stream()
        .map(event -> event.content().toDomainEvent().payload())
        .filter(payload -> payload.containsKey("number"))
        .map(payload -> (Object) payload.get("number"))
        .toList();
  }
}
