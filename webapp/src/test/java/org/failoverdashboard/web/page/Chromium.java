package org.failoverdashboard.web.page;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the installed Chromium headless. */
public final class Chromium implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome");

  private final Playwright playwright = Playwright.create();
  private final Browser browser =
      playwright
          .chromium()
          .launch(
              new BrowserType.LaunchOptions()
                  .setExecutablePath(executable())
                  .setArgs(
                      List.of(
                          "--no-sandbox",
                          "--disable-gpu",
                          "--disable-quic",
                          "--no-first-run",
                          "--disable-background-networking",
                          "--disable-component-update",
                          "--disable-sync")));

  /** Opens a page in a new browser context without cookies. */
  public Page page(String baseUrl, BrowserProfile browserProfile) {
    BrowserContext visitor =
        browser.newContext(
            new Browser.NewContextOptions()
                .setBaseURL(baseUrl)
                // The server's certificate is self-signed.
                .setIgnoreHTTPSErrors(true)
                .setViewportSize(browserProfile.width, browserProfile.height)
                .setColorScheme(browserProfile.scheme)
                .setTimezoneId("Europe/Berlin"));
    visitor.setDefaultTimeout(60_000);
    return visitor.newPage();
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
  }

  private static Path executable() {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .flatMap(directory -> NAMES.stream().map(name -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("Install Chromium: apt-get install chromium"));
  }
}
