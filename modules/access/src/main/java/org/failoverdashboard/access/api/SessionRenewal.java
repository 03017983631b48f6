package org.failoverdashboard.access.api;

import java.util.Base64;
import org.failoverdashboard.common.secrets.Sha256;

/** The result of presenting a refresh token. */
public sealed interface SessionRenewal {
  /**
   * The session was renewed.
   *
   * @param refreshToken the next refresh token
   */
  record Renewed(Session session, String refreshToken) implements SessionRenewal {
    /** Returns a hash that identifies the token without revealing it. */
    public String digest() {
      return SessionRenewal.digest(refreshToken);
    }

    /** Without the token. */
    @Override
    public String toString() {
      return "Renewed[" + session + "]";
    }
  }

  /** The token is invalid or already used, or its session has ended. */
  record Refused() implements SessionRenewal {}

  /** The control database is unavailable. */
  record DatabaseUnavailable() implements SessionRenewal {}

  /**
   * The SHA-256 hash of a refresh token, in Base64: there is nothing to guess, so no salt is
   * needed.
   */
  static String digest(String refreshToken) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Sha256.of(refreshToken));
  }
}
