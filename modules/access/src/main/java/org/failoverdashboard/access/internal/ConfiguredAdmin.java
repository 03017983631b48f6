package org.failoverdashboard.access.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.UserAccount;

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
    var parameters =
        HKDFParameterSpec.ofExtract()
            .addIKM(secret)
            .thenExpand((HKDF_LABEL + password).getBytes(UTF_8), Long.BYTES);
    try {
      byte[] derivedBytes = KDF.getInstance("HKDF-SHA256").deriveData(parameters);
      return ByteBuffer.wrap(derivedBytes).getLong() >>> UNUSED_BITS;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime does not support HKDF-SHA256.", e);
    }
  }
}
