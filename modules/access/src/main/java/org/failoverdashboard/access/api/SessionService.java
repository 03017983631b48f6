package org.failoverdashboard.access.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.jspecify.annotations.Nullable;

/**
 * Starts, renews and revokes user sessions. Each renewal exchanges a single-use refresh token for
 * the next one. Later reuse of a token indicates theft and ends the session.
 */
public interface SessionService {
  /** The maximum session lifetime. */
  Duration MAX_LIFETIME = Duration.ofHours(12);

  /**
   * Concurrent browser requests carry the same token. Within this period they get the same
   * successor.
   */
  Duration GRACE_PERIOD = Duration.ofSeconds(30);

  /**
   * Starts a session. If the control database is unavailable, the session is not stored and cannot
   * be renewed once the database is back.
   *
   * @param identity a user whose password has just been verified
   */
  SessionRenewal.Renewed begin(Identity identity, SessionClient client);

  /**
   * Starts a session for an external user. It must be stored so that the identity provider can end
   * it.
   *
   * @param lifetime at most {@link #MAX_LIFETIME}; limits how long permissions removed at the
   *     provider stay in effect
   * @param oidcSession null if the provider cannot end sessions
   * @throws ControlDatabaseException if the control database is unavailable
   */
  SessionRenewal.Renewed beginExternal(
      Identity identity,
      Duration lifetime,
      @Nullable OidcSession oidcSession,
      SessionClient client);

  /**
   * Ends the sessions named in a provider's logout request.
   *
   * @return the names of the affected users
   * @throws ControlDatabaseException if the control database is unavailable
   */
  List<String> endByProviderLogout(ProviderLogout logout);

  /** Returns the ID token of an OIDC session, or empty for other sessions. */
  Optional<String> idToken(UUID session);

  /**
   * Renews a session. One that exceeded the idle timeout is refused.
   *
   * @param refreshToken untrusted input
   */
  SessionRenewal renew(String refreshToken, SessionClient client);

  /** Marks sessions with open pages as active. A storage failure is ignored. */
  void markActive(Set<UUID> sessions);

  /** Revokes a session: immediately on this instance, within two seconds on the others. */
  void end(UUID session);

  /** Returns from memory whether the session was revoked. */
  boolean isRevoked(UUID session);

  /**
   * The OpenID provider session behind a local session.
   *
   * @param session the provider's {@code sid}; null if it sends none
   * @param idToken sent to the provider at sign-out
   */
  record OidcSession(String issuer, String subject, @Nullable String session, String idToken) {
    /** Without the token. */
    @Override
    public String toString() {
      return "OidcSession[" + issuer + "]";
    }
  }

  /**
   * A provider's request to end one session or all sessions of a user.
   *
   * @param subject null if only the session is named
   * @param session the provider's {@code sid}; null for all of the user's sessions
   */
  record ProviderLogout(String issuer, @Nullable String subject, @Nullable String session) {
    public ProviderLogout {
      if (subject == null && session == null) {
        throw new IllegalArgumentException("A logout request must name a user or a session");
      }
    }
  }
}
