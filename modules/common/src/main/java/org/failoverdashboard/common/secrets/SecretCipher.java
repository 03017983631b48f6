package org.failoverdashboard.common.secrets;

import java.util.UUID;

/** Encrypts and decrypts small secrets for storage. */
public interface SecretCipher {
  /**
   * @param context the id of the secret's owner; decryption requires the same id
   * @throws MissingSecretException if no usable secret key is configured
   */
  byte[] encrypt(UUID context, String secret);

  /**
   * @throws MissingSecretException if the key or context differs, the data was modified, or no
   *     usable secret key is configured
   */
  String decrypt(UUID context, byte[] ciphertext);
}
