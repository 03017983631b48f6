package org.failoverdashboard.history.api.incidents;

import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Records notes, acknowledgements and follow-ups of incidents as events. Every method throws {@link
 * UnknownIncidentException} for an unknown incident, and {@link HistoryUnavailableException} if the
 * incident cannot be looked up.
 */
public interface IncidentNoteService {
  /**
   * Adds a note.
   *
   * @return its id
   * @throws InvalidInputException when the text is missing or too long
   */
  UUID addNote(UUID incident, @Nullable String text, Actor actor);

  /**
   * Assigns the incident to the actor, replacing any previous assignee.
   *
   * @throws InvalidInputException if the incident has ended
   */
  void acknowledge(UUID incident, Actor actor);

  /**
   * Adds a follow-up task and returns its ID.
   *
   * @throws InvalidInputException listing all invalid fields
   */
  UUID addFollowUp(UUID incident, FollowUpForm form, Actor actor);

  /**
   * Completes a follow-up.
   *
   * @param resolution what was done
   * @throws InvalidInputException if the follow-up is not open or the text is missing
   */
  void completeFollowUp(UUID incident, UUID followUpId, @Nullable String resolution, Actor actor);

  /**
   * Records that the actor has reviewed the incident's data loss.
   *
   * @throws InvalidInputException if the note is missing or too long, or no review is due
   */
  void reviewLoss(UUID incident, @Nullable String note, Actor actor);
}
