package org.failoverdashboard.access.domain;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Person;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory form of a user account, including its password hash.
 *
 * @param hash the password hash, with its algorithm and cost
 * @param configured whether the password is set in the configuration
 * @param passwordEndsAt when a temporary password expires; null if it does not
 * @param issuer the identity provider; null for a local user
 */
public record Account(
    String name,
    String hash,
    List<Grant> grants,
    boolean mustChange,
    boolean disabled,
    boolean configured,
    @Nullable String issuer,
    long stamp,
    @Nullable Instant passwordEndsAt,
    @Nullable Instant createdAt,
    @Nullable Instant signedInAt) {

  public Account {
    grants = List.copyOf(grants);
  }

  /** Returns whether the temporary password has expired. */
  public boolean expired(Instant now) {
    return passwordEndsAt != null && !now.isBefore(passwordEndsAt);
  }

  public Identity identity() {
    return Identity.person(name, grants, mustChange, stamp);
  }

  public Person person() {
    return new Person(
        name,
        grants.stream().map(Grant::format).toList(),
        mustChange,
        disabled,
        configured,
        issuer,
        passwordEndsAt,
        createdAt,
        signedInAt);
  }

  /** Without the hash. */
  @Override
  public String toString() {
    return "Account[" + name + "]";
  }
}
