package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.access.domain.ApiKeySecret;
import org.failoverdashboard.access.domain.GrantRemoval;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/** Stores API keys in the control database. Audit events are recorded in the same transaction. */
@ApplicationScoped
@Transactional
public class ApiKeyStore {
  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Inject private AccessEventRecorder events;

  List<ApiKeyAccount> findAll() {
    return findAllRows().stream().map(ApiKeyEntity::toAccount).toList();
  }

  /**
   * @throws InvalidInputException when the name is taken
   */
  ApiKey create(ApiKeyEntity key, Actor actor) {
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
    return recordEvent("access.key.created", "created", key, actor);
  }

  /** Replaces the secret. The old one stays valid until {@code oldSecretExpiry}. */
  ApiKey rotate(UUID id, ApiKeySecret secret, Instant oldSecretExpiry, Actor actor) {
    ApiKeyEntity key = lockKey(id);
    key.rotate(secret, oldSecretExpiry);
    return recordEvent("access.key.rotated", "rotated", key, actor);
  }

  void revoke(UUID id, Actor actor) {
    ApiKeyEntity key = lockKey(id);
    entityManager.remove(key);
    recordEvent("access.key.revoked", "revoked", key, actor);
  }

  /** Removes the grants on these clusters. A key that has none left is kept. */
  List<GrantRemoval> removeGrantsOn(List<String> clusters) {
    List<GrantRemoval> removals = new ArrayList<>();
    for (ApiKeyEntity entity : findAllRows()) {
      if (!GrantRemoval.of(entity.name(), entity.grants(), clusters).removed().isEmpty()) {
        // A concurrent rotation would otherwise fail the deletion.
        entityManager.refresh(entity, LockModeType.PESSIMISTIC_WRITE);
        GrantRemoval removal = GrantRemoval.of(entity.name(), entity.grants(), clusters);
        entity.assignGrants(removal.kept());
        removals.add(removal);
      }
    }
    return removals;
  }

  private List<ApiKeyEntity> findAllRows() {
    return entityManager
        .createQuery("select k from ApiKeyEntity k order by k.name", ApiKeyEntity.class)
        .getResultList();
  }

  private ApiKeyEntity lockKey(UUID id) {
    return Optional.ofNullable(
            entityManager.find(ApiKeyEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
        .orElseThrow(() -> new NotInInventoryException("There is no key " + id));
  }

  private ApiKey recordEvent(String type, String action, ApiKeyEntity entity, Actor actor) {
    ApiKey key = entity.toAccount().key();
    events.record(
        type,
        actor,
        "API key " + key.name() + " was " + action,
        Map.of("key", key.name(), "prefix", key.prefix()));
    return key;
  }

  void recordUsage(Map<UUID, Instant> usageTimes) {
    usageTimes.forEach((id, usedAt) ->
        entityManager
            .createQuery("update ApiKeyEntity k set k.usedAt = :at where k.id = :id")
            .setParameter("at", usedAt)
            .setParameter("id", id)
            .executeUpdate());
  }
}
