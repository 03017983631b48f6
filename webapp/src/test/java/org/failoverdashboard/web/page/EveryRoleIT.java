package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.LoadState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.AccessRule;
import org.failoverdashboard.web.access.PermissionTable;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Opens every page of the permission table as each user who may. Checks overflow, accessibility,
 * links and wording, and takes screenshots at 1280 px and 390 px in both themes.
 */
@Tag("pages")
final class EveryRoleIT {
  private static final int DESKTOP = 1_280;
  private static final int PHONE = 390;

  /** Other addresses of the overview, and resources that are not our pages. */
  private static final Set<String> SKIPPED =
      Set.of(
          "/index.xhtml",
          "/clusters",
          "/regions",
          "/moves",
          "/sd/v1/prometheus",
          "/openapi",
          "/openapi/**",
          "/webjars/**");

  /** Queries that select another layout of a page. */
  private static final Map<String, List<String>> VARIANTS =
      Map.of(
          "/", List.of("?kiosk", "#details"),
          "/inventory/clusters/{}/clients", List.of("?edit=pooler", "?edit=dns"));

  /** The longest names have 63 characters, and need not have a hyphen at which to break. */
  private static final String LONG_CLUSTER = "customerbilling".repeat(4) + "eur";

  private static final String LONG_NODE = "databaseserver".repeat(4) + "number1";
  private static final String LONG_REGION = "frankfurtdatacenter".repeat(3) + "hall01";

  /** Nothing listens on these ports, so the cluster has an incident. */
  private static final String LONG_INVENTORY =
      """
      regions:
        - {code: %3$s, name: %3$s, latitude: 50.1, longitude: 8.7, tags: [%4$s]}
      clusters:
        - name: %1$s
          tags: [%4$s, "team:payments", tier-1, production]
          policy: {automatic_failover: false}
          nodes:
            - {name: %2$s, region: %3$s, role: primary, host: 127.0.0.1, port: 1, user: failover, password: none}
            - {name: %5$s, region: %3$s, role: standby, host: 127.0.0.1, port: 2, user: failover, password: none}
      """
          .formatted(
              LONG_CLUSTER,
              LONG_NODE,
              LONG_REGION,
              "costcenter".repeat(4),
              LONG_NODE.replace('1', '2'));

  /**
   * Lists the cards, dialogs and scrolling or clipping elements whose content is wider than they
   * are. Fields scroll their text, and so does the navigation on a phone.
   */
  private static final String CUT_OFF_SCRIPT =
      """
      () => [...document.querySelectorAll("main *, .bar nav, dialog[open]")]
        .filter((it) => it instanceof HTMLElement && it.clientWidth > 1 && it.scrollWidth > it.clientWidth + 1)
        .filter((it) => it.matches(".card, .incident, .notice, td, th") || getComputedStyle(it).overflowX !== "visible")
        .filter((it) => it.checkVisibility() && !it.matches("input, select, textarea") && !it.closest(".map"))
        .filter((it) => innerWidth > 720 || !it.closest("nav, thead"))
        .map((it) => `${it.cloneNode().outerHTML.slice(0, 90)} lacks ${it.scrollWidth - it.clientWidth} px`)
      """;

  private static final String LINKS_SCRIPT =
      """
      () => [...document.querySelectorAll("main a[href], .bar a[href]")]
        .filter((link) => link.origin === location.origin && !link.closest("[hidden]"))
        .map((link) => link.pathname)
      """;

  /** ISO timestamps, JSON, requests, event types, alert keys and values that a script missed. */
  private static final Pattern API_FORMAT =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\S+|\\{\"\\w+\":|\\b(GET|PUT|POST|DELETE) /\\S*"
              + "|\\b(incident|cluster|node|alert)\\.[a-z_]{5,}\\b|\\borders/(?!orders-)[a-z-]+"
              + "|\\bundefined\\b|\\bNaN\\b|\\[object ");

  private final RunningSystem system = RunningSystem.get();
  private final SoftAssertions softly = new SoftAssertions();

  /** The value of a path variable, by the segment before it. */
  private final Map<String, String> subjects =
      new HashMap<>(
          Map.of(
              "clusters",
              "orders",
              "nodes",
              "orders-us-east-1",
              "regions",
              RunningSystem.HOME_REGION,
              "users",
              PageUser.ADMIN.username(),
              "incidents",
              system.ensureOrdersIncident(),
              "moves",
              system.ensureMove()));

  @AfterEach
  void reportFaults() {
    softly.assertAll();
  }

  @ParameterizedTest
  @EnumSource
  void healthyPagesSuitEveryRole(PageUser user) throws Exception {
    system.dashboard().awaitHealthy();
    checkPages("healthy", user, _ -> true);
  }

  /** Without automatic failover, the incident and its alerts stay open. */
  @Test
  void livePagesSuitEveryRoleDuringAnIncident() throws Exception {
    system.dashboard().awaitHealthy();
    system.dashboard().importInventory(it -> withAutomaticFailover(it, false));
    try {
      system.orders().primary().orElseThrow().server().killHost();
      subjects.put("incidents", awaitIncident("orders"));
      system.awaitCondition(
          "an alert",
          () -> !system.dashboard().client().get("/api/v1/alerts").at("/open/0").isEmpty());
      for (PageUser user : PageUser.values()) {
        checkPages("incident", user, EveryRoleIT::isLive);
      }
    } finally {
      system.dashboard().importInventory(it -> withAutomaticFailover(it, true));
      system.dashboard().awaitHealthy();
    }
  }

