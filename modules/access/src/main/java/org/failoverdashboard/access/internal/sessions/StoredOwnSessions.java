package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.OwnSessions;
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/** Lists and revokes a user's own sessions in the control database. */
@Dependent
final class StoredOwnSessions implements OwnSessions {
  private final SessionRecords records;
  private final Sessions sessions;
  private final BooleanSupplier reachable;

  @Inject
  StoredOwnSessions(SessionStore store, Sessions sessions, ControlDatabase database) {
    this(store, sessions, () -> database.status().state() == ControlDatabase.State.READY);
  }

  /**
   * @param reachable whether the control database was available at the last check
   */
  StoredOwnSessions(SessionRecords records, Sessions sessions, BooleanSupplier reachable) {
    this.records = records;
    this.sessions = sessions;
    this.reachable = reachable;
  }

  @Override
  public List<OwnSession> of(Identity who, @Nullable UUID before, int most) {
    askable();
    return records.of(who, before, most);
  }

  @Override
  public void end(Identity who, UUID session) {
    askable();
    if (!records.endOwn(who, session)) {
      throw new NotInInventoryException(
          "You have no session " + session + ", or it has ended already");
    }
    sessions.end(session);
  }

  private void askable() {
    if (!reachable.getAsBoolean()) {
      throw new ControlDatabaseException("The control database is unavailable");
    }
  }
}
