package org.failoverdashboard.alerting.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/** Reads and acknowledges alerts, which all instances share through the control database. */
public interface AlertService {
  int MAX_PAGE_SIZE = 500;

  /** Returns the ids of all alert kinds, sorted. */
  List<String> kinds();

  /** Returns the open alerts, newest first. */
  List<Alert> open();

  /**
   * Returns the alerts that were open at the given time, newest first, with the notifications and
   * acknowledgments up to that time. Resolved alerts are retained for 90 days.
   */
  List<Alert> openAt(Instant time);

  /**
   * Returns up to {@code limit} (1 to {@link #MAX_PAGE_SIZE}) alerts, most recently resolved first.
   */
  List<Alert> resolved(int limit);

  /**
   * Acknowledges an alert, which stops its reminders and replaces any earlier acknowledgment. The
   * related incident is assigned to the same user.
   *
   * @param reason optional
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is too long
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the alert does not
   *     exist
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if the alert is
   *     resolved or this user has already acknowledged it
   */
  Alert acknowledge(UUID id, Actor actor, @Nullable String reason);

  /** Returns the key of the alert that covers each of these open alerts, if one does. */
  Map<UUID, String> coveringKeys(List<Alert> openAlerts);
}
