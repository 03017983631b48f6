package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.access.api.ExternalPeople;
import org.failoverdashboard.access.api.ExternalPeople.SignIn;
import org.failoverdashboard.access.api.ExternalPerson;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.domain.Account;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Stores users of identity providers in the same table as local users. */
@ApplicationScoped
public class StoredExternalPeople implements ExternalPeople {
  @Inject private PeopleStore store;
  @Inject private Directory directory;
  @Inject private ControlDatabase database;
  @Inject private AccessRecorder events;
  @Inject private Ids ids;
  @Inject private Time time;

  @Override
  public SignIn arrived(ExternalPerson who) {
    database.requireMigrated();
    PeopleStore.Came came =
        store.arrived(who, ids.next(), time.now(), arrived -> tell(arrived, who));
    return switch (came.how()) {
      case NAME_TAKEN -> new SignIn.NameTaken(came.name());
      case DISABLED -> new SignIn.Disabled(came.name());
      case FIRST, AGAIN -> welcome(came.name());
    };
  }

  private void tell(PeopleStore.Came came, ExternalPerson who) {
    if (came.how() == PeopleStore.Came.Arrived.FIRST) {
      tell("access.person.arrived", came.name(), " signed in for the first time", who);
    } else if (came.how() == PeopleStore.Came.Arrived.AGAIN && came.changed()) {
      tell("access.person.regrouped", came.name(), " has different permissions", who);
    }
  }

  private SignIn welcome(String name) {
    directory.refresh();
    return directory
        .accounts()
        .find(name)
        .map(Account::identity)
        .map(SignIn.Welcome::new)
        .orElseThrow(
            () -> new ControlDatabaseException("Cannot read users from the control database"));
  }

  @Override
  public void lostAllRights(String issuer, String subject) {
    database.requireMigrated();
    boolean lost =
        store.lostAllRights(
            issuer,
            subject,
            name ->
                tell(
                    "access.person.regrouped",
                    name,
                    " no longer has any permissions",
                    new ExternalPerson(issuer, subject, name, List.of())));
    if (lost) {
      directory.refresh();
    }
  }

  private void tell(String type, String name, String what, ExternalPerson who) {
    events.tell(
        type,
        Actor.person(name),
        name + what + " (identity provider: " + who.issuer() + ")",
        Map.of(
            "person",
            name,
            "issuer",
            who.issuer(),
            "subject",
            who.subject(),
            "grants",
            Grant.formatAll(who.grants())));
  }
}
