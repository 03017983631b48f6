package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.OwnSessionService;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/** Lists and revokes a user's own sessions in the control database. */
@Dependent
final class StoredOwnSessionService implements OwnSessionService {
  private final SessionRepository repository;
  private final SessionService sessionService;
  private final BooleanSupplier reachable;

  @Inject
  StoredOwnSessionService(
      SessionStore store, SessionService sessionService, ControlDatabase database) {
    this(store, sessionService, () -> database.status().state() == ControlDatabase.State.READY);
  }

  /**
   * @param reachable whether the control database was available at the last check
   */
  StoredOwnSessionService(
      SessionRepository repository, SessionService sessionService, BooleanSupplier reachable) {
    this.repository = repository;
    this.sessionService = sessionService;
    this.reachable = reachable;
  }

  @Override
  public List<OwnSession> listActive(Identity identity, @Nullable UUID before, int limit) {
    requireDatabase();
    return repository.listActive(identity, before, limit);
  }

  @Override
  public void end(Identity identity, UUID session) {
    requireDatabase();
    if (!repository.endOwn(identity, session)) {
      throw new NotInInventoryException(
          "You have no session " + session + ", or it has ended already");
    }
    sessionService.end(session);
  }

  private void requireDatabase() {
    if (!reachable.getAsBoolean()) {
      throw new ControlDatabaseException("The control database is unavailable");
    }
  }
}
