package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.access.Authorizer.AccessDecision.ALLOWED;
import static org.failoverdashboard.web.access.Authorizer.AccessDecision.DENIED;
import static org.failoverdashboard.web.access.Authorizer.AccessDecision.HIDDEN;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AuthorizerTest {
  @Test
  void decisionsMatchThePermissionTable() {
    for (AccessRule row : PermissionTable.all()) {
      for (Role role : Role.values()) {
        AccessDecision decision = decide(row, null, RoleGrant.everywhere(role));

        assertThat(decision == AccessDecision.ALLOWED)
            .as(row.name() + " by " + role)
            .isEqualTo(row.self() || row.may().contains(role));
      }
    }
  }

  @Test
  void clusterRoleAppliesOnlyToThatCluster() {
    for (AccessRule row : PermissionTable.all()) {
      for (Role role : row.may()) {
        RoleGrant clusterGrant = new RoleGrant(role, "orders");

        switch (row.reach()) {
          case INSTALLATION -> assertDecisions(row, clusterGrant, DENIED, DENIED, DENIED);
          case CLUSTER -> assertDecisions(row, clusterGrant, ALLOWED, HIDDEN, DENIED);
          case PART -> assertDecisions(row, clusterGrant, ALLOWED, ALLOWED, ALLOWED);
        }
      }
    }
  }

  private static void assertDecisions(
      AccessRule row,
      RoleGrant clusterGrant,
      AccessDecision onGrantedCluster,
      AccessDecision onOtherCluster,
      AccessDecision withoutCluster) {
    assertThat(decide(row, "orders", clusterGrant))
        .as(row.name() + " on its cluster")
        .isEqualTo(onGrantedCluster);
    assertThat(decide(row, "catalog", clusterGrant))
        .as(row.name() + " on another")
        .isEqualTo(onOtherCluster);
    assertThat(decide(row, null, clusterGrant))
        .as(row.name() + " on none")
        .isEqualTo(withoutCluster);
  }

  @Test
  void insufficientRoleDoesNotHideVisibleCluster() {
    AccessRule drillRule = PermissionTable.rest("POST", "/clusters/{name}/drill").orElseThrow();

    assertThat(decide(drillRule, "orders", new RoleGrant(Role.VIEWER, "orders"))).isEqualTo(DENIED);
    assertThat(decide(drillRule, "catalog", new RoleGrant(Role.VIEWER, "orders")))
        .isEqualTo(HIDDEN);
    assertThat(decide(drillRule, "catalog", RoleGrant.everywhere(Role.VIEWER))).isEqualTo(DENIED);
  }

  @Test
  void userWithoutGrantsMayOnlyUseSelfServiceActions() {
    assertThat(PermissionTable.all())
        .allMatch(row -> (decide(row, "orders") == AccessDecision.ALLOWED) == row.self());
  }

  @Test
  void temporaryPasswordMustBeChangedFirst() {
    Identity newUser = Identity.user("new", List.of(RoleGrant.everywhere(Role.ADMIN)), true, 0);

    assertThat(PermissionTable.all())
        .allMatch(row ->
            Authorizer.decide(newUser, Optional.of(row), null)
                == (row.self() ? AccessDecision.ALLOWED : AccessDecision.CHANGE_PASSWORD_FIRST));
  }

  @Test
  void deniesEntryPointWithoutRule() {
    Identity admin = Identity.user("admin", List.of(RoleGrant.everywhere(Role.ADMIN)), false, 0);

    assertThat(Authorizer.decide(admin, Optional.empty(), null)).isEqualTo(AccessDecision.UNKNOWN);
  }

  private static AccessDecision decide(
      AccessRule row, @Nullable String cluster, RoleGrant... grants) {
    Identity identity = Identity.user("jane", List.of(grants), false, 0);
    return Authorizer.decide(identity, Optional.of(row), cluster);
  }
}
