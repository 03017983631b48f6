package org.failoverdashboard.history.internal.incidents;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.incidents.UnknownIncidentException;
import org.failoverdashboard.history.domain.incidents.ClosureEvents;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.jspecify.annotations.Nullable;

/** Records incident notes, acknowledgements and follow-ups in the cluster's event stream. */
public final class DefaultIncidentNoteService implements IncidentNoteService {

  private static final int MAX_ATTEMPTS = 10;

  /** Reads all events of an incident. */
  public interface IncidentEventSource {
    List<RecordedEvent> of(UUID incident) throws SQLException;
  }

  private final IncidentService incidentService;
  private final IncidentEventSource incidentEvents;
  private final Consumer<DomainEvent> eventPublisher;
  private final EventAppender appender;
  private final IdGenerator idGenerator;
  private final Time time;

  public DefaultIncidentNoteService(
      IncidentService incidentService,
      IncidentEventSource incidentEventSource,
      Consumer<DomainEvent> eventPublisher,
      EventAppender appender,
      IdGenerator idGenerator,
      Time time) {
    this.incidentService = incidentService;
    this.incidentEvents = incidentEventSource;
    this.eventPublisher = eventPublisher;
    this.appender = appender;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public UUID addNote(UUID incident, @Nullable String text, Actor actor) {
    return emitEvent(
        requireIncident(incident),
        NoteEvents.NOTE_ADDED,
        actor,
        NoteEvents.text("text", text),
        Map.of());
  }

  @Override
  public void acknowledge(UUID incident, Actor actor) {
    Incident existingIncident = requireIncident(incident);
    if (existingIncident.endedAt() != null) {
      throw new InvalidInputException(
          "id", "refers to an incident that has ended and can no longer be acknowledged");
    }
    Incident.Assignee before = existingIncident.holder();
    if (before == null || !before.by().equals(actor)) {
      String takeoverNote = before == null ? "" : ", taking over from " + before.by().name();
      emitEvent(
          existingIncident,
          IncidentProjection.ASSIGNED_TYPE,
          actor,
          actor.name() + " acknowledged the incident" + takeoverNote,
          Map.of());
    }
  }

  @Override
  public UUID addFollowUp(UUID incident, FollowUpForm form, Actor actor) {
    Map<String, Object> payload = NoteEvents.followUp(form);
    return emitEvent(
        requireIncident(incident),
        NoteEvents.FOLLOW_UP_ADDED,
        actor,
        NoteEvents.text("what", form.what()),
        payload);
  }

  @Override
  public void completeFollowUp(
      UUID incident, UUID followUpId, @Nullable String resolution, Actor actor) {
    Incident existingIncident = requireIncident(incident);
    String resolutionText = NoteEvents.text("how", resolution);
    DomainEvent completionEvent =
        createEvent(
            existingIncident,
            NoteEvents.FOLLOW_UP_DONE,
            actor,
            resolutionText,
            Map.of("follow_up", followUpId.toString()));
    appendIf(() -> requireOpenFollowUp(incident, followUpId), completionEvent);
  }

  @Override
  public void reviewLoss(UUID id, @Nullable String note, Actor actor) {
    Incident incident = requireIncident(id);
    DomainEvent reviewEvent =
        createEvent(
            incident, ClosureEvents.LOSS_REVIEWED, actor, NoteEvents.text("note", note), Map.of());
    appendIf(() -> requireUnreviewedLoss(incident), reviewEvent);
    // Makes the review visible to the caller's next request. The store ignores the duplicate.
    eventPublisher.accept(reviewEvent);
  }

  private void requireUnreviewedLoss(Incident incident) throws SQLException {
    Optional<Incident.LossReview> existingReview =
        ClosureEvents.lossReview(
            incidentEvents.of(incident.id()).stream().map(RecordedEvent::event).toList());
    if (existingReview.isPresent()) {
      throw new InvalidInputException(
          "",
          "The data loss was already reviewed by %s. Add a note to the incident report instead."
              .formatted(existingReview.get().by().name()));
    }
    if (incident.lossUnverified()) {
      throw new InvalidInputException(
          "",
          "The former primary's WAL has not been inspected yet. Let the node rejoin, or delete it if it will not return.");
    }
    if (!incident.lossUnreviewed()) {
      throw new InvalidInputException(
          "", "This incident has no data loss to review. Add a note to its report instead.");
    }
  }

  private interface Precondition {
    void check() throws SQLException;
  }

  /** Uses optimistic locking, so that only one of two concurrent requests succeeds. */
  private void appendIf(Precondition precondition, DomainEvent event) {
    for (int attempt = 1; ; attempt++) {
      try {
        long expectedVersion = appender.version(event.stream());
        precondition.check();
        appender.append(event, expectedVersion);
        return;
      } catch (StaleVersionException conflict) {
        if (attempt == MAX_ATTEMPTS) {
          throw conflict;
        }
      } catch (SQLException e) {
        throw new HistoryUnavailableException(e);
      }
    }
  }

  private void requireOpenFollowUp(UUID incident, UUID followUpId) throws SQLException {
    boolean followUpOpen =
        NoteEvents.followUps(
                incidentEvents.of(incident).stream().map(RecordedEvent::event).toList())
            .stream()
            .anyMatch(existing -> existing.id().equals(followUpId) && existing.done() == null);
    if (!followUpOpen) {
      throw new InvalidInputException(
          "follow_up", "must be an open follow-up of the incident, was " + followUpId);
    }
  }

  private Incident requireIncident(UUID id) {
    return incidentService.incident(id).orElseThrow(() -> new UnknownIncidentException(id));
  }

  private UUID emitEvent(
      Incident incident, String type, Actor actor, String reason, Map<String, Object> payload) {
    DomainEvent event = createEvent(incident, type, actor, reason, payload);
    eventPublisher.accept(event);
    return event.id();
  }

  private DomainEvent createEvent(
      Incident incident, String type, Actor actor, String reason, Map<String, Object> payload) {
    String streamName = incident.stream();
    return new DomainEvent(
        idGenerator.next(), streamName, type, time.now(), actor, incident.id(), reason, payload);
  }
}
