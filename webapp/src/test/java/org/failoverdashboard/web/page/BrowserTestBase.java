package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;

/** Base class that gives each test its own browser. */
abstract class BrowserTestBase {
  static final String IMPORT_PATH = "/api/v1/inventory/import?dry_run=false";

  final RunningSystem system = RunningSystem.get();
  final DashboardClient client = system.dashboard().client();
  final DashboardBrowser dashboardBrowser;
  final Page page;

  BrowserTestBase() {
    this(BrowserProfile.LIGHT);
  }

  BrowserTestBase(BrowserProfile browserProfile) {
    dashboardBrowser = new DashboardBrowser(system, browserProfile);
    page = dashboardBrowser.page();
  }

  @AfterEach
  void closeBrowser() throws Exception {
    dashboardBrowser.close();
    tidyUp();
  }

  /** Undoes what a test did to the system, once the reader has left. */
  void tidyUp() throws Exception {}

  void postAction(String cluster, String action) {
    String path = "/api/v1/clusters/" + cluster + "/" + action;
    assertThat(client.send("POST", path, "{\"reason\": \"a test\"}").status()).isEqualTo(200);
  }

  boolean isAlertOpen(String kind) {
    return client.get("/api/v1/alerts").path("open").findValuesAsText("kind").contains(kind);
  }

  Locator dialog(String kind) {
    return page.locator("dialog[data-order=" + kind + "]");
  }

  Locator nodeBox(LabNode node) {
    return page.locator("[data-box='" + node.name() + "']");
  }

  Locator nodeRow(LabNode node) {
    return page.locator("#nodes-table tr[data-node='" + node.name() + "']");
  }

  static void submitReason(Locator dialog, String reason) {
    dialog.locator("[name=reason]").fill(reason);
    dialog.locator("[type=submit]").click();
  }
}
