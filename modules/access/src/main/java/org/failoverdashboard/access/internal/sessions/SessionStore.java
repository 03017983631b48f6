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
public class SessionStore implements SessionRepository {
  @PersistenceContext(unitName = "control")
  private EntityManager entities;

  @Inject private SecretCipher secretCipher;
  @Inject private SessionIdleTimeout idle;
  @Inject private AccessEventRecorder events;

  @Override
  @Transactional
  public void begin(NewSession newSession, String firstHash, @Nullable OidcSession oidcSession) {
    UUID id = newSession.session().id();
    entities.persist(new SessionEntity(newSession));
    entities.flush();
    entities.persist(new RefreshTokenEntity(firstHash, id));
    if (oidcSession != null) {
      byte[] sealed = secretCipher.encrypt(id, oidcSession.idToken());
      entities.persist(new ProviderSessionEntity(id, oidcSession, sealed));
    }
  }

  /** If both a subject and a session are named, both must match. */
  @Override
  @Transactional
  public List<Session> findByLogout(ProviderLogout logout) {
    return entities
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
  @Transactional
  public Optional<String> idToken(UUID session) {
    return Optional.ofNullable(entities.find(ProviderSessionEntity.class, session))
        .flatMap(ProviderSessionEntity::sealedIdToken)
        .map(sealed -> secretCipher.decrypt(session, sealed));
  }

  @Override
  @Transactional
  public Optional<TokenUseResult> use(String hash, String nextHash, SessionClient client) {
    return Optional.ofNullable(entities.find(RefreshTokenEntity.class, hash))
        .map(token -> used(token, nextHash, client));
  }

  @Override
  @Transactional
  public void markActive(Set<UUID> sessions) {
    entities
        .createQuery(
            "update SessionEntity s set s.usedAt = :now"
                + " where s.endedAt is null and s.id in :sessions")
        .setParameter("now", now())
        .setParameter("sessions", sessions)
        .executeUpdate();
  }

  @Override
  @Transactional
  public boolean wasIssued(String hash) {
    return entities.find(RefreshTokenEntity.class, hash) != null;
  }

  /** The row lock serializes renewals of one session. */
  private TokenUseResult used(RefreshTokenEntity token, String nextHash, SessionClient client) {
    SessionEntity session =
        entities.find(SessionEntity.class, token.session(), LockModeType.PESSIMISTIC_WRITE);
    entities.refresh(session);
    entities.refresh(token);
    Instant now = now();
    Session known = session.toSession();
    Instant ends = idle.ends(session.usedAt(), known.ends());
    RefreshTokenUse shown = RefreshTokenUse.of(token.usedAt(), session.endedAt(), ends, now);
    switch (shown) {
      case FIRST -> {
        token.used(now);
        session.used(now, client);
        entities.persist(new RefreshTokenEntity(nextHash, known.id()));
      }
      case REPLAYED, OVER -> session.end(now);
      case AGAIN -> {}
    }
    return new TokenUseResult(known, shown);
  }

  /** Returns the database's current time, not the transaction's start time. */
  private Instant now() {
    Object millis =
        entities
            .createNativeQuery(
                "select cast(extract(epoch from clock_timestamp()) * 1000 as bigint)")
            .getSingleResult();
    return Instant.ofEpochMilli(((Number) millis).longValue());
  }

  /** Ids grow with time. */
  @Override
  @Transactional
  public List<OwnSession> listActive(Identity who, @Nullable UUID before, int most) {
    Instant now = now();
    return entities
        .createQuery(
            "select s from SessionEntity s where s.person = :person and s.stamp = :stamp"
                + " and s.endedAt is null and s.ends > :now and s.usedAt > :idle"
                + " and (:newest = true or s.id < :before) order by s.id desc",
            SessionEntity.class)
        .setParameter("person", who.name())
        .setParameter("stamp", who.stamp())
        .setParameter("now", now)
        .setParameter("idle", idle.idleCutoff(now))
        .setParameter("newest", before == null)
        .setParameter("before", before == null ? new UUID(0, 0) : before)
        .setMaxResults(most)
        .getResultStream()
        .map(session -> session.toOwn(who.session()))
        .toList();
  }

  @Override
  @Transactional
  public boolean endOwn(Identity who, UUID session) {
    SessionEntity found =
        entities.find(SessionEntity.class, session, LockModeType.PESSIMISTIC_WRITE);
    if (found == null || !found.isOf(who) || found.endedAt() != null) {
      return false;
    }
    found.end(now());
    events.record(
        "access.session.revoked",
        who.actor(),
        who.name() + " ended one of their sessions",
        Map.of("person", who.name(), "session", session.toString()));
    return true;
  }

  @Override
  @Transactional
  public void end(UUID id, Instant now) {
    Optional.ofNullable(entities.find(SessionEntity.class, id, LockModeType.PESSIMISTIC_WRITE))
        .ifPresent(session -> session.end(now));
  }

  @Override
  @Transactional
  public void endIdle() {
    Instant now = now();
    entities
        .createQuery(
            "update SessionEntity s set s.endedAt = :now"
                + " where s.endedAt is null and s.usedAt <= :idle")
        .setParameter("now", now)
        .setParameter("idle", idle.idleCutoff(now))
        .executeUpdate();
  }

  @Override
  @Transactional
  public List<UUID> endedSince(Instant from) {
    return entities
        .createQuery(
            "select s.id from SessionEntity s where s.endedAt is not null and s.endedAt >= :from",
            UUID.class)
        .setParameter("from", from)
        .getResultList();
  }

  @Override
  @Transactional
  public void deleteExpired(Instant before) {
    entities
        .createQuery("delete from SessionEntity s where s.ends < :before")
        .setParameter("before", before)
        .executeUpdate();
  }
}
