package org.failoverdashboard.web.access;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.failoverdashboard.web.security.RequestIdentity;
import org.jspecify.annotations.Nullable;

/** The identity and permissions of the current request's sender. */
@Named
@RequestScoped
public class Caller {
  @Inject private HttpServletRequest request;

  /** Returns the identity, or empty on a public path. */
  public Optional<Identity> identity() {
    return RequestIdentity.in(request);
  }

  /**
   * @throws IllegalStateException on a public path
   */
  public Actor actor() {
    return requireIdentity().actor();
  }

  /**
   * Returns the username.
   *
   * @throws InvalidInputException if the caller is an API key
   */
  public String username() {
    return requireUser().name();
  }

  /**
   * Returns the user's identity.
   *
   * @throws InvalidInputException if the caller is an API key
   */
  public Identity requireUser() {
    Identity identity = requireIdentity();
    if (!identity.isUser()) {
      throw new InvalidInputException("", "An API key has no password and no sessions.");
    }
    return identity;
  }

  /** Returns the clusters that the caller may see. */
  public VisibleClusters visible() {
    return clustersWithAnyRole(PermissionTable.VIEW_ROLES);
  }

  /** Returns the clusters on which the caller may run operations. */
  public VisibleClusters operableClusters() {
    return clustersWithAnyRole(PermissionTable.OPERATE_ROLES);
  }

  /** Returns the clusters whose audit log the caller may read. */
  public VisibleClusters auditableClusters() {
    return clustersWithAnyRole(PermissionTable.AUDIT_ROLES);
  }

  /** Returns the clusters on which the caller has the admin role. */
  public VisibleClusters administeredClusters() {
    return clustersWithAnyRole(PermissionTable.CHANGE_ROLES);
  }

  Identity requireIdentity() {
    return identity()
        .orElseThrow(() -> new IllegalStateException("The request is not authenticated"));
  }

  private VisibleClusters clustersWithAnyRole(Set<Role> roles) {
    return identity()
        .map(identity -> identity.clustersWithAnyRole(roles))
        .orElseGet(() -> VisibleClusters.only(Set.of()));
  }

  public String getName() {
    return identity().map(Identity::name).orElse("");
  }

  /** For scripts: {@code viewer operator:orders}. */
  public String getGrants() {
    return identity().map(Identity::grants).orElse(List.of()).stream()
        .map(RoleGrant::format)
        .collect(Collectors.joining(" "));
  }

  /** Returns whether the caller may open the page. */
  public boolean opens(String page) {
    Optional<AccessRule> operation = PermissionTable.page(page);
    return isAllowed(
        operation, operation.flatMap(row -> PermissionTable.clusterName(row, page)).orElse(null));
  }

  /** Returns whether the caller may run the form action on the current page's cluster. */
  public boolean does(String action) {
    Object subject = request.getAttribute("subject");
    return isAllowed(PermissionTable.action(action), subject == null ? null : subject.toString());
  }

  private boolean isAllowed(Optional<AccessRule> operation, @Nullable String cluster) {
    return identity()
        .map(identity -> Authorizer.decide(identity, operation, cluster) == AccessDecision.ALLOWED)
        .orElse(false);
  }
}
