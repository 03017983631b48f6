package org.failoverdashboard.access.internal;

import java.nio.ByteBuffer;
import java.util.List;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * Builds the account of the administrator whose password is set in the configuration. The account
 * is not stored, so its credential version is derived from the password and the secret key.
 * Changing either revokes all its tokens, and instances with the same configuration accept each
 * other's tokens.
 */
final class ConfiguredAdmin {
  private static final String HKDF_LABEL = "failover-dashboard configured password ";

  /** JSON's numbers are exact up to 53 bits. */
  private static final int UNUSED_BITS = Long.SIZE - 52;

  private ConfiguredAdmin() {}

  /**
   * @param secret the installation's secret key, 32 bytes
   */
  static UserAccount createAccount(String password, byte[] secret, PasswordHasher hasher) {
    return new UserAccount(
        InitialAdminCreator.NAME,
        hasher.hashOfConfigured(password),
        List.of(RoleGrant.everywhere(Role.ADMIN)),
        false,
        false,
        true,
        null,
        deriveStamp(password, secret),
        null,
        null,
        null);
  }

  /**
   * HKDF (RFC 5869) is keyed, so the stamp cannot be used to guess passwords without the secret.
   */
  private static long deriveStamp(String password, byte[] secret) {
    byte[] derivedBytes = Sha256.deriveKey(secret, HKDF_LABEL + password, Long.BYTES);
    return ByteBuffer.wrap(derivedBytes).getLong() >>> UNUSED_BITS;
  }
}
