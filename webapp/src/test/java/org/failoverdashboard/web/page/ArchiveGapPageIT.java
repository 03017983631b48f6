package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Objects;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.CliExampleRunner;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows and dismisses a stored archive gap. WalArchiveIT tests how gaps are found. */
@Tag("forms")
final class ArchiveGapPageIT {
  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer server = system.dashboard().program();
  private final DashboardClient client = system.dashboard().client();
  private final SqlClient control =
      SqlClient.on(Objects.requireNonNull(server.database()), "failover");

  @AfterEach
  void deleteGap() {
    control.execute("delete from archive_gap");
  }

  @Test
  void archiveGapAlertStaysOpenUntilDismissedOnThePage() {
    storeGap();
    try (DashboardBrowser browser = new DashboardBrowser(system, BrowserProfile.LIGHT)) {
      browser.signIn("/clusters/orders").awaitLive();
      system.awaitCondition("the alert opens", this::isAlertOpen);
      assertThat(browser.find("main"))
          .containsText("000000010000000000000005 to 000000010000000000000007");
      browser.screenshot("archive-gap");
      browser.find("[data-do=dismiss-archive-gap]:visible").first().click();
      browser.find("#dismiss-archive-gap-reason").fill("took a full backup");
      browser.find("dialog[open] [type=submit]").click();
      system.awaitCondition("the alert ends", () -> !isAlertOpen());
      assertThat(browser.find("[data-do=dismiss-archive-gap]:visible")).hasCount(0);
    }
  }

  @Test
  void cliCommandDismissesArchiveGapOnce() throws IOException, InterruptedException {
    storeGap();
    JsonNode key =
        client
            .send("POST", "/api/v1/keys", "{\"name\": \"gap\", \"grants\": [\"operator\"]}")
            .body();
    try {
      CliExampleRunner cli = new CliExampleRunner(server.uri(), key.path("secret").asText());
      String command = "./failover dismiss-gap orders --reason verified";
      assertThat(cli.run(command).output()).contains("Done");
      assertThat(cli.run(command).output()).contains("no archive gap to dismiss");
    } finally {
      new AdminRestClient(server).delete("/keys/" + key.at("/key/id").asText(), "1");
    }
  }

  private boolean isAlertOpen() {
    return client
        .get("/api/v1/alerts")
        .path("open")
        .findValuesAsText("kind")
        .contains("archive-gap");
  }

  private void storeGap() {
    control.execute(
        """
        insert into archive_gap select id, 'former', '1', 1, 5, false, 8, 16777216, 8, 'NONE', 0
        from cluster where name = 'orders'
        """);
  }
}
