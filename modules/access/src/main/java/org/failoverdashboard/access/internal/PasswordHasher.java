package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.failoverdashboard.access.domain.PasswordHashCost;

/**
 * Hashes passwords with the JDK's PBKDF2. Each hash includes its cost ({@code
 * PBKDF2WithHmacSHA512:210000:SALT:HASH}), so existing hashes stay valid when the cost changes.
 */
@Dependent
final class PasswordHasher {
  private static final String ALGORITHM = "PBKDF2WithHmacSHA512";
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final int HASH_PART_COUNT = 4;

  private final SecureRandom random = new SecureRandom();
  private final int iterations;

  @Inject
  PasswordHasher(PasswordHashCost cost) {
    this.iterations = cost.iterations();
  }

  String hash(String password) {
    return hash(password, iterations);
  }

  /**
   * Hashes the configured password with one iteration. The hash is never stored, and the password
   * is in this process's memory anyway.
   */
  String hashOfConfigured(String password) {
    return hash(password, 1);
  }

  /** Returns a dummy hash that matches no password and takes the usual time to check. */
  String dummyHash() {
    return formatHash(iterations, randomBytes(SALT_BYTES), randomBytes(HASH_BYTES));
  }

  private String hash(String password, int iterations) {
    byte[] salt = randomBytes(SALT_BYTES);
    return formatHash(iterations, salt, derive(password, salt, iterations, HASH_BYTES));
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String formatHash(int iterations, byte[] salt, byte[] hash) {
    Base64.Encoder encoder = Base64.getEncoder();
    return String.join(
        ":",
        ALGORITHM,
        Integer.toString(iterations),
        encoder.encodeToString(salt),
        encoder.encodeToString(hash));
  }

  /** Takes as long whether or not it is right. */
  boolean matches(String password, String storedHash) {
    String[] hashParts = storedHash.split(":", -1);
    if (hashParts.length != HASH_PART_COUNT || !hashParts[0].equals(ALGORITHM)) {
      return false;
    }
    byte[] salt = Base64.getDecoder().decode(hashParts[2]);
    byte[] hash = Base64.getDecoder().decode(hashParts[3]);
    // The JDK rejects an empty password, and no user has one.
    String nonEmptyPassword = password.isEmpty() ? " " : password;
    byte[] derived = derive(nonEmptyPassword, salt, Integer.parseInt(hashParts[1]), hash.length);
    return MessageDigest.isEqual(hash, derived) & !password.isEmpty();
  }

  private static byte[] derive(String password, byte[] salt, int iterations, int bytes) {
    PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE);
    try {
      return SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime does not support " + ALGORITHM + ".", e);
    } finally {
      spec.clearPassword();
    }
  }
}
