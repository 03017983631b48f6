package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Locator;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.Optional;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Visitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two-person approval of a forced failover in the browser. */
@Tag("forms")
final class ApprovalDialogIT extends BrowserTestBase {
  private static final String NAME = "dialog.ann";
  private static final String TEMPORARY_PASSWORD = "a given password of ann";
  private static final String PASSWORD = "the own password of ann";

  @Override
  void tidyUp() {
    PolicyForm policy =
        Programs.testPolicy()
            .with(PolicyField.AUTOMATIC_FAILOVER, true)
            .with(PolicyField.APPROVAL_REQUIRED, false);
    system.dashboard().importInventory(it -> withPolicy(it, policy));
    system.dashboard().awaitHealthy();
  }

  @Test
  void pendingRequestCanBeApprovedFromAnyPage() throws Exception {
    system.dashboard().importInventory(it -> withPolicy(it, approvalPolicy()));
    createRequester();
    LabNode deadPrimary = system.catalog().primary().orElseThrow();
    deadPrimary.server().killHost();
    JsonNode ordered = system.await("a request that awaits approval", this::requestFailover);

    dashboardBrowser.signIn("/clusters/catalog?do=failover").awaitLive();
    assertThat(dashboardBrowser.find("dialog[data-order=failover] .progress"))
        .containsText("Awaiting approval");
    dashboardBrowser.open("/incidents").awaitLive();
    Locator pendingApproval = dashboardBrowser.find("#approvals [data-approval]");
    assertThat(pendingApproval).containsText("Awaiting approval");
    assertThat(pendingApproval).containsText("requested by " + NAME);
    dashboardBrowser.open("/inventory").awaitLive();
    pendingApproval.locator("[data-do=approval]").click();
    Locator dialog = dashboardBrowser.page().locator("dialog[data-order=approval]");
    assertThat(dialog).containsText("the host burns");
    assertThat(dialog).containsText("Data at risk now");
    Locator approveButton = dialog.locator("[data-do=approve]");
    assertThat(approveButton).isDisabled();
    dialog.locator("[name=reason]").fill("I looked at the host");
    assertThat(approveButton).isEnabled();
    dashboardBrowser.checkAccessibility("dialog-approval");
    approveButton.click();

    assertThat(dialog.locator(".answered")).containsText("Approved");
    assertThat(pendingApproval).hasCount(0);
    String operation = "/api/v1/operations/" + ordered.get("id").asText();
    system.awaitCondition(
        "the failover", () -> client.get(operation).get("state").asText().equals("COMPLETED"));
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void createRequester() throws Exception {
    system.dashboard().client().send("DELETE", "/api/v1/users/" + NAME, "");
    String userJson =
        "{\"name\":\"%s\",\"password\":\"%s\",\"grants\":[\"operator:catalog\"]}"
            .formatted(NAME, TEMPORARY_PASSWORD);
    assertThat(system.dashboard().client().send("POST", "/api/v1/users", userJson).status())
        .isEqualTo(201);
    String passwordChange =
        "{\"old_password\":\"%s\",\"password\":\"%s\"}".formatted(TEMPORARY_PASSWORD, PASSWORD);
    assertThat(post(TEMPORARY_PASSWORD, "/me/password", passwordChange).statusCode())
        .isEqualTo(204);
  }

  /** Empty while it is not known to be dead. */
  private Optional<JsonNode> requestFailover() throws Exception {
    String requestJson = "{\"reason\":\"the host burns\",\"dry_run\":%s}";
    String path = "/clusters/catalog/failover";
    if (!post(PASSWORD, path, requestJson.formatted(true)).body().contains("\"FAIL_OVER\"")) {
      return Optional.empty();
    }
    JsonNode response =
        new ObjectMapper().readTree(post(PASSWORD, path, requestJson.formatted(false)).body());
    return Optional.of(response.get("operation"));
  }

  private HttpResponse<String> post(String password, String path, String json) throws Exception {
    URI server = system.dashboard().program().uri();
    return Visitor.withPassword(NAME, password, server).rest("POST", path, json);
  }

  private static PolicyForm approvalPolicy() {
    return Programs.testPolicy()
        .with(PolicyField.AUTOMATIC_FAILOVER, false)
        .with(PolicyField.APPROVAL_REQUIRED, true)
        .with(PolicyField.APPROVAL_MINUTES, 5);
  }

  private static InventoryForm withPolicy(InventoryForm inventory, PolicyForm policy) {
    return new InventoryForm(
        inventory.regions(),
        Optional.ofNullable(inventory.clusters()).orElseThrow().stream()
            .map(c -> new ClusterForm(c.name(), policy, c.paused(), c.tags(), c.nodes()))
            .toList());
  }
}
