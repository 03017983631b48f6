package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks every cell of the permission table against a running server. */
final class EveryCellIT {
  private static final int UNAUTHENTICATED = 401;
  private static final int FORBIDDEN = 403;
  private static final String SIGN_IN = "signInPage.enter";
  private static final String FORGED = "cell.forged";

  private static final Map<Role, Visitor> people = new EnumMap<>(Role.class);
  private static Staff staff;
  private static Visitor nobody;
  private static Visitor powerless;

  @BeforeAll
  static void everyRole() throws Exception {
    DashboardServer dashboardServer = RunningSystem.get().program().program();
    staff = new Staff(dashboardServer);
    nobody = Visitor.nobody(dashboardServer.uri());
    for (Role role : Role.values()) {
      people.put(role, staff.employ("cell." + role.word(), role.word()));
    }
    powerless = staff.employ("cell.none");
  }

  @Test
  void restAllowsExactlyTheListedRoles() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : rows(EntryPointType.REST)) {
      softly.assertThat(rest(nobody, row)).as(row.name()).isEqualTo(UNAUTHENTICATED);
      softly
          .assertThat(rest(powerless, row) == FORBIDDEN)
          .as(row.name() + " without a role")
          .isEqualTo(!row.self());
      for (Role role : Role.values()) {
        boolean may = row.self() || row.may().contains(role);
        softly
            .assertThat(rest(person(role), row))
            .as(row.name() + " by " + role)
            .matches(status -> status != UNAUTHENTICATED && may == (status != FORBIDDEN));
      }
    }
    softly.assertAll();
  }

  @Test
  void pagesAllowExactlyTheListedRoles() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : rows(EntryPointType.PAGE)) {
      String path = row.name().replace("/**", "/openapi.json").replace("{}", "new");
      softly.assertThat(nobody.page(path).statusCode()).as(path).isIn(302, UNAUTHENTICATED);
      softly
          .assertThat(powerless.page(path).statusCode() == FORBIDDEN)
          .as(path + " without a role")
          .isEqualTo(!row.self());
      for (Role role : Role.values()) {
        boolean may = row.self() || row.may().contains(role);
        softly
            .assertThat(person(role).page(path).statusCode())
            .as(path + " by " + role)
            .matches(status -> status != UNAUTHENTICATED && may == (status != FORBIDDEN));
      }
    }
    softly.assertAll();
  }

  /**
   * Each form as somebody sends it who has the page from an administrator, where it does not show
   * them the button. An action without a row is a failure here, whoever sends it.
   */
  @Test
  void formsRejectUnlistedRoles() throws Exception {
    Map<String, String> addresses = addresses();
    SoftAssertions softly = new SoftAssertions();
    for (FormButton button : FormButton.all()) {
      if (button.action().equals(SIGN_IN)) {
        continue;
      }
      String page =
          person(Role.ADMIN).page(Objects.requireNonNull(addresses.get(button.file()))).body();
      softly.assertThat(button.standsOn(page)).as("an administrator sees " + button).isTrue();
      FacesForm form = button.pressed(page).with("form:name", FORGED).with("form:grants", "admin");
      softly.assertThat(nobody.send(form).statusCode()).as(button + " by nobody").isEqualTo(302);
      for (Visitor other : others(button)) {
        HttpResponse<String> answer = other.send(form);
        boolean refused = answer.statusCode() == FORBIDDEN || !button.standsOn(answer.body());
        softly.assertThat(refused).as(button + " by " + other.name()).isTrue();
      }
    }
    softly.assertAll();
    for (String all : List.of("/inventory", "/people", "/keys")) {
      assertThat(staff.admin().rest("GET", all, "").body()).doesNotContain(FORGED);
    }
  }

  /** Who may not press it. */
  private static List<Visitor> others(FormButton button) {
    AccessRule row =
        PermissionTable.action(button.action())
            .orElseThrow(() -> new AssertionError("The table has no row for " + button));
    return Stream.concat(
            Stream.of(powerless),
            Stream.of(Role.values())
                .filter(role -> !row.may().contains(role))
                .map(EveryCellIT::person))
        .filter(_ -> !row.self())
        .toList();
  }

  /** Where each page with a form is found, about something that exists. */
  private static Map<String, String> addresses() throws Exception {
    String report = reportWithFollowUp();
    String cluster = "/inventory/clusters/catalog";
    return Map.ofEntries(
        Map.entry("account.xhtml", "/account"),
        Map.entry("access-keys.xhtml", "/access/keys"),
        Map.entry("access-person.xhtml", "/access/people/cell.viewer"),
        Map.entry("alert-settings.xhtml", "/settings/alerts"),
        Map.entry("WEB-INF/pooler-form.xhtml", cluster + "/clients?edit=pooler"),
        Map.entry("WEB-INF/dns-form.xhtml", cluster + "/clients?edit=dns"),
        Map.entry("inventory-standby.xhtml", cluster + "/standby"),
        Map.entry("inventory-cluster.xhtml", cluster),
        Map.entry("inventory-discover.xhtml", "/inventory/clusters/discover"),
        Map.entry("inventory-import.xhtml", "/inventory/import"),
        Map.entry("inventory-new-cluster.xhtml", "/inventory/clusters/new"),
        Map.entry("inventory-node.xhtml", cluster + "/nodes/catalog-us-west-2"),
        Map.entry("inventory-region.xhtml", "/inventory/regions/us-west-2"),
        Map.entry("simulate.xhtml", "/simulate"),
        Map.entry("WEB-INF/frame.xhtml", "/account"),
        Map.entry("WEB-INF/report/people.xhtml", report));
  }

  /** Only where there is one it can be said to be done. */
  private static String reportWithFollowUp() throws Exception {
    String incident = "/incidents/" + RunningSystem.get().anIncident();
    staff.admin().rest("POST", incident + "/follow-ups", "{\"what\":\"Look again\"}");
    return RunningSystem.get()
        .await(
            "the follow-up",
            () ->
                Optional.of(incident + "/report")
                    .filter(page -> read(page).contains("name=\"form:done\"")));
  }

  private static String read(String page) {
    try {
      return staff.admin().page(page).body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theWebSocketAllowsExactlyTheListedRoles() throws Exception {
    for (Role role : Role.values()) {
      assertThat(person(role).listen().first().get(20, TimeUnit.SECONDS)).contains("snapshot");
    }
    assertThatThrownBy(powerless::listen).hasMessageContaining("WebSocketHandshakeException");
    assertThatThrownBy(nobody::listen).hasMessageContaining("WebSocketHandshakeException");
  }

  @Test
  void aClusterRoleAppliesOnlyToThatCluster() throws Exception {
    Visitor operator = staff.employ("cell.orders", "operator:orders");

    assertThat(status(operator, "POST", "/clusters/orders/pause")).isEqualTo(400);
    assertThat(status(operator, "POST", "/clusters/catalog/pause")).isEqualTo(404);
    assertThat(status(operator, "GET", "/clusters/orders/status")).isEqualTo(200);
    assertThat(status(operator, "GET", "/clusters/catalog/status")).isEqualTo(404);
    assertThat(status(operator, "GET", "/storm-brake")).isEqualTo(FORBIDDEN);
    assertThat(status(operator, "PUT", "/clusters/orders/policy")).isEqualTo(FORBIDDEN);
    assertThat(status(operator, "POST", "/clusters/orders%2Fx/pause")).isNotEqualTo(200);
    // Whoever declares a server says where secrets are sent.
    Visitor admin = staff.employ("cell.orders.admin", "admin:orders");
    assertThat(status(admin, "PUT", "/clusters/orders/policy")).isNotEqualTo(FORBIDDEN);
    assertThat(status(admin, "POST", "/clusters/orders/nodes")).isEqualTo(FORBIDDEN);
  }

  @Test
  void aTemporaryPasswordMustBeChangedFirst() throws Exception {
    Visitor fresh = staff.hire("cell.fresh", "admin");

    assertThat(fresh.rest("GET", "/status", "").body()).contains("password-must-be-changed");
    assertThat(fresh.page("/").headers().firstValue("Location"))
        .get()
        .asString()
        .endsWith("/account");
    assertThat(fresh.rest("GET", "/me", "").body()).contains("\"must_change_password\":true");
    assertThat(status(staff.employ("cell.fresh", "admin"), "GET", "/status")).isEqualTo(200);
  }

  @Test
  void aUserWhoLosesPermissionsIsDisconnectedWithinFiveSeconds() throws Exception {
    Visitor viewer = staff.employ("cell.leaves", "viewer");
    Visitor.Listening listening = viewer.listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");

    staff.admin().rest("PUT", "/people/cell.leaves", "{\"disabled\":true}");

    assertThat(listening.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(status(viewer, "GET", "/status")).isEqualTo(UNAUTHENTICATED);
  }

  @Test
  void denialsAreAudited() throws Exception {
    status(person(Role.VIEWER), "POST", "/clusters/orders/drill");

    String events =
        RunningSystem.get()
            .await(
                "the event",
                () -> {
                  String found = staff.events(100);
                  return found.contains("drill") ? Optional.of(found) : Optional.empty();
                });

    assertThat(events).contains("cell.viewer may not POST /clusters/{name}/drill");
  }

  @Test
  void theConfiguredAdministratorCannotBeDeleted() throws Exception {
    assertThat(staff.admin().rest("DELETE", "/people/admin", "").body())
        .contains("is defined in the configuration");
  }

  private static Visitor person(Role role) {
    return Objects.requireNonNull(people.get(role));
  }

  private static int rest(Visitor who, AccessRule row) throws Exception {
    String[] parts = row.name().split(" ", -1);
    String path = parts[1].replace("{}", "no-such");
    return who.rest(parts[0], path, "{}").statusCode();
  }

  private static int status(Visitor who, String method, String path) throws Exception {
    return who.rest(method, path, "{}").statusCode();
  }

  private static Iterable<AccessRule> rows(EntryPointType entryPointType) {
    return PermissionTable.all().stream().filter(row -> row.way() == entryPointType).toList();
  }
}
