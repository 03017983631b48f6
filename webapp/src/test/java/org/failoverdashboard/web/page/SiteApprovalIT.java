package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import java.util.Optional;
import org.assertj.core.api.Assertions;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Approves the failover of {@code catalog}, whose only standby is in another failure domain. */
@Tag("regions")
final class SiteApprovalIT extends BrowserFaultTestBase {
  private String inventory;
  private LabNode primary;
  private LabNode standby;

  @BeforeEach
  void requireApproval() {
    inventory = client.get("/api/v1/inventory").asText();
    client.postYaml(
        IMPORT_PATH, inventory.replaceAll("other_domains: .*", "other_domains: manual"));
    primary = system.catalog().primary().orElseThrow();
    standby = RunningSystem.standbyOf(system.catalog());
  }

  @Override
  void tidyUp() {
    primary.server().resume();
    super.tidyUp();
    client.postYaml(IMPORT_PATH, inventory);
  }

  private Optional<JsonNode> openAlert(String kind) {
    return client
        .get("/api/v1/alerts")
        .path("open")
        .valueStream()
        .filter(it -> it.path("kind").asText().equals(kind))
        .findFirst();
  }

  @Test
  void pageOffersTheApprovalWithItsRisks() {
    dashboardBrowser.signIn("/clusters/catalog/readiness").awaitLive();
    Locator sites = dashboardBrowser.find("#coverage [data-scope=DOMAIN]");
    assertThat(sites).containsText(new String[] {"On approval", "Writes continue"});
    assertThat(dashboardBrowser.find("#coverage [data-scope=HOST]")).containsText("On approval");
    assertVisibleAtAllWidths("sites-readiness", sites.last());

    dashboardBrowser.open("/clusters/catalog").awaitLive();
    primary.server().pause();

    Locator approve = dashboardBrowser.find("#verdict [data-do=failover]");
    assertThat(approve).containsText("Approve failover to " + standby.name());
    assertVisibleAtAllWidths("sites-waiting", approve);
    approve.click();
    Locator dialog = dialog("failover");
    assertThat(dialog).containsText("Ready to run");
    assertThat(dialog.locator("[name=target]")).hasValue(standby.name());
    assertThat(dialog.locator("[name=override][value=silent-without-quorum]")).isChecked();
    assertThat(dialog).containsText("split brain");
    dialog.locator("[name=confirm]").fill("catalog");
    dialog.locator("[name=reason]").fill("the site has no power");
    assertVisibleAtAllWidths("sites-approval", dialog.locator("[data-do=order]"));
    Assertions.assertThat(standby.isStandby()).isTrue();
    dialog.locator("[data-do=order]").click();

    assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
    Assertions.assertThat(standby.isPrimary()).isTrue();
    Assertions.assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void commandOfTheAlertWorksAsPrinted() throws Exception {
    primary.server().pause();

    JsonNode alert = system.await("the alert", () -> openAlert("needs-approval"));
    Assertions.assertThat(alert.path("severity").asText()).isEqualToIgnoringCase("critical");
    Assertions.assertThat(alert.path("summary").asText()).contains(standby.name(), "at risk");
    Assertions.assertThat(openAlert("failover-refused")).isEmpty();
    Assertions.assertThat(system.runCli("failover catalog --yes --reason test"))
        .contains("as the named target");
    Assertions.assertThat(standby.isStandby()).isTrue();

    String output =
        system.runCli(
            alert.path("remedy").asText().replaceFirst(".*run: failover ", "")
                + " --yes --reason test");

    Assertions.assertThat(standby.isPrimary()).as(output).isTrue();
    system.awaitCondition("the alert ends", () -> openAlert("needs-approval").isEmpty());
  }
}
