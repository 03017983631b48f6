package org.failoverdashboard.access.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user account, without its password.
 *
 * @param mustChange whether the password is temporary
 * @param disabled whether sign-in is blocked
 * @param configured whether the password is set in the configuration
 * @param provider the identity provider's address; null for a local user
 * @param passwordEndsAt when a temporary password expires; null if it does not
 * @param createdAt null for the configured administrator
 * @param signedInAt the last sign-in on the sign-in page; null if none
 * @param version changes with the permissions, the password and the disabled state; never negative
 */
public record User(
    String name,
    List<String> grants,
    boolean mustChange,
    boolean disabled,
    boolean configured,
    @Nullable String provider,
    @Nullable Instant passwordEndsAt,
    @Nullable Instant createdAt,
    @Nullable Instant signedInAt,
    long version) {

  public User {
    grants = List.copyOf(grants);
  }
}
