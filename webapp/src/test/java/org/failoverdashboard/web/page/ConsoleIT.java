package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Frame;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests configuration changes in Liberty's Admin Center at run time. */
@Tag("identity")
final class ConsoleIT {
  private static final String PASSWORD = "of the console";
  private static final double TIMEOUT_MS = Duration.ofMinutes(4).toMillis();
  private static final String RATE_LIMIT_SETTING = "failover.limits.requests-per-second";

  private static final int TOO_MANY_REQUESTS = 429;

  private final RunningSystem system = RunningSystem.get();
  private final Path serverXml = system.directory("console").resolve("conf/server.xml");
  private final int otherPort = PortAllocator.shared().next();

  @Test
  void savedLogLevelLimitAndPortApplyWithoutRestart() throws Exception {
    int port = PortAllocator.shared().next();
    Files.createDirectories(serverXml.getParent());
    Files.writeString(
        serverXml,
        """
        <server>
          <variable name="failover.log.level" value="AUDIT"/>
          <variable name="%s" value="1000"/>
          <variable name="failover.https.port" value="%d"/>
        </server>
        """
            .formatted(RATE_LIMIT_SETTING, port));
    try (DashboardServer dashboardServer = start(port);
        Chromium chromium = new Chromium()) {
      dashboardServer.awaitReady();
      Page page = chromium.newPage("https://127.0.0.1:" + port, BrowserProfile.LIGHT);
      page.setDefaultTimeout(TIMEOUT_MS);
      Frame editor = openEditor(page);

      setVariable(editor, "failover.log.level", "INFO");
      setVariable(editor, RATE_LIMIT_SETTING, "1");
      setVariable(editor, "failover.https.port", Integer.toString(otherPort));
      editor.locator("#navbarEditorButtonsSave").click();

      system.awaitCondition("the other port", () -> !PortAllocator.isFree(otherPort));
      assertThat(dashboardServer.liberty().log()).content().contains(" I CWWKO0219I");
      system.awaitCondition("the limit", () -> isRateLimited(dashboardServer));
    }
  }

  /** Whether some requests at once are: strangers are counted by their address. */
  private static boolean isRateLimited(DashboardServer dashboardServer) throws Exception {
    Visitor anonymous = Visitor.anonymous(dashboardServer.uri());
    boolean throttled = false;
    for (int i = 0; i < 10; i++) {
      throttled |= anonymous.page("/api/v1/me").statusCode() == TOO_MANY_REQUESTS;
    }
    return throttled;
  }

  private DashboardServer start(int port) {
    return DashboardServer.start(
        new DashboardServerSettings(
            Programs.REPOSITORY,
            system.directory("console"),
            PortAllocator.shared().next(),
            port,
            Map.of(
                "FAILOVER_ADMIN_CENTER_PASSWORD",
                PASSWORD,
                "FAILOVER_CONF",
                Objects.requireNonNull(serverXml.getParent()).toString()),
            false),
        system.time());
  }

  /** Of the one file that may be changed: the last of those that the configuration includes. */
  private static Frame openEditor(Page page) {
    page.navigate("/adminCenter/");
    page.locator("input[name=j_username]").fill("admin-center");
    page.locator("input[name=j_password]").fill(PASSWORD);
    page.keyboard().press("Enter");
    page.getByText("Server Config").first().waitFor();
    page.navigate("/adminCenter/#serverConfig");
    page.waitForCondition(() -> page.frame("toolIFrame") != null);
    Frame editor = page.frame("toolIFrame");
    editor.locator(".fileExplorerToggleExpansionButton").first().click();
    Locator files = editor.locator(".fileExplorerFileListItem");
    files.filter(new Locator.FilterOptions().setHasText("/conf")).last().waitFor();
    editor.locator(".fileExplorerFileName").last().click();
    return editor;
  }

  private static void setVariable(Frame editor, String variable, String value) {
    editor.locator("#editorTree").getByText(variable).first().click();
    Locator field = editor.locator("#attribute_value");
    field.fill(value);
    field.press("Tab");
  }
}
