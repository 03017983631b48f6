package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.page.DialogCase.UNKNOWN_ID;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.LoadState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.web.page.DialogCase.Binding;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules that all dialogs share. The test supplies the previews, so that every action is
 * possible without its fault.
 */
@Tag("forms")
final class EveryDialogIT extends BrowserTestBase {
  private static final int TIMEOUT_MS = Integer.getInteger("dialogs.timeout.ms", 20_000);
  private static final String REASON = "typed before the change";
  private static final String ACTION = "[type=submit], [data-do=approve]";
  private static final Pattern PREVIEW_PATH =
      Pattern.compile(".*(-preview(\\?.*)?|/circuit-breaker|/approval)");
  private static final Pattern DIGEST = Pattern.compile("\"preview_digest\":\"(\\w+)\"");

  /** Has the fields of every kind of preview. */
  private static final String PREVIEW =
      """
      {"preview_digest": "%1$s", "outcome": "%2$s", "reason": "it is possible", "obstacles": [],
       "candidates": [], "summary": "The action is possible.", "on": true, "steps": [],
       "blockers": [], "warnings": [], "clusters": [],
       "decision": {"outcome": "FAIL_OVER", "reason": "it is possible", "candidates": []},
       "operation": {"cluster": "orders", "reason": "a fire", "ordered_by": {"name": "ann"},
                     "approval": {"until": "2099-01-01T00:00:00Z"}}}
      """;

  private static final Map<String, String> OUTCOMES =
      Map.of("failover", "FAIL_OVER", "adopt", "ADOPT", "commit-alone", "RELEASE");

  private static final Map<String, String> LISTS =
      Map.of(
          "/scheduled-switchovers",
          """
          {"items": [{"id": "%s", "cluster": "orders", "state": "TO_COME", "reason": "a new kernel",
            "begins_at": "2099-01-01T00:00:00Z", "ends_at": "2099-01-01T00:15:00Z",
            "ordered_by": {"name": "ann"}}]}
          """
              .formatted(UNKNOWN_ID),
          "/alerts",
          """
          {"open": [{"id": "%s", "key": "orders/lag", "subject": "orders", "kind": "lag",
            "severity": "WARNING", "cluster": "orders", "tags": [], "summary": "A standby lags",
            "opened_at": "2026-12-20T02:00:00Z", "told": []}], "ended": [], "silences": []}
          """
              .formatted(UNKNOWN_ID),
          "/operations/" + UNKNOWN_ID,
          "{\"id\": \"%s\", \"state\": \"RUNNING\", \"steps\": []}".formatted(UNKNOWN_ID));

  private static final String ACCEPTED =
      """
      {"operation": {"id": "%1$s", "state": "RUNNING", "steps": []}, "move": {"id": "%1$s"}}
      """
          .formatted(UNKNOWN_ID);

  /** The position of the opening button. It is beside the dialog, so the backdrop covers it. */
  private static final int CORNER = 12;

  private final List<DialogCase> dialogs =
      DialogCase.all(RunningSystem.standbyOf(system.orders()).name());
  private final Locator dialog = page.locator("dialog[open]");

  /** The requests that would change something. They are held until the test answers them. */
  private final List<Route> submissions = new ArrayList<>();

  /** The server's digest of each preview when it was first requested. */
  private final Map<String, String> firstDigests = new HashMap<>();

  /** The digest of every preview; empty to use the server's first one. */
  private String digest = "first";

  @BeforeEach
  void signIn() {
    system.dashboard().awaitHealthy();
    page.clock().install();
    page.route("**/api/v1/**", this::intercept);
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    page.setDefaultTimeout(TIMEOUT_MS);
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
  }

