package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code failover demo} and follows the quickstart in a browser. */
@Tag("pages")
final class DemoCommandIT {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern SIGN_IN = Pattern.compile("Open (\\S+) .* password (\\S+)");
  private static final String PRIMARY = "catalog-eu-west-1";
  private static final Pattern PRIMARY_PROCESS = Pattern.compile(PRIMARY + " .* primary +(\\d+)");

  private final Deployment deployment = Deployment.temporary(CHECKOUT);
  private final Path data = deployment.directory().resolve("the user's data");

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  void startsFullyReadyAndReportsLostTransactions() throws IOException {
    Path userFile = Files.createFile(Files.createDirectories(data).resolve("notes"));
    Page page = startDemoAndSignIn();

    assertFullyReady(page);
    Assertions.assertThat(data.resolve("demo/catalog")).isDirectory();
    Assertions.assertThat(userFile).exists();

    partitionPrimary(page);
    page.waitForTimeout(1_000); // The demo's client commits rows that no standby receives.
    MatchResult process = PRIMARY_PROCESS.matcher(output()).results().findFirst().orElseThrow();
    ProcessHandle.of(Long.parseLong(process.group(1))).orElseThrow().destroyForcibly();
    page.navigate("/incidents");
    page.locator("#list tr:has-text('catalog') th a").first().click();

    Locator report = page.locator("#lost");
    assertThat(report).containsText(Pattern.compile("[1-9]\\d* lost transactions on " + PRIMARY));
    assertThat(report.getByLabel(Pattern.compile("SQL of .*ticks"))).isVisible();
    assertThat(page.locator("main")).containsText("1 of 1 dependents returned");
    screenshot(page, "demo-report");

    page.navigate("/");
    assertThat(page.locator("#clusters [data-cluster=catalog]")).containsText("3 streaming");
  }

  private Process startDemo() throws IOException {
    List<String> command = Commands.launcher(CHECKOUT);
    command.add("demo");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log().toFile());
    builder.environment().put("FAILOVER_DATA", data.toString());
    builder.environment().put("FAILOVER_HTTP_PORT", Integer.toString(Deployment.freePort()));
    builder.environment().put("FAILOVER_HTTPS_PORT", Integer.toString(Deployment.freePort()));
    Process demo = builder.start();
    deployment.onClose(() -> {
      demo.destroy();
      Assertions.assertThat(demo.waitFor(1, TimeUnit.MINUTES)).as("the demo stops").isTrue();
    });
    return demo;
  }

  private Page startDemoAndSignIn() throws IOException {
    Process demo = startDemo();
    MatchResult signIn =
        Eventually.value(
            "the demo prints its URL",
            Eventually.STARTUP_TIMEOUT,
            () -> {
              Assertions.assertThat(demo.isAlive()).as(output()).isTrue();
              return SIGN_IN.matcher(output()).results().findFirst();
            });
    PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
    Page page = deployment.own(new Chromium()).newPage(signIn.group(1), BrowserProfile.LIGHT);
    page.navigate("/");
    page.getByLabel("Username").fill("admin");
    page.getByLabel("Password").fill(signIn.group(2));
    page.locator("button[type=submit]").click();
    return page;
  }

  /** The first verdict counts, because the demo says that it has started only when it is ready. */
  private static void assertFullyReady(Page page) {
    Locator verdicts = page.locator("#clusters [data-label=Protection]");
    assertThat(verdicts).hasCount(2);
    Assertions.assertThat(verdicts.allInnerTexts())
        .map(String::strip)
        .containsOnly("Ready for failover");
    screenshot(page, "demo-started");
  }

  private static void partitionPrimary(Page page) {
    page.navigate("/simulate?fault=partition");
    Locator target = page.getByLabel("Target");
    target.selectOption(
        target.locator("option:has-text('" + PRIMARY + ", primary')").getAttribute("value"));
    page.getByLabel("Duration").fill("15");
    page.getByLabel("Reason").and(page.locator(":visible")).fill("losing commits");
    page.locator("main button:has-text('Simulate')").click();
    assertThat(page.locator("main .feed")).containsText("losing commits");
  }

  private static void screenshot(Page page, String name) {
    page.screenshot(
        new Page.ScreenshotOptions()
            .setPath(Path.of("target/screenshots", name + ".png"))
            .setFullPage(true));
  }

  private Path log() {
    return deployment.directory().resolve("demo.log");
  }

  private String output() throws IOException {
    return Files.readString(log());
  }
}
