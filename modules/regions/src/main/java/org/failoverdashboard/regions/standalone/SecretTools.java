package org.failoverdashboard.regions.standalone;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.regions.internal.secrets.RotatingSecretCipher;
import org.failoverdashboard.regions.internal.secrets.SecretKeyRotation;
import org.jspecify.annotations.Nullable;

/** Gives command-line tools access to secret encryption and key rotation. */
public final class SecretTools {
  /**
   * @param anew the number of re-encrypted secrets by kind
   * @param left the owner and kind of each secret that neither key decrypts
   */
  public record KeyRotationResult(Map<String, Integer> anew, List<String> left) {
    public KeyRotationResult {
      left = List.copyOf(left);
    }
  }

  private SecretTools() {}

  /**
   * Creates the same cipher that the server uses.
   *
   * @param previous an additional decryption key, or null
   * @throws MissingSecretException if a key is invalid
   */
  public static SecretCipher cipher(String key, @Nullable String previous) {
    return new RotatingSecretCipher(
        Optional.of(key), Optional.ofNullable(previous), new SecureRandom());
  }

  /**
   * Re-encrypts all stored secrets in one transaction. Secrets that already use the new key are
   * skipped, so the call can be repeated.
   *
   * @param key the new key, 32 bytes in Base64
   * @param previous the old key
   * @param skipUnreadable whether to skip secrets that neither key decrypts
   * @throws MissingSecretException if a key is invalid, or a secret cannot be decrypted or skipped
   * @throws SQLException also after waiting 3 s for a lock
   */
  public static KeyRotationResult reencrypt(
      DataSource controlDatabase, String key, String previous, boolean skipUnreadable)
      throws SQLException {
    return SecretKeyRotation.run(controlDatabase, key, previous, skipUnreadable);
  }
}