  @Override
  void tidyUp() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void everyDialogIsListed() throws IOException {
    Set<String> sources = new TreeSet<>();
    Pattern definition =
        Pattern.compile("class (\\w+) extends (?:Reasoned|Planned)|<dialog id=\"(\\w+)\"");
    try (Stream<Path> files = Files.walk(Path.of("src/main"))) {
      for (Path file : files.filter(it -> it.toString().matches(".*\\.(js|xhtml)")).toList()) {
        String text = Files.readString(file);
        definition
            .matcher(text)
            .results()
            .forEach(it -> sources.add(it.group(it.start(1) < 0 ? 2 : 1)));
        if (text.matches("(?s).*h\\(\\s*\"dialog\".*")) {
          sources.add(file.getFileName().toString());
        }
      }
    }
    sources.removeAll(Set.of("reasoned.js", "Planned"));

    assertThat(dialogs).extracting(DialogCase::source).hasSameElementsAs(sources);
  }

  @Test
  void closesOnlyOnPurpose() {
    forEachDialog(
        _ -> true,
        it -> {
          addButton(it);
          page.mouse().dblclick(CORNER, CORNER);
          assertThat(dialog.count()).as("open after a double-click on its button").isOne();

          BoundingBox box = dialog.boundingBox();
          page.mouse().move(box.x + 20, box.y + 20);
          page.mouse().down();
          page.mouse().move(CORNER, 300);
          page.mouse().up();
          assertThat(dialog.count()).as("open after a drag to the backdrop").isOne();

          if (dialog.locator("[name=reason]").count() > 0) {
            dialog.locator("[name=reason]").fill(REASON);
            page.mouse().click(CORNER, 400);
            assertThat(dialog.count()).as("open while it has typed input").isOne();
            page.keyboard().press("Escape");
            open(it);
            assertThat(dialog.locator("[name=reason]")).isEmpty();
          }
          page.mouse().click(CORNER, 500);
          assertThat(dialog).hasCount(0);
        });
  }

  @Test
  void doubleClickSendsOneRequestAndReopeningShowsANewForm() {
    forEachDialog(
        it -> it.binding() != Binding.NO_REQUEST,
        it -> {
          openAndFill(it);
          dialog.locator(ACTION).dblclick();
          page.waitForCondition(() -> !submissions.isEmpty());
          page.waitForTimeout(100);
          assertThat(submissions).as("requests after a double-click").hasSize(1);
          assertThat(dialog).hasCount(1);

          DashboardBrowser.respond(submissions.removeFirst(), ACCEPTED);
          if (it.source().equals("MoveOrder")) {
            page.waitForURL("**/moves/*");
          } else {
            assertThat(dialog.locator("form")).hasCount(0);
            page.keyboard().press("Escape");
          }
          open(it);
          assertThat(dialog.locator("form")).isVisible();
          assertThat(dialog.locator("[name=reason]")).isEmpty();
        });
  }

  @Test
  void enterInAFieldRunsTheAction() {
    // An approval has two opposite actions, so Enter must not choose one.
    forEachDialog(
        it -> it.binding() != Binding.NO_REQUEST && !it.source().equals("approvals.js"),
        it -> {
          openAndFill(it);
          for (Locator field : dialog.locator("input, textarea").all()) {
            field.press("Enter");
            page.waitForCondition(() -> submissions.size() == 1);
            submissions.removeFirst().fulfill(new Route.FulfillOptions().setStatus(409));
            assertThat(dialog).containsText("409");
          }
        });
  }

  @Test
  void changedPreviewMustBeAcceptedBeforeTheAction() {
    forEachDialog(
        it -> it.binding() == Binding.PREVIEW,
        it -> {
          digest = "first";
          openAndFill(it);
          digest = "second";
          page.waitForCondition(this::reportsChange);
          assertThat(dialog.locator(ACTION)).isDisabled();
          screenshots(it);

          dialog.locator("[data-do=accept-preview]").click();
          dialog.locator(ACTION).click();
          page.waitForCondition(() -> !submissions.isEmpty());
          assertThat(submissions.getFirst().request().url()).endsWith("preview_digest=second");
          assertThat(submissions.getFirst().request().postData()).contains(REASON);
        });
  }

