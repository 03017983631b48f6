package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows and dismisses a stored archive gap. WalArchiveIT tests how gaps are found. */
@Tag("forms")
final class ArchiveGapPageIT extends BrowserTestBase {
  private final SqlClient control = Programs.controlDatabase(system.dashboard().program());

  @AfterEach
  void deleteGap() {
    control.execute("delete from archive_gap");
  }

  @Test
  void archiveGapAlertStaysOpenUntilDismissedOnThePage() {
    storeGap();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    system.awaitCondition("the alert opens", () -> isAlertOpen("archive-gap"));
    assertThat(dashboardBrowser.find("main"))
        .containsText("000000010000000000000005 to 000000010000000000000007");
    dashboardBrowser.screenshot("archive-gap");
    dashboardBrowser.find("[data-do=dismiss-archive-gap]:visible").first().click();
    dashboardBrowser.find("#dismiss-archive-gap-reason").fill("took a full backup");
    dashboardBrowser.find("dialog[open] [type=submit]").click();
    system.awaitCondition("the alert ends", () -> !isAlertOpen("archive-gap"));
    assertThat(dashboardBrowser.find("[data-do=dismiss-archive-gap]:visible")).hasCount(0);
  }

  @Test
  void cliCommandDismissesArchiveGapOnce() throws Exception {
    storeGap();
    String command = "dismiss-gap orders --reason verified";

    assertThat(system.runCli(command)).contains("Done");
    assertThat(system.runCli(command)).contains("no archive gap to dismiss");
  }

  private void storeGap() {
    control.execute(
        """
        insert into archive_gap select id, 'former', '1', 1, 5, false, 8, 16777216, 8, 'NONE', 0
        from cluster where name = 'orders'
        """);
  }
}
