package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.assertj.core.api.Assertions;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;

/** Drives the dashboard in a browser as one user. */
final class DashboardBrowser implements AutoCloseable {
  /** What the build installed from the front end's lock file. */
  private static final Path AXE_SCRIPT =
      Path.of("target/frontend/node_modules/axe-core/axe.min.js");

  private static final Path SCREENSHOTS = Path.of("target/screenshots");

  private static final String ACCESSIBILITY_SCRIPT =
      """
      async () => {
        const rules = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
        const { violations } = await axe.run({ runOnly: rules });
        return violations.map(({ id, help, nodes }) =>
          `${id}: ${help}: ${nodes.slice(0, 5).map(({ html }) => html.slice(0, 160)).join(" | ")}`);
      }
      """;

  private final Chromium chromium = new Chromium();
  private final DashboardServer dashboardServer;
  private final BrowserProfile browserProfile;
  private final Page page;
  private final List<String> errors = new CopyOnWriteArrayList<>();

  DashboardBrowser(RunningSystem system, BrowserProfile browserProfile) {
    this(system.dashboard().program(), browserProfile);
  }

  DashboardBrowser(DashboardServer dashboardServer, BrowserProfile browserProfile) {
    this(
        dashboardServer,
        browserProfile,
        chromium -> chromium.newPage(dashboardServer.uri().toString(), browserProfile));
  }

  /** Drives the page that the function returns, which may belong to another browser. */
  DashboardBrowser(
      DashboardServer dashboardServer,
      BrowserProfile browserProfile,
      Function<Chromium, Page> newPage) {
    this.dashboardServer = dashboardServer;
    this.browserProfile = browserProfile;
    page = newPage.apply(chromium);
    page.onPageError(errors::add);
    page.onConsoleMessage(message -> {
      if (message.type().equals("error") && message.text().contains("Content Security")) {
        errors.add(message.text());
      }
    });
    // A busy machine takes its time.
    PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
  }

  Page page() {
    return page;
  }

  /** What went wrong in the pages' scripts, or was refused by their policy. */
  List<String> errors() {
    return errors;
  }

  /** Opens a path and signs in as admin. */
  DashboardBrowser signIn(String path) {
    page.navigate(path);
    submitCredentials("admin", dashboardServer.adminPassword());
    return this;
  }

  void submitCredentials(String user, String password) {
    page.getByLabel("Username").fill(user);
    page.getByLabel("Password").fill(password);
    page.locator("button[type=submit]").click();
  }

  /** Opens another address. */
  DashboardBrowser open(String path) {
    page.navigate(path);
    return this;
  }

  /** Waits until the first message has been drawn. */
  DashboardBrowser awaitLive() {
    assertThat(page.locator("body.loaded")).isVisible();
    return this;
  }

  Locator find(String selector) {
    return page.locator(selector);
  }

  /** Switches to a tab of the cluster page. */
  void openTab(String label) {
    find("#tabs a:text-is('" + label + "')").click();
    assertThat(find("#tabs [aria-current=page]")).hasText(label);
    awaitLive();
  }

  /** Starts an action of the cluster page. All but the switchover are in the menu. */
  void startAction(String action) {
    find("#actions summary").click();
    find("#actions [data-do=" + action + "]").click();
  }

  /** Opens the overview's network, instances, incidents and events. */
  void openDetails() {
    find("#details > summary").click();
  }

  void selectInUserMenu(String action) {
    find("#user-menu summary").click();
    find("#user-menu [data-do=" + action + "]").click();
  }

  /** Checks that elements are fully visible without scrolling, in both sizes and themes. */
  void assertOnFirstScreen(String name, String... selectors) {
    for (int[] size : new int[][] {{390, 844}, {1_440, 900}}) {
      page.setViewportSize(size[0], size[1]);
      for (String selector : selectors) {
        assertThat(find(selector).first()).isInViewport(new IsInViewportOptions().setRatio(0.99));
      }
      Assertions.assertThat(page.evaluate("window.scrollY")).isEqualTo(0);
      Assertions.assertThat(scrollsHorizontally()).as(name + " is too wide").isFalse();
      for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        Path file =
            SCREENSHOTS.resolve("first-screen-%s-%d-%s.png".formatted(name, size[0], scheme));
        page.screenshot(new Page.ScreenshotOptions().setPath(file));
      }
    }
    Assertions.assertThat(violations()).as(name).isEmpty();
  }

  /** A field or a button of the form that the server drew. */
  Locator field(String name) {
    return find("main form [id$=':" + name + "']");
  }

  void fill(String name, String value) {
    field(name).fill(value);
  }

  void press(String button) {
    field(button).click();
  }

  /** Presses a destructive button after selecting its form's confirmation. */
  void confirmAndPress(String button) {
    find("form:has([id$=':" + button + "']) [name=confirmed]").check();
    press(button);
  }

  /** Presses Tab until the element has the focus, up to the given limit. */
  void tabTo(String selector, int maxPresses) {
    for (int press = 0; press < maxPresses; press++) {
      page.keyboard().press("Tab");
      if (find(selector + ":focus-visible").count() > 0) {
        return;
      }
    }
    throw new AssertionError(selector + " is not reached by " + maxPresses + " presses of Tab");
  }

  /** What is said beside a field. */
  Locator fieldError(String name) {
    return find(".field:has([id$=':" + name + "']) .ui-message-error");
  }

  /** Everything that axe finds wrong with the page as it is now. */
  @SuppressWarnings("unchecked")
  List<String> violations() {
    try {
      page.evaluate(Files.readString(AXE_SCRIPT));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return (List<String>) page.evaluate(ACCESSIBILITY_SCRIPT);
  }

  /** Whether the page is wider than the window. */
  boolean scrollsHorizontally() {
    // After a resize, a chart keeps its old width until it is drawn again.
    for (int attempt = 0; attempt < 20; attempt++) {
      if (!(Boolean) page.evaluate("document.documentElement.scrollWidth > window.innerWidth")) {
        return false;
      }
      page.waitForTimeout(100);
    }
    return true;
  }

  /** Also takes a screenshot. */
  void checkAccessibility(String name) {
    screenshot(name);
    Assertions.assertThat(violations()).as(name).isEmpty();
  }

  static void respond(Route route, String json) {
    route.fulfill(new Route.FulfillOptions().setContentType("application/json").setBody(json));
  }

  void screenshot(String name) {
    Path file = SCREENSHOTS.resolve(name + "-" + browserProfile.label() + ".png");
    page.screenshot(new Page.ScreenshotOptions().setPath(file).setFullPage(true));
  }

  /** Takes a picture of the page, in which nothing may be amiss. */
  void checkPage(String name) {
    checkAccessibility(name);
    Assertions.assertThat(scrollsHorizontally()).as(name + " is too wide").isFalse();
  }

  /** On a desk and on a phone nothing is amiss. */
  void checkPageAtAllWidths(String name) {
    for (int width : new int[] {390, 1_440}) {
      page.setViewportSize(width, 900);
      checkPage(name + "-" + width);
    }
  }

  @Override
  public void close() {
    chromium.close();
  }
}
