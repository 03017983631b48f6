package org.failoverdashboard.access.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * Checks a password against an account.
 *
 * <p>An unknown name takes as long as a wrong password. API clients send their password with every
 * request, so a match is cached briefly under a keyed digest that is useless outside this process.
 * The entry no longer applies once the account's hash changes.
 */
final class PasswordMatcher {
  private static final Duration CACHE_TTL = Duration.ofMinutes(5);
  private static final int MAX_CACHE_SIZE = 1_000;

  private final BiPredicate<String, String> hashVerifier;
  private final String dummyHash;
  private final byte[] key;

  /** The hash that was matched, by the digest of name and password. */
  private final Cache<String, String> verifiedCache =
      Caffeine.newBuilder().maximumSize(MAX_CACHE_SIZE).expireAfterWrite(CACHE_TTL).build();

  /**
   * @param dummyHash a dummy hash of the usual cost
   * @param hashVerifier tests a password against a hash
   * @param random 32 secret bytes
   */
  PasswordMatcher(String dummyHash, BiPredicate<String, String> hashVerifier, byte[] random) {
    this.hashVerifier = hashVerifier;
    this.key = random.clone();
    this.dummyHash = dummyHash;
  }

  boolean verify(Optional<UserAccount> account, String password) {
    String hash = account.map(UserAccount::hash).orElse(dummyHash);
    String digest = digest(account.map(UserAccount::name).orElse(""), password);
    if (hash.equals(verifiedCache.getIfPresent(digest))) {
      return account.isPresent();
    }
    if (!hashVerifier.test(password, hash) || account.isEmpty()) {
      if (account.filter(UserAccount::configured).isPresent()) {
        // The configured hash is cheap to check, so spend the usual time here.
        var _ = hashVerifier.test(password, dummyHash);
      }
      return false;
    }
    verifiedCache.put(digest, hash);
    return true;
  }

  private String digest(String name, String password) {
    return HexFormat.of().formatHex(Sha256.hmac(key, name + '\0' + password));
  }
}
