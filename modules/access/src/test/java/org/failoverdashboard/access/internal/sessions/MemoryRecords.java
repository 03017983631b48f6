package org.failoverdashboard.access.internal.sessions;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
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
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** The tables of sessions, and the clock of their database. */
final class MemoryRecords implements SessionRepository {
  private record Token(UUID session, @Nullable Instant usedAt) {}

  private record Kept(NewSession begun, SessionClient client, Instant usedAt) {
    Session session() {
      return begun.session();
    }

    boolean belongsTo(Identity identity) {
      return session().user().equals(identity.name()) && session().stamp() == identity.stamp();
    }

    OwnSession toOwnSession(@Nullable UUID current) {
      UUID id = session().id();
      return new OwnSession(
          id,
          begun.at(),
          usedAt,
          session().ends(),
          client.address(),
          client.browser(),
          id.equals(current));
    }
  }

  private final Map<UUID, Kept> sessions = new HashMap<>();
  private final Map<UUID, OidcSession> oidcSessions = new HashMap<>();
  private final Map<UUID, Instant> endTimes = new HashMap<>();
  private final Map<String, Token> tokens = new HashMap<>();
  private final Time clock;
  private final SessionIdleTimeout idle;
  private int lookupCount;
  boolean failing;

  MemoryRecords(Time clock, SessionIdleTimeout idle) {
    this.clock = clock;
    this.idle = idle;
  }

  Set<String> hashes() {
    return Set.copyOf(tokens.keySet());
  }

  /** Returns the number of token lookups. */
  int lookupCount() {
    return lookupCount;
  }

  @Override
  public void begin(
      NewSession newSession, String firstTokenHash, @Nullable OidcSession oidcSession) {
    UUID id = newSession.session().id();
    sessions.put(id, new Kept(newSession, newSession.client(), newSession.at()));
    tokens.put(firstTokenHash, new Token(id, null));
    if (oidcSession != null) {
      oidcSessions.put(id, oidcSession);
    }
  }

  @Override
  public List<Session> findByLogout(ProviderLogout logout) {
    return sessions.values().stream()
        .map(Kept::session)
        .filter(session -> !endTimes.containsKey(session.id()))
        .filter(session -> matchesLogout(logout, oidcSessions.get(session.id())))
        .toList();
  }

  private static boolean matchesLogout(ProviderLogout logout, @Nullable OidcSession oidcSession) {
    return oidcSession != null
        && oidcSession.issuer().equals(logout.issuer())
        && (logout.subject() == null || oidcSession.subject().equals(logout.subject()))
        && (logout.session() == null || logout.session().equals(oidcSession.session()));
  }

  @Override
  public Optional<String> idToken(UUID session) {
    return Optional.ofNullable(oidcSessions.get(session)).map(OidcSession::idToken);
  }

  @Override
  public Optional<TokenUseResult> use(String hash, String nextHash, SessionClient client) {
    lookupCount++;
    Instant now = clock.now();
    if (failing) {
      throw new IllegalStateException("away");
    }
    Token token = tokens.get(hash);
    Kept kept = token == null ? null : sessions.get(token.session());
    if (token == null || kept == null) {
      return Optional.empty();
    }
    Session session = kept.session();
    Instant expiresAt = idle.ends(kept.usedAt(), session.ends());
    RefreshTokenUse tokenUse =
        RefreshTokenUse.of(token.usedAt(), endTimes.get(session.id()), expiresAt, now);
    switch (tokenUse) {
      case FIRST -> {
        sessions.put(session.id(), new Kept(kept.begun(), client, now));
        tokens.put(hash, new Token(session.id(), now));
        tokens.put(nextHash, new Token(session.id(), null));
      }
      case REPLAYED, OVER -> endTimes.putIfAbsent(session.id(), now);
      case AGAIN -> {}
    }
    return Optional.of(new TokenUseResult(session, tokenUse));
  }

  @Override
  public void markActive(Set<UUID> sessionIds) {
    sessionIds.forEach(id ->
        sessions.computeIfPresent(
            id, (_, kept) -> new Kept(kept.begun(), kept.client(), clock.now())));
  }

  @Override
  public List<OwnSession> listActive(Identity identity, @Nullable UUID before, int limit) {
    return sessions.values().stream()
        .filter(kept -> belongsTo(identity, kept.session().id()))
        .map(kept -> kept.toOwnSession(identity.session()))
        .sorted(Comparator.comparing(OwnSession::id).reversed())
        .filter(own -> before == null || own.id().compareTo(before) < 0)
        .limit(limit)
        .toList();
  }

  @Override
  public boolean endOwn(Identity identity, UUID session) {
    boolean owned = belongsTo(identity, session);
    if (owned) {
      end(session, clock.now());
    }
    return owned;
  }

  private boolean belongsTo(Identity identity, UUID session) {
    Kept kept = sessions.get(session);
    return kept != null && kept.belongsTo(identity) && !endTimes.containsKey(session);
  }

  @Override
  public void endIdle() {
    Instant last = idle.idleCutoff(clock.now());
    sessions.forEach((id, kept) -> {
      if (!kept.usedAt().isAfter(last)) {
        end(id, clock.now());
      }
    });
  }

  @Override
  public boolean wasIssued(String hash) {
    return tokens.containsKey(hash);
  }

  @Override
  public void end(UUID id, Instant now) {
    endTimes.putIfAbsent(id, now);
  }

  @Override
  public List<UUID> endedSince(Instant from) {
    return endTimes.entrySet().stream()
        .filter(entry -> !entry.getValue().isBefore(from))
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public void deleteExpired(Instant before) {
    sessions.values().removeIf(kept -> kept.session().ends().isBefore(before));
  }
}
