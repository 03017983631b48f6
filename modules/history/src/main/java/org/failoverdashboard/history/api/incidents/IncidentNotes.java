package org.failoverdashboard.history.api.incidents;

import java.util.UUID;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Records notes, acknowledgements and follow-ups of incidents as events. Every method throws {@link
 * UnknownIncidentException} for an unknown incident, and {@link HistoryUnavailableException} if the
 * incident cannot be looked up.
 */
public interface IncidentNotes {
  /**
   * Adds a note.
   *
   * @return its id
   * @throws InvalidInputException when the text is missing or too long
   */
  UUID note(UUID incident, @Nullable String text, Actor by);

  /**
   * Says who has it in hand from now on; whoever had it before is relieved.
   *
   * @throws InvalidInputException when it has ended
   */
  void take(UUID incident, Actor by);

  /**
   * Adds something that is to be done.
   *
   * @return its id
   * @throws InvalidInputException with every field that is wrong
   */
  UUID followUp(UUID incident, FollowUpForm form, Actor by);

  /**
   * Says that a follow-up was done.
   *
   * @param how what was done
   * @throws InvalidInputException when there is no such open follow-up, or nothing is said
   */
  void done(UUID incident, UUID followUp, @Nullable String how, Actor by);
}
