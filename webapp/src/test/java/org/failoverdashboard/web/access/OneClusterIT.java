package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.access.AccessRule.RoleScope;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Who may see one cluster only, {@code orders}, hears nothing of another: {@code catalog}, on which
 * all that can happen has happened. Whatever operation is added to those that answer with a part is
 * asked here too.
 */
@Tag("access")
final class OneClusterIT {
  /** Names of the other cluster, of its nodes, of where they stand, and what was said of it. */
  private static final String[] HIDDEN_TEXTS = {
    "catalog", "eu-west-1", "us-west-2", "Other users must not read this"
  };

  private static final String REASON_JSON = "{\"reason\":\"Other users must not read this\"}";
  private static final Pattern ID = Pattern.compile("\"id\":\"([0-9a-f-]{36})\"");

  private static Visitor admin;
  private static Visitor viewer;
  private static Visitor auditor;
  private static Visitor operator;
  private static Visitor.Listening listening;
  private static Visitor.Listening adminSocket;
  private static String operation;
  private static String incident;

  @BeforeAll
  static void generateEventsOnOtherCluster() throws Exception {
    Staff staff = new Staff(RunningSystem.get().dashboard().program());
    admin = staff.admin();
    viewer = staff.createUser("part.viewer", "viewer:orders");
    auditor = staff.createUser("part.auditor", "auditor:orders");
    operator = staff.createUser("part.operator", "operator:orders");
    listening = viewer.listen();
    adminSocket = admin.listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot", "orders");
    for (String action : List.of("pause", "resume")) {
      assertThat(post("/clusters/catalog/" + action, REASON_JSON)).isBetween(200, 204);
      assertThat(post("/clusters/orders/" + action, "{\"reason\":\"Seen by all\"}"))
          .isBetween(200, 204);
    }
    operation = extractId(admin.rest("POST", "/clusters/catalog/switchover", REASON_JSON).body());
    RunningSystem.get()
        .awaitCondition(
            "the switchover",
            () ->
                admin.rest("GET", "/operations/" + operation, "").body().contains("\"COMPLETED\""));
    RunningSystem.get()
        .awaitCondition(
            "the end of the incident",
            () -> admin.rest("GET", "/incidents?limit=1", "").body().contains("\"RESOLVED\""));
    incident = extractId(admin.rest("GET", "/incidents?limit=1", "").body());
  }

