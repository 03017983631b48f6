package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/** Stores API keys in the control database. Audit events are recorded in the same transaction. */
@ApplicationScoped
public class ApiKeyStore {
  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Transactional
  List<ApiKeyAccount> all() {
    return entityManager
        .createQuery("select k from ApiKeyEntity k order by k.name", ApiKeyEntity.class)
        .getResultStream()
        .map(ApiKeyEntity::toAccount)
        .toList();
  }

  /**
   * @throws InvalidInputException when the name is taken
   */
  @Transactional
  ApiKeyAccount create(ApiKeyEntity key, Consumer<ApiKeyAccount> eventRecorder) {
    boolean nameTaken =
        entityManager
            .createQuery("select k from ApiKeyEntity k where k.name = :name", ApiKeyEntity.class)
            .setParameter("name", key.name())
            .getResultStream()
            .findAny()
            .isPresent();
    if (nameTaken) {
      throw new InvalidInputException("name", "is taken");
    }
    entityManager.persist(key);
    eventRecorder.accept(key.toAccount());
    return key.toAccount();
  }

  /**
   * @param mutation modifies the row; returns false to delete it
   * @return the changed or deleted key
   * @throws NotInInventoryException if the key does not exist
   */
  @Transactional
  ApiKeyAccount change(
      UUID id, Predicate<ApiKeyEntity> mutation, Consumer<ApiKeyAccount> eventRecorder) {
    ApiKeyEntity key =
        Optional.ofNullable(
                entityManager.find(ApiKeyEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
            .orElseThrow(() -> new NotInInventoryException("There is no key " + id));
    if (!mutation.test(key)) {
      entityManager.remove(key);
    }
    eventRecorder.accept(key.toAccount());
    return key.toAccount();
  }

  @Transactional
  void used(Map<UUID, Instant> usageTimes) {
    usageTimes.forEach((id, usedAt) ->
        entityManager
            .createQuery("update ApiKeyEntity k set k.usedAt = :at where k.id = :id")
            .setParameter("at", usedAt)
            .setParameter("id", id)
            .executeUpdate());
  }
}
