package org.failoverdashboard.web.page;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens pages in the installed Chromium, headless. All tests share one browser process, because a
 * start takes seconds; it ends with the JVM. Playwright is not thread-safe, so use pages only on
 * the test thread.
 */
public final class Chromium implements AutoCloseable {
  /** Renders like the full browser, but does not build a window for each context. */
  private static final String HEADLESS_SHELL = "chromium-headless-shell";

  private static final List<String> EXECUTABLE_NAMES =
      List.of(HEADLESS_SHELL, "chromium", "chromium-browser", "google-chrome");
  private static final Playwright PLAYWRIGHT = Playwright.create();

  private static @Nullable Browser sharedBrowser;

  private final List<BrowserContext> contexts = new ArrayList<>();

  /** Opens a page in a new browser context, which has its own cookies, storage and cache. */
  public Page newPage(String baseUrl, BrowserProfile browserProfile) {
    BrowserContext context =
        browser()
            .newContext(
                new Browser.NewContextOptions()
                    .setBaseURL(baseUrl)
                    // The server's certificate is self-signed.
                    .setIgnoreHTTPSErrors(true)
                    .setViewportSize(browserProfile.width, browserProfile.height)
                    .setColorScheme(browserProfile.scheme)
                    .setTimezoneId("Europe/Berlin"));
    contexts.add(context);
    context.setDefaultTimeout(60_000);
    return context.newPage();
  }

  /** Closes the pages that this object opened. */
  @Override
  public void close() {
    contexts.forEach(BrowserContext::close);
    contexts.clear();
  }

  private static Browser browser() {
    if (sharedBrowser == null || !sharedBrowser.isConnected()) {
      sharedBrowser =
          PLAYWRIGHT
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
    }
    return sharedBrowser;
  }

  private static Path executable() {
    return findOnPath(
        EXECUTABLE_NAMES.stream()
            .filter(name -> !name.equals(HEADLESS_SHELL) || !Boolean.getBoolean("browser.full"))
            .toList());
  }

  static Path findOnPath(List<String> names) {
    List<String> directories = List.of(System.getenv("PATH").split(":", -1));
    return names.stream()
        .flatMap(name -> directories.stream().map(directory -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("Install one of these browsers: " + names));
  }
}
