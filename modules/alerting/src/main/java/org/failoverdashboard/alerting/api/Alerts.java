package org.failoverdashboard.alerting.api;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/** What somebody has to know, as all observers at the control database have it. */
public interface Alerts {
  int MAX_PAGE = 500;

  /** Those that last, the newest first. */
  List<Alert> open();

  /**
   * Those that lasted at that moment, the newest first, with who knew of them and had them in hand
   * by then. What ended more than 90 days ago is forgotten.
   */
  List<Alert> openAt(Instant moment);

  /** The newest that are over, the last ended first; at most so many, 1 to {@link #MAX_PAGE}. */
  List<Alert> ended(int limit);

  /**
   * Somebody has it in hand, in the place of whoever had it before: it is quiet from now on. That
   * is one with taking the incident that it comes of.
   *
   * @param reason may be left out
   * @throws org.failoverdashboard.regions.api.errors.InvalidInputException when the reason is too
   *     long
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException when there is no such
   *     alert
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when it is over, or
   *     theirs already
   */
  Alert acknowledge(UUID id, Actor by, @Nullable String reason);
}
