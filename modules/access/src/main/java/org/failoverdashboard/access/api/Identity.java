package org.failoverdashboard.access.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated user or API key with its current permissions.
 *
 * @param kind {@code person} or {@code key}
 * @param mustChangePassword if true, only the user's own account is accessible
 * @param stamp the credential version; changes when all tokens of a user are revoked, and differs
 *     for each secret of a key
 * @param until when the credential expires; null if it does not
 * @param session the session id; null for a password or an API key
 */
public record Identity(
    String kind,
    String name,
    List<RoleGrant> grants,
    boolean mustChangePassword,
    long stamp,
    @Nullable Instant until,
    @Nullable UUID session) {
  private static final String USER_KIND = "person";
  private static final String API_KEY_KIND = "key";

  public Identity {
    grants = List.copyOf(grants);
  }

  public static Identity user(
      String name, List<RoleGrant> grants, boolean mustChangePassword, long stamp) {
    return new Identity(USER_KIND, name, grants, mustChangePassword, stamp, null, null);
  }

  public static Identity key(String name, List<RoleGrant> grants, long stamp, Instant expiresAt) {
    return new Identity(API_KEY_KIND, name, grants, false, stamp, expiresAt, null);
  }

  /** Returns this identity bound to a session and its expiry. */
  public Identity withSession(Session session) {
    return new Identity(
        kind, name, grants, mustChangePassword, stamp, session.ends(), session.id());
  }

  /** Returns whether the credential has expired. */
  public boolean expiredAt(Instant now) {
    return until != null && !now.isBefore(until);
  }

  /** Returns whether this is a wall display key, which is read-only and never expires. */
  public boolean isScreen() {
    return kind.equals(API_KEY_KIND) && ApiKey.NO_EXPIRY.equals(until);
  }

  public boolean isUser() {
    return kind.equals(USER_KIND);
  }

  /** Returns the principal name. Usernames contain no colon, so users and keys cannot collide. */
  public String principal() {
    return isUser() ? name : API_KEY_KIND + ":" + name;
  }

  public Actor actor() {
    return new Actor(kind, name);
  }

  /** Returns the clusters on which this identity holds any of the roles. */
  public VisibleClusters clustersWithAnyRole(Set<Role> roles) {
    return holdsAny(roles, null)
        ? VisibleClusters.EVERYTHING
        : VisibleClusters.only(
            grants.stream()
                .filter(grant -> roles.contains(grant.role()))
                .flatMap(grant -> Optional.ofNullable(grant.cluster()).stream())
                .collect(Collectors.toUnmodifiableSet()));
  }

  /**
   * @param cluster null for an installation-wide operation
   */
  public boolean holdsAny(Set<Role> roles, @Nullable String cluster) {
    return grants.stream()
        .anyMatch(grant -> roles.contains(grant.role()) && grant.appliesTo(cluster));
  }
}