  /** Advances the page's timers, and returns whether the dialog has reported the change. */
  private boolean reportsChange() {
    page.clock().runFor(1_000);
    return dialog.locator("[data-do=accept-preview]").isVisible();
  }

  /**
   * The dialogs show the previews from before a switchover, as if their refresh had not run yet.
   */
  @Test
  void changeBeforeSubmissionIsAConflict() {
    digest = "";
    forEachDialog(it -> it.binding() == Binding.PREVIEW, this::openAndFill);
    switchOver();
    String lastEvent = lastUserEvent();

    forEachDialog(
        it -> it.binding() == Binding.PREVIEW || it.binding() == Binding.SUBJECT,
        it -> {
          openAndFill(it);
          dialog.locator(ACTION).click();
          page.waitForCondition(() -> !submissions.isEmpty());
          Route submission = submissions.removeFirst();
          String url = submission.request().url();
          if (it.binding() == Binding.PREVIEW) {
            assertThat(url).contains("preview_digest=");
          }
          APIResponse response = submission.fetch();
          submission.fulfill(new Route.FulfillOptions().setResponse(response));

          // A failback and an approval have no subject in this test.
          if (it.binding() == Binding.PREVIEW && !url.matches(".*/(return|approve)\\?.*")) {
            assertThat(response.status()).as(response.text()).isEqualTo(412);
            assertThat(dialog).containsText("Nothing was changed");
          } else {
            assertThat(response.status()).as(response.text()).isIn(404, 409);
          }
          assertThat(dialog.locator("[role=alert]").first()).isVisible();
          assertThat(dialog.locator("[name=reason]")).hasValue(REASON);
        });

    assertThat(lastUserEvent()).isEqualTo(lastEvent).doesNotContain(REASON);
  }

  @Test
  void selectedTargetStaysWhenItBecomesThePrimary() {
    page.unrouteAll();
    dashboardBrowser.open("/clusters/orders?do=switchover").awaitLive();
    String target = RunningSystem.standbyOf(system.orders()).name();
    dialog.locator("[name=target]").selectOption(target);
    dialog.locator("[name=reason]").fill(REASON);
    assertThat(dialog.locator(ACTION)).isEnabled();

    switchOver();

    assertThat(dialog).containsText("Not possible");
    assertThat(dialog.locator("[name=target]")).hasValue(target);
    assertThat(dialog.locator(".field [role=alert]")).containsText(target);
    assertThat(dialog.locator(ACTION)).isDisabled();
    dashboardBrowser.checkPageAtAllWidths("dialog-target-changed");
  }

  @Test
  void resumeDialogReportsAFailureThatHappensWhileItIsOpen() {
    page.unrouteAll();
    postAction("orders", "pause");
    try {
      dashboardBrowser.open("/clusters/orders?do=pause").awaitLive();
      assertThat(dialog).containsText("starts no failover");
      dialog.locator("[name=reason]").fill(REASON);

      system.orders().primary().orElseThrow().server().killHost();

      assertThat(dialog).containsText("starts a failover");
      assertThat(dialog.locator(ACTION)).isDisabled();
      dashboardBrowser.checkPageAtAllWidths("dialog-resume-changed");
      dialog.locator("[data-do=accept-preview]").click();
      dialog.locator(ACTION).click();
      assertThat(dialog).hasCount(0);
    } finally {
      postAction("orders", "resume");
    }
  }

  private void switchOver() {
    String target = RunningSystem.standbyOf(system.orders()).name();
    String body = "{\"target\": \"%s\", \"reason\": \"another user\"}".formatted(target);
    String operation =
        client
            .send("POST", "/api/v1/clusters/orders/switchover", body)
            .body()
            .at("/operation/id")
            .asText();
    system.awaitCondition(
        "the switchover",
        () ->
            client
                .get("/api/v1/operations/" + operation)
                .path("state")
                .asText()
                .equals("COMPLETED"));
    system.dashboard().awaitHealthy();
  }

  private String lastUserEvent() {
    return client.get("/api/v1/audit?actor=admin&limit=1").path("items").toString();
  }

