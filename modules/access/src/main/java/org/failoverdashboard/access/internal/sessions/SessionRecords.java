package org.failoverdashboard.access.internal.sessions;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.access.api.Client;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.Sessions.Origin;
import org.failoverdashboard.access.api.Sessions.ProviderLogout;
import org.failoverdashboard.access.domain.RefreshTokenUse;
import org.jspecify.annotations.Nullable;

/** Storage for sessions and refresh tokens. All methods throw while the storage is unavailable. */
interface SessionRecords {
  /** A new session. */
  record Begun(Session session, Client client, Instant at) {}

  /** The result of presenting a refresh token. */
  record Use(Session session, RefreshTokenUse shown) {}

  /**
   * @param origin null unless the session began at an OpenID provider
   */
  void begin(Begun begun, String firstHash, @Nullable Origin origin);

  /** Returns the active sessions that match a provider's logout request. */
  List<Session> meant(ProviderLogout logout);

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
  Optional<Use> use(String hash, String nextHash, Client client);

  /** Marks these sessions as active. Ended sessions stay ended. */
  void inUse(Set<UUID> sessions);

  /** Returns whether a token with this hash was issued. */
  boolean given(String hash);

  /** Returns the user's active sessions, newest first. */
  List<OwnSession> of(Identity who, @Nullable UUID before, int most);

  /**
   * Atomically ends one of the user's active sessions and records the event.
   *
   * @return whether the session existed
   */
  boolean endOwn(Identity who, UUID session);

  void end(UUID id, Instant now);

  /** Ends sessions that exceeded the idle timeout. */
  void endIdle();

  List<UUID> endedSince(Instant from);

  /** Deletes sessions that expired before this time. */
  void forget(Instant before);
}
