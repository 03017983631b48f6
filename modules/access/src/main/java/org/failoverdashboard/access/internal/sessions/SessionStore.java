package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.access.api.SessionService.ProviderLogout;
import org.failoverdashboard.access.domain.RefreshTokenUse;
import org.failoverdashboard.access.domain.SessionIdleTimeout;
import org.failoverdashboard.access.internal.AccessEventRecorder;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.jspecify.annotations.Nullable;

/** Stores sessions and refresh tokens in the control database. */
@ApplicationScoped
@Transactional
public class SessionStore implements SessionRepository {
  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Inject private SecretCipher secretCipher;
  @Inject private SessionIdleTimeout idle;
  @Inject private AccessEventRecorder events;

  @Override
  public void begin(
      NewSession newSession, String firstTokenHash, @Nullable OidcSession oidcSession) {
    UUID id = newSession.session().id();
    entityManager.persist(new SessionEntity(newSession));
    entityManager.flush();
    entityManager.persist(new RefreshTokenEntity(firstTokenHash, id));
    if (oidcSession != null) {
      byte[] encryptedToken = secretCipher.encrypt(id, oidcSession.idToken());
      entityManager.persist(new ProviderSessionEntity(id, oidcSession, encryptedToken));
    }
  }

  /** If both a subject and a session are named, both must match. */
  @Override
  public List<Session> findByLogout(ProviderLogout logout) {
    return entityManager
        .createQuery(
            "select s from SessionEntity s, ProviderSessionEntity p"
                + " where p.session = s.id and s.endedAt is null and p.issuer = :issuer"
                + " and (:anySubject = true or p.subject = :subject)"
                + " and (:anySession = true or p.providerSession = :session)",
            SessionEntity.class)
        .setParameter("issuer", logout.issuer())
        .setParameter("anySubject", logout.subject() == null)
        .setParameter("subject", String.valueOf(logout.subject()))
        .setParameter("anySession", logout.session() == null)
        .setParameter("session", String.valueOf(logout.session()))
        .getResultStream()
        .map(SessionEntity::toSession)
        .toList();
  }

  @Override
  public Optional<String> idToken(UUID session) {
    return Optional.ofNullable(entityManager.find(ProviderSessionEntity.class, session))
        .flatMap(ProviderSessionEntity::encryptedIdToken)
        .map(encryptedToken -> secretCipher.decrypt(session, encryptedToken));
  }

  @Override
  public Optional<TokenUseResult> use(String hash, String nextHash, SessionClient client) {
    return Optional.ofNullable(entityManager.find(RefreshTokenEntity.class, hash))
        .map(token -> useToken(token, nextHash, client));
  }

  @Override
  public void markActive(Set<UUID> sessions) {
    entityManager
        .createQuery(
            "update SessionEntity s set s.usedAt = :now"
                + " where s.endedAt is null and s.id in :sessions")
        .setParameter("now", databaseTime())
        .setParameter("sessions", sessions)
        .executeUpdate();
  }

  @Override
  public boolean wasIssued(String hash) {
    return entityManager.find(RefreshTokenEntity.class, hash) != null;
  }

  /** The row lock serializes renewals of one session. */
  private TokenUseResult useToken(RefreshTokenEntity token, String nextHash, SessionClient client) {
    SessionEntity session =
        entityManager.find(SessionEntity.class, token.session(), LockModeType.PESSIMISTIC_WRITE);
    entityManager.refresh(session);
    entityManager.refresh(token);
    Instant now = databaseTime();
    Session storedSession = session.toSession();
    Instant expiresAt = idle.ends(session.usedAt(), storedSession.ends());
    RefreshTokenUse tokenUse =
        RefreshTokenUse.of(token.usedAt(), session.endedAt(), expiresAt, now);
    switch (tokenUse) {
      case FIRST -> {
        token.markUsed(now);
        session.markUsed(now, client);
        entityManager.persist(new RefreshTokenEntity(nextHash, storedSession.id()));
      }
      case REPLAYED, OVER -> session.end(now);
      case AGAIN -> {}
    }
    return new TokenUseResult(storedSession, tokenUse);
  }

  /** Returns the database's current time, not the transaction's start time. */
  private Instant databaseTime() {
    Object epochMillis =
        entityManager
            .createNativeQuery(
                "select cast(extract(epoch from clock_timestamp()) * 1000 as bigint)")
            .getSingleResult();
    return Instant.ofEpochMilli(((Number) epochMillis).longValue());
  }

  /** Ids grow with time. */
  @Override
  public List<OwnSession> listActive(Identity identity, @Nullable UUID before, int limit) {
    Instant now = databaseTime();
    return entityManager
        .createQuery(
            "select s from SessionEntity s where s.user = :user and s.stamp = :stamp"
                + " and s.endedAt is null and s.ends > :now and s.usedAt > :idle"
                + " and (:newest = true or s.id < :before) order by s.id desc",
            SessionEntity.class)
        .setParameter("user", identity.name())
        .setParameter("stamp", identity.stamp())
        .setParameter("now", now)
        .setParameter("idle", idle.idleCutoff(now))
        .setParameter("newest", before == null)
        .setParameter("before", before == null ? new UUID(0, 0) : before)
        .setMaxResults(limit)
        .getResultStream()
        .map(session -> session.toOwnSession(identity.session()))
        .toList();
  }

  @Override
  public boolean endOwn(Identity identity, UUID session) {
    SessionEntity entity =
        entityManager.find(SessionEntity.class, session, LockModeType.PESSIMISTIC_WRITE);
    if (entity == null || !entity.belongsTo(identity) || entity.endedAt() != null) {
      return false;
    }
    entity.end(databaseTime());
    events.record(
        "access.session.revoked",
        identity.actor(),
        identity.name() + " ended one of their sessions",
        Map.of("person", identity.name(), "session", session.toString()));
    return true;
  }

  @Override
  public void end(UUID id, Instant now) {
    Optional.ofNullable(entityManager.find(SessionEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
        .ifPresent(session -> session.end(now));
  }

  @Override
  public void endIdle() {
    Instant now = databaseTime();
    entityManager
        .createQuery(
            "update SessionEntity s set s.endedAt = :now"
                + " where s.endedAt is null and s.usedAt <= :idle")
        .setParameter("now", now)
        .setParameter("idle", idle.idleCutoff(now))
        .executeUpdate();
  }

  @Override
  public List<UUID> endedSince(Instant from) {
    return entityManager
        .createQuery(
            "select s.id from SessionEntity s where s.endedAt is not null and s.endedAt >= :from",
            UUID.class)
        .setParameter("from", from)
        .getResultList();
  }

  @Override
  public void deleteExpired(Instant before) {
    entityManager
        .createQuery("delete from SessionEntity s where s.ends < :before")
        .setParameter("before", before)
        .executeUpdate();
  }
}
