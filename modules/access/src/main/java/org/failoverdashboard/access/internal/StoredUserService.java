package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserForm;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.access.domain.PasswordRules;
import org.failoverdashboard.access.domain.TemporaryPasswordPolicy;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.domain.UserFormValidator;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Manages users in the control database: validates each change, then stores it with its audit
 * event.
 */
@ApplicationScoped
public class StoredUserService implements UserService {
  @Inject private UserStore store;
  @Inject private AccountCache accountCache;
  @Inject private PasswordHasher hasher;
  @Inject private TemporaryPasswordPolicy passwordPolicy;
  @Inject private ControlDatabase database;
  @Inject private AccessEventRecorder events;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  @Override
  public List<User> all() {
    return accountCache.accounts().sorted().stream().map(UserAccount::toUser).toList();
  }

  @Override
  public Optional<User> find(String name) {
    return accountCache.accounts().find(name).map(UserAccount::toUser);
  }

  @Override
  public void create(UserForm form, Actor actor) {
    UserFormValidator.validateNew(form);
    String name = String.valueOf(form.name());
    rejectIfConfiguredAdmin(name, "is taken by the administrator defined in the configuration");
    String passwordHash = hasher.hash(String.valueOf(form.password()));
    Instant now = time.now();
    UserEntity user =
        new UserEntity(
            idGenerator.next(), name, passwordHash, UserFormValidator.grants(form.grants()), now);
    user.assignTemporaryPassword(passwordHash, passwordPolicy.ends(now));
    writeAndRefresh(() ->
        store.create(
            user,
            () ->
                recordEvent("access.person.created", actor, name + " was added as a user", name)));
  }

  @Override
  public void update(String name, UserForm form, long version, Actor actor) {
    UserFormValidator.validateUpdate(name, form);
    rejectIfConfiguredAdmin(name, "is defined in the configuration and cannot be changed here");
    refuseIfExternal(name, "password", form.password());
    refuseIfExternal(name, "grants", form.grants());
    Instant now = time.now();
    // An external administrator may reset the last local one's password. It must not expire.
    Instant expiresAt =
        accountCache.accounts().isLastPermanentAdmin(name, now) ? null : passwordPolicy.ends(now);
    updateUser(
        name,
        user -> {
          requireVersion(user, version);
          if (form.grants() != null) {
            user.assignGrants(UserFormValidator.grants(form.grants()));
          }
          if (form.password() != null) {
            user.assignTemporaryPassword(hasher.hash(form.password()), expiresAt);
          }
          if (form.disabled() != null) {
            user.setDisabled(form.disabled());
          }
          user.revokeAllTokens();
          return true;
        },
        "access.person.changed",
        actor,
        "User " + name + " was updated");
  }

  @Override
  public void delete(String name, long version, Actor actor) {
    rejectIfConfiguredAdmin(name, "is defined in the configuration and cannot be deleted");
    updateUser(
        name,
        user -> {
          requireVersion(user, version);
          return false;
        },
        "access.person.deleted",
        actor,
        name + " was deleted");
  }

  private static void requireVersion(UserEntity user, long version) {
    long storedVersion = user.toAccount().version();
    if (version != ANY_VERSION && version != storedVersion) {
      throw new StaleVersionException("User " + user.name(), version, storedVersion);
    }
  }

  @Override
  public void signOutEverywhere(String name, Actor actor) {
    rejectIfConfiguredAdmin(
        name,
        "is defined in the configuration. To end all its sessions, change"
            + " FAILOVER_ADMIN_PASSWORD");
    updateUser(
        name,
        user -> {
          user.revokeAllTokens();
          return true;
        },
        "access.person.signed-out",
        actor,
        name + " was signed out everywhere");
  }

  @Override
  public void changeOwnPassword(String name, String oldPassword, String newPassword) {
    rejectIfConfiguredAdmin(
        name, "is defined in the configuration; change FAILOVER_ADMIN_PASSWORD instead");
    refuseIfExternal(name, "password", newPassword);
    PasswordRules.refusal(newPassword, name)
        .or(() ->
            newPassword.equals(oldPassword)
                ? Optional.of("must differ from the current password")
                : Optional.empty())
        .ifPresent(reason -> {
          throw new InvalidInputException("password", reason);
        });
    if (accountCache.byPassword(name, oldPassword).isEmpty()) {
      throw new InvalidInputException("old_password", "is not your password");
    }
    String passwordHash = hasher.hash(newPassword);
    updateUser(
        name,
        user -> {
          user.assignPermanentPassword(passwordHash);
          user.revokeAllTokens();
          return true;
        },
        "access.password.changed",
        Actor.user(name),
        name + " changed their password");
  }

  private void updateUser(
      String name, Predicate<UserEntity> change, String type, Actor actor, String reason) {
    writeAndRefresh(() ->
        store.update(
            name,
            change,
            accountCache.configuredAdmin(),
            time.now(),
            () -> recordEvent(type, actor, reason, name)));
  }

  private void rejectIfConfiguredAdmin(String name, String reason) {
    UserAccount configuredAdmin = accountCache.configuredAdmin();
    if (configuredAdmin != null && configuredAdmin.name().equals(name)) {
      throw new InvalidInputException("name", reason);
    }
  }

  /** External users have no local password and receive their permissions at each sign-in. */
  private void refuseIfExternal(String name, String field, @Nullable Object newValue) {
    String issuer = find(name).map(User::provider).orElse(null);
    if (newValue != null && issuer != null) {
      throw new InvalidInputException(
          field, "is managed by " + issuer + " and must be changed there");
    }
  }

  private void writeAndRefresh(Runnable write) {
    database.requireMigrated();
    try {
      write.run();
    } catch (StaleVersionException e) {
      // A reload must show the change that another instance made.
      accountCache.refresh();
      throw e;
    }
    accountCache.refresh();
  }

  private void recordEvent(String type, Actor actor, String reason, String name) {
    events.record(type, actor, reason, Map.of("person", name));
  }
}
