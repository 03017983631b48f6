package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Dialog;
import com.microsoft.playwright.Response;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.web.access.AccessRule;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.access.PermissionTable;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens every page of {@link PermissionTable} in every role, also with bad input, and fails if it
 * shows JSON, an HTTP verb, a raw key or a raw timestamp.
 */
@Tag("pages")
final class NoApiFormatsIT extends BrowserTestBase {
  private static final String OTHER_USER = "formats.subject";

  /** Valid as free text only, so no form can take it for a name, an address or a number. */
  private static final String NONSENSE = "¿no such <thing>?";

  /** These rows serve the API and its reference. */
  private static final Set<String> API_ROWS =
      Set.of("/sd/v1/prometheus", "/openapi", "/openapi/**", "/webjars/**");

  private static final Pattern FORM_IN_MAIN = Pattern.compile("(?s)<main.*<form.*</main>");

  private static final String BAD_QUERY =
      Stream.of(
              "from", "to", "cursor", "text", "zone", "export", "could", "on", "edit", "tag", "do",
              "fault", "node", "target")
          .map(name -> name + "=%3F%21")
          .collect(Collectors.joining("&", "?", ""));

  private static final String COUNT_FETCHES_SCRIPT =
      """
      {
        const original = fetch;
        window.pendingFetches = 0;
        window.fetch = async (...request) => {
          pendingFetches++;
          try {
            const response = await original(...request);
            await response.clone().blob();
            return response;
          } finally {
            pendingFetches--;
          }
        };
      }
      """;

  /** A response is drawn in the next frame, and may cause further requests. */
  private static final String AWAIT_DRAWN_SCRIPT =
      """
      async () => {
        for (let idleFrames = 0; idleFrames < 3; ) {
          if (performance.now() > 30000) throw new Error(`${location} was not drawn within 30 s`);
          await new Promise(requestAnimationFrame);
          const idle = pendingFetches === 0 && document.querySelector("body.loaded, #past-notice [role=alert]");
          idleFrames = idle ? idleFrames + 1 : 0;
        }
      }
      """;

  /** A dialog without a Faces form starts an operation, for which nonsense is a valid reason. */
  private static final String BUTTONS_SCRIPT =
      """
      [...document.querySelectorAll("main :is(button, input)")].filter((it) =>
        it.type === "submit" && it.form && !it.disabled && (it.form.method === "post" || !it.closest("dialog")))
      """;

  /** Returns the button's label, and whether the browser sends the form. */
  private static final String SUBMIT_SCRIPT =
      """
      ([index, text]) => {
        const button = (%s)[index];
        if (!button) return ["", false];
        for (const field of button.form.elements) {
          if (/^(text|textarea|password|search|url|email|number)$/.test(field.type) && !field.readOnly) field.value = text;
        }
        button.form.noValidate = true;
        // With a fragment, a repeated search would only scroll.
        button.form.action = button.form.action.split("#")[0];
        let sent = false;
        addEventListener("submit", (event) => { sent = !event.defaultPrevented; });
        button.click();
        return [button.textContent.trim() || button.value, sent];
      }
      """
          .formatted(BUTTONS_SCRIPT);

  private final Accounts accounts = new Accounts();
  private final SpareCluster spare;
  private final ApiFormats formats;
  private final String incident;
  private final String move;

  /** The first place of each finding. */
  private final Map<String, String> findings = new TreeMap<>();

  private String user = "";
  private int responses;

  NoApiFormatsIT() throws Exception {
    system.dashboard().awaitHealthy();
    incident = system.ensureOrdersIncident();
    move = system.ensureMove();
    spare = new SpareCluster();
    formats =
        new ApiFormats(
            client.get("/openapi/openapi.json"),
            AlertRules.RULES.stream().map(AlertRule::id).toList());
  }

  @BeforeEach
  void prepare() throws Exception {
    accounts.createUser(OTHER_USER, "viewer");
    accounts.createKey("formats-key", "viewer").rest("GET", "/me", "");
    page.onDialog(Dialog::accept);
    page.addInitScript(COUNT_FETCHES_SCRIPT);
    page.onLoad(_ -> responses++);
    page.onDownload(_ -> responses++);
  }

  @Override
  void tidyUp() {
    accounts.deleteAll();
    spare.prune();
  }

  @ParameterizedTest
  @ValueSource(strings = {"admin", "operator:orders", "admin:orders", "viewer", "auditor"})
  void everyPageInEveryRole(String grant) throws Exception {
    signInWith(grant);

    ordersPages().forEach(this::openAndCheck);

    assertNoFindings();
  }

  @Test
  void everyPageWithBadAddress() throws Exception {
    signInWith("admin");

    for (String path : ordersPages()) {
      openAndCheck(path + BAD_QUERY);
      if (page.locator("html[data-travels=true]").count() > 0 && path.lastIndexOf('/') == 0) {
        Stream.of("x", "2001-01-01T00:00:00Z", "2199-01-01T00:00:00Z")
            .forEach(time -> openAndCheck(path + "?at=" + time));
      }
    }
    rows(EntryPointType.PAGE)
        .filter(row -> row.endsWith("{}"))
        .forEach(row -> openAndCheck(row.replace("{}", "nothing")));

    assertNoFindings();
  }

