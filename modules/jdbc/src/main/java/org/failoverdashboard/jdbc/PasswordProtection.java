package org.failoverdashboard.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLState;

/**
 * Keeps the driver from sending a password in clear text to a server whose identity it has not
 * verified. An impostor at a server's address could otherwise request it.
 */
public final class PasswordProtection {
  /** Allows every other method, including none, which is what trust and certificates use. */
  public static final String NO_CLEAR_TEXT = "!password";

  private PasswordProtection() {}

  /** Returns the driver's {@code requireAuth} for an {@code sslmode}; null allows every method. */
  static @Nullable String requiredAuthentication(@Nullable String sslMode) {
    return "verify-full".equalsIgnoreCase(sslMode) ? null : NO_CLEAR_TEXT;
  }

  /**
   * Turns the driver's refusal into an authorization error, and returns other failures unchanged.
   * The driver's own SQLSTATE would suggest that the server is not PostgreSQL.
   *
   * @param tlsSetting the setting that holds this connection's TLS mode
   */
  static SQLException explain(SQLException failure, String tlsSetting) {
    if (!String.valueOf(failure.getMessage()).contains("requireAuth")) {
      return failure;
    }
    return new SQLException(
        ("The server asked for the password in clear text, as LDAP and PAM logins do. It was not"
                + " sent, because the server's identity is not verified. Use scram-sha-256 for this"
                + " role in pg_hba.conf, or set %s=verify-full")
            .formatted(tlsSetting),
        PSQLState.INVALID_AUTHORIZATION_SPECIFICATION.getState(),
        failure);
  }
}
