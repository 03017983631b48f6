package org.failoverdashboard.access.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupRoleMappingTest {
  @Test
  void combinesTheGrantsOfAllGroups() throws Exception {
    GroupRoleMapping mapping =
        GroupRoleMapping.parse(" dba = admin ; on call=operator;orders=viewer operator:orders;; ");

    assertThat(formatGrants(mapping, "on call", "orders", "unknown"))
        .containsExactly("operator", "viewer", "operator:orders");
    assertThat(formatGrants(mapping, "DBA", "cleaners")).isEmpty();
  }

  @Test
  void acceptsDistinguishedNameAsGroup() throws Exception {
    GroupRoleMapping mapping = GroupRoleMapping.parse("cn=dba,ou=groups,dc=example,dc=com=admin");

    assertThat(formatGrants(mapping, "cn=dba,ou=groups,dc=example,dc=com"))
        .containsExactly("admin");
  }

  @Test
  void formatsMappingInParsableForm() throws Exception {
    assertThat(GroupRoleMapping.parse("a=viewer operator:orders"))
        .hasToString("a=viewer operator:orders");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dba=boss|\"boss\" of group dba is not a valid role",
        "dba|\"dba\" is not GROUP=ROLE",
        "=admin|\"=admin\" is not GROUP=ROLE",
        "dba=|\"dba=\" is not GROUP=ROLE",
        "dba=admin;dba=viewer|group dba is named twice",
        ";|names no group",
      })
  void anInvalidMappingIsRejectedWithItsReason(String text, String reason) {
    assertThatThrownBy(() -> GroupRoleMapping.parse(text)).hasMessageContaining(reason);
  }

  private static List<String> formatGrants(GroupRoleMapping mapping, String... groups) {
    return mapping.grants(List.of(groups)).stream().map(RoleGrant::format).toList();
  }
}
