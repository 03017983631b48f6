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
public record RoleMap(Map<String, List<Grant>> byGroup) {
  /** Thrown when a role mapping cannot be parsed. */
  public static final class BadRoleMapException extends Exception {
    private static final long serialVersionUID = 1;

    private BadRoleMapException(String reason) {
      super(reason);
    }
  }

  public RoleMap {
    byGroup = Map.copyOf(byGroup);
  }

  /**
   * The last {@code =} of a part ends the group's name, so that a directory's {@code
   * cn=dba,ou=groups} can be one.
   *
   * @throws BadRoleMapException naming the part that cannot be read
   */
  public static RoleMap parse(String text) throws BadRoleMapException {
    Map<String, List<Grant>> byGroup = new LinkedHashMap<>();
    for (String part : text.split(";", -1)) {
      if (!part.isBlank()) {
        read(part.strip(), byGroup);
      }
    }
    if (byGroup.isEmpty()) {
      throw new BadRoleMapException("names no group; write GROUP=ROLE; GROUP=ROLE");
    }
    return new RoleMap(byGroup);
  }

  private static void read(String part, Map<String, List<Grant>> byGroup)
      throws BadRoleMapException {
    int equals = part.lastIndexOf('=');
    String group = equals < 0 ? "" : part.substring(0, equals).strip();
    String rights = part.substring(equals + 1).strip();
    if (group.isEmpty() || rights.isEmpty()) {
      throw new BadRoleMapException("\"" + part + "\" is not GROUP=ROLE");
    }
    List<Grant> grants = new ArrayList<>();
    for (String right : rights.split("[ ,]+", -1)) {
      grants.add(
          Grant.parse(right)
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
  public List<Grant> grants(Collection<String> groups) {
    return groups.stream()
        .flatMap(group -> byGroup.getOrDefault(group, List.of()).stream())
        .distinct()
        .toList();
  }

  /** Returns a copy with normalized group names. Groups that become equal are merged. */
  public RoleMap spelled(UnaryOperator<String> spelling) {
    Map<String, List<Grant>> spelled = new LinkedHashMap<>();
    byGroup.forEach((group, grants) ->
        spelled.merge(
            spelling.apply(group),
            grants,
            (some, more) -> Stream.concat(some.stream(), more.stream()).distinct().toList()));
    return new RoleMap(spelled);
  }

  /** Returns the mapping in configuration syntax. */
  @Override
  public String toString() {
    return byGroup.entrySet().stream().map(RoleMap::written).collect(Collectors.joining("; "));
  }

  private static String written(Map.Entry<String, List<Grant>> each) {
    return each.getKey() + "=" + Grant.formatAll(each.getValue());
  }
}
