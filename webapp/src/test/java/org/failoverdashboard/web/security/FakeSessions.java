package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.access.api.SessionService.ProviderLogout;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Sessions whose refresh tokens are numbers: each is good once. */
final class FakeSessions implements SessionService {
  private final Map<String, Session> sessionsByToken = new HashMap<>();
  private final Set<UUID> revokedIds = new HashSet<>();
  private final Time time;
  private long tokenCount;
  private int renewalCount;
  boolean unavailable;

  FakeSessions(Time time) {
    this.time = time;
  }

  @Override
  public SessionRenewal.Renewed begin(Identity identity, SessionClient client) {
    UUID id = new UUID(0, tokenCount);
    return issueRenewal(
        new Session(id, identity.name(), identity.stamp(), time.now().plus(MAX_LIFETIME)));
  }

  @Override
  public SessionRenewal.Renewed beginExternal(
      Identity identity,
      Duration lifetime,
      @Nullable OidcSession oidcSession,
      SessionClient client) {
    UUID id = new UUID(0, tokenCount);
    return issueRenewal(
        new Session(id, identity.name(), identity.stamp(), time.now().plus(lifetime)));
  }

  @Override
  public List<String> endByProviderLogout(ProviderLogout logout) {
    return List.of();
  }

  @Override
  public Optional<String> idToken(UUID session) {
    return Optional.empty();
  }

  private SessionRenewal.Renewed issueRenewal(Session session) {
    tokenCount++;
    String token = "refresh " + tokenCount;
    sessionsByToken.put(token, session);
    return new SessionRenewal.Renewed(session, token);
  }

  /** Returns the number of renewal attempts. */
  int renewalCount() {
    return renewalCount;
  }

  @Override
  public SessionRenewal renew(String refreshToken, SessionClient client) {
    renewalCount++;
    if (unavailable) {
      return new SessionRenewal.DatabaseUnavailable();
    }
    Session session = sessionsByToken.remove(refreshToken);
    return session == null ? new SessionRenewal.Refused() : issueRenewal(session);
  }

  @Override
  public void markActive(Set<UUID> sessions) {}

  @Override
  public void end(UUID session) {
    revokedIds.add(session);
    sessionsByToken.values().removeIf(stored -> stored.id().equals(session));
  }

  @Override
  public boolean isRevoked(UUID session) {
    return revokedIds.contains(session);
  }
}
