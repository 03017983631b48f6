package org.failoverdashboard.access.domain;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.common.secrets.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory form of a user account, including its password hash.
 *
 * @param hash the password hash, with its algorithm and cost
 * @param configured whether the password is set in the configuration
 * @param passwordEndsAt when a temporary password expires; null if it does not
 * @param issuer the identity provider; null for a local user
 */
public record UserAccount(
    String name,
    String hash,
    List<RoleGrant> grants,
    boolean mustChange,
    boolean disabled,
    boolean configured,
    @Nullable String issuer,
    long stamp,
    @Nullable Instant passwordEndsAt,
    @Nullable Instant createdAt,
    @Nullable Instant signedInAt) {

  public UserAccount {
    grants = List.copyOf(grants);
  }

  /** Returns whether the temporary password has expired. */
  public boolean expired(Instant now) {
    return passwordEndsAt != null && !now.isBefore(passwordEndsAt);
  }

  public Identity identity() {
    return Identity.user(name, grants, mustChange, stamp);
  }

  public User toUser() {
    return new User(
        name,
        grants.stream().map(RoleGrant::format).toList(),
        mustChange,
        disabled,
        configured,
        issuer,
        passwordEndsAt,
        createdAt,
        signedInAt,
        version());
  }

  /**
   * Derives the version from the stamp, which every edit advances, and from the grants, which an
   * identity provider changes without advancing the stamp.
   */
  public long version() {
    byte[] digest = Sha256.of(stamp + " " + RoleGrant.formatAll(grants));
    return Integer.toUnsignedLong(ByteBuffer.wrap(digest).getInt());
  }

  /** Without the hash. */
  @Override
  public String toString() {
    return "UserAccount[" + name + "]";
  }
}
