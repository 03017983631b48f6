package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.web.security.AuthenticationEvents;
import org.jspecify.annotations.Nullable;

/**
 * Makes all authorization decisions for REST, pages, form actions and the WebSocket. Denials are
 * recorded as events.
 */
@ApplicationScoped
public class Authorizer {
  @Inject private AuthenticationEvents events;

  /**
   * @param operation empty if the permission table has no row
   * @param action describes the request in the audit event
   * @param cluster the target cluster, or null
   */
  AccessDecision check(
      Identity identity, Optional<AccessRule> operation, String action, @Nullable String cluster) {
    AccessDecision decision = decide(identity, operation, cluster);
    if (decision == AccessDecision.DENIED || decision == AccessDecision.HIDDEN) {
      recordDenial(identity.actor(), action, cluster, identity.name() + " may not " + action);
    }
    return decision;
  }

  static AccessDecision decide(
      Identity identity, Optional<AccessRule> operation, @Nullable String cluster) {
    if (operation.isEmpty()) {
      return AccessDecision.UNKNOWN;
    }
    AccessRule row = operation.get();
    if (row.self()) {
      return AccessDecision.ALLOWED;
    }
    if (identity.mustChangePassword()) {
      return AccessDecision.CHANGE_PASSWORD_FIRST;
    }
    return switch (row.reach()) {
      case INSTALLATION -> allowedIf(identity.holdsAny(row.may(), null));
      case PART -> allowedIf(!identity.clustersWithAnyRole(row.may()).nothing());
      case CLUSTER ->
          identity.holdsAny(row.may(), cluster)
              ? AccessDecision.ALLOWED
              : (isHidden(identity, cluster) ? AccessDecision.HIDDEN : AccessDecision.DENIED);
    };
  }

  private static AccessDecision allowedIf(boolean allowed) {
    return allowed ? AccessDecision.ALLOWED : AccessDecision.DENIED;
  }

  /** A caller restricted to some clusters must not learn whether others exist. */
  private static boolean isHidden(Identity identity, @Nullable String cluster) {
    VisibleClusters visibleClusters = identity.clustersWithAnyRole(PermissionTable.VIEW_ROLES);
    return cluster != null && !visibleClusters.nothing() && !visibleClusters.sees(cluster);
  }

  /** Records a denied request. */
  public void recordDenial(Actor actor, String action, @Nullable String cluster, String reason) {
    Map<String, Object> eventPayload =
        cluster == null ? Map.of("asked", action) : Map.of("asked", action, "cluster", cluster);
    events.record("access.denied", actor, reason, eventPayload);
  }

  /** The result of an authorization check. */
  enum AccessDecision {
    ALLOWED,
    /** The user must change their temporary password first. */
    CHANGE_PASSWORD_FIRST,
    /** Another role is needed. */
    DENIED,
    /** The caller may not see the cluster, so it is reported as not found. */
    HIDDEN,
    /** The table has no row for it. */
    UNKNOWN
  }
}
