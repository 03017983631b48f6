package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.ExternalUserService;
import org.failoverdashboard.access.api.ExternalUserService.RegistrationResult;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.internal.UserStore.ExternalRegistration;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** Stores users of identity providers in the same table as local users. */
@ApplicationScoped
public class StoredExternalUserService implements ExternalUserService {
  @Inject private UserStore store;
  @Inject private AccountCache accountCache;
  @Inject private ControlDatabase database;
  @Inject private AccessEventRecorder events;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  @Override
  public RegistrationResult register(ExternalUser user) {
    database.requireMigrated();
    ExternalRegistration registration =
        store.register(user, idGenerator.next(), time.now(), it -> recordEvent(it, user));
    return switch (registration.outcome()) {
      case NAME_TAKEN -> new RegistrationResult.NameTaken(registration.name());
      case DISABLED -> new RegistrationResult.Disabled(registration.name());
      case CREATED, PERMISSIONS_CHANGED, UNCHANGED -> admitUser(registration.name());
    };
  }

  private void recordEvent(ExternalRegistration registration, ExternalUser user) {
    String name = registration.name();
    if (registration.outcome() == UserStore.Outcome.CREATED) {
      recordEvent("access.person.arrived", name, " signed in for the first time", user);
    } else if (registration.outcome() == UserStore.Outcome.PERMISSIONS_CHANGED) {
      recordEvent("access.person.regrouped", name, " has different permissions", user);
    }
  }

  private RegistrationResult admitUser(String name) {
    accountCache.refresh();
    return accountCache
        .accounts()
        .find(name)
        .map(UserAccount::identity)
        .map(RegistrationResult.Admitted::new)
        .orElseThrow(
            () -> new ControlDatabaseException("Cannot read users from the control database"));
  }

  @Override
  public void revokeAllPermissions(String issuer, String subject) {
    database.requireMigrated();
    boolean revoked =
        store.revokeAllPermissions(
            issuer,
            subject,
            name ->
                recordEvent(
                    "access.person.regrouped",
                    name,
                    " no longer has any permissions",
                    new ExternalUser(issuer, subject, name, List.of())));
    if (revoked) {
      accountCache.refresh();
    }
  }

  private void recordEvent(String type, String name, String description, ExternalUser user) {
    events.record(
        type,
        Actor.user(name),
        name + description + " (identity provider: " + user.issuer() + ")",
        Map.of(
            "person",
            name,
            "issuer",
            user.issuer(),
            "subject",
            user.subject(),
            "grants",
            RoleGrant.formatAll(user.grants())));
  }
}