  /** The forms are those of the spare cluster, because some accept empty values. */
  @Test
  void everyFormInEveryRoleWithEmptyAndNonsenseValues() throws Exception {
    spare.create();
    List<String> paths =
        Stream.of(
                pages(SpareCluster.NAME, SpareCluster.NODE, SpareCluster.REGION, OTHER_USER),
                Stream.of("pooler", "dns", "address")
                    .map(form -> "/inventory/clusters/spare/clients?edit=" + form)
                    .toList())
            .flatMap(List::stream)
            .distinct()
            .toList();

    for (String grant : List.of("viewer", "auditor", "operator:spare", "admin:spare", "admin")) {
      signInWith(grant);
      int submitted = 0;
      for (String path : paths) {
        // Most pages have no form, and asking for the source is much faster than opening them.
        if (FORM_IN_MAIN.matcher(page.request().get(path).text()).find()) {
          submitted += submitAllForms(path);
        }
      }
      assertThat(submitted).as(grant).isPositive();
    }

    assertNoFindings();
  }

  /** Links such as the exports lead to the API. */
  @Test
  void everyApiErrorIsPageInBrowser() throws Exception {
    assertThat(openAndCheck("/api/v1/audit/export")).isEqualTo(401);
    dashboardBrowser.checkPage("api-error-signed-out");
    signInWith("viewer");

    rows(EntryPointType.REST)
        .filter(row -> row.startsWith("GET "))
        .map(row -> "/api/v1" + row.substring("GET ".length()).replace("{}", "orders"))
        .forEach(path -> assertThat(openAndCheck(path + "?nonsense=1")).as(path).isIn(400, 403));
    assertThat(openAndCheck("/api/v1/nothing")).isEqualTo(404);
    assertThat(openAndCheck("/api/v1/me/password")).isEqualTo(405);
    assertThat(openAndCheck("/api/v1/status?as_of=x")).isEqualTo(400);

    assertNoFindings();
    dashboardBrowser.checkPage("api-error");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void signInWith(String grant) throws Exception {
    user = "formats." + grant.replace(':', '.');
    accounts.createUser(user, grant);
    page.context().clearCookies();
    Accounts.signIn(dashboardBrowser, user);
  }

  private static Stream<String> rows(EntryPointType type) {
    return PermissionTable.all().stream()
        .filter(rule -> rule.way() == type && !API_ROWS.contains(rule.name()))
        .map(AccessRule::name);
  }

  private List<String> ordersPages() {
    String node = system.orders().nodes().getFirst().name();
    return pages("orders", node, RunningSystem.HOME_REGION, OTHER_USER);
  }

  private List<String> pages(String cluster, String node, String region, String subject) {
    List<String> paths =
        rows(EntryPointType.PAGE)
            .map(row ->
                row.replace("/clusters/{}", "/clusters/" + cluster)
                    .replace("/nodes/{}", "/nodes/" + node)
                    .replace("/regions/{}", "/regions/" + region)
                    .replace("/users/{}", "/users/" + subject)
                    .replace("/incidents/{}", "/incidents/" + incident)
                    .replace("/moves/{}", "/moves/" + move))
            .toList();
    assertThat(paths).as("pages that need a sample subject").noneMatch(it -> it.contains("{}"));
    return paths;
  }

  /** Returns the number of buttons on the page. */
  private int submitAllForms(String path) {
    openAndCheck(path);
    int buttons = countButtons();
    for (int index = 0; index < buttons; index++) {
      for (String text : List.of("", NONSENSE)) {
        int before = responses;
        List<?> result = (List<?>) page.evaluate(SUBMIT_SCRIPT, List.of(index, text));
        if (result.getLast().equals(true)) {
          page.waitForCondition(() -> responses > before);
        }
        check("%s, %s with \"%s\"".formatted(path, result.getFirst(), text));
        if (page.url().contains("/login.xhtml")) {
          Accounts.signIn(dashboardBrowser, user);
        }
        if (!URI.create(page.url()).getPath().equals(URI.create(path).getPath())
            || countButtons() != buttons) {
          page.navigate(path);
        }
      }
    }
    return buttons;
  }

  private int countButtons() {
    return (Integer) page.evaluate("(" + BUTTONS_SCRIPT + ").length");
  }

  /** Returns the HTTP status. */
  private int openAndCheck(String path) {
    Response response = page.navigate(path);
    if (response.ok()) {
      page.evaluate(AWAIT_DRAWN_SCRIPT);
    }
    check(path);
    return response.status();
  }

  private void check(String place) {
    if (page.evaluate("document.contentType").equals("text/html")) {
      formats.findIn(page).forEach(finding -> findings.putIfAbsent(finding, user + " " + place));
    } else {
      findings.putIfAbsent("not an HTML page: " + place, place);
    }
  }

  private void assertNoFindings() {
    assertThat(findings.entrySet().stream().map(it -> it.getValue() + " | " + it.getKey() + "\n"))
        .isEmpty();
  }
}
