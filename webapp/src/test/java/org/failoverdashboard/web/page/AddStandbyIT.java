package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the "Add a standby" guide from an empty host to a streaming standby. */
@Tag("forms")
final class AddStandbyIT extends BrowserTestBase {
  @Test
  void emptyHostBecomesStreamingStandby() throws IOException, InterruptedException {
    system.dashboard().awaitHealthy();
    LabNode primary = system.catalog().primary().orElseThrow();
    LabNode standby = RunningSystem.standbyOf(system.catalog());
    String path = "/clusters/catalog/nodes/" + standby.name();
    JsonNode node = client.get("/api/v1" + path);
    AdminRestClient admin = new AdminRestClient(system.dashboard().program());
    assertThat(admin.delete(path, admin.get(path).header("ETag")).status()).isEqualTo(204);
    try {
      standby.server().stop(StopMode.FAST);
      DataDirectories.clear(standby.server().dataDirectory());
      addStandby(node);
      correctPassword();
      dashboardBrowser.open("/inventory/clusters/catalog/standby?node=" + standby.name());
      rebuild();
      assertThat(standby.streamsFrom(primary)).isTrue();
      assertThat(dashboardBrowser.errors()).isEmpty();
    } finally {
      // Other tests need this node, even after a failure.
      ObjectNode restoredNode =
          ((ObjectNode) node)
              .put("password", system.catalog().dashboardRole().password())
              .without("password_stored");
      AdminRestClient.Answer current = admin.get(path);
      system.catalog().rejoin(standby.name(), primary.name());
      if (current.status() == 200) {
        admin.put(path, current.header("ETag"), restoredNode.toString());
      } else {
        client.send("POST", "/api/v1/clusters/catalog/nodes", restoredNode.toString());
      }
    }
  }

  private void addStandby(JsonNode node) {
    dashboardBrowser.signIn("/inventory/clusters/catalog/standby").awaitLive();
    assertThat(dashboardBrowser.field("user")).hasValue(node.path("user").asText());
    assertThat(dashboardBrowser.field("name"))
        .hasValue("catalog-" + system.catalog().nodes().size());
    assertThat(page.locator("#postgres-version")).containsText("PostgreSQL 1");
    page.getByText("Or prepare the host yourself").click();
    for (String field : new String[] {"name", "host", "port", "replication_port"}) {
      dashboardBrowser.fill(field, node.path(field).asText(""));
    }
    dashboardBrowser.field("region").selectOption(node.path("region").asText());
    assertThat(page.locator("#setup-command"))
        .containsText(
            ":"
                + node.path("port")
                + " --standby-of catalog --region "
                + node.path("region").asText());
    dashboardBrowser.press("add");
    assertThat(dashboardBrowser.fieldError("password")).isVisible();
    dashboardBrowser.checkPageAtAllWidths("standby-form");
    dashboardBrowser.fill("password", "mistyped");
    dashboardBrowser.press("add");
    assertThat(page.locator("#rebuild")).isVisible();
    assertThat(page.getByText("Add the standby to HAProxy")).isVisible();
    dashboardBrowser.checkPageAtAllWidths("standby-added");
  }

  private void correctPassword() {
    page.getByText("Edit the node").click();
    dashboardBrowser.fill("password", system.catalog().dashboardRole().password());
    dashboardBrowser.field("check").uncheck();
    dashboardBrowser.press("save");
    page.waitForURL("**/inventory/clusters/catalog");
  }

  private void rebuild() {
    page.locator("#rebuild").click();
    assertThat(page.locator("dialog[open]")).containsText("is replaced with a copy");
    submitReason(page.locator("dialog[open]"), "new standby");
    system.awaitCondition(
        "the end of the rebuild",
        () -> {
          JsonNode job = client.get("/api/v1/clusters/catalog/jobs").at("/items/0");
          return job.path("reason").asText().equals("new standby")
              && !job.path("state").asText().equals("RUNNING");
        });
    system.dashboard().awaitHealthy();
  }
}
