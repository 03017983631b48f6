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
  private final Map<String, Session> good = new HashMap<>();
  private final Set<UUID> ended = new HashSet<>();
  private final Time time;
  private long made;
  private int asked;
  boolean away;

  FakeSessions(Time time) {
    this.time = time;
  }

  @Override
  public SessionRenewal.Renewed begin(Identity person, SessionClient client) {
    UUID id = new UUID(0, made);
    return next(new Session(id, person.name(), person.stamp(), time.now().plus(MAX_LIFETIME)));
  }

  @Override
  public SessionRenewal.Renewed beginExternal(
      Identity person, Duration life, @Nullable OidcSession oidcSession, SessionClient client) {
    UUID id = new UUID(0, made);
    return next(new Session(id, person.name(), person.stamp(), time.now().plus(life)));
  }

  @Override
  public List<String> endByProviderLogout(ProviderLogout logout) {
    return List.of();
  }

  @Override
  public Optional<String> idToken(UUID session) {
    return Optional.empty();
  }

  private SessionRenewal.Renewed next(Session session) {
    made++;
    String token = "refresh " + made;
    good.put(token, session);
    return new SessionRenewal.Renewed(session, token);
  }

  /** How often somebody came to renew one. */
  int asked() {
    return asked;
  }

  @Override
  public SessionRenewal renew(String refreshToken, SessionClient client) {
    asked++;
    if (away) {
      return new SessionRenewal.DatabaseUnavailable();
    }
    Session session = good.remove(refreshToken);
    return session == null ? new SessionRenewal.Refused() : next(session);
  }

  @Override
  public void markActive(Set<UUID> sessions) {}

  @Override
  public void end(UUID session) {
    ended.add(session);
    good.values().removeIf(each -> each.id().equals(session));
  }

  @Override
  public boolean isRevoked(UUID session) {
    return ended.contains(session);
  }
}
