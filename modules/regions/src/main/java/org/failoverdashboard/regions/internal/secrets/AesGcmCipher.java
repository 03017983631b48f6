package org.failoverdashboard.regions.internal.secrets;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * Encrypts secrets with AES-256-GCM (NIST SP 800-38D), using a key derived from the secret key by
 * HKDF (RFC 5869).
 *
 * <p>Each ciphertext has a random nonce and uses its owner's id as associated data, so it cannot be
 * decrypted in another row.
 *
 * <p>Layout: a version byte, a 12-byte nonce, and the ciphertext with its 16-byte tag.
 */
final class AesGcmCipher {
  private static final byte FORMAT_VERSION = 1;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int KEY_BYTES = 32;
  private static final String LABEL = "failover-dashboard node passwords v1";

  private final SecretKey key;
  private final SecureRandom random;

  private AesGcmCipher(SecretKey key, SecureRandom random) {
    this.key = key;
    this.random = random;
  }

  /**
   * @param encodedKey the secret key, 32 bytes in Base64
   * @throws MissingSecretException if the key is invalid
   */
  static AesGcmCipher fromBase64(String encodedKey, SecureRandom random) {
    return fromBase64(encodedKey, "FAILOVER_SECRET_KEY", random);
  }

  /**
   * @param setting the setting name for error messages
   */
  static AesGcmCipher fromBase64(String encodedKey, String setting, SecureRandom random) {
    try {
      byte[] keyBytes = Base64.getDecoder().decode(encodedKey.strip());
      if (keyBytes.length != KEY_BYTES) {
        throw invalidKey(setting);
      }
      return new AesGcmCipher(
          new SecretKeySpec(Sha256.deriveKey(keyBytes, LABEL, KEY_BYTES), "AES"), random);
    } catch (IllegalArgumentException invalidBase64) {
      throw invalidKey(setting);
    }
  }

  private static MissingSecretException invalidKey(String setting) {
    return new MissingSecretException(
        setting + " is not 32 bytes in Base64; generate a key with: openssl rand -base64 32");
  }

  byte[] encrypt(UUID node, String password) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    try {
      byte[] ciphertext =
          initCipher(Cipher.ENCRYPT_MODE, nonce, node).doFinal(password.getBytes(UTF_8));
      return ByteBuffer.allocate(1 + NONCE_BYTES + ciphertext.length)
          .put(FORMAT_VERSION)
          .put(nonce)
          .put(ciphertext)
          .array();
    } catch (GeneralSecurityException unexpected) {
      throw new IllegalStateException("AES-GCM encryption failed", unexpected);
    }
  }

  /**
   * @throws MissingSecretException if the key or owner differs, or the data was modified
   */
  String decrypt(UUID node, byte[] encrypted) {
    if (encrypted.length <= 1 + NONCE_BYTES || encrypted[0] != FORMAT_VERSION) {
      throw new MissingSecretException(
          "the stored password has a format that this version cannot read");
    }
    byte[] nonce = new byte[NONCE_BYTES];
    ByteBuffer.wrap(encrypted, 1, NONCE_BYTES).get(nonce);
    try {
      Cipher cipher = initCipher(Cipher.DECRYPT_MODE, nonce, node);
      int start = 1 + NONCE_BYTES;
      return new String(cipher.doFinal(encrypted, start, encrypted.length - start), UTF_8);
    } catch (GeneralSecurityException decryptFailure) {
      throw new MissingSecretException(
          "the stored password cannot be decrypted with this FAILOVER_SECRET_KEY; set"
              + " the key it was stored with, or enter the password again");
    }
  }

  private Cipher initCipher(int mode, byte[] nonce, UUID node) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(node.toString().getBytes(US_ASCII));
    return cipher;
  }
}
