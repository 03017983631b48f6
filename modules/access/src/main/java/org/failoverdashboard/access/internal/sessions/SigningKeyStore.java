package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Stores token signing keys in the control database. */
@ApplicationScoped
@Transactional
public class SigningKeyStore implements SharedSigningKeys.Store {
  /** Must differ from all other advisory lock ids in the control database. */
  private static final long ADVISORY_LOCK_ID = 0x746F_6B65_6E73L;

  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Override
  public List<SigningKeyEntity> all() {
    return entityManager
        .createQuery("select k from SigningKeyEntity k", SigningKeyEntity.class)
        .getResultList();
  }

  @Override
  public void add(Function<List<SigningKeyEntity>, Optional<SigningKeyEntity>> nextKeyFactory) {
    entityManager
        .createNativeQuery("select cast(pg_advisory_xact_lock(:lock) as text)")
        .setParameter("lock", ADVISORY_LOCK_ID)
        .getSingleResult();
    nextKeyFactory.apply(all()).ifPresent(entityManager::persist);
  }

  @Override
  public void remove(Set<UUID> ids) {
    entityManager
        .createQuery("delete from SigningKeyEntity k where k.id in :ids")
        .setParameter("ids", ids)
        .executeUpdate();
  }
}
