package org.failoverdashboard.web.access;

import static org.failoverdashboard.access.api.Role.ADMIN;
import static org.failoverdashboard.access.api.Role.AUDITOR;
import static org.failoverdashboard.access.api.Role.OPERATOR;
import static org.failoverdashboard.access.api.Role.VIEWER;
import static org.failoverdashboard.web.access.AccessRule.EntryPointType.ACTION;
import static org.failoverdashboard.web.access.AccessRule.EntryPointType.PAGE;
import static org.failoverdashboard.web.access.AccessRule.EntryPointType.REST;
import static org.failoverdashboard.web.access.AccessRule.EntryPointType.WEBSOCKET;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.access.AccessRule.RoleScope;

/**
 * The permission table: the roles that may use each REST operation, page, form action and
 * WebSocket. Anything without a row is denied. Tests find missing rows and generate the table in
 * docs/reference/security.md.
 */
public final class PermissionTable {
  static final Set<Role> VIEW_ROLES = Set.of(VIEWER, OPERATOR, ADMIN, AUDITOR);
  static final Set<Role> OPERATE_ROLES = Set.of(OPERATOR, ADMIN);
  static final Set<Role> CHANGE_ROLES = Set.of(ADMIN);
  static final Set<Role> AUDIT_ROLES = Set.of(ADMIN, AUDITOR);

  private static final Pattern PATH_PARAMETER_PATTERN = Pattern.compile("\\{[^}]*}");
  private static final String CLUSTER_TEMPLATE = "/clusters/{}";
  private static final String WILDCARD_SUFFIX = "/**";

  /**
   * Operations that declare a server. They decide where Failover Dashboard connects and which
   * secrets it sends there, so a role on one cluster is not enough.
   */
  private static final Set<String> SERVER_ENDPOINTS =
      Set.of(
          "PUT /clusters/{}",
          "POST /clusters/{}/nodes",
          "PUT /clusters/{}/nodes/{}",
          "PUT /clusters/{}/nodes/{}/host-access");

  private static final Set<String> CLUSTER_PAGE_ACTIONS =
      Set.of(
          "inventoryClusterPage.save",
          "inventoryClusterPage.delete",
          "inventoryClusterPage.loseNothing",
          "inventoryClusterPage.waitNoMore",
          "nodePage.ask",
          "nodePage.delete");

  /** Operations whose response is filtered to the clusters that the caller may see. */
  private static final Set<String> FILTERED_ENTRY_POINTS =
      Set.of(
          "GET /status",
          "GET /trends",
          "GET /links",
          "GET /group",
          "GET /instances",
          "GET /events",
          "GET /incidents",
          "GET /incidents/{}",
          "GET /incidents/{}/report",
          "GET /incidents/{}/lost-transactions",
          "GET /incidents/{}/lost-rows/{}",
          "GET /reliability",
          "GET /operations",
          "GET /operations/{}",
          "GET /approvals",
          "GET /scheduled-switchovers",
          "GET /operations/{}/approval",
          "POST /operations/{}/approve",
          "POST /operations/{}/deny",
          "GET /simulations",
          "GET /inventory",
          "GET /regions",
          "GET /regions/{}",
          "GET /regions/{}/explain",
          "GET /clusters",
          "GET /readiness",
          "GET /readiness/regions",
          "GET /alerts",
          "POST /alerts/{}/acknowledge",
          "GET /audit",
          "GET /audit/export",
          "/",
          "/index.xhtml",
          "/clusters",
          "/regions",
          "/regions/{}",
          "/incidents",
          "/incidents/{}",
          "/incidents/{}/report",
          "/readiness",
          "/alerts",
          "/inventory",
          "/audit",
          "/sd/v1/prometheus",
          "/openapi",
          "/openapi/**",
          "/webjars/**");

  private static final List<AccessRule> RULES = new PermissionTable().rows;

  private final List<AccessRule> rows = new ArrayList<>();

  private PermissionTable() {
    addRestRules();
    addPageRules();
    addActionRules();
    addRules(WEBSOCKET, VIEW_ROLES, "/ws/v1/live");
  }

