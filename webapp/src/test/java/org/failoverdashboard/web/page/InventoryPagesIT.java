package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests editing the inventory in the browser. */
@Tag("forms")
final class InventoryPagesIT extends BrowserTestBase {
  private static final String DISCOVERED_PATH = "/clusters/found";

  /** A test that ended early would leave its cluster in the inventory. */
  @Override
  void tidyUp() throws IOException, InterruptedException {
    AdminRestClient admin = new AdminRestClient(system.dashboard().program());
    AdminRestClient.Answer left = admin.get(DISCOVERED_PATH);
    if (left.status() == 200) {
      admin.delete(DISCOVERED_PATH, left.header("ETag"));
    }
  }

  @Test
  void createsEditsAndDeletesRegion() {
    dashboardBrowser.signIn("/inventory/new-region");
    dashboardBrowser.fill("code", "il-central-1");
    dashboardBrowser.fill("name", "Tel Aviv");
    dashboardBrowser.fill("latitude", "32.08");
    dashboardBrowser.fill("longitude", "34.78");
    dashboardBrowser.press("save");
    page.waitForURL("**/inventory");
    page.getByText("il-central-1").first().click();

    dashboardBrowser.fill("name", "Israel");
    dashboardBrowser.press("save");
    page.waitForURL("**/inventory");
    assertThat(page.getByText("Israel")).isVisible();

    dashboardBrowser.open("/inventory/regions/il-central-1");
    dashboardBrowser.fill("confirm", "something else");
    dashboardBrowser.press("delete");
    assertThat(dashboardBrowser.fieldError("confirm")).containsText("il-central-1");
    dashboardBrowser.fill("confirm", "il-central-1");
    dashboardBrowser.press("delete");
    page.waitForURL("**/inventory");
    assertThat(page.locator("table").getByText("il-central-1")).hasCount(0);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void allInvalidFieldsShowErrorsAndUrlIsKept() {
    dashboardBrowser.signIn("/inventory/new-region");
    dashboardBrowser.fill("code", "eu-central-1");
    dashboardBrowser.fill("name", "Twice");
    dashboardBrowser.fill("latitude", "north");
    dashboardBrowser.fill("longitude", "east");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.fieldError("latitude")).containsText("must be a number");
    assertThat(dashboardBrowser.fieldError("longitude")).containsText("must be a number");

    dashboardBrowser.fill("latitude", "91");
    dashboardBrowser.fill("longitude", "8");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.fieldError("code")).containsText("already");
    assertThat(dashboardBrowser.fieldError("latitude")).containsText("90");
    assertThat(page.url()).endsWith("/inventory/new-region");
    assertThat(dashboardBrowser.field("name")).hasValue("Twice");
    dashboardBrowser.screenshot("inventory-region-wrong");
  }

  @Test
  void outOfRangePolicyValueShowsFieldError() {
    dashboardBrowser.signIn("/inventory/clusters/catalog");
    page.locator("summary:has-text('Monitoring')").click();
    dashboardBrowser.fill("max_loss_bytes", "30 s");
    dashboardBrowser.fill("probe_interval_ms", "-1");
    dashboardBrowser.press("save");

    assertThat(dashboardBrowser.fieldError("probe_interval_ms")).isVisible();
    assertThat(dashboardBrowser.fieldError("probe_interval_ms"))
        .containsText("between 10 ms and 1 min");
    assertThat(dashboardBrowser.fieldError("max_loss_bytes")).containsText("such as 16 GB");
    assertThat(dashboardBrowser.field("max_loss_bytes")).hasValue("30 s");
    dashboardBrowser.checkPageAtAllWidths("policy-errors");
    dashboardBrowser.open("/inventory/clusters/catalog");
    assertThat(dashboardBrowser.field("probe_interval_ms")).hasValue("250 ms");
    assertThat(dashboardBrowser.field("slot_limit_bytes")).hasValue("16 GB");
  }

  @Test
  void openClusterPageShowsPolicyChanges() {
    dashboardBrowser.signIn("/inventory/clusters/catalog");
    String before = dashboardBrowser.field("cool_down_ms").inputValue();
    Page clusterPage = page.context().newPage();
    clusterPage.navigate("/clusters/catalog/settings");
    Locator coolDown = clusterPage.locator("#policy [data-key=cool_down_ms]");
    assertThat(coolDown).isVisible();

    page.locator("summary:has-text('Safeguards')").click();
    dashboardBrowser.fill("cool_down_ms", "61 s");
    dashboardBrowser.press("save");
    assertThat(coolDown).containsText("1 min 1 s");

    page.locator("summary:has-text('Safeguards')").click();
    dashboardBrowser.fill("cool_down_ms", before);
    dashboardBrowser.press("save");
    assertThat(coolDown).not().containsText("1 min 1 s");
    dashboardBrowser.open("/clusters/catalog/settings");
    assertThat(page.locator("#policy h3").first()).hasText("Failover");
    dashboardBrowser.checkPageAtAllWidths("policy-view");
  }

  @Test
  void synchronousReplicationIsOfferedOnlyWhileItIsOff() {
    system.dashboard().awaitHealthy();
    dashboardBrowser.signIn("/inventory/clusters/orders");
    assertThat(page.locator("#synchronous-status")).containsText("Enabled");
    assertThat(page.locator("#synchronous")).not().containsText("Enable synchronous replication");
    dashboardBrowser.open("/inventory/clusters/catalog");
    assertThat(dashboardBrowser.field("lose-nothing")).hasText("Enable synchronous replication");
    dashboardBrowser.field("without_standby").selectOption("continue");
    try {
      dashboardBrowser.press("lose-nothing");
      assertThat(page.locator("#synchronous-status")).containsText("is maintained automatically");
      assertThat(dashboardBrowser.field("lose-nothing")).hasCount(0);
      dashboardBrowser.checkPageAtAllWidths("policy");
    } finally {
      dashboardBrowser.confirmAndPress("wait-no-more");
      assertThat(dashboardBrowser.field("synchronous_goal")).hasValue("none");
    }
  }

  @Test
  void lossLimitIsEnteredWithSynchronousReplicationAndEndsWithItsGoal() {
    system.dashboard().awaitHealthy();
    dashboardBrowser.signIn("/inventory/clusters/catalog");
    String maxLoss = dashboardBrowser.field("max_loss_bytes").inputValue();
    assertThat(page.locator("#loss-limit-preview")).containsText("commits return at local speed");
    dashboardBrowser.field("without_standby").selectOption("continue");
    dashboardBrowser.fill("loss_limit", "1 kB");
    dashboardBrowser.press("lose-nothing");
    assertThat(page.locator("#synchronous")).containsText("must be at least 65536");
    dashboardBrowser.checkPageAtAllWidths("loss-limit");
    dashboardBrowser.fill("loss_limit", "4 MB");
    try {
      dashboardBrowser.press("lose-nothing");
      assertThat(page.locator("#synchronous-preview")).containsText("at most 4.0 MB");
      assertThat(dashboardBrowser.field("synchronous_goal")).hasValue("bounded");
      assertThat(dashboardBrowser.field("max_loss_bytes")).hasValue("4 MB");

      dashboardBrowser.field("synchronous_goal").selectOption("node");
      dashboardBrowser.press("save");
      assertThat(page.locator("main")).containsText("Set it to 0 in this edit");
    } finally {
      dashboardBrowser.open("/inventory/clusters/catalog");
      dashboardBrowser.confirmAndPress("wait-no-more");
      assertThat(dashboardBrowser.field("max_loss_bytes")).hasValue(maxLoss);
    }
  }

  @Test
  void pauseOpensTheDialogOfTheClusterPage() {
    dashboardBrowser.signIn("/inventory/clusters/catalog");

    page.locator("#pause").click();

    assertThat(dialog("pause")).isVisible();
  }

  @Test
  void nodePageChecksPrivileges() {
    dashboardBrowser.signIn("/inventory/clusters/orders/nodes/orders-us-east-1");
    dashboardBrowser.press("ask");

    assertThat(page.getByRole(AriaRole.ROWHEADER).getByText("promote")).isVisible();
    assertThat(page.url()).endsWith("/nodes/orders-us-east-1");
    assertThat(dashboardBrowser.violations()).isEmpty();
  }

  @Test
  void previewsStateTheEffectsAndChangeNothing() {
    String standby = RunningSystem.standbyOf(system.catalog()).name();
    dashboardBrowser.signIn("/inventory/clusters/catalog/nodes/" + standby);
    dashboardBrowser.field("promotion").selectOption("never");

    dashboardBrowser.press("preview");
    assertThat(page.locator("#plan")).containsText(standby + " will no longer be promoted");
    assertThat(dashboardBrowser.field("promotion")).hasValue("never");
    dashboardBrowser.checkPageAtAllWidths("node-preview");
    dashboardBrowser.fill("password", system.catalog().dashboardRole().password());
    dashboardBrowser.press("preview");
    assertThat(dashboardBrowser.fieldError("password")).containsText("enter it again");

    dashboardBrowser.open("/inventory/clusters/catalog");
    dashboardBrowser.fill("confirm", "catalog");
    dashboardBrowser.press("preview-delete");
    assertThat(page.locator("#plan")).containsText("Monitoring and failover end");
    dashboardBrowser.checkPageAtAllWidths("cluster-deletion-preview");

    dashboardBrowser.open("/inventory/clusters/catalog/nodes/" + standby);
    assertThat(dashboardBrowser.field("promotion")).hasValue("allowed");
  }

  @Test
  void newClusterIsCheckedByDefault() {
    dashboardBrowser.signIn("/inventory/new-cluster");

    assertThat(dashboardBrowser.field("check")).isChecked();
  }

  @Test
  void addingUnreachableNodeIsRejected() {
    dashboardBrowser.signIn("/inventory/clusters/catalog/new-node");
    dashboardBrowser.fill("name", "catalog-nowhere");
    page.locator("[id='form:region']").selectOption("us-west-2");
    dashboardBrowser.fill("host", "no-such-host.invalid");
    dashboardBrowser.fill("user", "failover");
    dashboardBrowser.fill("password", "x");
    dashboardBrowser.press("save");

    assertThat(dashboardBrowser.fieldError("host")).isVisible();
    dashboardBrowser.open("/inventory/clusters/catalog");
    assertThat(page.getByText("catalog-nowhere")).hasCount(0);
  }

  @Test
  void importPreviewsChangesBeforeApplyingThem() {
    dashboardBrowser.signIn("/inventory/import");
    dashboardBrowser.fill(
        "document",
        "regions:\n  - {code: eu-west-1, name: Connemara, latitude: 53.3, longitude: -9.8}\n");
    dashboardBrowser.press("preview");
    assertThat(page.getByText("Pending changes")).isVisible();
    assertThat(page.locator("main")).containsText("region eu-west-1");
    dashboardBrowser.open("/inventory");
    assertThat(page.getByText("Connemara")).hasCount(0);

    dashboardBrowser.open("/inventory/import");
    String regionYaml = "regions:\n  - {code: qa-1, name: Doha, latitude: 25.3, longitude: 51.5}\n";
    dashboardBrowser.fill("document", regionYaml);
    dashboardBrowser.press("write");
    assertThat(page.locator("#result")).containsText("created 1 region");
    dashboardBrowser.fill("document", regionYaml.replace("name: Doha, ", ""));
    dashboardBrowser.press("preview");
    assertThat(page.locator("main")).containsText("1 omitted field is reset.");
    assertThat(page.locator("main table")).containsText("name Doha → qa-1 (reset)");
    dashboardBrowser.open("/inventory/regions/qa-1");
    dashboardBrowser.fill("confirm", "qa-1");
    dashboardBrowser.press("delete");
    page.waitForURL("**/inventory");

    dashboardBrowser.open("/inventory/import");
    dashboardBrowser.fill("document", "Grappe;Serveur\nbilling;db1\n");
    dashboardBrowser.press("write");
    assertThat(page.locator("main")).containsText("needs the columns cluster and host");

    dashboardBrowser.open("/inventory/import");
    dashboardBrowser.fill(
        "document", "cluster;host;region;role;user;password\nbilling;db1;nowhere;primary;u;p\n");
    dashboardBrowser.press("preview");
    assertThat(page.locator("main")).containsText("(line 2) there is no region nowhere");

    dashboardBrowser.open("/inventory/import");
    dashboardBrowser.fill("document", "regions:\n  - {code: [\n");
    dashboardBrowser.press("write");
    assertThat(page.locator("main")).containsText("cannot be read as YAML");
  }

  @Test
  void discoversEditsExportsAndDeletesCluster() throws IOException {
    LabSpec spec =
        LabSpec.asynchronous("found", system.directory("found"), "eu-west-1", "us-west-2");
    try (LabCluster cluster = LabCluster.start(spec.withoutProxies(), system.time())) {
      discoverEditExportAndDelete(cluster);
    }
  }

  private void discoverEditExportAndDelete(LabCluster cluster) throws IOException {
    LabNode primary = cluster.primary().orElseThrow();
    LabNode standby = RunningSystem.standbyOf(cluster);
    Credentials credentials = cluster.dashboardRole();
    dashboardBrowser.signIn("/inventory");
    page.getByText("Add a cluster").click();
    dashboardBrowser.fill("host", "127.0.0.1");
    dashboardBrowser.fill("port", String.valueOf(primary.server().port()));
    dashboardBrowser.fill("user", credentials.user());
    dashboardBrowser.fill("password", "not the password");
    dashboardBrowser.field("region").selectOption("eu-west-1");
    dashboardBrowser.press("find");
    assertThat(page.locator("main .ui-message-error, main .ui-messages-error").first())
        .containsText("password");

    dashboardBrowser.fill("name", "found");
    dashboardBrowser.fill("addresses", standby.name() + " = 127.0.0.1:1");
    dashboardBrowser.fill("password", credentials.password());
    dashboardBrowser.press("create");
    assertThat(page.locator("main")).containsText("Some nodes were not found:");
    assertThat(dashboardBrowser.fieldError("incomplete"))
        .containsText("Fix the problems above, or select this option");

    dashboardBrowser.fill("addresses", standby.name() + " = 127.0.0.1:" + standby.server().port());
    dashboardBrowser.fill("password", credentials.password());
    dashboardBrowser.fill("name", "catalog");
    dashboardBrowser.press("find");
    assertThat(page.locator("main .found")).containsText("there is a cluster catalog");
    dashboardBrowser.fill("name", "found");
    dashboardBrowser.press("find");
    assertThat(page.locator("main h2:text-is('Found: found')")).isVisible();
    assertThat(page.locator("main .found")).not().containsText("Creating the cluster would fail");
    assertThat(page.locator("main table")).containsText(standby.name());
    dashboardBrowser.press("create");
    page.waitForURL("**/inventory" + DISCOVERED_PATH);
    assertThat(dashboardBrowser.field("automatic_failover")).not().isChecked();
    assertThat(page.locator("#readiness [data-check=automatic-failover-off]")).isVisible();

    page.locator("summary:has-text('Safeguards')").click();
    dashboardBrowser.fill("cool_down_ms", "61000");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.field("cool_down_ms")).hasValue("61 s");
    dashboardBrowser.open("/inventory");
    Download export = page.waitForDownload(() -> page.locator("a:text-is('Export')").click());
    assertThat(export.suggestedFilename()).isEqualTo("inventory.yaml");
    assertThat(Files.readString(export.path()))
        .contains("name: found", "cool_down_ms: 61000")
        .doesNotContain(credentials.password());

    dashboardBrowser.open("/inventory" + DISCOVERED_PATH);
    dashboardBrowser.fill("confirm", "found");
    dashboardBrowser.press("delete");
    page.waitForURL("**/inventory");
    assertThat(page.getByText("Show found")).hasCount(0);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }
}
