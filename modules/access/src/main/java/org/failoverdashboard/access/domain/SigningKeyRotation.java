package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;

/**
 * Pure rules for rotating token signing keys.
 *
 * <p>Each key signs for one day. The next key is published in advance, so that every instance knows
 * it before its first token arrives. The previous key stays valid until its last token has expired.
 */
public final class SigningKeyRotation {
  static final Duration SIGNING_PERIOD = Duration.ofDays(1);

  /** How long a key is known before it signs. */
  static final Duration LEAD_TIME = Duration.ofMinutes(5);

  /** How long another instance may keep signing with the previous key. */
  private static final Duration MAX_SWITCH_DELAY = Duration.ofMinutes(1);

  private static final Duration VERIFICATION_PERIOD =
      TokenSigningKeys.TOKEN_LIFETIME.plus(TokenSigningKeys.CLOCK_SKEW).plus(MAX_SWITCH_DELAY);

  private SigningKeyRotation() {}

  /** Empty only when there is no key. */
  public static Optional<TokenSigningKey> signer(List<TokenSigningKey> keys, Instant now) {
    List<TokenSigningKey> sortedKeys = sortBySigningStart(keys);
    return sortedKeys.reversed().stream()
        .filter(key -> !key.signsFrom().isAfter(now))
        .findFirst()
        .or(() -> sortedKeys.stream().findFirst());
  }

  /** Returns all keys except replaced ones whose last token has expired. */
  public static List<TokenSigningKey> accepted(List<TokenSigningKey> keys, Instant now) {
    List<TokenSigningKey> sortedKeys = sortBySigningStart(keys);
    return IntStream.range(0, sortedKeys.size())
        .filter(i ->
            i + 1 == sortedKeys.size()
                || sortedKeys.get(i + 1).signsFrom().plus(VERIFICATION_PERIOD).isAfter(now))
        .mapToObj(sortedKeys::get)
        .toList();
  }

  /** Returns when a new key should start signing, or empty if none is due. */
  public static Optional<Instant> nextKeyStart(List<TokenSigningKey> keys, Instant now) {
    if (keys.isEmpty()) {
      return Optional.of(now);
    }
    Instant dueAt = sortBySigningStart(keys).getLast().signsFrom().plus(SIGNING_PERIOD);
    return dueAt.isAfter(now.plus(LEAD_TIME)) ? Optional.empty() : Optional.of(now.plus(LEAD_TIME));
  }

  private static List<TokenSigningKey> sortBySigningStart(List<TokenSigningKey> keys) {
    return keys.stream()
        .sorted(Comparator.comparing(TokenSigningKey::signsFrom).thenComparing(TokenSigningKey::id))
        .toList();
  }
}
