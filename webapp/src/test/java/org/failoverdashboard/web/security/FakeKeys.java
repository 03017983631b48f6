package org.failoverdashboard.web.security;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;

/** Keys that change when a test says so. */
final class FakeKeys implements TokenSigningKeys {
  private final List<TokenSigningKey> keys = new ArrayList<>();
  private long keyCount;

  FakeKeys() {
    rotate();
  }

  /** Signs from now on; those before count on. */
  void rotate() {
    keyCount++;
    keys.add(
        new TokenSigningKey(
            new UUID(0, keyCount), generateKeyPair(), Instant.EPOCH.plusSeconds(keyCount)));
  }

  void removeOldest() {
    keys.removeFirst();
  }

  /** As no real key does, the newest goes on under its name with another pair. */
  void replaceKeyPair() {
    TokenSigningKey key = keys.removeLast();
    keys.add(new TokenSigningKey(key.id(), generateKeyPair(), key.signsFrom()));
  }

  static KeyPair generateKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException failure) {
      throw new IllegalStateException(failure);
    }
  }

  @Override
  public TokenSigningKey signer() {
    return keys.getLast();
  }

  @Override
  public List<TokenSigningKey> accepted() {
    return List.copyOf(keys);
  }
}
