package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.web.security.AccessTokens.Groups;
import org.junit.jupiter.api.Test;

class GroupsTest {
  private static final List<RoleGrant> GRANTS =
      List.of(
          new RoleGrant(Role.OPERATOR, "orders"),
          RoleGrant.everywhere(Role.VIEWER),
          new RoleGrant(Role.OPERATOR, "catalog"));

  @Test
  void globalRolesAreListedFirst() {
    assertThat(Groups.of(Identity.user("jane", GRANTS, false, 0)).names())
        .containsExactly("viewer", "operator:orders", "operator:catalog");
  }

  @Test
  void temporaryPasswordYieldsNoGroups() {
    assertThat(Groups.of(Identity.user("jane", GRANTS, true, 0)).names()).isEmpty();
  }

  @Test
  void omitsGroupsBeyondSizeLimit() {
    Groups groups = new Groups(List.of("viewer", "operator:orders"));
    int first = "\"viewer\",".length();
    int twoGroupsBytes = first + "\"operator:orders\",".length();

    assertThat(groups.truncateTo(twoGroupsBytes)).isEqualTo(groups);
    assertThat(groups.truncateTo(twoGroupsBytes - 1).names()).containsExactly("viewer");
    assertThat(groups.truncateTo(first - 1).names()).isEmpty();
    assertThat(groups.truncateTo(-1).names()).isEmpty();
  }
}
