package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.RequestOptions;
import com.microsoft.playwright.options.SelectOption;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.failoverdashboard.web.access.AccessRule;
import org.failoverdashboard.web.access.PermissionTable;
import org.failoverdashboard.web.access.Staff;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the rules that hold for every action of every form. */
@Tag("forms")
final class EveryFormIT extends BrowserTestBase {
  private static final String ERRORS =
      "main :is(.ui-message-error, .ui-messages-error), #result.edge-warning";
  private static final String UNSAVED = "unsaved";

  /** Presses no button, but records which one would submit its form. */
  private static final String INTERCEPT_SCRIPT =
      """
      () => {
        for (const group of document.querySelectorAll("main form details")) group.open = true;
        addEventListener("submit", (event) => {
          event.preventDefault();
          event.stopImmediatePropagation();
          window.pressed = event.submitter.id;
        }, true);
      }
      """;

  private static final String NEXT_BUTTON_SCRIPT =
      """
      (field) => [...document.querySelectorAll("main [type=submit]")]
        .find((button) => field.compareDocumentPosition(button) & Node.DOCUMENT_POSITION_FOLLOWING).id
      """;

  private static FormFixture fixture;

  @BeforeAll
  static void startCluster() throws IOException {
    fixture = new FormFixture();
  }

  @AfterAll
  static void stopCluster() throws IOException {
    fixture.close();
  }

  @BeforeEach
  void createObjects() throws Exception {
    fixture.create();
  }

  @Override
  void tidyUp() throws Exception {
    fixture.remove();
  }

  static Stream<FormAction> actions() {
    return FormAction.all(fixture).stream();
  }

  static Stream<FormAction> changes() {
    return actions().filter(FormAction::changes);
  }

  static Stream<FormAction> boundActions() {
    return actions().filter(action -> action.changeSubject() != null);
  }

  @Test
  void everyActionOfThePermissionTableIsListed() {
    assertThat(Stream.concat(actions().map(FormAction::name), Stream.of("signInPage.leave")))
        .hasSameElementsAs(
            PermissionTable.all().stream()
                .map(AccessRule::name)
                .filter(name -> PermissionTable.action(name).isPresent())
                .toList());
    assertThat(
            actions()
                .filter(action -> action.name().matches(".*\\.(delete|remove|revoke|rotate).*")))
        .allMatch(action -> action.typedName() != null);
  }

