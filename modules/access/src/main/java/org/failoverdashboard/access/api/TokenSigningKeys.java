package org.failoverdashboard.access.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Provides, from memory, the token signing keys that all instances share. An instance uses a local
 * key until it has read the shared keys, or if no secret key is configured.
 */
public interface TokenSigningKeys {
  /** The maximum lifetime of an access token. */
  Duration TOKEN_LIFETIME = Duration.ofMinutes(10);

  /** The tolerated clock difference between instances. */
  Duration CLOCK_SKEW = Duration.ofSeconds(30);

  /** Returns the current signing key. */
  TokenSigningKey signer();

  /**
   * Returns the keys whose tokens are accepted: the current key, the next key, and earlier keys
   * until their last token has expired.
   */
  List<TokenSigningKey> accepted();

  /**
   * @param id the untrusted {@code kid} of a token
   */
  default Optional<TokenSigningKey> accepted(String id) {
    return accepted().stream().filter(key -> key.id().toString().equals(id)).findFirst();
  }
}