  private void addRestRules() {
    addRules(
        REST,
        VIEW_ROLES,
        "GET /status",
        "GET /trends",
        "GET /links",
        "GET /group",
        "GET /instances",
        "GET /events",
        "GET /incidents",
        "GET /incidents/{}",
        "GET /incidents/{}/report",
        "GET /incidents/{}/lost-transactions",
        "GET /reliability",
        "GET /operations",
        "GET /operations/{}",
        "GET /circuit-breaker",
        "GET /simulations",
        "GET /inventory",
        "GET /regions",
        "GET /regions/{}",
        "GET /regions/{}/explain",
        "GET /moves",
        "GET /moves/{}",
        "GET /clusters",
        "GET /readiness",
        "GET /readiness/regions",
        "GET /checklist",
        "GET /alerts",
        "GET /alerting/channels",
        "GET /alerting/routes",
        "GET /alerting/silences",
        "GET /alerting/recipients",
        "GET /clusters/{}",
        "GET /clusters/{}/status",
        "GET /clusters/{}/samples",
        "GET /clusters/{}/playback",
        "POST /clusters/{}/redecide",
        "GET /clusters/{}/profile-comparison",
        "GET /clusters/{}/explain",
        "GET /clusters/{}/readiness",
        "GET /clusters/{}/readiness/preview",
        "GET /clusters/{}/clients",
        "GET /clusters/{}/dependents",
        "GET /haproxy",
        "GET /clusters/{}/versions",
        "GET /clusters/{}/resume-preview",
        "GET /clusters/{}/pause-preview",
        "GET /clusters/{}/take-over-preview",
        "GET /clusters/{}/archive-gap/dismiss-preview",
        "GET /clusters/{}/nodes/{}/maintenance-preview",
        "GET /clusters/{}/jobs",
        "GET /clusters/{}/jobs/{}",
        "GET /clusters/{}/synchronous-replication",
        "GET /clusters/{}/policy",
        "GET /clusters/{}/nodes",
        "GET /clusters/{}/nodes/{}",
        "GET /clusters/{}/nodes/{}/samples",
        "GET /clusters/{}/marks",
        "GET /clusters/{}/scheduled-switchovers/{}",
        "GET /scheduled-switchovers");
    addRules(
        REST,
        OPERATE_ROLES,
        "POST /clusters/{}/switchover",
        "POST /clusters/{}/failover",
        "POST /clusters/{}/drill",
        "POST /clusters/{}/adopt",
        "POST /clusters/{}/commit-alone",
        "POST /clusters/{}/restart",
        "POST /clusters/{}/nodes/{}/rebuild",
        "POST /clusters/{}/nodes/{}/rejoin",
        "POST /clusters/{}/nodes/{}/restore",
        "POST /clusters/{}/jobs",
        "POST /clusters/{}/jobs/{}/report",
        "POST /clusters/{}/jobs/{}/cancel",
        "POST /clusters/{}/jobs/{}/resume",
        "POST /clusters/{}/scheduled-switchovers",
        "POST /clusters/{}/scheduled-switchovers/{}/cancel",
        "POST /clusters/{}/archive-gap/dismiss",
        "POST /clusters/{}/accept-no-archiving",
        "POST /clusters/{}/dependents/{}/dismiss",
        "POST /clusters/{}/take-over",
        "POST /clusters/{}/pause",
        "POST /clusters/{}/resume",
        "POST /clusters/{}/nodes/{}/maintenance",
        "GET /clusters/{}/nodes/{}/privileges",
        "POST /simulations",
        "DELETE /simulations",
        "DELETE /simulations/{}",
        "POST /circuit-breaker/release",
        "POST /regions/{}/evacuate",
        "POST /regions/{}/return",
        "POST /regions/{}/drill",
        "POST /moves/{}/pause",
        "POST /moves/{}/resume",
        "POST /moves/{}/end",
        "POST /moves/{}/retry",
        "GET /approvals",
        "GET /operations/{}/approval",
        "POST /operations/{}/approve",
        "POST /operations/{}/deny",
        "POST /alerts/{}/acknowledge",
        "POST /alerting/silences",
        "DELETE /alerting/silences/{}",
        "POST /incidents/{}/acknowledge",
        "POST /incidents/{}/loss-review",
        "POST /incidents/{}/notes",
        "POST /incidents/{}/follow-ups",
        "POST /incidents/{}/follow-ups/{}/done");
    addRules(
        REST,
        CHANGE_ROLES,
        "POST /inventory/import",
        "POST /regions",
        "PUT /regions/{}",
        "DELETE /regions/{}",
        "POST /clusters",
        "POST /clusters/discover",
        "GET /node-setup",
        "GET /ssh-key",
        "GET /clusters/{}/nodes/{}/host-access",
        "PUT /clusters/{}/nodes/{}/host-access",
        "DELETE /clusters/{}/nodes/{}/host-access",
        "GET /errors",
        "GET /incidents/{}/lost-rows/{}",
        "PUT /clusters/{}",
        "DELETE /clusters/{}",
        "PUT /clusters/{}/policy",
        "POST /clusters/{}/accept-restore",
        "POST /clusters/{}/synchronous-replication",
        "DELETE /clusters/{}/synchronous-replication",
        "POST /clusters/{}/nodes",
        "PUT /clusters/{}/nodes/{}",
        "DELETE /clusters/{}/nodes/{}",
        "PUT /alerting/channels/{}",
        "DELETE /alerting/channels/{}",
        "POST /alerting/channels/{}/test",
        "PUT /alerting/routes",
        "POST /users",
        "PUT /users/{}",
        "DELETE /users/{}",
        "POST /users/{}/sign-out",
        "POST /keys",
        "POST /keys/{}/rotate",
        "DELETE /keys/{}");
    addRules(
        REST,
        AUDIT_ROLES,
        "GET /users",
        "GET /users/{}",
        "GET /keys",
        "GET /audit",
        "GET /audit/export");
    addSelfServiceRules(
        REST,
        "GET /me",
        "POST /me/password",
        "POST /me/sign-out",
        "GET /me/sessions",
        "DELETE /me/sessions/{}");
  }

