package org.failoverdashboard.access.api;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/** Lets users list and revoke their own sessions. */
public interface OwnSessionService {
  /**
   * Returns active sessions, newest first.
   *
   * @param before return only sessions older than this one; null for the first page
   * @param limit the maximum number to return
   * @throws ControlDatabaseException if the control database is unavailable
   */
  List<OwnSession> listActive(Identity identity, @Nullable UUID before, int limit);

  /**
   * Revokes a session and records an event. Other instances apply it within two seconds.
   *
   * @throws NotInInventoryException if the user has no active session with this id
   * @throws ControlDatabaseException if the control database is unavailable
   */
  void end(Identity identity, UUID session);
}
