package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.failoverdashboard.access.api.ExternalPerson;
import org.failoverdashboard.access.domain.Account;
import org.failoverdashboard.access.domain.Accounts;
import org.failoverdashboard.access.domain.Accounts.Admins;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/**
 * The people in the control database. Changes come one after the other; what is told of one is
 * recorded in its transaction.
 */
@ApplicationScoped
public class PeopleStore {
  /** Any number that no other advisory lock of this program uses. */
  private static final long LOCK = 0x7065_6F70_6C65L;

  @PersistenceContext(unitName = "control")
  private EntityManager entities;

  @Transactional
  List<Account> all() {
    return rows().stream().map(PersonEntity::toAccount).toList();
  }

  /** Stores the first one ever; false when there is somebody already. */
  @Transactional
  boolean createFirst(PersonEntity person) {
    lock();
    if (!rows().isEmpty()) {
      return false;
    }
    entities.persist(person);
    return true;
  }

  /**
   * @throws InvalidInputException when the name is taken
   */
  @Transactional
  void create(PersonEntity person, Runnable telling) {
    lock();
    if (find(person.name()).isPresent()) {
      throw new InvalidInputException("name", "is taken");
    }
    entities.persist(person);
    telling.run();
  }

  /**
   * @param keep changes the row; a row that it answers false for is deleted
   * @param configured always there beside those that are stored; null for nobody
   * @throws NotInInventoryException when there is nobody of that name
   * @throws InvalidInputException when somebody can change access now by a lasting password, or at
   *     least by a given one, and afterwards nobody could
   */
  @Transactional
  void change(
      String name,
      Predicate<PersonEntity> keep,
      @Nullable Account configured,
      Instant now,
      Runnable telling) {
    lock();
    PersonEntity person =
        find(name).orElseThrow(() -> new NotInInventoryException("There is nobody called " + name));
    Admins before = Accounts.of(all(), configured).admins(now);
    if (!keep.test(person)) {
      entities.remove(person);
    }
    entities.flush();
    if (Accounts.of(all(), configured).admins(now).lessThan(before)) {
      throw new InvalidInputException(
          "grants",
          "nobody would be left who may change access by a password of their own; make somebody"
              + " else admin first, and let them change the password that they were given");
    }
    telling.run();
  }

  /** What became of somebody who was vouched for, and whether their rights are others now. */
  record Came(Arrived how, String name, boolean changed) {
    /** How. */
    enum Arrived {
      FIRST,
      AGAIN,
      DISABLED,
      NAME_TAKEN
    }
  }

  @Transactional
  Came arrived(ExternalPerson who, UUID id, Instant now, Consumer<Came> telling) {
    lock();
    Came came = arrived(who, id, now);
    telling.accept(came);
    return came;
  }

  private Came arrived(ExternalPerson who, UUID id, Instant now) {
    List<PersonEntity> known = vouched(who.issuer(), who.subject());
    if (known.isEmpty() && who.formerSubject() != null) {
      known = vouched(who.issuer(), who.formerSubject());
    }
    if (!known.isEmpty()) {
      known.forEach(each -> each.isNow(who.subject()));
      PersonEntity person = known.getFirst();
      boolean changed = person.mayNow(who.grants());
      if (person.isDisabled()) {
        return new Came(Came.Arrived.DISABLED, person.name(), changed);
      }
      person.signedIn(now);
      return new Came(Came.Arrived.AGAIN, person.name(), changed);
    }
    if (find(who.name()).isPresent()) {
      return new Came(Came.Arrived.NAME_TAKEN, who.name(), false);
    }
    PersonEntity person = PersonEntity.vouched(id, who, now);
    person.signedIn(now);
    entities.persist(person);
    return new Came(Came.Arrived.FIRST, who.name(), true);
  }

  /**
   * Takes all rights from somebody, and all tokens; false when nobody there had any.
   *
   * @param telling is given each name that they have here
   */
  @Transactional
  boolean lostAllRights(String issuer, String subject, Consumer<String> telling) {
    lock();
    List<PersonEntity> lost =
        vouched(issuer, subject).stream().filter(person -> person.mayNow(List.of())).toList();
    lost.forEach(person -> {
      person.endAllTokens();
      telling.accept(person.name());
    });
    return !lost.isEmpty();
  }

  /**
   * There is one directory at most, which has several addresses, and others some day. Earlier
   * releases took somebody who came by two of them for two people. Whoever is disabled as one of
   * them is disabled; else the one counts that came last.
   */
  private List<PersonEntity> vouched(String issuer, String subject) {
    return entities
        .createQuery(
            "select p from PersonEntity p where p.subject = :subject and (p.issuer = :issuer"
                + " or (p.issuer like 'ldap%' and :issuer like 'ldap%'))"
                + " order by p.disabled desc, p.signedInAt desc nulls last",
            PersonEntity.class)
        .setParameter("issuer", issuer)
        .setParameter("subject", subject)
        .getResultList();
  }

  /** Changes nothing that anybody's rights hang on. */
  @Transactional
  void note(String name, Consumer<PersonEntity> what) {
    find(name).ifPresent(what);
  }

  private Optional<PersonEntity> find(String name) {
    return entities
        .createQuery("select p from PersonEntity p where p.name = :name", PersonEntity.class)
        .setParameter("name", name)
        .getResultStream()
        .findFirst();
  }

  private List<PersonEntity> rows() {
    return entities
        .createQuery("select p from PersonEntity p order by p.name", PersonEntity.class)
        .getResultList();
  }

  private void lock() {
    entities
        .createNativeQuery("select cast(pg_advisory_xact_lock(:lock) as text)")
        .setParameter("lock", LOCK)
        .getSingleResult();
  }
}
