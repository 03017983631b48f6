package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.system.AdminRestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a permission ends with its cluster, or when an administrator removes it. */
@Tag("forms")
final class PermissionsEndIT extends BrowserTestBase {
  private final Accounts accounts = new Accounts();
  private final SpareCluster spare;

  PermissionsEndIT() throws Exception {
    spare = new SpareCluster();
  }

  @Override
  void tidyUp() {
    accounts.deleteAll();
    spare.prune();
  }

  @ParameterizedTest(name = "by import: {0}")
  @ValueSource(booleans = {false, true})
  void recreatedClusterInheritsNoPermissions(boolean byImport) throws Exception {
    String name = byImport ? "ends-pruned" : "ends-deleted";
    // These are granted before the cluster exists, which the API allows.
    Visitor user =
        accounts.createUser(name, "operator:spare", "viewer:catalog", "viewer:spare-later");
    Visitor key = accounts.createKey(name + "-key", "admin:spare", "viewer:catalog");
    Visitor onlyKey = accounts.createKey(name + "-only", "operator:spare");
    spare.create();
    Accounts.signIn(dashboardBrowser, name);
    assertThat(clusterRow("spare")).isVisible();
    assertThat(status(onlyKey, "/clusters/spare")).isEqualTo(200);

    if (byImport) {
      spare.prune();
    } else {
      spare.delete();
    }
    spare.create();

    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(status(user, "/clusters/spare")).as("user").isEqualTo(404);
    softly.assertThat(status(key, "/clusters/spare")).as("key").isEqualTo(404);
    softly.assertThat(status(key, "/clusters/catalog")).as("key, other cluster").isEqualTo(200);
    softly.assertThat(status(onlyKey, "/clusters/spare")).as("emptied key").isEqualTo(403);
    softly.assertThat(grantsOf(name)).containsExactly("viewer:catalog", "viewer:spare-later");
    try (DashboardBrowser admin = new DashboardBrowser(system, BrowserProfile.LIGHT)) {
      admin.signIn("/access?could=see&on=spare").awaitLive();
      softly
          .assertThat(admin.find("#could tbody th").allTextContents())
          .as("access review")
          .contains("admin")
          .doesNotContain(name, key.name(), onlyKey.name());
      softly
          .assertThat(String.join("\n", admin.find("#could .notice").allTextContents()))
          .contains(onlyKey.name(), "spare-later");
      admin.screenshot("access-after-deletion");
      admin.open("/audit?object=spare&text=" + name).awaitLive();
      softly.assertThat(admin.find("#audit tbody tr").count()).as("audit events").isEqualTo(3);
      admin.screenshot("audit-after-deletion");
    }
    softly.assertAll();

    // The page has stayed open. It must still receive the other cluster, and only that one.
    postAction("catalog", "pause");
    try {
      assertThat(clusterRow("catalog")).containsText("Paused");
    } finally {
      postAction("catalog", "resume");
    }
    assertThat(clusterRow("spare")).hasCount(0);
    assertThat(page.navigate("/clusters/spare").status()).isEqualTo(404);
  }

  @Test
  void emptyListRemovesAllPermissionsUnlessVersionIsStale() throws Exception {
    AdminRestClient admin = new AdminRestClient(system.dashboard().program());
    String path = "/users/ends-emptied";
    accounts.createUser("ends-emptied", "viewer");
    String version = admin.get(path).header("ETag");
    Accounts.signIn(dashboardBrowser, "ends-emptied");

    AdminRestClient.Answer emptied = admin.put(path, version, "{\"grants\": []}");

    assertThat(emptied.status()).isEqualTo(200);
    assertThat(admin.put(path, version, "{\"grants\": [\"admin\"]}").status()).isEqualTo(412);
    assertThat(admin.delete(path, version).status()).isEqualTo(412);
    assertThat(grantsOf("ends-emptied")).isEmpty();
    assertThat(admin.delete(path, emptied.header("ETag") + ", " + version).status()).isEqualTo(204);
  }

  private Locator clusterRow(String name) {
    return page.locator("tr[data-cluster='" + name + "']");
  }

  private List<String> grantsOf(String user) {
    return client
        .get("/api/v1/users/" + user)
        .path("grants")
        .valueStream()
        .map(grant -> grant.asText())
        .toList();
  }

  private static int status(Visitor visitor, String path) throws Exception {
    return visitor.rest("GET", path, "").statusCode();
  }
}