  @Test
  void longNamesAndTagsAreNotCutOff() throws Exception {
    String before = system.dashboard().client().get("/api/v1/inventory").asText();
    system.dashboard().client().postYaml(BrowserTestBase.IMPORT_PATH, LONG_INVENTORY);
    try {
      subjects.putAll(Map.of("clusters", LONG_CLUSTER, "nodes", LONG_NODE, "regions", LONG_REGION));
      subjects.put("incidents", awaitIncident(LONG_CLUSTER));
      post("/clusters/" + LONG_CLUSTER + "/pause");
      checkPages("long-names", PageUser.ADMIN, _ -> true);
    } finally {
      system.dashboard().client().postYaml(BrowserTestBase.IMPORT_PATH + "&prune=true", before);
    }
  }

  private static InventoryForm withAutomaticFailover(InventoryForm inventory, boolean on) {
    PolicyForm policy = Programs.testPolicy().with(PolicyField.AUTOMATIC_FAILOVER, on);
    return new InventoryForm(
        inventory.regions(),
        Objects.requireNonNull(inventory.clusters()).stream()
            .map(it -> new ClusterForm(it.name(), policy, it.paused(), it.tags(), it.nodes()))
            .toList());
  }

  private static boolean isLive(AccessRule page) {
    return page.may().contains(Role.VIEWER);
  }

  private void post(String path) {
    assertThat(
            system
                .dashboard()
                .client()
                .send("POST", "/api/v1" + path, "{\"reason\": \"a disk is being replaced\"}")
                .status())
        .isEqualTo(200);
  }

  private String awaitIncident(String cluster) {
    return system.await(
        "an incident of " + cluster,
        () ->
            system
                .dashboard()
                .client()
                .get("/api/v1/status")
                .path("incidents")
                .valueStream()
                .filter(it -> it.path("cluster").asText().equals(cluster))
                .filter(it -> it.path("ended_at").isNull())
                .map(it -> it.path("id").asText())
                .findFirst());
  }

  private void checkPages(String situation, PageUser user, Predicate<AccessRule> filter)
      throws Exception {
    try (DashboardBrowser browser = new DashboardBrowser(system, BrowserProfile.LIGHT)) {
      user.signIn(system, browser);
      Set<String> denied = new TreeSet<>();
      browser
          .page()
          .onResponse(response -> {
            if (response.status() == 403) {
              denied.add(response.url());
            }
          });
      for (AccessRule rule : PermissionTable.all()) {
        if (rule.way() != AccessRule.EntryPointType.PAGE
            || SKIPPED.contains(rule.name())
            || !user.mayUse(rule)
            || !filter.test(rule)) {
          continue;
        }
        for (String variant : VARIANTS.getOrDefault(rule.name(), List.of(""))) {
          String page =
              ("page" + rule.name().replace("{}", "x") + variant).replaceAll("\\W+", " ").strip();
          browser.open(pathOf(rule.name()) + variant).awaitLive();
          browser.page().waitForLoadState(LoadState.NETWORKIDLE);
          String name = String.join("-", situation, user.label(), page.replace(' ', '-'));
          checkLayout(browser, name, user);
          checkContent(browser, name, user, rule);
        }
      }
      softly.assertThat(denied).as("denied requests of " + user.label()).isEmpty();
      softly.assertThat(browser.errors()).as(user.label()).isEmpty();
    } finally {
      user.delete(system);
    }
  }

  private String pathOf(String template) {
    return Pattern.compile("(\\w+)/\\{}")
        .matcher(template)
        .replaceAll(it -> "$1/" + Objects.requireNonNull(subjects.get(it.group(1)), template));
  }

  /** axe is slow, so each user runs it in one layout. EveryPageIT covers the light desktop. */
  private void checkLayout(DashboardBrowser browser, String name, PageUser user) {
    Page page = browser.page();
    int axeWidth = user == PageUser.ORDERS_OPERATOR ? DESKTOP : PHONE;
    ColorScheme axeScheme = user == PageUser.VIEWER ? ColorScheme.LIGHT : ColorScheme.DARK;
    for (int width : new int[] {DESKTOP, PHONE}) {
      page.setViewportSize(width, 844);
      String view = name + "-" + width;
      softly.assertThat(browser.scrollsHorizontally()).as(view + " is too wide").isFalse();
      for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        String file = "%s-%s.png".formatted(view, scheme).toLowerCase(Locale.ROOT);
        page.screenshot(
            new Page.ScreenshotOptions()
                .setPath(Path.of("target/screenshots/roles", file))
                .setFullPage(true));
        if (width == axeWidth && scheme == axeScheme) {
          softly.assertThat(browser.violations()).as(view).isEmpty();
        }
      }
      softly.assertThat(strings(page, CUT_OFF_SCRIPT)).as(view + " is cut off").isEmpty();
    }
    page.setViewportSize(DESKTOP, 844);
  }

  private void checkContent(DashboardBrowser browser, String name, PageUser user, AccessRule rule) {
    softly
        .assertThat(strings(browser.page(), LINKS_SCRIPT))
        .filteredOn(path -> PermissionTable.page(path).filter(it -> !user.mayUse(it)).isPresent())
        .as(name + " links to pages that the user may not open")
        .isEmpty();
    if (isLive(rule)) {
      softly
          .assertThat(API_FORMAT.matcher(browser.find("main").innerText()).results())
          .map(MatchResult::group)
          .as(name + " shows API formats")
          .isEmpty();
    }
  }

  private static List<String> strings(Page page, String script) {
    List<String> strings = new ArrayList<>();
    ((List<?>) page.evaluate(script)).forEach(it -> strings.add(String.valueOf(it)));
    return strings;
  }
}
