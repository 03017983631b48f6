package org.failoverdashboard.web.access;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.access.api.GroupRoleMapping.BadRoleMapException;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.text.NameSuggestions;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.start.SettingValues;
import org.jspecify.annotations.Nullable;

/** Finds the users, API keys and identity provider groups that hold a permission. */
@ApplicationScoped
public class PermissionHolders implements SwitchoverPermission {
  /** The response header that warns of grants on unknown clusters, which may be added later. */
  static final String WARNING_HEADER = "Failover-Warning";

  private static final System.Logger LOG = System.getLogger(PermissionHolders.class.getName());
  private static final int AFTER_INVENTORY_PRIORITY = 10_000;

  /** The settings that map OIDC and LDAP groups to roles. */
  private static final List<String> ROLE_MAPPING_VARIABLES =
      List.of("FAILOVER_OIDC_ROLES", "FAILOVER_LDAP_ROLES");

  private static final int MAX_ADMINS_LISTED = 3;

  /** The maximum edit distance for suggesting a cluster name. */
  private static final int MAX_EDIT_DISTANCE = 3;

  /** Roles from least to most powerful. */
  private static final List<Role> ROLES_BY_PRIVILEGE =
      List.of(Role.VIEWER, Role.AUDITOR, Role.OPERATOR, Role.ADMIN);

  @Inject private UserService userService;
  @Inject private ApiKeyService keys;
  @Inject private Inventory inventory;
  @Inject private SettingValues settingValues;
  @Inject private Time time;

  /**
   * A user, key or group with its grants.
   *
   * @param kind {@code person}, {@code key} or {@code group}
   */
  public record Holder(String kind, String name, List<String> grants) {
    boolean holdsAny(Set<Role> roles, @Nullable String cluster) {
      List<RoleGrant> parsedGrants =
          grants.stream().flatMap(grant -> RoleGrant.parse(grant).stream()).toList();
      return Identity.user(name, parsedGrants, false, 0).holdsAny(roles, cluster);
    }
  }

  /** A category of permissions. */
  public enum PermissionCategory {
    SEE,
    ACT,
    CHANGE,
    AUDIT;

    private Set<Role> roles() {
      return switch (this) {
        case SEE -> PermissionTable.VIEW_ROLES;
        case ACT -> PermissionTable.OPERATE_ROLES;
        case CHANGE -> Set.of(Role.ADMIN);
        case AUDIT -> PermissionTable.AUDIT_ROLES;
      };
    }
  }

  /**
   * @param cluster null for the whole installation
   */
  public List<Holder> find(PermissionCategory permissionCategory, @Nullable String cluster) {
    return Stream.concat(userAndKeyHolders(userService.all(), keys.all()), groupHolders())
        .filter(holder -> holder.holdsAny(permissionCategory.roles(), cluster))
        .toList();
  }

  private static Stream<Holder> userAndKeyHolders(List<User> users, List<ApiKey> keys) {
    return Stream.concat(
        users.stream()
            .filter(user -> !user.disabled())
            .map(user -> new Holder("person", user.name(), user.grants())),
        keys.stream().map(key -> new Holder("key", key.name(), key.grants())));
  }

  /** Answered from memory. */
  @Override
  public boolean maySwitchOver(Actor actor, String cluster) {
    return canOperate(actor, cluster, userService.all(), keys.all(), time.now());
  }

  /** Returns false for deleted or disabled users and for expired keys. */
  static boolean canOperate(
      Actor actor, String cluster, List<User> users, List<ApiKey> keys, Instant now) {
    return userAndKeyHolders(
            users, keys.stream().filter(key -> now.isBefore(key.expiresAt())).toList())
        .filter(holder -> holder.kind().equals(actor.kind()) && holder.name().equals(actor.name()))
        .anyMatch(holder -> holder.holdsAny(PermissionTable.OPERATE_ROLES, cluster));
  }

  private Stream<Holder> groupHolders() {
    return ROLE_MAPPING_VARIABLES.stream().flatMap(this::groupHoldersFrom);
  }

  private Stream<Holder> groupHoldersFrom(String variable) {
    return settingValues.lookup(variable).stream().flatMap(PermissionHolders::groupHolders);
  }

  void logUnknownClusters(
      @Observes @Priority(AFTER_INVENTORY_PRIORITY) ControlDatabaseReady ready) {
    groupsWithoutClusters().forEach(warning -> LOG.log(System.Logger.Level.WARNING, warning));
  }

