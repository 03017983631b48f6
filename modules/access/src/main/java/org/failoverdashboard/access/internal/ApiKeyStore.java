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
  private EntityManager entities;

  @Transactional
  List<ApiKeyAccount> all() {
    return entities
        .createQuery("select k from ApiKeyEntity k order by k.name", ApiKeyEntity.class)
        .getResultStream()
        .map(ApiKeyEntity::toAccount)
        .toList();
  }

  /**
   * @throws InvalidInputException when the name is taken
   */
  @Transactional
  ApiKeyAccount create(ApiKeyEntity key, Consumer<ApiKeyAccount> telling) {
    boolean taken =
        entities
            .createQuery("select k from ApiKeyEntity k where k.name = :name", ApiKeyEntity.class)
            .setParameter("name", key.name())
            .getResultStream()
            .findAny()
            .isPresent();
    if (taken) {
      throw new InvalidInputException("name", "is taken");
    }
    entities.persist(key);
    telling.accept(key.toAccount());
    return key.toAccount();
  }

  /**
   * @param keep modifies the row; returns false to delete it
   * @return the changed or deleted key
   * @throws NotInInventoryException if the key does not exist
   */
  @Transactional
  ApiKeyAccount change(UUID id, Predicate<ApiKeyEntity> keep, Consumer<ApiKeyAccount> telling) {
    ApiKeyEntity key =
        Optional.ofNullable(entities.find(ApiKeyEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
            .orElseThrow(() -> new NotInInventoryException("There is no key " + id));
    if (!keep.test(key)) {
      entities.remove(key);
    }
    telling.accept(key.toAccount());
    return key.toAccount();
  }

  @Transactional
  void used(Map<UUID, Instant> at) {
    at.forEach((id, when) ->
        entities
            .createQuery("update ApiKeyEntity k set k.usedAt = :at where k.id = :id")
            .setParameter("at", when)
            .setParameter("id", id)
            .executeUpdate());
  }
}
