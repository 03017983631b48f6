package org.failoverdashboard.access.api;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An API key as shown to users, without its secret.
 *
 * @param prefix the start of the secret, used to distinguish keys
 * @param createdBy the user or key that created it
 * @param expiresAt {@link #NO_EXPIRY} for a wall display
 * @param usedAt the last use, to the minute; null if never used
 */
public record ApiKey(
    UUID id,
    String name,
    String prefix,
    List<String> grants,
    Instant createdAt,
    String createdBy,
    Instant expiresAt,
    @Nullable Instant usedAt) {
  /** The expiry of a key that never expires. Such a key is read-only. */
  public static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

  public ApiKey {
    grants = List.copyOf(grants);
  }
}
