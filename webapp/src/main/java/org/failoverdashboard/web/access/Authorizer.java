package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Makes all authorization decisions for REST, pages, form actions and the WebSocket. Denials are
 * recorded as events.
 */
@ApplicationScoped
public class Authorizer {
  @Inject private Event<DomainEvent> happened;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  /**
   * @param operation empty if the permission table has no row
   * @param asked describes the request in the audit event
   * @param cluster the target cluster, or null
   */
  AccessDecision check(
      Identity who, Optional<AccessRule> operation, String asked, @Nullable String cluster) {
    AccessDecision verdict = decide(who, operation, cluster);
    if (verdict == AccessDecision.DENIED || verdict == AccessDecision.HIDDEN) {
      recordDenial(who.actor(), asked, cluster, who.name() + " may not " + asked);
    }
    return verdict;
  }

  static AccessDecision decide(
      Identity who, Optional<AccessRule> operation, @Nullable String cluster) {
    if (operation.isEmpty()) {
      return AccessDecision.UNKNOWN;
    }
    AccessRule row = operation.get();
    if (row.self()) {
      return AccessDecision.ALLOWED;
    }
    if (who.mustChangePassword()) {
      return AccessDecision.CHANGE_PASSWORD_FIRST;
    }
    return switch (row.reach()) {
      case INSTALLATION -> allowedIf(who.holdsAny(row.may(), null));
      case PART -> allowedIf(!who.clustersWithAnyRole(row.may()).nothing());
      case CLUSTER ->
          who.holdsAny(row.may(), cluster)
              ? AccessDecision.ALLOWED
              : (isHidden(who, cluster) ? AccessDecision.HIDDEN : AccessDecision.DENIED);
    };
  }

  private static AccessDecision allowedIf(boolean may) {
    return may ? AccessDecision.ALLOWED : AccessDecision.DENIED;
  }

  /** A caller restricted to some clusters must not learn whether others exist. */
  private static boolean isHidden(Identity who, @Nullable String cluster) {
    VisibleClusters visibleClusters = who.clustersWithAnyRole(PermissionTable.SEE);
    return cluster != null && !visibleClusters.nothing() && !visibleClusters.sees(cluster);
  }

  /** Records a denied request. */
  public void recordDenial(Actor who, String asked, @Nullable String cluster, String reason) {
    Map<String, Object> payload =
        cluster == null ? Map.of("asked", asked) : Map.of("asked", asked, "cluster", cluster);
    happened.fire(
        new DomainEvent(
            idGenerator.next(), "access", "access.denied", time.now(), who, null, reason, payload));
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
