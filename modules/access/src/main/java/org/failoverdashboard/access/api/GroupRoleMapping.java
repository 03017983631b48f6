package org.failoverdashboard.access.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps identity provider groups to roles: {@code dba=admin; on-call=operator; orders-team=viewer
 * operator:orders}. Group names are case-sensitive.
 */
public record GroupRoleMapping(Map<String, List<RoleGrant>> byGroup) {
  /** Thrown when a role mapping cannot be parsed. */
  public static final class BadRoleMapException extends Exception {
    private static final long serialVersionUID = 1;

    private BadRoleMapException(String reason) {
      super(reason);
    }
  }

  public GroupRoleMapping {
    byGroup = Map.copyOf(byGroup);
  }

  /**
   * The last {@code =} of a part ends the group's name, so that a directory's {@code
   * cn=dba,ou=groups} can be one.
   *
   * @throws BadRoleMapException naming the part that cannot be read
   */
  public static GroupRoleMapping parse(String text) throws BadRoleMapException {
    Map<String, List<RoleGrant>> byGroup = new LinkedHashMap<>();
    for (String part : text.split(";", -1)) {
      if (!part.isBlank()) {
        read(part.strip(), byGroup);
      }
    }
    if (byGroup.isEmpty()) {
      throw new BadRoleMapException("names no group; write GROUP=ROLE; GROUP=ROLE");
    }
    return new GroupRoleMapping(byGroup);
  }

  private static void read(String part, Map<String, List<RoleGrant>> byGroup)
      throws BadRoleMapException {
    int equals = part.lastIndexOf('=');
    String group = equals < 0 ? "" : part.substring(0, equals).strip();
    String rights = part.substring(equals + 1).strip();
    if (group.isEmpty() || rights.isEmpty()) {
      throw new BadRoleMapException("\"" + part + "\" is not GROUP=ROLE");
    }
    List<RoleGrant> grants = new ArrayList<>();
    for (String right : rights.split("[ ,]+", -1)) {
      grants.add(
          RoleGrant.parse(right)
              .orElseThrow(() ->
                  new BadRoleMapException(
                      "\""
                          + right
                          + "\" of group "
                          + group
                          + " is not a valid role. Use viewer, operator, admin or"
                          + " auditor, optionally with a cluster name: operator:orders")));
    }
    if (byGroup.putIfAbsent(group, List.copyOf(grants)) != null) {
      throw new BadRoleMapException("group " + group + " is named twice");
    }
  }

  /** Returns the combined grants of these groups. */
  public List<RoleGrant> grants(Collection<String> groups) {
    return groups.stream()
        .flatMap(group -> byGroup.getOrDefault(group, List.of()).stream())
        .distinct()
        .toList();
  }

  /** Returns a copy with normalized group names. Groups that become equal are merged. */
  public GroupRoleMapping withNormalizedNames(UnaryOperator<String> spelling) {
    Map<String, List<RoleGrant>> spelled = new LinkedHashMap<>();
    byGroup.forEach((group, grants) ->
        spelled.merge(
            spelling.apply(group),
            grants,
            (some, more) -> Stream.concat(some.stream(), more.stream()).distinct().toList()));
    return new GroupRoleMapping(spelled);
  }

  /** Returns the mapping in configuration syntax. */
  @Override
  public String toString() {
    return byGroup.entrySet().stream()
        .map(GroupRoleMapping::written)
        .collect(Collectors.joining("; "));
  }

  private static String written(Map.Entry<String, List<RoleGrant>> each) {
    return each.getKey() + "=" + RoleGrant.formatAll(each.getValue());
  }
}
