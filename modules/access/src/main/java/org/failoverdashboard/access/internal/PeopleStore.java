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
 * Stores users in the control database. Changes are serialized, and audit events are recorded in
 * the same transaction.
 */
@ApplicationScoped
public class PeopleStore {
  /** Must differ from all other advisory lock ids in the control database. */
  private static final long LOCK = 0x7065_6F70_6C65L;

  @PersistenceContext(unitName = "control")
  private EntityManager entities;

  @Transactional
  List<Account> all() {
    return rows().stream().map(PersonEntity::toAccount).toList();
  }

  /** Stores the first user; returns false if any user exists. */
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
   * @param keep modifies the row; returns false to delete it
   * @param configured the configured administrator, or null
   * @throws NotInInventoryException if the user does not exist
   * @throws InvalidInputException if the change would remove the last local administrator, or the
   *     last one with a permanent password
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
        find(name)
            .orElseThrow(() -> new NotInInventoryException("There is no user called " + name));
    Admins before = Accounts.of(all(), configured).admins(now);
    if (!keep.test(person)) {
      entities.remove(person);
    }
    entities.flush();
    if (Accounts.of(all(), configured).admins(now).lessThan(before)) {
      throw new InvalidInputException(
          "grants",
          "no administrator with a permanent password would remain. First make another"
              + " user an admin and have them change their temporary password");
    }
    telling.run();
  }

  /** The result of registering an external user, and whether the permissions changed. */
  record Came(Arrived how, String name, boolean changed) {
    /** The kind of result. */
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
   * Removes a user's permissions and revokes their tokens; returns false if there were no
   * permissions.
   *
   * @param telling called with each local name of the user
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
   * Finds the rows of an external user. All LDAP issuers are treated as one directory, because its
   * addresses can change. Earlier releases created one row per address: a disabled row comes first,
   * then the most recently used.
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

  /** Applies a change that does not affect permissions. */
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
