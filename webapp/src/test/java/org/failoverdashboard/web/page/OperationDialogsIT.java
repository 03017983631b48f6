package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.microsoft.playwright.Locator;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the operation dialogs of the cluster page. */
@Tag("core")
final class OperationDialogsIT extends BrowserFaultTestBase {
  /** Maximum number of Tab presses to reach a control. */
  private static final int MAX_TAB_PRESSES = 60;

  @Test
  void switchoverShowsPreviewRequiresReasonAndShowsSteps() {
    LabNode oldPrimary = system.orders().primary().orElseThrow();
    Locator dialog = openDialog("switchover");

    assertThat(dialog).containsText("Ready to run");
    assertThat(dialog).containsText("becomes the primary");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dialog.locator("[name=reason]").fill("new kernel");
    assertThat(dialog.locator("[data-do=order]")).isEnabled();
    dashboardBrowser.checkAccessibility("dialog-switchover");

    dialog.locator("[data-do=order]").click();
    Locator incident = dialog.locator("a[href*='/incidents/']");
    assertThat(incident).isVisible();
    assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
    assertThat(nodeBox(oldPrimary)).hasAttribute("data-state", "STREAMING");
    dashboardBrowser.screenshot("dialog-switchover-done");

    incident.click();
    assertThat(dashboardBrowser.find("#headline")).containsText(oldPrimary.name() + " →");
    assertThat(dashboardBrowser.find("#phases [data-phase='PROMOTED']")).isVisible();
    dashboardBrowser.screenshot("incident-switchover");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void switchoverRunsOnceWhenResubmittedAfterLostResponse() {
    LabNode oldPrimary = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    dropFirstResponse();

    dashboardBrowser.tabTo("#actions [data-do=switchover]", MAX_TAB_PRESSES);
    page.keyboard().press("Enter");
    Locator dialog = dialog("switchover");
    assertThat(dialog.locator("[name=target]")).isFocused();
    dashboardBrowser.tabTo("dialog[open] [name=reason]", MAX_TAB_PRESSES);
    page.keyboard().type("no mouse at hand");
    assertThat(dialog).containsText("Ready to run");
    dashboardBrowser.tabTo("dialog[open] [data-do=order]", MAX_TAB_PRESSES);
    page.keyboard().press("Enter");
    assertThat(dialog).containsText("The request may have been received");
    page.keyboard().press("Enter");

    assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
    page.keyboard().press("Escape");
    assertThat(dialog).isHidden();
    assertThat(nodeBox(oldPrimary)).hasAttribute("data-state", "STREAMING");
    assertThat(client.get("/api/v1/operations").findValuesAsText("reason"))
        .containsOnlyOnce("no mouse at hand");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** The order is taken, and the browser does not hear of it. */
  private void dropFirstResponse() {
    AtomicBoolean dropped = new AtomicBoolean();
    page.route(
        "**/switchover*",
        route -> {
          boolean isSubmission = route.request().headers().containsKey("idempotency-key");
          if (!isSubmission || dropped.getAndSet(true)) {
            route.resume();
            return;
          }
          route.fetch();
          route.abort();
        });
  }

  @Test
  void forcedFailoverShowsBlockersAndRiskAndRequiresConfirmation() {
    String before = client.get("/api/v1/inventory").asText();
    LabNode deadPrimary = system.catalog().primary().orElseThrow();
    importInventory(before.replaceAll("automatic_failover: true", "automatic_failover: false"));
    postAction("catalog", "pause");
    try {
      dashboardBrowser.signIn("/clusters/catalog").awaitLive();
      deadPrimary.server().killHost();
      assertThat(dashboardBrowser.find("#badges")).containsText("Writes are down");
      dashboardBrowser.startAction("failover");
      Locator dialog = dialog("failover");
      assertBlocked(dialog);
      dialog.locator("[data-do=pause]").click();
      Locator resumeDialog = dialog("pause");
      submitReason(resumeDialog, "to order it by hand");

      assertThat(resumeDialog).isHidden();
      assertThat(dialog).containsText("Ready to run");
      assertThat(dialog.locator(".rehearsed")).containsText("becomes the primary");
      assertThat(dialog.locator(".rehearsed")).containsText("at risk");
      dashboardBrowser.screenshot("dialog-failover-possible");
      confirm(dialog, "orders", "catalog").click();
      assertThat(dialog.locator("[data-step=PROMOTE]").first()).isVisible();
      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      dashboardBrowser.screenshot("dialog-failover-done");

      dialog.locator("a[href*='/incidents/']").click();
      assertThat(dashboardBrowser.find("#headline")).containsText(deadPrimary.name() + " →");
      assertThat(dashboardBrowser.find("#decisions")).containsText("the host is gone");
      assertThat(dashboardBrowser.errors()).isEmpty();
    } finally {
      postAction("catalog", "resume");
      importInventory(before);
    }
  }

  /** A request cannot override a pause, so the dialog offers to resume the cluster instead. */
  private void assertBlocked(Locator dialog) {
    assertThat(dialog).containsText("Not possible");
    assertThat(dialog.locator(".rehearsed")).containsText("paused by an operator");
    assertThat(dialog.locator("[name=override]")).hasCount(0);
    assertThat(dialog.locator("[data-do=pause]")).isVisible();
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dashboardBrowser.checkAccessibility("dialog-failover-blocked");
  }

  /** The button, once the right cluster is named: it takes neither another name nor no reason. */
  private static Locator confirm(Locator dialog, String wrongName, String right) {
    Locator submitButton = dialog.locator("[data-do=order]");
    dialog.locator("[name=confirm]").fill(right);
    assertThat(submitButton).isDisabled();
    dialog.locator("[name=reason]").fill("the host is gone");
    dialog.locator("[name=confirm]").fill(wrongName);
    assertThat(submitButton).isDisabled();
    dialog.locator("[name=confirm]").fill(right);
    return submitButton;
  }

  private void importInventory(String inventory) {
    client.postYaml(IMPORT_PATH, inventory);
  }

  @Test
  void startsAndEndsMaintenanceWithReason() {
    LabNode node = standbyOf(system.orders());
    Locator dialog = openDialog("maintenance");
    dialog.locator("[name=node]").selectOption(node.name());
    dialog.locator("[name=reason]").fill("a new disk");
    dashboardBrowser.checkAccessibility("dialog-maintenance");
    dialog.locator("[type=submit]").click();
    assertThat(nodeBox(node)).hasAttribute("data-state", "MAINTENANCE");
    dashboardBrowser.openTab("History");
    assertThat(dashboardBrowser.find("#events")).containsText("a new disk");
    dashboardBrowser.openTab("Summary");

    dashboardBrowser.startAction("maintenance");
    assertThat(dialog.locator("[name=node]")).hasValue(node.name());
    assertThat(dialog.locator("[type=submit]")).hasText("End maintenance");
    submitReason(dialog, "done");

    assertThat(nodeBox(node)).hasAttribute("data-state", "STREAMING");

    String expiresAt = system.time().now().plusSeconds(5).toString();
    String timedRequest =
        "{\"on\": true, \"reason\": \"a look\", \"until\": \"" + expiresAt + "\"}";
    String path = "/api/v1/clusters/orders/nodes/" + node.name() + "/maintenance";
    assertThat(client.send("POST", path, timedRequest).status()).isEqualTo(200);
    assertThat(nodeBox(node)).hasAttribute("data-state", "MAINTENANCE");
    assertThat(nodeBox(node)).hasAttribute("data-state", "STREAMING");
    dashboardBrowser.openTab("History");
    assertThat(dashboardBrowser.find("#events")).containsText("set by admin has expired");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void failoverOfHealthyPrimaryIsDisabled() {
    Locator dialog = openDialog("failover");

    assertThat(dialog).containsText("Not possible");
    dialog.locator("[name=reason]").fill("to see");
    dialog.locator("[name=confirm]").fill("catalog");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dialog.locator("[name=confirm]").fill("orders");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dashboardBrowser.checkAccessibility("dialog-failover");
  }

  @Test
  void previewRefreshesWhileDialogIsOpen() {
    LabNode standby = standbyOf(system.catalog());
    dashboardBrowser.signIn("/clusters/catalog?do=switchover");
    Locator dialog = dialog("switchover");
    assertThat(dialog).containsText("Ready to run");
    dialog.locator("[name=reason]").fill("new kernel");

    setMaintenance(standby, true);
    try {
      assertThat(dialog).containsText("Not possible");
      assertThat(dialog.locator("[data-do=order]")).isDisabled();
    } finally {
      setMaintenance(standby, false);
    }
    assertThat(dialog).containsText("Ready to run");
    assertThat(dialog.locator("[name=reason]")).hasValue("new kernel");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void setMaintenance(LabNode node, boolean enabled) {
    String path = "/api/v1/clusters/catalog/nodes/" + node.name() + "/maintenance";
    String body = "{\"on\": " + enabled + ", \"reason\": \"a new disk\"}";
    assertThat(client.send("POST", path, body).status()).isEqualTo(200);
  }

  @Test
  void drillSwitchesOverAndBackWhenPolicyAllows() {
    String before = client.get("/api/v1/inventory").asText();
    LabNode originalPrimary = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    assertThat(dashboardBrowser.find("#actions [data-do=switchover]")).isVisible();
    assertThat(dashboardBrowser.find("#actions [data-do=drill]")).hasCount(0);
    importInventory(before.replaceAll("drills_allowed: false", "drills_allowed: true"));
    try {
      dashboardBrowser.startAction("drill");
      Locator dialog = dialog("drill");
      assertThat(dialog).containsText("Ready to run");
      dialog.locator("[name=reason]").fill("once a month");
      dashboardBrowser.checkAccessibility("dialog-drill");
      dialog.locator("[data-do=order]").click();

      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      assertThat(nodeBox(originalPrimary)).not().hasAttribute("data-state", "PRIMARY");
      assertThat(nodeBox(originalPrimary)).hasAttribute("data-state", "PRIMARY");
      assertThat(dashboardBrowser.errors()).isEmpty();
    } finally {
      importInventory(before);
    }
  }

  @Test
  void pausesAndResumesClusterWithReason() {
    Locator dialog = openDialog("pause");
    assertThat(dashboardBrowser.violations()).isEmpty();
    submitReason(dialog, "maintenance of the network");
    assertThat(dashboardBrowser.find("#badges")).containsText("Paused");

    dashboardBrowser.startAction("pause");
    assertThat(dialog.locator("[type=submit]")).isEnabled();
    postAction("orders", "resume");
    assertThat(dashboardBrowser.find("#badges")).not().containsText("Paused");
    dialog.locator("[data-do=accept-preview]").click();
    assertThat(dialog.locator("[type=submit]")).hasText("Resume automatic actions");
    assertThat(dialog).containsText("starts no failover");
    submitReason(dialog, "done");

    assertThat(dialog).isHidden();
    var cluster = client.get("/api/v1/clusters/orders");
    assertThat(cluster.path("paused").asBoolean()).isFalse();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private Locator openDialog(String kind) {
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    dashboardBrowser.startAction(kind);
    Locator dialog = dialog(kind);
    assertThat(dialog).isVisible();
    return dialog;
  }
}
