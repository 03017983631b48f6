package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.internal.incidents.DefaultIncidentNoteService;
import org.failoverdashboard.history.internal.incidents.ProtectionTracker;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests concurrent writes to the same note by several users. */
@Tag("storage")
class DefaultIncidentNoteServiceIT extends StoredHistory {
  @Test
  void concurrentNoteWriteFailsWithConflictAndAppendsNothing() throws SQLException {
    appender.append(events.numberedEvent(1), 0);
    assertThat(appender.version("system")).isEqualTo(1);

    assertThatThrownBy(() -> appender.append(events.numberedEvent(2), 0))
        .isInstanceOf(StaleVersionException.class)
        .hasMessageContaining("you read version 0, but it is now version 1");

    assertThat(appender.version("system")).isEqualTo(1);
  }

  @Test
  void onlyOneConcurrentFollowUpCompletionSucceeds() throws Exception {
    UUID incident = events.nextId();
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 1_000);
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      instance.record(events.phaseEvent(incident, IncidentPhase.SUSPECTED, 0, Map.of()));
      DefaultIncidentNoteService notes = noteService(instance);
      UUID followUpId =
          notes.addFollowUp(incident, new FollowUpForm("Order", null, null), Actor.user("ann"));
      instance.awaitWritten();

      List<Callable<Boolean>> tasks =
          IntStream.range(0, 8)
              .<Callable<Boolean>>mapToObj(
                  i -> () -> tryCompleteFollowUp(notes, incident, followUpId, "person-" + i))
              .toList();
      assertThat(executor.invokeAll(tasks)).extracting(Future::resultNow).containsOnlyOnce(true);
    }

    assertThat(reader.ofIncident(incident))
        .extracting(StoredEvent::content)
        .extracting(EventContent::type)
        .containsOnlyOnce(NoteEvents.FOLLOW_UP_DONE);
  }

  @Test
  void deletedClusterIncidentStaysOpenAcrossRestartsUntilReviewed() throws Exception {
    UUID id = events.nextId();
    append(
        events.phaseEvent(id, IncidentPhase.SUSPECTED, 0, Map.of()),
        events.phaseEvent(
            id, IncidentPhase.PROMOTED, 5, Map.of("node", "us", "awaits_protection", true)),
        events.phaseEvent(id, IncidentPhase.STREAMING_AGAIN, 9, Map.of()));
    append(
        Stream.generate(events::nextId)
            .limit(250)
            .flatMap(newerId ->
                Stream.of(
                    events.phaseEvent(newerId, IncidentPhase.SUSPECTED, 0, Map.of()),
                    events.phaseEvent(newerId, IncidentPhase.RECOVERED, 1, Map.of())))
            .toArray(DomainEvent[]::new));

    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 1_000)) {
      RecordingInstance.await(() -> !instance.recent.openIncidents().isEmpty());
      assertThat(instance.recent.openIncidents())
          .singleElement()
          .matches(Incident::awaitingProtection);
      new ProtectionTracker(
              instance.recent,
              emptyService(LiveClusterViews.class),
              emptyService(ReadinessService.class),
              emptyService(ClientPaths.class),
              controlDatabase.dataSource(),
              events::nextId,
              TIME)
          .check(Actor.instance("test"), instance::record);
      instance.awaitWritten();
    }
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 1_000)) {
      RecordingInstance.await(() -> !instance.recent.openIncidents().isEmpty());
      assertThat(instance.recent.openIncidents())
          .singleElement()
          .matches(incident -> incident.lossUnreviewed() && !incident.awaitingProtection());
      noteService(instance).reviewLoss(id, "Restored", Actor.user("ann"));
      assertThat(instance.recent.openIncidents()).isEmpty();

      assertThatThrownBy(() -> noteService(instance).reviewLoss(id, "Again", Actor.user("bob")))
          .hasMessageContaining("already reviewed by ann");
      UUID losslessId = instance.incidentService.recent(1).getFirst().id();
      assertThatThrownBy(
              () -> noteService(instance).reviewLoss(losslessId, "Checked", Actor.user("bob")))
          .hasMessageContaining("no data loss to review");
    }
    assertThat(reader.ofOpenIncidents(10)).isEmpty();
  }

  /** Returns a service that knows no cluster. */
  private static <T> T emptyService(Class<T> service) {
    return service.cast(
        Proxy.newProxyInstance(
            service.getClassLoader(),
            new Class<?>[] {service},
            (_, method, _) -> method.getReturnType() == List.class ? List.of() : Optional.empty()));
  }

  private DefaultIncidentNoteService noteService(RecordingInstance instance) {
    return new DefaultIncidentNoteService(
        instance.incidentService,
        id -> reader.ofIncident(id).stream().map(StoredEvent::recorded).toList(),
        instance::record,
        appender,
        idGenerator,
        TIME);
  }

  private static boolean tryCompleteFollowUp(
      DefaultIncidentNoteService notes, UUID incident, UUID followUpId, String user) {
    try {
      notes.completeFollowUp(incident, followUpId, "It lies in the ground", Actor.user(user));
      return true;
    } catch (InvalidInputException alreadyCompleted) {
      return false;
    }
  }
}