  @ParameterizedTest
  @MethodSource("boundActions")
  void changedSubjectIsAConflict(FormAction action) throws Throwable {
    fillIn(action);
    confirm(action);
    Objects.requireNonNull(action.changeSubject()).accept(fixture);
    List<String> before = fixture.changes();

    load(() -> dashboardBrowser.press(action.button()));

    dashboardBrowser.screenshot("conflict-" + action.name());
    assertThat(page.locator(ERRORS).allTextContents())
        .anyMatch(error -> error.matches("(?s).*(changed|already|no longer).*"));
    assertThat(fixture.changes()).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changeNeedsItsConfirmationAndHappensOnce(FormAction action) throws Throwable {
    fillIn(action);
    List<String> before = fixture.changes();
    if (action.typedName() != null) {
      load(() -> dashboardBrowser.press(action.button()));
      assertThat(fixture.changes()).as("changes without a confirmation").isEqualTo(before);
      assertThat(page.locator(ERRORS).allTextContents())
          .anyMatch(error -> error.contains("confirm"));
      confirm(action);
    }
    List<Request> posts = new CopyOnWriteArrayList<>();
    page.onRequest(request -> {
      if (request.isNavigationRequest() && request.method().equals("POST")) {
        posts.add(request);
      }
    });

    load(() -> dashboardBrowser.field(action.button()).dblclick());
    assertThat(page.locator(ERRORS).allTextContents()).as("errors").isEmpty();
    List<String> once = fixture.changes();
    assertThat(once).isNotEqualTo(before);
    page.reload();
    assertThat(page.locator("#result, #secret").count()).as("results after a reload").isZero();
    page.goBack();
    page.goForward();

    assertThat(posts).hasSize(1);
    // A browser repeats the request itself if the response was lost.
    RequestOptions sameOrigin = RequestOptions.create().setHeader("Sec-Fetch-Site", "same-origin");
    assertThat(
            page.request()
                .fetch(
                    posts.getFirst(),
                    sameOrigin.setHeader("Content-Type", "application/x-www-form-urlencoded"))
                .status())
        .isIn(200, 404);
    assertThat(fixture.changes()).isEqualTo(once);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("actions")
  void enterRunsTheAdjacentActionAndOtherInputSurvives(FormAction action) throws Throwable {
    fillIn(action);
    confirm(action);
    String pagePath = URI.create(page.url()).getPath();
    String button = dashboardBrowser.field(action.button()).getAttribute("id");
    List<String> otherFields = new ArrayList<>();
    List<Locator> ownFields = new ArrayList<>();
    for (Locator field : inputs()) {
      if (field.evaluate(NEXT_BUTTON_SCRIPT).equals(button)) {
        ownFields.add(field);
      } else if (isOtherInput(field, action)) {
        field.fill(UNSAVED);
        otherFields.add(field.getAttribute("id"));
      }
    }

    load(() ->
        (ownFields.isEmpty() ? dashboardBrowser.field(action.button()) : ownFields.getLast())
            .press("Enter"));

    assertThat(page.locator(ERRORS).allTextContents()).as("errors").isEmpty();
    if (URI.create(page.url()).getPath().equals(pagePath)) {
      for (String id : otherFields) {
        assertThat(page.locator("[id='" + id + "']").all())
            .allSatisfy(field -> assertThat(field.inputValue()).as(id).isEqualTo(UNSAVED));
      }
    }
  }

  /** Discovery has two steps with the same input. */
  private static boolean isOtherInput(Locator field, FormAction action) {
    return field.getAttribute("type").equals("text") && !action.name().startsWith("discoverPage");
  }

  @Test
  void enterInEveryFieldPressesTheNextButton() throws Exception {
    fixture.addClientRouting();
    signIn("/");
    for (String path : actions().map(FormAction::path).distinct().toList()) {
      dashboardBrowser.open(path).awaitLive();
      page.evaluate(INTERCEPT_SCRIPT);
      for (Locator field : inputs()) {
        field.press("Enter");
        assertThat(
                page.evaluate(
                    "() => { const id = window.pressed; window.pressed = null; return id; }"))
            .as(field.getAttribute("name") + " on " + path)
            .isEqualTo(field.evaluate(NEXT_BUTTON_SCRIPT));
      }
    }
  }

  @Test
  void everyEmptiedListStaysEmptyOrIsRefused() throws Exception {
    fixture.addClientRouting();
    fixture.addCluster("tags: [spare]");
    signIn("/");
    List<String> emptied = new ArrayList<>();
    for (String path :
        changes()
            .filter(it -> it.button().equals("save"))
            .map(FormAction::path)
            .distinct()
            .toList()) {
      dashboardBrowser.open(path).awaitLive();
      List<String> lists =
          SubmittedForm.LIST_FIELDS.stream()
              .filter(name ->
                  dashboardBrowser.field(name).all().stream()
                      .anyMatch(it -> !it.inputValue().isEmpty()))
              .toList();
      for (String name : lists) {
        enter(name, "");
        load(() -> dashboardBrowser.press("save"));
        boolean refused = dashboardBrowser.fieldError(name).count() > 0;
        dashboardBrowser.open(path).awaitLive();
        assertThat(dashboardBrowser.field(name).inputValue().isEmpty())
            .as(name + " on " + path)
            .isEqualTo(!refused);
        emptied.add(name);
      }
    }
    assertThat(emptied)
        .containsExactlyInAnyOrder("tags", "tags", "region_order", "databases", "grants");
  }

  @Test
  void conflictShowsTheOtherChangeAndKeepsTheEdits() {
    signIn("/inventory/regions/spare-1");
    enter("name", "Mine");
    enter("latitude", "3");
    fixture.importYaml("regions: [{code: spare-1, latitude: 2, longitude: 2}]");

    load(() -> dashboardBrowser.press("save"));

    assertThat(dashboardBrowser.fieldError("latitude")).containsText("you had entered 3");
    dashboardBrowser.checkPageAtAllWidths("form-conflict");
    load(() -> dashboardBrowser.press("save"));
    assertThat(fixture.get("/regions/spare-1").toString())
        .contains("\"Mine\"", "\"latitude\":2", "\"longitude\":2");
  }

  @Test
  void permissionOnAMissingClusterDoesNotPreventDisablingItsUser() {
    fixture.send("PUT", "/users/form.other", "{'grants': ['viewer:missing']}");
    signIn("/access/users/form.other");
    enter("disabled", "true");

    load(() -> dashboardBrowser.press("save"));

    assertThat(fixture.get("/users/form.other").path("disabled").asBoolean()).isTrue();
  }

  @Test
  void objectsNamedNewHaveTheirOwnPages() throws Exception {
    fixture.send(
        "POST",
        "/users",
        "{'name': 'new', 'password': '%s', 'grants': ['viewer']}".formatted(Staff.PASSWORD));
    fixture.importYaml("regions: [{code: new, latitude: 1, longitude: 1}]");
    signIn("/");
    try {
      for (String path : List.of("/access/users/new", "/inventory/regions/new")) {
        assertThat(dashboardBrowser.open(path).find("h1").innerText()).isEqualTo("new");
      }
    } finally {
      fixture.delete("/users/new");
      fixture.delete("/regions/new");
    }
  }

  @Test
  void importPreviewShowsOnlyChanges() {
    signIn("/inventory/import");
    enter(
        "document",
        """
        regions: [{code: spare-1, latitude: 1, longitude: 1, tags: [spare]}, {code: spare-2, latitude: 1, longitude: 1}]
        alerting: {routes: [{channels: [unused], matching: {clusters: [ordres]}}]}
        """);

    load(() -> dashboardBrowser.press("preview"));

    assertThat(page.locator("main tbody th").allTextContents())
        .containsExactly("region spare-2", "routes of alerts");
    assertThat(page.locator("main .found").innerText())
        .contains("cluster ordres: unused")
        .doesNotContain("{", "[");
    dashboardBrowser.checkPageAtAllWidths("import-preview");
  }

  private List<Locator> inputs() {
    return page.locator(
            "main form[method=post] input:is([type=text], [type=password], [type=checkbox]):visible")
        .all();
  }

  private void signIn(String path) {
    dashboardBrowser.open(path);
    dashboardBrowser.submitCredentials(FormFixture.USER, Staff.PASSWORD);
    dashboardBrowser.awaitLive();
  }

  private void fillIn(FormAction action) throws Throwable {
    action.prepare().accept(fixture);
    signIn(action.path());
    page.locator("main form details")
        .evaluateAll("groups => groups.forEach((group) => { group.open = true; })");
    for (int index = 0; index < action.input().size(); index += 2) {
      enter(action.input().get(index), action.input().get(index + 1));
    }
    if (!action.preview().isEmpty()) {
      load(() -> dashboardBrowser.press(action.preview()));
    }
  }

  private void enter(String name, String value) {
    Locator field = dashboardBrowser.field(name);
    switch (String.valueOf(
        field.evaluate("field => field.checkVisibility() ? field.type : 'hidden'"))) {
      case "checkbox" -> field.check();
      case "hidden" -> field.evaluate("(field, text) => { field.value = text; }", value);
      case "select-one" -> {
        if (value.equals("#1")) {
          field.selectOption(new SelectOption().setIndex(1));
        } else {
          field.selectOption(value);
        }
      }
      default -> field.fill(value);
    }
  }

  private void confirm(FormAction action) {
    Locator form = page.locator("main form:has([id$=':" + action.button() + "'])");
    form.locator("[name=confirmed]").all().forEach(Locator::check);
    String name = action.typedName();
    if (name != null && !name.isEmpty()) {
      form.locator("[id$=':confirm']").all().forEach(field -> field.fill(name));
    }
  }

  /** Waits for the page that a submission loads. */
  private void load(Runnable submission) {
    page.evaluate("document.body.dataset.previous = true");
    submission.run();
    page.locator("body:not([data-previous]):is(.loaded, .sign-in)").waitFor();
  }
}
