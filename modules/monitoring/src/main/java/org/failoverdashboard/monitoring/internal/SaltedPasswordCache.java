package org.failoverdashboard.monitoring.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.time.Duration;
import java.util.HexFormat;
import javax.crypto.SecretKey;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Caches SCRAM salted passwords for monitored servers. Deriving one takes thousands of hashes,
 * which dominates CPU use when many servers reconnect at once. The salt is fixed per role, so a
 * client may cache the result (RFC 5802, 5.1).
 *
 * <p>Invariant: the cache is in memory only and never holds the passwords of dashboard users.
 */
final class SaltedPasswordCache {
  private static final ScopedValue<SaltedPasswordCache> SIGNING_IN = ScopedValue.newInstance();
  private static final int MOST = 10_000;
  private static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

  private final Cache<String, SecretKey> known =
      Caffeine.newBuilder().maximumSize(MOST).expireAfterAccess(FORGOTTEN_AFTER).build();

  /** Derives a key, at the cost of thousands of hashes. */
  @FunctionalInterface
  interface Derivation {
    SecretKey of(PBEKeySpec password) throws GeneralSecurityException;
  }

  /** Runs a server login on this thread with the cache enabled. */
  <T, X extends Throwable> T during(ScopedValue.CallableOp<T, X> signingIn) throws X {
    return ScopedValue.where(SIGNING_IN, this).call(signingIn);
  }

  /** Returns the cached key during a server login, and derives it otherwise. */
  static SecretKey key(PBEKeySpec password, Derivation derivation) throws InvalidKeySpecException {
    return SIGNING_IN.isBound()
        ? SIGNING_IN.get().remembered(password, derivation)
        : derived(password, derivation);
  }

  int size() {
    known.cleanUp();
    return Math.toIntExact(known.estimatedSize());
  }

  /** Concurrent callers may both derive the same key, so that neither blocks. */
  private SecretKey remembered(PBEKeySpec password, Derivation derivation)
      throws InvalidKeySpecException {
    String name = name(password);
    SecretKey before = known.getIfPresent(name);
    if (before != null) {
      return before;
    }
    SecretKey made = derived(password, derivation);
    SecretKey kept = new SecretKeySpec(made.getEncoded(), made.getAlgorithm());
    known.put(name, kept);
    return kept;
  }

  private static SecretKey derived(PBEKeySpec password, Derivation derivation)
      throws InvalidKeySpecException {
    try {
      return derivation.of(password);
    } catch (InvalidKeySpecException unusable) {
      throw unusable;
    } catch (GeneralSecurityException impossible) {
      throw new InvalidKeySpecException("The key cannot be derived.", impossible);
    }
  }

  private static String name(PBEKeySpec password) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(password.getSalt());
      digest.update(
          ByteBuffer.allocate(2 * Integer.BYTES)
              .putInt(password.getIterationCount())
              .putInt(password.getKeyLength())
              .array());
      String secret = String.valueOf(password.getPassword());
      return HexFormat.of().formatHex(digest.digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("This Java runtime does not support SHA-256.", impossible);
    }
  }
}
