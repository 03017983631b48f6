package org.failoverdashboard.regions.internal.secrets;

import java.security.SecureRandom;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.Sealer;

/**
 * Encrypts with the configured secret key and, during a rotation, also decrypts with the previous
 * one. A missing key causes an error only when the cipher is used.
 */
public final class SecretKeys implements Sealer {
  private final Optional<SecretBox> box;
  private final Optional<SecretBox> other;

  /**
   * @param key the configured secret key, if any
   * @param previous a key that is used only for decryption, if any
   * @throws MissingSecretException if a key is invalid
   */
  public SecretKeys(Optional<String> key, Optional<String> previous, SecureRandom random) {
    box = key.filter(text -> !text.isBlank()).map(text -> SecretBox.of(text, random));
    other =
        previous
            .filter(text -> !text.isBlank())
            .map(text -> SecretBox.of(text, SecretKeyRotation.PREVIOUS, random));
  }

  @Override
  public byte[] seal(UUID context, String secret) {
    return box().seal(context, secret);
  }

  @Override
  public String open(UUID context, byte[] sealed) {
    try {
      return box().open(context, sealed);
    } catch (MissingSecretException withThisOne) {
      if (other.isEmpty()) {
        throw withThisOne;
      }
      return other.get().open(context, sealed);
    }
  }

  private SecretBox box() {
    return box.orElseThrow(() ->
        new MissingSecretException(
            "FAILOVER_SECRET_KEY is not set; generate a key with: openssl rand -base64 32"));
  }
}
