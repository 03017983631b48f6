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
    Map<String, List<RoleGrant>> grantsByGroup = new LinkedHashMap<>();
    for (String entry : text.split(";", -1)) {
      if (!entry.isBlank()) {
        parseEntry(entry.strip(), grantsByGroup);
      }
    }
    if (grantsByGroup.isEmpty()) {
      throw new BadRoleMapException("names no group; write GROUP=ROLE; GROUP=ROLE");
    }
    return new GroupRoleMapping(grantsByGroup);
  }

  private static void parseEntry(String entry, Map<String, List<RoleGrant>> grantsByGroup)
      throws BadRoleMapException {
    int equalsIndex = entry.lastIndexOf('=');
    String group = equalsIndex < 0 ? "" : entry.substring(0, equalsIndex).strip();
    String grantsText = entry.substring(equalsIndex + 1).strip();
    if (group.isEmpty() || grantsText.isEmpty()) {
      throw new BadRoleMapException("\"" + entry + "\" is not GROUP=ROLE");
    }
    List<RoleGrant> grants = new ArrayList<>();
    for (String grantText : grantsText.split("[ ,]+", -1)) {
      grants.add(
          RoleGrant.parse(grantText)
              .orElseThrow(() ->
                  new BadRoleMapException(
                      "\""
                          + grantText
                          + "\" of group "
                          + group
                          + " is not a valid role. Use viewer, operator, admin or"
                          + " auditor, optionally with a cluster name: operator:orders")));
    }
    if (grantsByGroup.putIfAbsent(group, List.copyOf(grants)) != null) {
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
  public GroupRoleMapping withNormalizedNames(UnaryOperator<String> normalizer) {
    Map<String, List<RoleGrant>> normalizedGrants = new LinkedHashMap<>();
    byGroup.forEach((group, grants) ->
        normalizedGrants.merge(
            normalizer.apply(group),
            grants,
            (existingGrants, addedGrants) ->
                Stream.concat(existingGrants.stream(), addedGrants.stream()).distinct().toList()));
    return new GroupRoleMapping(normalizedGrants);
  }

  /** Returns the mapping in configuration syntax. */
  @Override
  public String toString() {
    return byGroup.entrySet().stream()
        .map(GroupRoleMapping::formatEntry)
        .collect(Collectors.joining("; "));
  }

  private static String formatEntry(Map.Entry<String, List<RoleGrant>> entry) {
    return entry.getKey() + "=" + RoleGrant.formatAll(entry.getValue());
  }
}
