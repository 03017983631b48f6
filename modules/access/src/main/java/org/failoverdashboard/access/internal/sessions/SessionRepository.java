package org.failoverdashboard.access.internal.sessions;

import java.time.Instant;
import java.util.List;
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
import org.jspecify.annotations.Nullable;

/** Storage for sessions and refresh tokens. All methods throw while the storage is unavailable. */
interface SessionRepository {
  /** A new session. */
  record NewSession(Session session, SessionClient client, Instant at) {}

  /** The result of presenting a refresh token. */
  record TokenUseResult(Session session, RefreshTokenUse shown) {}

  /**
   * @param oidcSession null unless the session began at an OpenID provider
   */
  void begin(NewSession newSession, String firstTokenHash, @Nullable OidcSession oidcSession);

  /** Returns the active sessions that match a provider's logout request. */
  List<Session> findByLogout(ProviderLogout logout);

  /** Empty when that session did not begin at a provider. */
  Optional<String> idToken(UUID session);

  /**
   * Consumes a refresh token on its first use. Ends the session if the token was replayed or the
   * session timed out. Uses the storage's clock, because instance clocks may differ by as much as
   * the grace period.
   *
   * @param client recorded as the session's last client
   * @return empty if the token is unknown
   */
  Optional<TokenUseResult> use(String hash, String nextHash, SessionClient client);

  /** Marks these sessions as active. Ended sessions stay ended. */
  void markActive(Set<UUID> sessions);

  /** Returns whether a token with this hash was issued. */
  boolean wasIssued(String hash);

  /** Returns the user's active sessions, newest first. */
  List<OwnSession> listActive(Identity identity, @Nullable UUID before, int limit);

  /**
   * Atomically ends one of the user's active sessions and records the event.
   *
   * @return whether the session existed
   */
  boolean endOwn(Identity identity, UUID session);

  void end(UUID id, Instant now);

  /** Ends sessions that exceeded the idle timeout. */
  void endIdle();

  List<UUID> endedSince(Instant from);

  /** Deletes sessions that expired before this time. */
  void deleteExpired(Instant before);
}