  private void addPageRules() {
    addRules(
        PAGE,
        VIEW_ROLES,
        "/",
        "/index.xhtml",
        "/clusters",
        "/clusters/{}",
        "/clusters/{}/replication",
        "/clusters/{}/readiness",
        "/clusters/{}/clients",
        "/clusters/{}/history",
        "/clusters/{}/settings",
        "/regions",
        "/regions/{}",
        "/moves",
        "/moves/{}",
        "/incidents",
        "/incidents/{}",
        "/incidents/{}/report",
        "/readiness",
        "/alerts",
        "/settings/alerts",
        "/inventory",
        "/sd/v1/prometheus",
        "/openapi",
        "/openapi/**",
        "/webjars/**");
    addRules(PAGE, OPERATE_ROLES, "/simulate");
    addRules(
        PAGE,
        CHANGE_ROLES,
        "/errors",
        "/inventory/import",
        "/inventory/new-region",
        "/inventory/regions/{}",
        "/inventory/new-cluster",
        "/inventory/discover",
        "/inventory/clusters/{}",
        "/inventory/clusters/{}/clients",
        "/inventory/clusters/{}/standby",
        "/inventory/clusters/{}/new-node",
        "/inventory/clusters/{}/nodes/{}",
        "/access/new-user",
        "/access/users/{}");
    addRules(PAGE, AUDIT_ROLES, "/access", "/access/keys", "/audit");
    addSelfServiceRules(PAGE, "/account", "/missing.xhtml");
  }

  private void addActionRules() {
    addRules(
        ACTION,
        OPERATE_ROLES,
        "simulatePage.start",
        "nodePage.ask",
        "reportPage.addNote",
        "reportPage.addFollowUp",
        "reportPage.finish");
    addRules(
        ACTION,
        CHANGE_ROLES,
        "regionPage.save",
        "regionPage.delete",
        "inventoryClusterPage.save",
        "inventoryClusterPage.delete",
        "inventoryClusterPage.loseNothing",
        "inventoryClusterPage.waitNoMore",
        "inventoryClusterPage.create",
        "clientsPage.savePooler",
        "clientsPage.removePooler",
        "clientsPage.saveDns",
        "clientsPage.removeDns",
        "clientsPage.saveAddress",
        "standbyPage.add",
        "nodePage.save",
        "nodePage.delete",
        "discoverPage.find",
        "discoverPage.create",
        "importPage.preview",
        "importPage.write",
        "userPage.save",
        "userPage.delete",
        "userPage.signOut",
        "alertsPage.save",
        "alertsPage.test",
        "routesPage.preview",
        "routesPage.add",
        "routesPage.delete",
        "alertsPage.delete",
        "keysPage.create",
        "keysPage.rotate",
        "keysPage.revoke");
    addSelfServiceRules(
        ACTION,
        "signInPage.leave",
        "accountPage.changePassword",
        "accountPage.endSession",
        "accountPage.signOutEverywhere");
  }

