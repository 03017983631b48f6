package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.domain.GrantRemoval;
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
@Transactional
public class UserStore {
  /** Must differ from all other advisory lock ids in the control database. */
  private static final long ADVISORY_LOCK_ID = 0x7065_6F70_6C65L;

  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  List<UserAccount> findAll() {
    return findAllRows().stream().map(UserEntity::toAccount).toList();
  }

  /** Stores the first user; returns false if any user exists. */
  boolean createFirstUser(UserEntity entity) {
    acquireAdvisoryLock();
    if (!findAllRows().isEmpty()) {
      return false;
    }
    entityManager.persist(entity);
    return true;
  }

  /**
   * @throws InvalidInputException when the name is taken
   */
  void create(UserEntity entity, Runnable eventRecorder) {
    acquireAdvisoryLock();
    if (find(entity.name()).isPresent()) {
      throw new InvalidInputException("name", "is taken");
    }
    entityManager.persist(entity);
    eventRecorder.run();
  }

  /**
   * @param mutation modifies the row; returns false to delete it
   * @param configuredAdmin the configured administrator, or null
   * @throws NotInInventoryException if the user does not exist
   * @throws InvalidInputException if the change would remove the last local administrator, or the
   *     last one with a permanent password
   */
  void update(
      String name,
      Predicate<UserEntity> mutation,
      @Nullable UserAccount configuredAdmin,
      Instant now,
      Runnable eventRecorder) {
    acquireAdvisoryLock();
    UserEntity entity =
        find(name)
            .orElseThrow(() -> new NotInInventoryException("There is no user called " + name));
    AdminAvailability before = UserAccounts.of(findAll(), configuredAdmin).adminAvailability(now);
    if (!mutation.test(entity)) {
      entityManager.remove(entity);
    }
    entityManager.flush();
    if (UserAccounts.of(findAll(), configuredAdmin).adminAvailability(now).lessThan(before)) {
      throw new InvalidInputException(
          "grants",
          "no administrator with a permanent password would remain. First make another"
              + " user an admin and have them change their temporary password");
    }
    eventRecorder.run();
  }

  /** Removes the grants on these clusters. Sessions continue with the other grants. */
  List<GrantRemoval> removeGrantsOn(List<String> clusters) {
    acquireAdvisoryLock();
    List<GrantRemoval> removals = new ArrayList<>();
    for (UserEntity entity : findAllRows()) {
      if (!GrantRemoval.of(entity.name(), entity.grants(), clusters).removed().isEmpty()) {
        // A concurrent sign-in would otherwise fail the deletion.
        entityManager.refresh(entity, LockModeType.PESSIMISTIC_WRITE);
        GrantRemoval removal = GrantRemoval.of(entity.name(), entity.grants(), clusters);
        entity.assignGrants(removal.kept());
        removals.add(removal);
      }
    }
    return removals;
  }

  /** The result of registering an external user, with the user's local name. */
  record ExternalRegistration(Outcome outcome, String name) {}

  /** What the registration of an external user found or changed. */
  enum Outcome {
    CREATED,
    PERMISSIONS_CHANGED,
    UNCHANGED,
    DISABLED,
    NAME_TAKEN
  }

  ExternalRegistration register(
      ExternalUser user, UUID id, Instant now, Consumer<ExternalRegistration> eventRecorder) {
    acquireAdvisoryLock();
    ExternalRegistration externalRegistration = register(user, id, now);
    eventRecorder.accept(externalRegistration);
    return externalRegistration;
  }

  private ExternalRegistration register(ExternalUser user, UUID id, Instant now) {
    List<UserEntity> existingUsers = findExternalUsers(user.issuer(), user.subject());
    if (existingUsers.isEmpty() && user.formerSubject() != null) {
      existingUsers = findExternalUsers(user.issuer(), user.formerSubject());
    }
    if (!existingUsers.isEmpty()) {
      existingUsers.forEach(entity -> entity.updateSubject(user.subject()));
      UserEntity entity = existingUsers.getFirst();
      boolean grantsChanged = entity.updateGrants(user.grants());
      if (entity.isDisabled()) {
        return new ExternalRegistration(Outcome.DISABLED, entity.name());
      }
      entity.recordSignIn(now);
      return new ExternalRegistration(
          grantsChanged ? Outcome.PERMISSIONS_CHANGED : Outcome.UNCHANGED, entity.name());
    }
    if (find(user.name()).isPresent()) {
      return new ExternalRegistration(Outcome.NAME_TAKEN, user.name());
    }
    UserEntity entity = UserEntity.createExternal(id, user, now);
    entity.recordSignIn(now);
    entityManager.persist(entity);
    return new ExternalRegistration(Outcome.CREATED, user.name());
  }

  /**
   * Removes a user's permissions and revokes their tokens; returns false if there were no
   * permissions.
   *
   * @param eventRecorder called with each local name of the user
   */
  boolean revokeAllPermissions(String issuer, String subject, Consumer<String> eventRecorder) {
    acquireAdvisoryLock();
    List<UserEntity> revokedUsers =
        findExternalUsers(issuer, subject).stream()
            .filter(entity -> entity.updateGrants(List.of()))
            .toList();
    revokedUsers.forEach(entity -> {
      entity.revokeAllTokens();
      eventRecorder.accept(entity.name());
    });
    return !revokedUsers.isEmpty();
  }

  /**
   * Finds the rows of an external user. All LDAP issuers are treated as one directory, because its
   * addresses can change. Earlier releases created one row per address: a disabled row comes first,
   * then the most recently used.
   */
  private List<UserEntity> findExternalUsers(String issuer, String subject) {
    return entityManager
        .createQuery(
            "select p from UserEntity p where p.subject = :subject and (p.issuer = :issuer"
                + " or (p.issuer like 'ldap%' and :issuer like 'ldap%'))"
                + " order by p.disabled desc, p.signedInAt desc nulls last",
            UserEntity.class)
        .setParameter("issuer", issuer)
        .setParameter("subject", subject)
        .getResultList();
  }

  /** Applies a change that does not affect permissions. */
  void updateDetails(String name, Consumer<UserEntity> mutation) {
    find(name).ifPresent(mutation);
  }

  private Optional<UserEntity> find(String name) {
    return entityManager
        .createQuery("select p from UserEntity p where p.name = :name", UserEntity.class)
        .setParameter("name", name)
        .getResultStream()
        .findFirst();
  }

  private List<UserEntity> findAllRows() {
    return entityManager
        .createQuery("select p from UserEntity p order by p.name", UserEntity.class)
        .getResultList();
  }

  private void acquireAdvisoryLock() {
    entityManager
        .createNativeQuery("select cast(pg_advisory_xact_lock(:lock) as text)")
        .setParameter("lock", ADVISORY_LOCK_ID)
        .getSingleResult();
  }
}
