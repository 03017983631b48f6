package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.http.HttpResponse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.system.RunningSystem;
import org.failoverdashboard.web.system.WebhookInbox;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks every cell of the permission table against a running server. */
@Tag("core")
final class EveryCellIT {
  private static final int UNAUTHENTICATED = 401;
  private static final int FORBIDDEN = 403;
  private static final String SIGN_IN_ACTION = "signInPage.enter";
  private static final String FORGED_NAME = "cell.forged";

  private static final Map<Role, Visitor> usersByRole = new EnumMap<>(Role.class);
  private static Staff staff;
  private static Visitor anonymous;
  private static Visitor userWithoutRoles;

  @BeforeAll
  static void createUserPerRole() throws Exception {
    DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
    staff = new Staff(dashboardServer);
    anonymous = Visitor.anonymous(dashboardServer.uri());
    for (Role role : Role.values()) {
      usersByRole.put(role, staff.createUser("cell." + role.word(), role.word()));
    }
    userWithoutRoles = staff.createUser("cell.none");
  }

  @Test
  void restAllowsExactlyTheListedRoles() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : rulesFor(EntryPointType.REST)) {
      softly.assertThat(restStatus(anonymous, row)).as(row.name()).isEqualTo(UNAUTHENTICATED);
      softly
          .assertThat(restStatus(userWithoutRoles, row) == FORBIDDEN)
          .as(row.name() + " without a role")
          .isEqualTo(!row.self());
      for (Role role : Role.values()) {
        boolean allowed = row.self() || row.may().contains(role);
        softly
            .assertThat(restStatus(userWithRole(role), row))
            .as(row.name() + " by " + role)
            .matches(status -> status != UNAUTHENTICATED && allowed == (status != FORBIDDEN));
      }
    }
    softly.assertAll();
  }

  @Test
  void pagesAllowExactlyTheListedRoles() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : rulesFor(EntryPointType.PAGE)) {
      String path = row.name().replace("/**", "/openapi.json").replace("{}", "new");
      softly.assertThat(anonymous.page(path).statusCode()).as(path).isIn(302, UNAUTHENTICATED);
      softly
          .assertThat(userWithoutRoles.page(path).statusCode() == FORBIDDEN)
          .as(path + " without a role")
          .isEqualTo(!row.self());
      for (Role role : Role.values()) {
        boolean allowed = row.self() || row.may().contains(role);
        softly
            .assertThat(userWithRole(role).page(path).statusCode())
            .as(path + " by " + role)
            .matches(status -> status != UNAUTHENTICATED && allowed == (status != FORBIDDEN));
      }
    }
    softly.assertAll();
  }

  /**
   * Submits each form from a copy of an administrator's page, as roles that are not shown the
   * button. An action without a row in the permission table fails the test for every role.
   */
  @Test
  void formsRejectRolesWithoutPermission() throws Exception {
    // Some forms appear only while a key or a channel exists.
    DashboardClient client = RunningSystem.get().dashboard().client();
    String channel = "/api/v1/alerting/channels/cell";
    String key =
        client
            .send("POST", "/api/v1/keys", "{\"name\":\"cell\",\"grants\":[\"viewer\"]}")
            .body()
            .at("/key/id")
            .asText();
    try (WebhookInbox inbox = WebhookInbox.open()) {
      client.send("PUT", channel, "{\"address\":\"%s\"}".formatted(inbox.address()));
      submitEveryFormWithoutPermission();
    } finally {
      client.send("DELETE", channel, "");
      client.send("DELETE", "/api/v1/keys/" + key, "");
    }
  }

  private static void submitEveryFormWithoutPermission() throws Exception {
    Map<String, String> addresses = formPagePaths();
    SoftAssertions softly = new SoftAssertions();
    for (FormButton button : FormButton.findAll()) {
      if (button.action().equals(SIGN_IN_ACTION)) {
        continue;
      }
      String page =
          userWithRole(Role.ADMIN)
              .page(Objects.requireNonNull(addresses.get(button.file())))
              .body();
      softly.assertThat(button.isOnPage(page)).as("an administrator sees " + button).isTrue();
      FacesForm form =
          button.press(page).withField("form:name", FORGED_NAME).withField("form:grants", "admin");
      softly
          .assertThat(anonymous.send(form).statusCode())
          .as(button + " without authentication")
          .isEqualTo(302);
      for (Visitor other : unauthorizedUsers(button)) {
        HttpResponse<String> response = other.send(form);
        boolean refused = response.statusCode() == FORBIDDEN || !button.isOnPage(response.body());
        softly.assertThat(refused).as(button + " by " + other.name()).isTrue();
      }
    }
    softly.assertAll();
    for (String listPath : List.of("/inventory", "/users", "/keys")) {
      assertThat(staff.admin().rest("GET", listPath, "").body()).doesNotContain(FORGED_NAME);
    }
  }

  /** Who may not press it. */
  private static List<Visitor> unauthorizedUsers(FormButton button) {
    AccessRule row =
        PermissionTable.action(button.action())
            .orElseThrow(() -> new AssertionError("The table has no row for " + button));
    return Stream.concat(
            Stream.of(userWithoutRoles),
            Stream.of(Role.values())
                .filter(role -> !row.may().contains(role))
                .map(EveryCellIT::userWithRole))
        .filter(_ -> !row.self())
        .toList();
  }

  /** Where each page with a form is found, about something that exists. */
  private static Map<String, String> formPagePaths() throws Exception {
    String report = createReportWithFollowUp();

    String cluster = "/inventory/clusters/catalog";
    return Map.ofEntries(
        Map.entry("account.xhtml", "/account"),
        Map.entry("access-keys.xhtml", "/access/keys"),
        Map.entry("access-user.xhtml", "/access/users/cell.viewer"),
        Map.entry("alert-settings.xhtml", "/settings/alerts"),
        Map.entry("WEB-INF/pooler-form.xhtml", cluster + "/clients?edit=pooler"),
        Map.entry("WEB-INF/dns-form.xhtml", cluster + "/clients?edit=dns"),
        Map.entry("WEB-INF/address-form.xhtml", cluster + "/clients?edit=address"),
        Map.entry("inventory-standby.xhtml", cluster + "/standby"),
        Map.entry("inventory-cluster.xhtml", cluster),
        Map.entry("inventory-discover.xhtml", "/inventory/discover"),
        Map.entry("inventory-import.xhtml", "/inventory/import"),
        Map.entry("inventory-new-cluster.xhtml", "/inventory/new-cluster"),
        Map.entry("inventory-node.xhtml", cluster + "/nodes/catalog-us-west-2"),
        Map.entry("inventory-region.xhtml", "/inventory/regions/us-west-2"),
        Map.entry("simulate.xhtml", "/simulate"),
        Map.entry("WEB-INF/frame.xhtml", "/account"),
        Map.entry("WEB-INF/report/people.xhtml", report));
  }

  /** Only where there is one it can be said to be done. */
  private static String createReportWithFollowUp() throws Exception {
    String incident = "/incidents/" + RunningSystem.get().ensureIncident();
    staff.admin().rest("POST", incident + "/follow-ups", "{\"what\":\"Look again\"}");
    String report = incident + "/report";
    Eventually.holds(
        "the follow-up",
        () -> staff.admin().page(report).body().contains("name=\"completion:done\""));
    return report;
  }

  @Test
  void theWebSocketAllowsExactlyTheListedRoles() throws Exception {
    for (Role role : Role.values()) {
      assertThat(userWithRole(role).listen().first().get(20, TimeUnit.SECONDS))
          .contains("snapshot");
    }
    assertThatThrownBy(userWithoutRoles::listen)
        .hasMessageContaining("WebSocketHandshakeException");
    assertThatThrownBy(anonymous::listen).hasMessageContaining("WebSocketHandshakeException");
  }

  @Test
  void aClusterRoleAppliesOnlyToThatCluster() throws Exception {
    Visitor operator = staff.createUser("cell.orders", "operator:orders");

    assertThat(status(operator, "POST", "/clusters/orders/pause")).isEqualTo(400);
    assertThat(status(operator, "POST", "/clusters/catalog/pause")).isEqualTo(404);
    assertThat(status(operator, "GET", "/clusters/orders/status")).isEqualTo(200);
    assertThat(status(operator, "GET", "/clusters/catalog/status")).isEqualTo(404);
    assertThat(status(operator, "GET", "/circuit-breaker")).isEqualTo(FORBIDDEN);
    assertThat(status(operator, "PUT", "/clusters/orders/policy")).isEqualTo(FORBIDDEN);
    assertThat(status(operator, "POST", "/clusters/orders%2Fx/pause")).isNotEqualTo(200);
    // A user who adds a node controls where secrets are sent.
    Visitor admin = staff.createUser("cell.orders.admin", "admin:orders");
    assertThat(status(admin, "PUT", "/clusters/orders/policy")).isNotEqualTo(FORBIDDEN);
    assertThat(status(admin, "POST", "/clusters/orders/nodes")).isEqualTo(FORBIDDEN);
  }

  @Test
  void temporaryPasswordMustBeChangedBeforeAnyOtherAccess() throws Exception {
    Visitor newUser = staff.createWithTemporaryPassword("cell.fresh", "admin");

    assertThat(newUser.rest("GET", "/status", "").body()).contains("password-must-be-changed");
    assertThat(newUser.page("/").headers().firstValue("Location"))
        .get()
        .asString()
        .endsWith("/account");
    assertThat(newUser.rest("GET", "/me", "").body()).contains("\"must_change_password\":true");
    assertThat(status(staff.createUser("cell.fresh", "admin"), "GET", "/status")).isEqualTo(200);
  }

  @Test
  void aUserWhoLosesPermissionsIsDisconnectedWithinFiveSeconds() throws Exception {
    Visitor viewer = staff.createUser("cell.leaves", "viewer");
    Visitor.Listening listening = viewer.listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");

    staff.admin().rest("PUT", "/users/cell.leaves", "{\"disabled\":true}");

    assertThat(listening.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(status(viewer, "GET", "/status")).isEqualTo(UNAUTHENTICATED);
  }

  @Test
  void deniedRequestsAreAudited() throws Exception {
    status(userWithRole(Role.VIEWER), "POST", "/clusters/orders/drill");

    Eventually.holds("the event", () -> staff.events(100).contains("drill"));
    assertThat(staff.events(100)).contains("cell.viewer may not POST /clusters/{name}/drill");
  }

  @Test
  void theConfiguredAdministratorCannotBeDeleted() throws Exception {
    assertThat(staff.admin().rest("DELETE", "/users/admin", "").body())
        .contains("is defined in the configuration");
  }

  private static Visitor userWithRole(Role role) {
    return Objects.requireNonNull(usersByRole.get(role));
  }

  private static int restStatus(Visitor visitor, AccessRule row) throws Exception {
    String[] parts = row.name().split(" ", -1);
    String path = parts[1].replace("{}", "no-such");
    return visitor.rest(parts[0], path, "{}").statusCode();
  }

  private static int status(Visitor visitor, String method, String path) throws Exception {
    return visitor.rest(method, path, "{}").statusCode();
  }

  private static Iterable<AccessRule> rulesFor(EntryPointType entryPointType) {
    return PermissionTable.all().stream().filter(row -> row.way() == entryPointType).toList();
  }
}
