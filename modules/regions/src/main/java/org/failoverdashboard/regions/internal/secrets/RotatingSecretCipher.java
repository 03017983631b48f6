package org.failoverdashboard.regions.internal.secrets;

import java.security.SecureRandom;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;

/**
 * Encrypts with the configured secret key and, during a rotation, also decrypts with the previous
 * one. A missing key causes an error only when the cipher is used.
 */
public final class RotatingSecretCipher implements SecretCipher {
  private final Optional<AesGcmCipher> cipher;
  private final Optional<AesGcmCipher> previousCipher;

  /**
   * @param key the configured secret key, if any
   * @param previous a key that is used only for decryption, if any
   * @throws MissingSecretException if a key is invalid
   */
  public RotatingSecretCipher(
      Optional<String> key, Optional<String> previous, SecureRandom random) {
    cipher = key.filter(text -> !text.isBlank()).map(text -> AesGcmCipher.fromBase64(text, random));
    previousCipher =
        previous
            .filter(text -> !text.isBlank())
            .map(text ->
                AesGcmCipher.fromBase64(text, SecretKeyRotation.PREVIOUS_KEY_SETTING, random));
  }

  @Override
  public byte[] encrypt(UUID context, String secret) {
    return requireCipher().encrypt(context, secret);
  }

  @Override
  public String decrypt(UUID context, byte[] encrypted) {
    try {
      return requireCipher().decrypt(context, encrypted);
    } catch (MissingSecretException currentKeyFailure) {
      if (previousCipher.isEmpty()) {
        throw currentKeyFailure;
      }
      return previousCipher.get().decrypt(context, encrypted);
    }
  }

  private AesGcmCipher requireCipher() {
    return cipher.orElseThrow(() ->
        new MissingSecretException(
            "FAILOVER_SECRET_KEY is not set; generate a key with: openssl rand -base64 32"));
  }
}
