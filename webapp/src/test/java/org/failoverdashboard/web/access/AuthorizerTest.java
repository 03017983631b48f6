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
  void everyCellOfTheTableIsAsItSays() {
    for (AccessRule row : PermissionTable.all()) {
      for (Role role : Role.values()) {
        AccessDecision verdict = verdict(row, null, RoleGrant.everywhere(role));

        assertThat(verdict == AccessDecision.ALLOWED)
            .as(row.name() + " by " + role)
            .isEqualTo(row.self() || row.may().contains(role));
      }
    }
  }

  @Test
  void aRoleOnOneClusterCountsThereAlone() {
    for (AccessRule row : PermissionTable.all()) {
      for (Role role : row.may()) {
        RoleGrant there = new RoleGrant(role, "orders");

        switch (row.reach()) {
          case INSTALLATION -> assertVerdicts(row, there, DENIED, DENIED, DENIED);
          case CLUSTER -> assertVerdicts(row, there, ALLOWED, HIDDEN, DENIED);
          case PART -> assertVerdicts(row, there, ALLOWED, ALLOWED, ALLOWED);
        }
      }
    }
  }

  private static void assertVerdicts(
      AccessRule row,
      RoleGrant there,
      AccessDecision onIt,
      AccessDecision onAnother,
      AccessDecision onNone) {
    assertThat(verdict(row, "orders", there)).as(row.name() + " on its cluster").isEqualTo(onIt);
    assertThat(verdict(row, "catalog", there)).as(row.name() + " on another").isEqualTo(onAnother);
    assertThat(verdict(row, null, there)).as(row.name() + " on none").isEqualTo(onNone);
  }

  @Test
  void aClusterThatIsSeenIsNotHiddenWhereTheRoleIsNotEnough() {
    AccessRule drill = PermissionTable.rest("POST", "/clusters/{name}/drill").orElseThrow();

    assertThat(verdict(drill, "orders", new RoleGrant(Role.VIEWER, "orders"))).isEqualTo(DENIED);
    assertThat(verdict(drill, "catalog", new RoleGrant(Role.VIEWER, "orders"))).isEqualTo(HIDDEN);
    assertThat(verdict(drill, "catalog", RoleGrant.everywhere(Role.VIEWER))).isEqualTo(DENIED);
  }

  @Test
  void whoHasNoRightsMayDoNothingButWhatConcernsThemselves() {
    assertThat(PermissionTable.all())
        .allMatch(row -> (verdict(row, "orders") == AccessDecision.ALLOWED) == row.self());
  }

  @Test
  void aPasswordThatSomebodyElseChoseComesFirst() {
    Identity fresh = Identity.person("new", List.of(RoleGrant.everywhere(Role.ADMIN)), true, 0);

    assertThat(PermissionTable.all())
        .allMatch(row ->
            Authorizer.decide(fresh, Optional.of(row), null)
                == (row.self() ? AccessDecision.ALLOWED : AccessDecision.CHANGE_PASSWORD_FIRST));
  }

  @Test
  void whatHasNoRowIsAllowedToNobody() {
    Identity admin = Identity.person("admin", List.of(RoleGrant.everywhere(Role.ADMIN)), false, 0);

    assertThat(Authorizer.decide(admin, Optional.empty(), null)).isEqualTo(AccessDecision.UNKNOWN);
  }

  private static AccessDecision verdict(
      AccessRule row, @Nullable String cluster, RoleGrant... grants) {
    Identity who = Identity.person("jane", List.of(grants), false, 0);
    return Authorizer.decide(who, Optional.of(row), cluster);
  }
}