  /** Returns a warning for each group with a grant on an unknown, possibly misspelled cluster. */
  private List<String> groupsWithoutClusters() {
    return ROLE_MAPPING_VARIABLES.stream()
        .flatMap(variable ->
            groupHoldersFrom(variable)
                .filter(group -> !unknownClusterWarning(group.grants()).isEmpty())
                .map(group ->
                    "%s, group %s: %s"
                        .formatted(variable, group.name(), unknownClusterWarning(group.grants()))))
        .toList();
  }

  /** Returns warnings about permissions on unknown clusters, and about keys that have none. */
  public List<String> reviewWarnings() {
    List<String> warnings = new ArrayList<>(groupsWithoutClusters());
    for (User user : userService.all()) {
      String warning = unknownClusterWarning(user.grants());
      // The warning about the group covers the users of an identity provider.
      if (!warning.isEmpty() && user.provider() == null) {
        warnings.add("User " + user.name() + ": " + warning);
      }
    }
    for (ApiKey key : keys.all()) {
      String warning =
          key.grants().isEmpty()
              ? "It has no permissions. Revoke it."
              : unknownClusterWarning(key.grants());
      if (!warning.isEmpty()) {
        warnings.add("API key " + key.name() + ": " + warning);
      }
    }
    return warnings;
  }

  private static Stream<Holder> groupHolders(String mappingText) {
    try {
      return GroupRoleMapping.parse(mappingText).byGroup().entrySet().stream()
          .map(group ->
              new Holder(
                  "group",
                  group.getKey(),
                  group.getValue().stream().map(RoleGrant::format).toList()))
          .sorted(Comparator.comparing(Holder::name));
    } catch (BadRoleMapException alreadyLogged) {
      return Stream.of();
    }
  }

  /** Returns a sentence that says which role to request, and from whom. */
  String advice(Optional<AccessRule> operation, @Nullable String cluster) {
    String requiredRole =
        ROLES_BY_PRIVILEGE.stream()
            .filter(candidate -> operation.filter(row -> row.may().contains(candidate)).isPresent())
            .findFirst()
            .map(candidate ->
                "for the role "
                    + new RoleGrant(candidate, scopedCluster(operation, cluster)).format())
            .orElse("");
    return "Ask %s %s".formatted(administratorNames(), requiredRole).strip() + ".";
  }

  /**
   * Names a few administrators. The configured administrator is a shared account and comes last.
   */
  public String administratorNames() {
    List<String> admins =
        userService.all().stream()
            .filter(user -> !user.disabled())
            .filter(user ->
                new Holder("person", user.name(), user.grants()).holdsAny(Set.of(Role.ADMIN), null))
            .sorted(Comparator.comparing(User::configured))
            .map(User::name)
            .limit(MAX_ADMINS_LISTED)
            .toList();
    return admins.isEmpty() ? "an administrator" : String.join(" or ", admins);
  }

  /**
   * Lists the groups that have a role: {@code dba (admin), on-call (operator)}.
   *
   * @param variable the setting that holds the mapping
   */
  public String groupsWithRoles(String variable) {
    return groupHoldersFrom(variable)
        .map(group -> group.name() + " (" + String.join(", ", group.grants()) + ")")
        .collect(Collectors.joining(", "));
  }

  private static @Nullable String scopedCluster(
      Optional<AccessRule> operation, @Nullable String cluster) {
    return operation.filter(row -> row.reach() == AccessRule.RoleScope.CLUSTER).isPresent()
        ? cluster
        : null;
  }

  /** Returns a warning about grants on unknown clusters, or an empty string. */
  public String unknownClusterWarning(@Nullable List<@Nullable String> grants) {
    List<String> warnings = new ArrayList<>();
    for (String grantText : grants == null ? List.<String>of() : grants) {
      Optional.ofNullable(grantText)
          .flatMap(RoleGrant::parse)
          .map(RoleGrant::cluster)
          .filter(name -> inventory.cluster(name).isEmpty())
          .ifPresent(name -> warnings.add(unknownClusterWarning(name)));
    }
    return warnings.stream().distinct().collect(Collectors.joining(" "));
  }

  /**
   * Returns the result of {@link #unknownClusterWarning} as a header value, or null if it is empty.
   */
  @Nullable String warningHeader(@Nullable List<@Nullable String> grants) {
    String warning = unknownClusterWarning(grants);
    return warning.isEmpty() ? null : warning;
  }

  private String unknownClusterWarning(String name) {
    String suggestion =
        NameSuggestions.nearest(name, inventory.clusters().stream().map(Cluster::name))
            .filter(candidate -> NameSuggestions.distance(name, candidate) <= MAX_EDIT_DISTANCE)
            .map(candidate -> " Did you mean " + candidate + "?")
            .orElse("");
    return "There is no cluster called " + name + "." + suggestion;
  }
}