  private void addRules(EntryPointType entryPointType, Set<Role> roles, String... names) {
    for (String name : names) {
      rows.add(new AccessRule(entryPointType, name, roles, roleScope(entryPointType, name), false));
    }
  }

  private void addSelfServiceRules(EntryPointType entryPointType, String... names) {
    for (String entryPoint : names) {
      rows.add(new AccessRule(entryPointType, entryPoint, Set.of(), RoleScope.INSTALLATION, true));
    }
  }

  /** A form action applies to the cluster of its page. */
  private static RoleScope roleScope(EntryPointType entryPointType, String name) {
    boolean clusterScoped =
        switch (entryPointType) {
          case REST, PAGE -> name.contains(CLUSTER_TEMPLATE) && !SERVER_ENDPOINTS.contains(name);
          case ACTION -> CLUSTER_PAGE_ACTIONS.contains(name);
          case WEBSOCKET -> false;
        };
    if (clusterScoped) {
      return RoleScope.CLUSTER;
    }
    return entryPointType == WEBSOCKET || FILTERED_ENTRY_POINTS.contains(name)
        ? RoleScope.PART
        : RoleScope.INSTALLATION;
  }

  public static List<AccessRule> all() {
    return List.copyOf(RULES);
  }

  /**
   * @param template its path below {@code /api/v1}, as JAX-RS knows it: {@code /regions/{code}}
   */
  public static Optional<AccessRule> rest(String method, String template) {
    return findRule(REST, method + " " + PATH_PARAMETER_PATTERN.matcher(template).replaceAll("{}"));
  }

  /**
   * @param expression the method expression without delimiters: {@code nodePage.save}
   */
  public static Optional<AccessRule> action(String expression) {
    return findRule(ACTION, expression);
  }

  public static Optional<AccessRule> webSocket(String path) {
    return findRule(WEBSOCKET, path);
  }

  /** Returns the rule for a page path. An exact match takes precedence over a template. */
  public static Optional<AccessRule> page(String path) {
    Optional<AccessRule> exactMatch = findRule(PAGE, path);
    return exactMatch.isPresent()
        ? exactMatch
        : RULES.stream().filter(row -> row.way() == PAGE && matches(row.name(), path)).findFirst();
  }

  /** Returns the cluster name in a page path, or empty if the page is not about one cluster. */
  static Optional<String> clusterName(AccessRule page, String path) {
    if (page.reach() != RoleScope.CLUSTER) {
      return Optional.empty();
    }
    String[] segments = path.split("/", -1);
    int clusterIndex = page.name().startsWith(CLUSTER_TEMPLATE) ? 2 : 3;
    return Optional.of(segments[clusterIndex]);
  }

  private static boolean matches(String template, String path) {
    if (template.endsWith(WILDCARD_SUFFIX)) {
      String pathPrefix = template.substring(0, template.length() - 2);
      return path.startsWith(pathPrefix);
    }
    String[] templateSegments = template.split("/", -1);
    String[] segments = path.split("/", -1);
    if (templateSegments.length != segments.length) {
      return false;
    }
    for (int i = 0; i < templateSegments.length; i++) {
      boolean segmentMatches =
          templateSegments[i].equals("{}")
              ? !segments[i].isEmpty()
              : templateSegments[i].equals(segments[i]);
      if (!segmentMatches) {
        return false;
      }
    }
    return true;
  }

  private static Optional<AccessRule> findRule(EntryPointType entryPointType, String name) {
    return RULES.stream()
        .filter(row -> row.way() == entryPointType && row.name().equals(name))
        .findFirst();
  }
}