  /** Reports the failures of all dialogs together. */
  private void forEachDialog(Predicate<DialogCase> filter, Consumer<DialogCase> check) {
    SoftAssertions softly = new SoftAssertions();
    for (DialogCase each : dialogs.stream().filter(filter).toList()) {
      softly.assertThatCode(() -> check.accept(each)).as(each.name()).doesNotThrowAnyException();
      submissions.forEach(Route::abort);
      submissions.clear();
      page.evaluate("document.querySelector('dialog[open]')?.close()");
    }
    softly.assertThat(dashboardBrowser.errors()).isEmpty();
    softly.assertAll();
  }

  private void addButton(DialogCase it) {
    if (!page.url().endsWith(it.path())) {
      dashboardBrowser.open(it.path()).awaitLive();
      page.waitForLoadState(LoadState.NETWORKIDLE);
    }
    // A render would remove a button in the container, so it is added there only for the click.
    page.locator(it.container())
        .evaluate(
            """
            (container, attributes) => {
              document.getElementById("opener")?.remove();
              const opener = Object.assign(document.createElement("div"), { id: "opener" });
              opener.style.cssText = "position: fixed; inset: 0 auto auto 0; width: 24px; height: 24px; z-index: 999";
              opener.onclick = () => {
                const button = container.appendChild(document.createElement("button"));
                for (const [name, value] of Object.entries(attributes)) button.setAttribute(name, value);
                button.click();
                button.remove();
              };
              document.body.append(opener);
            }
            """,
            it.button());
  }

  private void open(DialogCase it) {
    addButton(it);
    page.mouse().click(CORNER, CORNER);
    assertThat(dialog).isVisible();
  }

  private void openAndFill(DialogCase it) {
    open(it);
    dialog.locator("[name=reason]").fill(REASON);
    for (Locator confirmation : dialog.locator("[name=confirm]").all()) {
      confirmation.fill("orders");
    }
    dialog.locator("[name=clusters]").all().forEach(select -> select.selectOption("orders"));
    assertThat(dialog).not().containsText(Pattern.compile("Loading preview|Checking"));
    assertThat(dialog.locator(ACTION)).isEnabled();
  }

  private void screenshots(DialogCase it) {
    for (int width : new int[] {390, 1_280}) {
      page.setViewportSize(width, 800);
      assertThat(dialog.locator("[data-do=accept-preview]")).isInViewport();
      Path file = Path.of("target/screenshots/changed-%s-%d.png".formatted(it.name(), width));
      page.screenshot(new Page.ScreenshotOptions().setPath(file));
    }
  }

  private void intercept(Route route) {
    Request request = route.request();
    String path = request.url().replaceFirst(".*/api/v1", "");
    boolean read = !request.method().equals("POST");
    if (read ? PREVIEW_PATH.matcher(path).matches() : isDryRun(request)) {
      String outcome = OUTCOMES.getOrDefault(path.replaceFirst(".*/", ""), "SWITCH_OVER");
      String shown = digest.isEmpty() ? firstDigest(route, path) : digest;
      DashboardBrowser.respond(route, PREVIEW.formatted(shown, outcome));
    } else if (!read) {
      submissions.add(route);
    } else if (LISTS.containsKey(path)) {
      DashboardBrowser.respond(route, LISTS.get(path));
    } else {
      route.resume();
    }
  }

  private static boolean isDryRun(Request request) {
    return String.valueOf(request.postData()).contains("\"dry_run\":true");
  }

  /** A switchover does not affect the previews in the first branch, so they get another digest. */
  private String firstDigest(Route route, String path) {
    if (path.matches(".*(circuit-breaker|take-over|archive-gap|/approval|/return).*")) {
      return "earlier";
    }
    if (!firstDigests.containsKey(path)) {
      Matcher field = DIGEST.matcher(route.fetch().text());
      firstDigests.put(path, field.find() ? field.group(1) : "");
    }
    return firstDigests.get(path);
  }
}
