package org.failoverdashboard.history.domain.incidents;

import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.IncidentReport.Done;
import org.failoverdashboard.history.api.incidents.IncidentReport.FollowUp;
import org.failoverdashboard.history.api.incidents.IncidentReport.Note;
import org.jspecify.annotations.Nullable;

/** Validates incident notes and follow-ups, and converts them to and from events. */
public final class NoteEvents {
  public static final String NOTE_ADDED = "incident.note_added";
  public static final String FOLLOW_UP_ADDED = "incident.follow_up_added";
  public static final String FOLLOW_UP_DONE = "incident.follow_up_done";

  private static final int MAX_TEXT_LENGTH = 4_000;
  private static final int MAX_OWNER_LENGTH = 200;

  private NoteEvents() {}

  /**
   * The text of a note without the space around it.
   *
   * @throws InvalidInputException when it is missing or too long
   */
  public static String text(String field, @Nullable String input) {
    String text = ReasonValidator.stripped(input);
    InvalidInputException.throwIfAny(validateText(field, text).stream().toList());
    return text;
  }

  /**
   * What the event of a follow-up says beside its text.
   *
   * @throws InvalidInputException with every field that is wrong
   */
  public static Map<String, Object> followUp(FollowUpForm form) {
    List<Violation> violations = new ArrayList<>();
    validateText("what", ReasonValidator.stripped(form.what())).ifPresent(violations::add);
    String owner = ReasonValidator.stripped(form.owner());
    if (owner.length() > MAX_OWNER_LENGTH) {
      violations.add(
          new Violation("owner", "must have at most " + MAX_OWNER_LENGTH + " characters"));
    }
    String dueDate = ReasonValidator.stripped(form.due());
    if (!dueDate.isEmpty() && parseDate(dueDate) == null) {
      violations.add(new Violation("due", "must be a date such as 2026-12-24, was " + dueDate));
    }
    InvalidInputException.throwIfAny(violations);
    Map<String, Object> payload = new HashMap<>();
    putUnlessEmpty(payload, "owner", owner);
    putUnlessEmpty(payload, "due", dueDate);
    return payload;
  }

  /** The notes among these events, in their order. */
  static List<Note> notes(List<DomainEvent> events) {
    return events.stream()
        .filter(event -> event.type().equals(NOTE_ADDED))
        .map(event -> new Note(event.id(), event.at(), event.actor(), event.reason()))
        .toList();
  }

  /** The follow-ups among these events, in their order, open or done. */
  public static List<FollowUp> followUps(List<DomainEvent> events) {
    return events.stream()
        .filter(event -> event.type().equals(FOLLOW_UP_ADDED))
        .map(event -> toFollowUp(event, findCompletion(event.id(), events)))
        .toList();
  }

  private static FollowUp toFollowUp(DomainEvent event, @Nullable Done done) {
    return new FollowUp(
        event.id(),
        event.at(),
        event.actor(),
        event.reason(),
        payloadText(event, "owner"),
        Optional.ofNullable(payloadText(event, "due")).map(NoteEvents::parseDate).orElse(null),
        done);
  }

  private static @Nullable Done findCompletion(UUID followUpId, List<DomainEvent> events) {
    return events.stream()
        .filter(event -> event.type().equals(FOLLOW_UP_DONE))
        .filter(event -> followUpId.toString().equals(payloadText(event, "follow_up")))
        .findFirst()
        .map(event -> new Done(event.at(), event.actor(), event.reason()))
        .orElse(null);
  }

  private static Optional<Violation> validateText(String field, String text) {
    return text.isEmpty() || text.length() > MAX_TEXT_LENGTH
        ? Optional.of(
            new Violation(field, "is required: enter 1 to " + MAX_TEXT_LENGTH + " characters"))
        : Optional.empty();
  }

  private static void putUnlessEmpty(Map<String, Object> payload, String name, String value) {
    if (!value.isEmpty()) {
      payload.put(name, value);
    }
  }

  private static @Nullable LocalDate parseDate(String text) {
    try {
      return LocalDate.parse(text);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  private static @Nullable String payloadText(DomainEvent event, String field) {
    return event.payload().get(field) instanceof String text ? text : null;
  }
}
