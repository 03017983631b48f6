package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.web.system.Rest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests editing the inventory in the browser. */
@Tag("slow")
final class InventoryPagesIT extends OneReader {
  private static final String FOUND = "/clusters/found";

  /** Else a test that ended early would leave two clusters that fail the same servers over. */
  @Override
  void tidyUp() throws IOException, InterruptedException {
    Rest admin = new Rest(system.program().program());
    Rest.Answer left = admin.get(FOUND);
    if (left.status() == 200) {
      admin.delete(FOUND, left.header("ETag"));
    }
  }

  @Test
  void createsEditsAndDeletesRegion() {
    reader.signIn("/inventory/regions/new");
    reader.fill("code", "il-central-1");
    reader.fill("name", "Tel Aviv");
    reader.fill("latitude", "32.08");
    reader.fill("longitude", "34.78");
    reader.press("save");
    page.waitForURL("**/inventory");
    page.getByText("il-central-1").first().click();

    reader.fill("name", "Israel");
    reader.press("save");
    page.waitForURL("**/inventory");
    assertThat(page.getByText("Israel")).isVisible();

    reader.open("/inventory/regions/il-central-1");
    reader.fill("confirm", "something else");
    reader.press("delete");
    assertThat(reader.message("confirm")).containsText("il-central-1");
    reader.fill("confirm", "il-central-1");
    reader.press("delete");
    page.waitForURL("**/inventory");
    assertThat(page.getByText("il-central-1")).hasCount(0);
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void allInvalidFieldsShowErrorsAndUrlIsKept() {
    reader.signIn("/inventory/regions/new");
    reader.fill("code", "eu-central-1");
    reader.fill("name", "Twice");
    reader.fill("latitude", "north");
    reader.fill("longitude", "east");
    reader.press("save");
    assertThat(reader.message("latitude")).containsText("must be a number");
    assertThat(reader.message("longitude")).containsText("must be a number");

    reader.fill("latitude", "91");
    reader.fill("longitude", "8");
    reader.press("save");
    assertThat(reader.message("code")).containsText("already");
    assertThat(reader.message("latitude")).containsText("90");
    assertThat(page.url()).endsWith("/inventory/regions/new");
    assertThat(reader.field("name")).hasValue("Twice");
    reader.screenshot("inventory-region-wrong");
  }

  @Test
  void outOfRangePolicyValueShowsFieldError() {
    reader.signIn("/inventory/clusters/catalog");
    reader.fill("probe_interval_ms", "-1");
    reader.press("save");

    assertThat(reader.message("probe_interval_ms")).isVisible();
    reader.open("/inventory/clusters/catalog");
    assertThat(reader.field("probe_interval_ms")).hasValue("250");
  }

  @Test
  void openClusterPageShowsPolicyChanges() {
    reader.signIn("/inventory/clusters/catalog");
    String before = reader.field("cool_down_ms").inputValue();
    Page open = page.context().newPage();
    open.navigate("/clusters/catalog");
    Locator coolDown = open.locator("#policy [data-key=cool_down_ms]");
    assertThat(coolDown).isVisible();

    reader.fill("cool_down_ms", "61000");
    reader.press("save");
    assertThat(coolDown).containsText("1 min 1 s");

    reader.fill("cool_down_ms", before);
    reader.press("save");
    assertThat(coolDown).not().containsText("1 min 1 s");
  }

  @Test
  void pauseButtonDoesNotResumeAfterConcurrentPause() {
    reader.signIn("/inventory/clusters/catalog");
    assertThat(reader.field("pause")).hasText("Pause automatic actions");
    hold("pause");
    try {
      reader.fill("reason", "a new switch");
      reader.press("pause");

      assertThat(reader.field("pause")).hasText("Resume automatic actions");
    } finally {
      hold("resume");
    }
  }

  private void hold(String what) {
    String path = "/api/v1/clusters/catalog/" + what;
    var answer = system.program().client().send("POST", path, "{\"reason\": \"a new disk\"}");
    assertThat(answer.status()).isEqualTo(200);
  }

  @Test
  void nodePageChecksPrivileges() {
    reader.signIn("/inventory/clusters/orders/nodes/orders-us-east-1");
    reader.press("ask");

    assertThat(page.getByRole(AriaRole.ROWHEADER).getByText("promote")).isVisible();
    assertThat(page.url()).endsWith("/nodes/orders-us-east-1");
    assertThat(reader.violations()).isEmpty();
  }

  @Test
  void unreachableNodeIsRejected() {
    reader.signIn("/inventory/clusters/catalog/nodes/new");
    reader.fill("name", "catalog-nowhere");
    page.locator("[id='form:region']").selectOption("us-west-2");
    reader.fill("host", "no-such-host.invalid");
    reader.fill("user", "failover");
    reader.fill("password", "x");
    reader.press("save");

    assertThat(reader.message("host")).isVisible();
    reader.open("/inventory/clusters/catalog");
    assertThat(page.getByText("catalog-nowhere")).hasCount(0);
  }

  @Test
  void importPreviewsChangesBeforeApplyingThem() {
    reader.signIn("/inventory/import");
    reader.fill(
        "document",
        "regions:\n  - {code: eu-west-1, name: Connemara, latitude: 53.3, longitude: -9.8}\n");
    reader.press("preview");
    assertThat(page.getByText("Pending changes")).isVisible();
    assertThat(page.locator("main")).containsText("region eu-west-1");
    reader.open("/inventory");
    assertThat(page.getByText("Connemara")).hasCount(0);

    reader.open("/inventory/import");
    String place = "regions:\n  - {code: qa-1, name: Doha, latitude: 25.3, longitude: 51.5}\n";
    reader.fill("document", place);
    reader.press("write");
    assertThat(page.getByText("Applied changes")).isVisible();
    assertThat(page.locator("main table")).containsText("region qa-1");
    reader.open("/inventory/regions/qa-1");
    reader.fill("confirm", "qa-1");
    reader.press("delete");
    page.waitForURL("**/inventory");

    reader.open("/inventory/import");
    reader.fill("document", "Grappe;Serveur\nbilling;db1\n");
    reader.press("write");
    assertThat(page.locator("main")).containsText("needs the columns cluster and host");

    reader.open("/inventory/import");
    reader.fill(
        "document", "cluster;host;region;role;user;password\nbilling;db1;nowhere;primary;u;p\n");
    reader.press("preview");
    assertThat(page.locator("main")).containsText("(line 2) there is no region nowhere");

    reader.open("/inventory/import");
    reader.fill("document", "regions:\n  - {code: [\n");
    reader.press("write");
    assertThat(page.locator("main")).containsText("check the syntax");
  }

  @Test
  void discoversEditsExportsAndDeletesCluster() throws IOException {
    LabNode primary = system.catalog().primary().orElseThrow();
    LabNode standby =
        system.catalog().nodes().stream().filter(node -> node != primary).findFirst().orElseThrow();
    Credentials observer = system.catalog().observer();
    reader.signIn("/inventory");
    page.getByText("Add a cluster").click();
    reader.fill("host", "127.0.0.1");
    reader.fill("port", String.valueOf(primary.server().port()));
    reader.fill("user", observer.user());
    reader.fill("password", "not the password");
    reader.field("region").selectOption("eu-west-1");
    reader.press("find");
    assertThat(page.locator("main .ui-message-error, main .ui-messages-error").first())
        .containsText("password");

    reader.fill("name", "found");
    reader.fill("addresses", standby.name() + " = 127.0.0.1:1");
    reader.fill("password", observer.password());
    reader.press("create");
    assertThat(page.locator("main")).containsText("Some nodes were not found:");
    assertThat(reader.message("incomplete"))
        .containsText("Fix the problems above, or select this option");

    reader.fill("addresses", standby.name() + " = 127.0.0.1:" + standby.server().port());
    reader.fill("password", observer.password());
    reader.fill("name", "catalog");
    reader.press("find");
    assertThat(page.locator("main .found")).containsText("there is a cluster catalog");
    reader.fill("name", "found");
    reader.press("find");
    assertThat(page.locator("main h2:text-is('Found: found')")).isVisible();
    assertThat(page.locator("main .found")).not().containsText("Creating the cluster would fail");
    assertThat(page.locator("main table")).containsText(standby.name());
    reader.press("create");
    page.waitForURL("**/inventory" + FOUND);
    assertThat(reader.field("automatic_failover")).not().isChecked();
    assertThat(page.locator("#readiness [data-check=automatic-failover-off]")).isVisible();

    reader.fill("cool_down_ms", "61000");
    reader.press("save");
    assertThat(reader.field("cool_down_ms")).hasValue("61000");
    reader.open("/inventory");
    Download export = page.waitForDownload(() -> page.getByText("Export").click());
    assertThat(export.suggestedFilename()).isEqualTo("inventory.yaml");
    assertThat(Files.readString(export.path()))
        .contains("name: found", "cool_down_ms: 61000")
        .doesNotContain(observer.password());

    reader.open("/inventory" + FOUND);
    reader.fill("confirm", "found");
    reader.press("delete");
    page.waitForURL("**/inventory");
    assertThat(page.getByText("Show found")).hasCount(0);
    assertThat(reader.errors()).isEmpty();
  }
}