  @Test
  void restResponsesContainOnlyTheGrantedCluster() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : filteredRules(EntryPointType.REST)) {
      String path = row.name().substring("GET ".length());
      var response = visitorFor(row).rest("GET", path, "");

      softly.assertThat(response.statusCode()).as(row.name()).isEqualTo(200);
      softly.assertThat(response.body()).as(row.name()).doesNotContain(HIDDEN_TEXTS);
    }
    softly.assertAll();
    assertThat(viewer.rest("GET", "/clusters", "").body()).contains("orders");
    assertThat(viewer.rest("GET", "/regions", "").body()).contains("eu-central-1");
    assertThat(viewer.rest("GET", "/events", "").body()).contains("Seen by all");
    assertThat(auditor.rest("GET", "/audit", "").body()).contains("Seen by all");
    Visitor twoClusterUser =
        new Staff(RunningSystem.get().dashboard().program())
            .createUser("part.both", "auditor:orders", "viewer:catalog");
    assertThat(twoClusterUser.rest("GET", "/audit", "").body())
        .contains("Seen by all")
        .doesNotContain(HIDDEN_TEXTS);
    assertThat(viewer.rest("GET", "/status?as_of=" + RunningSystem.get().time().now(), "").body())
        .doesNotContain(HIDDEN_TEXTS);
  }

  @Test
  void clustersWithoutGrantAppearNotToExist() throws Exception {
    for (String path :
        List.of(
            "/clusters/catalog",
            "/clusters/catalog/status",
            "/clusters/catalog/explain",
            "/regions/eu-west-1",
            "/regions/eu-west-1/explain",
            "/incidents/" + incident,
            "/incidents/" + incident + "/report",
            "/operations/" + operation,
            "/events?stream=cluster:catalog",
            "/events?stream=view:catalog",
            "/events?stream=region:eu-west-1")) {
      var hiddenResponse = viewer.rest("GET", path, "");
      var missingResponse =
          viewer.rest(
              "GET", path.replace("catalog", "no-such").replace("eu-west-1", "no-such"), "");

      assertThat(admin.rest("GET", path, "").statusCode()).as(path).isEqualTo(200);
      assertThat(hiddenResponse.statusCode()).as(path).isEqualTo(404);
      assertThat(
              hiddenResponse.body().replace("catalog", "no-such").replace("eu-west-1", "no-such"))
          .isEqualTo(missingResponse.body());
    }
    String requestJson = "{\"reason\":\"Seen by all\",\"dry_run\":true,\"target\":\"%s\"}";
    String switchoverPath = "/clusters/orders/switchover";
    assertThat(operator.rest("POST", switchoverPath, requestJson.formatted("catalog")).body())
        .contains("is not a node of orders")
        .isEqualTo(operator.rest("POST", switchoverPath, requestJson.formatted("no-such")).body());
    assertThat(viewer.rest("GET", "/events?stream=access", "").body())
        .isEqualTo(
            viewer.rest("GET", "/events?stream=no-such", "").body().replace("no-such", "access"));
    for (String unknownStream : List.of("cluster:no-such", "%00")) {
      assertThat(admin.rest("GET", "/events?stream=" + unknownStream, "").statusCode())
          .isEqualTo(404);
    }
  }

  @Test
  void pagesHideClustersWithoutGrant() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : filteredRules(EntryPointType.PAGE)) {
      var response = visitorFor(row).page(row.name().replace("/**", "/openapi.json"));
      softly.assertThat(response.statusCode()).as(row.name()).isNotEqualTo(403);
      boolean apiDocs = row.name().contains("openapi") || row.name().contains("webjars");
      if (!apiDocs) {
        softly.assertThat(response.body()).as(row.name()).doesNotContain(HIDDEN_TEXTS);
      }
    }
    softly.assertAll();
    assertThat(viewer.page("/clusters/orders").statusCode()).isEqualTo(200);
    for (String path :
        List.of("/clusters/catalog", "/regions/eu-west-1", "/incidents/" + incident)) {
      assertThat(viewer.page(path).statusCode()).as(path).isEqualTo(404);
    }
  }

  @Test
  void webSocketPushesNoDataOfClustersWithoutGrant() throws Exception {
    RunningSystem.get()
        .awaitCondition(
            "the same event at both",
            () ->
                listening.all().indexOf("Seen by all") > 0
                    && adminSocket.all().indexOf("\"RESOLVED\"") > 0);

    assertThat(adminSocket.all().toString()).contains(HIDDEN_TEXTS);
    assertThat(listening.all().toString()).doesNotContain(HIDDEN_TEXTS);
  }

  @Test
  void newGrantsApplyToOpenWebSocket() throws Exception {
    Staff staff = new Staff(RunningSystem.get().dashboard().program());
    Visitor user = staff.createUser("part.grows", "viewer:orders");
    Visitor.Listening before = user.listen();
    assertThat(before.first().get(20, TimeUnit.SECONDS)).doesNotContain("catalog");

    admin.rest("PUT", "/users/part.grows", "{\"grants\":[\"viewer:orders\",\"viewer:catalog\"]}");

    assertThat(before.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(user.listen().first().get(20, TimeUnit.SECONDS)).contains("catalog", "orders");
  }

  private static Visitor visitorFor(AccessRule row) {
    if (row.may().contains(Role.VIEWER)) {
      return viewer;
    }
    return row.may().contains(Role.AUDITOR) ? auditor : operator;
  }

  private static List<AccessRule> filteredRules(EntryPointType entryPointType) {
    return PermissionTable.all().stream()
        .filter(row ->
            row.way() == entryPointType
                && row.reach() == RoleScope.PART
                && !row.name().contains("{}"))
        .toList();
  }

  private static int post(String path, String body) throws Exception {
    return admin.rest("POST", path, body).statusCode();
  }

  private static String extractId(String body) {
    Matcher matcher = ID.matcher(body);
    assertThat(matcher.find()).as(body).isTrue();
    return matcher.group(1);
  }
}
