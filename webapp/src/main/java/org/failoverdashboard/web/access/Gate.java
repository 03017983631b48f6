package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Visible;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Makes all authorization decisions for REST, pages, form actions and the WebSocket. Denials are
 * recorded as events.
 */
@ApplicationScoped
public class Gate {
  @Inject private Event<DomainEvent> happened;
  @Inject private Ids ids;
  @Inject private Time time;

  /**
   * @param operation empty if the permission table has no row
   * @param asked describes the request in the audit event
   * @param cluster the target cluster, or null
   */
  Permission check(
      Identity who, Optional<AccessRule> operation, String asked, @Nullable String cluster) {
    Permission verdict = verdict(who, operation, cluster);
    if (verdict == Permission.DENIED || verdict == Permission.HIDDEN) {
      denied(who.actor(), asked, cluster, who.name() + " may not " + asked);
    }
    return verdict;
  }

  static Permission verdict(
      Identity who, Optional<AccessRule> operation, @Nullable String cluster) {
    if (operation.isEmpty()) {
      return Permission.UNKNOWN;
    }
    AccessRule row = operation.get();
    if (row.self()) {
      return Permission.ALLOWED;
    }
    if (who.mustChangePassword()) {
      return Permission.CHANGE_PASSWORD_FIRST;
    }
    return switch (row.reach()) {
      case INSTALLATION -> allowedIf(who.holdsAny(row.may(), null));
      case PART -> allowedIf(!who.seesBy(row.may()).nothing());
      case CLUSTER ->
          who.holdsAny(row.may(), cluster)
              ? Permission.ALLOWED
              : (isHidden(who, cluster) ? Permission.HIDDEN : Permission.DENIED);
    };
  }

  private static Permission allowedIf(boolean may) {
    return may ? Permission.ALLOWED : Permission.DENIED;
  }

  /** A caller restricted to some clusters must not learn whether others exist. */
  private static boolean isHidden(Identity who, @Nullable String cluster) {
    Visible visible = who.seesBy(Operations.SEE);
    return cluster != null && !visible.nothing() && !visible.sees(cluster);
  }

  /** Records a denied request. */
  public void denied(Actor who, String asked, @Nullable String cluster, String reason) {
    Map<String, Object> payload =
        cluster == null ? Map.of("asked", asked) : Map.of("asked", asked, "cluster", cluster);
    happened.fire(
        new DomainEvent(
            ids.next(), "access", "access.denied", time.now(), who, null, reason, payload));
  }

  /** The result of an authorization check. */
  enum Permission {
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
