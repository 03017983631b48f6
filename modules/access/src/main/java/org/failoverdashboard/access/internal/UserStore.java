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
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.domain.UserAccounts;
import org.failoverdashboard.access.domain.UserAccounts.AdminAvailability;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/**
 * Stores users in the control database. Changes are serialized, and audit events are recorded in
 * the same transaction.
 */
@ApplicationScoped
public class UserStore {
  /** Must differ from all other advisory lock ids in the control database. */
  private static final long LOCK = 0x7065_6F70_6C65L;

  @PersistenceContext(unitName = "control")
  private EntityManager entities;

  @Transactional
  List<UserAccount> all() {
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
      @Nullable UserAccount configured,
      Instant now,
      Runnable telling) {
    lock();
    PersonEntity person =
        find(name)
            .orElseThrow(() -> new NotInInventoryException("There is no user called " + name));
    AdminAvailability before = UserAccounts.of(all(), configured).adminAvailability(now);
    if (!keep.test(person)) {
      entities.remove(person);
    }
    entities.flush();
    if (UserAccounts.of(all(), configured).adminAvailability(now).lessThan(before)) {
      throw new InvalidInputException(
          "grants",
          "no administrator with a permanent password would remain. First make another"
              + " user an admin and have them change their temporary password");
    }
    telling.run();
  }

  /** The result of registering an external user, and whether the permissions changed. */
  record ExternalRegistration(Arrived how, String name, boolean changed) {
    /** The kind of result. */
    enum Arrived {
      FIRST,
      AGAIN,
      DISABLED,
      NAME_TAKEN
    }
  }

  @Transactional
  ExternalRegistration register(
      ExternalUser who, UUID id, Instant now, Consumer<ExternalRegistration> telling) {
    lock();
    ExternalRegistration externalRegistration = register(who, id, now);
    telling.accept(externalRegistration);
    return externalRegistration;
  }

  private ExternalRegistration register(ExternalUser who, UUID id, Instant now) {
    List<PersonEntity> known = findExternal(who.issuer(), who.subject());
    if (known.isEmpty() && who.formerSubject() != null) {
      known = findExternal(who.issuer(), who.formerSubject());
    }
    if (!known.isEmpty()) {
      known.forEach(each -> each.updateSubject(who.subject()));
      PersonEntity person = known.getFirst();
      boolean changed = person.updateGrants(who.grants());
      if (person.isDisabled()) {
        return new ExternalRegistration(
            ExternalRegistration.Arrived.DISABLED, person.name(), changed);
      }
      person.signedIn(now);
      return new ExternalRegistration(ExternalRegistration.Arrived.AGAIN, person.name(), changed);
    }
    if (find(who.name()).isPresent()) {
      return new ExternalRegistration(ExternalRegistration.Arrived.NAME_TAKEN, who.name(), false);
    }
    PersonEntity person = PersonEntity.external(id, who, now);
    person.signedIn(now);
    entities.persist(person);
    return new ExternalRegistration(ExternalRegistration.Arrived.FIRST, who.name(), true);
  }

  /**
   * Removes a user's permissions and revokes their tokens; returns false if there were no
   * permissions.
   *
   * @param telling called with each local name of the user
   */
  @Transactional
  boolean revokeAllPermissions(String issuer, String subject, Consumer<String> telling) {
    lock();
    List<PersonEntity> lost =
        findExternal(issuer, subject).stream()
            .filter(person -> person.updateGrants(List.of()))
            .toList();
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
  private List<PersonEntity> findExternal(String issuer, String subject) {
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
