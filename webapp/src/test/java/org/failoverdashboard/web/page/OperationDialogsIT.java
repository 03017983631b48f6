package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the operation dialogs of the cluster page. */
@Tag("slow")
final class OperationDialogsIT extends BrowserFaultTestBase {
  /** Maximum number of Tab presses to reach a control. */
  private static final int TABS = 60;

  @Test
  void switchoverShowsPreviewRequiresReasonAndShowsSteps() {
    LabNode old = system.orders().primary().orElseThrow();
    Locator dialog = open("switchover");

    assertThat(dialog).containsText("Ready to run");
    assertThat(dialog).containsText("becomes the primary");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dialog.locator("[name=reason]").fill("new kernel");
    assertThat(dialog.locator("[data-do=order]")).isEnabled();
    assertThat(dashboardBrowser.violations()).isEmpty();
    dashboardBrowser.screenshot("dialog-switchover");

    dialog.locator("[data-do=order]").click();
    Locator incident = dialog.locator("a[href*='/incidents/']");
    assertThat(incident).isVisible();
    assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
    assertThat(row(old)).hasAttribute("data-state", "STREAMING");
    dashboardBrowser.screenshot("dialog-switchover-done");

    incident.click();
    assertThat(dashboardBrowser.find("#headline")).containsText(old.name() + " →");
    assertThat(dashboardBrowser.find("#phases [data-phase='PROMOTED']")).isVisible();
    dashboardBrowser.screenshot("incident-switchover");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  @Tag("long")
  void switchoverRunsOnceWhenResubmittedAfterLostResponse() {
    LabNode old = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    loseFirstAnswer();

    dashboardBrowser.tabTo("#actions [data-do=switchover]", TABS);
    page.keyboard().press("Enter");
    Locator dialog = page.locator("dialog[data-order=switchover]");
    assertThat(dialog.locator("[name=target]")).isFocused();
    dashboardBrowser.tabTo("dialog[open] [name=reason]", TABS);
    page.keyboard().type("no mouse at hand");
    assertThat(dialog).containsText("Ready to run");
    dashboardBrowser.tabTo("dialog[open] [data-do=order]", TABS);
    page.keyboard().press("Enter");
    assertThat(dialog).containsText("The request may have been received");
    page.keyboard().press("Enter");

    assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
    page.keyboard().press("Escape");
    assertThat(dialog).isHidden();
    assertThat(row(old)).hasAttribute("data-state", "STREAMING");
    assertThat(system.program().client().get("/api/v1/operations").findValuesAsText("reason"))
        .containsOnlyOnce("no mouse at hand");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** The order is taken, and the browser does not hear of it. */
  private void loseFirstAnswer() {
    AtomicBoolean lost = new AtomicBoolean();
    page.route(
        "**/switchover",
        route -> {
          boolean order = route.request().headers().containsKey("idempotency-key");
          if (!order || lost.getAndSet(true)) {
            route.resume();
            return;
          }
          route.fetch();
          route.abort();
        });
  }

  @Test
  void forcedFailoverShowsBlockersAndRiskAndRequiresConfirmation() {
    String before = system.program().client().get("/api/v1/inventory").asText();
    LabNode dead = system.catalog().primary().orElseThrow();
    declare(before.replaceAll("automatic_failover: true", "automatic_failover: false"));
    hold("catalog", "pause");
    try {
      dashboardBrowser.signIn("/clusters/catalog").awaitLive();
      dead.server().killHost();
      assertThat(dashboardBrowser.find("#badges")).containsText("Primary down");
      dashboardBrowser.startAction("failover");
      Locator dialog = page.locator("dialog[data-order=failover]");
      assertBlocked(dialog);
      dialog.locator("[data-do=pause]").click();
      Locator resume = page.locator("dialog[data-order=pause]");
      resume.locator("[name=reason]").fill("to order it by hand");
      resume.locator("[type=submit]").click();

      assertThat(resume).isHidden();
      assertThat(dialog).containsText("Ready to run");
      assertThat(dialog.locator(".rehearsed")).containsText("becomes the primary");
      assertThat(dialog.locator(".rehearsed")).containsText("at risk");
      dashboardBrowser.screenshot("dialog-failover-possible");
      confirm(dialog, "orders", "catalog").click();
      assertThat(dialog.locator("[data-step=PROMOTE]").first()).isVisible();
      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      dashboardBrowser.screenshot("dialog-failover-done");

      dialog.locator("a[href*='/incidents/']").click();
      assertThat(dashboardBrowser.find("#headline")).containsText(dead.name() + " →");
      assertThat(dashboardBrowser.find("#decisions")).containsText("the host is gone");
      assertThat(dashboardBrowser.errors()).isEmpty();
    } finally {
      hold("catalog", "resume");
      declare(before);
    }
  }

  /** A pause has its own way to be ended: no order lifts it, and the dialog leads there. */
  private void assertBlocked(Locator dialog) {
    assertThat(dialog).containsText("Not possible");
    assertThat(dialog.locator(".rehearsed")).containsText("paused by an operator");
    assertThat(dialog.locator("[name=override]")).hasCount(0);
    assertThat(dialog.locator("[data-do=pause]")).isVisible();
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    assertThat(dashboardBrowser.violations()).isEmpty();
    dashboardBrowser.screenshot("dialog-failover-blocked");
  }

  /** The button, once the right cluster is named: it takes neither another name nor no reason. */
  private static Locator confirm(Locator dialog, String wrong, String right) {
    Locator order = dialog.locator("[data-do=order]");
    dialog.locator("[name=confirm]").fill(right);
    assertThat(order).isDisabled();
    dialog.locator("[name=reason]").fill("the host is gone");
    dialog.locator("[name=confirm]").fill(wrong);
    assertThat(order).isDisabled();
    dialog.locator("[name=confirm]").fill(right);
    return order;
  }

  private void declare(String inventory) {
    system.program().client().postYaml("/api/v1/inventory/import?dry_run=false", inventory);
  }

  @Test
  void startsAndEndsMaintenanceWithReason() {
    LabNode primary = system.orders().primary().orElseThrow();
    LabNode node =
        system.orders().nodes().stream().filter(n -> n != primary).findFirst().orElseThrow();
    Locator dialog = open("maintenance");
    dialog.locator("[name=node]").selectOption(node.name());
    dialog.locator("[name=reason]").fill("a new disk");
    assertThat(dashboardBrowser.violations()).isEmpty();
    dashboardBrowser.screenshot("dialog-maintenance");
    dialog.locator("[type=submit]").click();
    assertThat(row(node)).hasAttribute("data-state", "MAINTENANCE");
    dashboardBrowser.openTab("History");
    assertThat(dashboardBrowser.find("#events")).containsText("a new disk");
    dashboardBrowser.openTab("Summary");

    dashboardBrowser.startAction("maintenance");
    assertThat(dialog.locator("[name=node]")).hasValue(node.name());
    assertThat(dialog.locator("[type=submit]")).hasText("End maintenance");
    dialog.locator("[name=reason]").fill("done");
    dialog.locator("[type=submit]").click();

    assertThat(row(node)).hasAttribute("data-state", "STREAMING");

    String soon = system.time().now().plusSeconds(5).toString();
    String aWhile = "{\"on\": true, \"reason\": \"a look\", \"until\": \"" + soon + "\"}";
    String path = "/api/v1/clusters/orders/nodes/" + node.name() + "/maintenance";
    assertThat(system.program().client().send("POST", path, aWhile).status()).isEqualTo(200);
    assertThat(row(node)).hasAttribute("data-state", "MAINTENANCE");
    assertThat(row(node)).hasAttribute("data-state", "STREAMING");
    dashboardBrowser.openTab("History");
    assertThat(dashboardBrowser.find("#events"))
        .containsText("the duration set by admin has expired");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void failoverOfHealthyPrimaryIsDisabled() {
    Locator dialog = open("failover");

    assertThat(dialog).containsText("Not possible");
    dialog.locator("[name=reason]").fill("to see");
    dialog.locator("[name=confirm]").fill("catalog");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    dialog.locator("[name=confirm]").fill("orders");
    assertThat(dialog.locator("[data-do=order]")).isDisabled();
    assertThat(dashboardBrowser.violations()).isEmpty();
    dashboardBrowser.screenshot("dialog-failover");
  }

  @Test
  @Tag("long")
  void previewRefreshesWhileDialogIsOpen() {
    LabNode primary = system.catalog().primary().orElseThrow();
    LabNode standby =
        system.catalog().nodes().stream().filter(n -> n != primary).findFirst().orElseThrow();
    dashboardBrowser.signIn("/clusters/catalog?do=switchover");
    Locator dialog = page.locator("dialog[data-order=switchover]");
    assertThat(dialog).containsText("Ready to run");
    dialog.locator("[name=reason]").fill("new kernel");

    work(standby, true);
    try {
      assertThat(dialog).containsText("Not possible");
      assertThat(dialog.locator("[data-do=order]")).isDisabled();
    } finally {
      work(standby, false);
    }
    assertThat(dialog).containsText("Ready to run");
    assertThat(dialog.locator("[name=reason]")).hasValue("new kernel");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void work(LabNode node, boolean on) {
    String path = "/api/v1/clusters/catalog/nodes/" + node.name() + "/maintenance";
    String body = "{\"on\": " + on + ", \"reason\": \"a new disk\"}";
    assertThat(system.program().client().send("POST", path, body).status()).isEqualTo(200);
  }

  @Test
  void drillSwitchesOverAndBackWhenPolicyAllows() {
    String before = system.program().client().get("/api/v1/inventory").asText();
    LabNode home = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    assertThat(dashboardBrowser.find("#actions [data-do=switchover]")).isVisible();
    assertThat(dashboardBrowser.find("#actions [data-do=drill]")).hasCount(0);
    declare(before.replaceAll("drills_allowed: false", "drills_allowed: true"));
    try {
      dashboardBrowser.startAction("drill");
      Locator dialog = page.locator("dialog[data-order=drill]");
      assertThat(dialog).containsText("Ready to run");
      dialog.locator("[name=reason]").fill("once a month");
      assertThat(dashboardBrowser.violations()).isEmpty();
      dashboardBrowser.screenshot("dialog-drill");
      dialog.locator("[data-do=order]").click();

      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      assertThat(row(home)).not().hasAttribute("data-state", "PRIMARY");
      assertThat(row(home)).hasAttribute("data-state", "PRIMARY");
      assertThat(dashboardBrowser.errors()).isEmpty();
    } finally {
      declare(before);
    }
  }

  @Test
  void pausesAndResumesClusterWithReason() {
    Locator dialog = open("pause");
    assertThat(dashboardBrowser.violations()).isEmpty();
    dialog.locator("[name=reason]").fill("maintenance of the network");
    dialog.locator("[type=submit]").click();
    assertThat(dashboardBrowser.find("#badges")).containsText("Paused");

    dashboardBrowser.startAction("pause");
    hold("orders", "resume");
    assertThat(dashboardBrowser.find("#badges")).not().containsText("Paused");
    assertThat(dialog.locator("[type=submit]")).hasText("Resume automatic actions");
    dialog.locator("[name=reason]").fill("done");
    dialog.locator("[type=submit]").click();

    assertThat(dialog).isHidden();
    var cluster = system.program().client().get("/api/v1/clusters/orders");
    assertThat(cluster.path("paused").asBoolean()).isFalse();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void hold(String cluster, String what) {
    String path = "/api/v1/clusters/" + cluster + "/" + what;
    String why = "{\"reason\": \"to order it by hand\"}";
    var answer = system.program().client().send("POST", path, why);
    assertThat(answer.status()).isEqualTo(200);
  }

  private Locator row(LabNode node) {
    return dashboardBrowser.find("[data-box='" + node.name() + "']");
  }

  private Locator open(String kind) {
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    dashboardBrowser.startAction(kind);
    Locator dialog = page.locator("dialog[data-order=" + kind + "]");
    assertThat(dialog).isVisible();
    return dialog;
  }
}
