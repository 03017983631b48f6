package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.access.api.Person;
import org.failoverdashboard.access.api.PersonForm;
import org.failoverdashboard.access.domain.Account;
import org.failoverdashboard.access.domain.PasswordRules;
import org.failoverdashboard.access.domain.PersonCheck;
import org.failoverdashboard.access.domain.TemporaryPasswords;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Manages users in the control database: validates each change, then stores it with its audit
 * event.
 */
@ApplicationScoped
public class StoredPeople implements People {
  @Inject private PeopleStore store;
  @Inject private Directory directory;
  @Inject private PasswordHasher hasher;
  @Inject private TemporaryPasswords given;
  @Inject private ControlDatabase database;
  @Inject private AccessRecorder events;
  @Inject private Ids ids;
  @Inject private Time time;

  @Override
  public List<Person> all() {
    return directory.accounts().sorted().stream().map(Account::person).toList();
  }

  @Override
  public Optional<Person> find(String name) {
    return directory.accounts().find(name).map(Account::person);
  }

  @Override
  public void create(PersonForm form, Actor by) {
    PersonCheck.created(form);
    String name = String.valueOf(form.name());
    refuseConfigured(name, "is taken by the administrator defined in the configuration");
    String hash = hasher.hash(String.valueOf(form.password()));
    Instant now = time.now();
    PersonEntity person =
        new PersonEntity(ids.next(), name, hash, PersonCheck.grants(form.grants()), now);
    person.given(hash, given.ends(now));
    ask(() ->
        store.create(
            person, () -> tell("access.person.created", by, name + " was added as a user", name)));
  }

  @Override
  public void change(String name, PersonForm form, Actor by) {
    PersonCheck.changed(name, form);
    refuseConfigured(name, "is defined in the configuration and cannot be changed here");
    refuseOfVouched(name, "password", form.password());
    refuseOfVouched(name, "grants", form.grants());
    Instant now = time.now();
    // An external administrator may reset the last local one's password. It must not expire.
    Instant ends = directory.accounts().relyOn(name, now) ? null : given.ends(now);
    write(
        name,
        person -> {
          if (form.grants() != null) {
            person.may(PersonCheck.grants(form.grants()));
          }
          if (form.password() != null) {
            person.given(hasher.hash(form.password()), ends);
          }
          if (form.disabled() != null) {
            person.disabled(form.disabled());
          }
          person.endAllTokens();
          return true;
        },
        "access.person.changed",
        by,
        "User " + name + " was updated");
  }

  @Override
  public void delete(String name, Actor by) {
    refuseConfigured(name, "is defined in the configuration and cannot be deleted");
    write(name, _ -> false, "access.person.deleted", by, name + " was deleted");
  }

  @Override
  public void signOutEverywhere(String name, Actor by) {
    refuseConfigured(
        name,
        "is defined in the configuration. To end all its sessions, change"
            + " FAILOVER_ADMIN_PASSWORD");
    write(
        name,
        person -> {
          person.endAllTokens();
          return true;
        },
        "access.person.signed-out",
        by,
        name + " was signed out everywhere");
  }

  @Override
  public void changeOwnPassword(String name, String old, String wanted) {
    refuseConfigured(
        name, "is defined in the configuration; change FAILOVER_ADMIN_PASSWORD instead");
    refuseOfVouched(name, "password", wanted);
    PasswordRules.refusal(wanted, name)
        .or(() ->
            wanted.equals(old)
                ? Optional.of("must differ from the current password")
                : Optional.empty())
        .ifPresent(reason -> {
          throw new InvalidInputException("password", reason);
        });
    if (directory.byPassword(name, old).isEmpty()) {
      throw new InvalidInputException("old_password", "is not your password");
    }
    String hash = hasher.hash(wanted);
    write(
        name,
        person -> {
          person.chosen(hash);
          person.endAllTokens();
          return true;
        },
        "access.password.changed",
        Actor.person(name),
        name + " changed their password");
  }

  private void write(
      String name, Predicate<PersonEntity> change, String type, Actor by, String reason) {
    ask(() ->
        store.change(
            name, change, directory.configured(), time.now(), () -> tell(type, by, reason, name)));
  }

  private void refuseConfigured(String name, String reason) {
    Account configured = directory.configured();
    if (configured != null && configured.name().equals(name)) {
      throw new InvalidInputException("name", reason);
    }
  }

  /** External users have no local password and receive their permissions at each sign-in. */
  private void refuseOfVouched(String name, String field, @Nullable Object wanted) {
    String issuer = find(name).map(Person::provider).orElse(null);
    if (wanted != null && issuer != null) {
      throw new InvalidInputException(
          field, "is managed by " + issuer + " and must be changed there");
    }
  }

  private void ask(Runnable question) {
    database.requireMigrated();
    question.run();
    directory.refresh();
  }

  private void tell(String type, Actor by, String reason, String name) {
    events.tell(type, by, reason, Map.of("person", name));
  }
}
