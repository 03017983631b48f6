package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.fleet.PushRecorder;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares the live view of a failover with its history in REST, replay and historical pages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("pages")
final class HistoricalViewIT {
  /** A push of readiness reads the clock, then the view; a busy machine may stop it in between. */
  private static final long TOLERANCE_MS = 20;

  private final RunningSystem system = RunningSystem.get();
  private final TreeMap<Instant, JsonNode> pushedStates = new TreeMap<>();
  private final Deque<DashboardBrowser> browsers = new ArrayDeque<>();
  private String incident;
  private Instant startedAt;

  @BeforeAll
  void failOver() {
    system.dashboard().awaitHealthy();
    startedAt = system.time().now();
    var dashboardServer = system.dashboard().program();
    try (PushRecorder recorder =
        new PushRecorder(dashboardServer.uri(), dashboardServer.adminPassword())) {
      system.await("the snapshot", () -> recorder.messagesOfType("snapshot").stream().findFirst());
      LabNode oldPrimary = system.catalog().primary().orElseThrow();
      oldPrimary.server().killHost();
      incident = system.await("the end of the incident", () -> findEndedIncident(oldPrimary));
      system.dashboard().awaitHealthy();
      recorder
          .messagesOfType("snapshot")
          .forEach(message ->
              message
                  .path("clusters")
                  .forEach(cluster -> recordState(timestampOf(message), cluster)));
      recorder
          .messagesOfType("cluster")
          .forEach(message -> recordState(timestampOf(message), message.path("cluster")));
    }
  }

  private void recordState(Instant timestamp, JsonNode cluster) {
    if (cluster.path("name").asText().equals("catalog")) {
      pushedStates.put(timestamp, cluster);
    }
  }

  @AfterEach
  void closeBrowsers() {
    browsers.forEach(DashboardBrowser::close);
    browsers.clear();
  }

  @AfterAll
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void historicalStatesMatchEarlierLiveUpdates() {
    assertThat(diagnoses()).contains("PRIMARY_DEAD", "HEALTHY");

    pushedStates.forEach((timestamp, liveState) ->
        assertThat(
                LongStream.of(0, 1, 5, TOLERANCE_MS)
                    .mapToObj(offsetMs -> statesAsOf(timestamp.plusMillis(offsetMs))))
            .as("at %s", timestamp)
            .contains(summarizeStates(liveState)));
  }

  @Test
  void playbackContainsAllLiveStatesInOrder() {
    JsonNode playback =
        get("/playback?from=" + startedAt + "&to=" + pushedStates.lastKey().plusSeconds(1));

    List<String> frames = new ArrayList<>();
    playback.path("frames").forEach(frame -> frames.add(summarizeStates(frame.path("cluster"))));
    List<String> liveStates = new ArrayList<>();
    pushedStates.values().stream()
        .map(HistoricalViewIT::summarizeStates)
        .filter(state -> liveStates.isEmpty() || !liveStates.getLast().equals(state))
        .forEach(liveStates::add);
    assertThat(frames).containsSubsequence(liveStates);
    assertThat(playback.path("complete").asBoolean()).isTrue();
    assertThat(playback.path("numbers")).hasSize(2);
    assertThat(playback.path("numbers").get(0).path("points")).isNotEmpty();
  }

  @Test
  void replaySliderShowsSameStatesAsLiveUpdates() {
    browsers.push(new DashboardBrowser(system, BrowserProfile.LIGHT));
    browser().signIn("/incidents/" + incident).awaitLive();
    browser().find("#replay > summary").click();
    Locator slider = browser().find("#player input[type=range]");
    assertThat(slider).isVisible();
    Instant from = incidentStart().minusSeconds(15);
    Instant to = from.plusMillis(Long.parseLong(slider.getAttribute("max")));

    int comparedCount = 0;
    for (Instant timestamp : pushedStates.keySet()) {
      // The replay starts before this test did. Compare only positions whose state was pushed.
      Instant sliderTime =
          from.plusMillis(
              Math.ceilDiv(Duration.between(from, timestamp).toMillis() + TOLERANCE_MS, 100) * 100);
      Instant next = pushedStates.higherKey(timestamp);
      if (sliderTime.isBefore(from)) {
        sliderTime = from;
      }
      if (sliderTime.isAfter(to)
          || (next != null && !next.minusMillis(TOLERANCE_MS).isAfter(sliderTime))) {
        continue;
      }
      slider.fill(Long.toString(Duration.between(from, sliderTime).toMillis()));
      assertShown(pushedStates.get(timestamp));
      comparedCount++;
    }
    assertThat(comparedCount).isGreaterThan(2);
    assertPlaysByKeyboard(slider);
    browser().checkAccessibility("incident-player");
    assertThat(browser().errors()).isEmpty();
  }

  private void assertShown(JsonNode liveState) {
    assertThat(browser().find("#player .said"))
        .hasAttribute("data-diagnosis", liveState.path("diagnosis").path("kind").asText());
    assertThat(browser().find("#player input[type=range]").getAttribute("aria-valuetext"))
        .endsWith(", " + browser().find("#player .said .badge").textContent());
    for (JsonNode node : liveState.path("nodes")) {
      assertThat(browser().find("#player [data-box='" + node.path("name").asText() + "'] .badge"))
          .hasText(
              Pattern.compile(
                  node.path("state").asText().toLowerCase(Locale.ROOT), Pattern.CASE_INSENSITIVE));
    }
  }

  private void assertPlaysByKeyboard(Locator slider) {
    slider.focus();
    browser().page().keyboard().press("Home");
    browser().page().keyboard().press("ArrowRight");
    assertThat(slider).hasValue("100");

    browser().find("#player [value='60']").check();
    Locator playButton = browser().find("#player [data-do=play]");
    playButton.focus();
    browser().page().keyboard().press("Enter");
    assertThat(playButton).hasText("Pause");
    assertThat(playButton).hasText("Play");
    assertThat(slider).hasValue(slider.getAttribute("max"));
  }

  @Test
  void historicalPagesShowSelectedTimeAndAreReadOnly() {
    Instant deadAt = timeWhilePrimaryDead();
    browsers.push(new DashboardBrowser(system, BrowserProfile.PHONE));
    browser().signIn("/clusters/catalog?at=" + deadAt).awaitLive();

    assertThat(browser().find("#past-notice")).containsText("UTC");
    assertThat(browser().find("#past-notice")).containsText("Europe/Berlin");
    assertThat(browser().find("#badges")).containsText("Writes are down");
    assertThat(browser().find("#actions button")).hasCount(0);
    assertThat(browser().find("#verdict")).isHidden();
    browser().checkPage("cluster-past");
    browser().find(".branches a").first().click();
    assertThat(browser().page()).hasURL(Pattern.compile(".*/regions/.*at=.*"));
    assertThat(browser().find("#nodes-table [data-node^='catalog-']")).hasCount(1);
    browser().checkPage("region-past");
    browser().open("/?at=" + deadAt).awaitLive();
    assertThat(browser().find("tr[data-cluster='catalog']"))
        .hasAttribute("data-diagnosis", "PRIMARY_DEAD");
    browser().checkPage("overview-past");
    browser().find("[data-do=now]").click();
    assertThat(browser().find("#past-notice")).hasCount(0);
    assertThat(browser().find("tr[data-cluster='catalog']"))
        .hasAttribute("data-diagnosis", "HEALTHY");
    assertThat(browser().errors()).isEmpty();
  }

  @Test
  void timePickerRejectsFutureAndExpiredTimes() {
    browsers.push(new DashboardBrowser(system, BrowserProfile.LIGHT));
    browser().signIn("/clusters/catalog").awaitLive();

    browser().selectInUserMenu("past");
    browser().find("#past-moment").fill("2199-01-01T00:00:01");
    browser().find("#past [type=submit]").click();
    assertThat(browser().find("#past-wrong")).hasText("This time is in the future.");
    browser().find("#past-moment").fill("2001-01-01T00:00:01");
    browser().find("#past [type=submit]").click();
    assertThat(browser().find("#past-notice")).containsText("is before the stored history");
    assertThat(browser().find("#past-notice").innerText())
        .containsOnlyOnce("before the stored history")
        .doesNotContainPattern("\\dT\\d");
    assertThat(browser().violations()).isEmpty();
    browser().open("/?at=yesterday");
    assertThat(browser().find("#past-notice")).containsText("must be a time");
  }

  @Test
  void invalidHistoryRequestReturnsProblemDetails() {
    String future = system.time().now().plusSeconds(3_600).toString();

    assertThat(problemFor("/status?as_of=" + future)).contains("is in the future");
    assertThat(problemFor("/status?as_of=yesterday")).contains("must be a time");
    assertThat(problemFor("/status?as_of=2001-01-01T00:00:00Z")).contains("begins at");
    assertThat(problemFor("/clusters/catalog/status?as_of=" + future)).contains("future");
    assertThat(problemFor("/clusters/nobody/status?as_of=" + startedAt)).contains("nobody");
    String playbackPath = "/clusters/catalog/playback?";
    assertThat(problemFor(playbackPath)).contains("is required");
    assertThat(problemFor(playbackPath + "from=" + startedAt + "&to=" + startedAt))
        .contains("must be before `to`");
    assertThat(
            problemFor(
                playbackPath + "from=" + startedAt.minusSeconds(90_000) + "&to=" + startedAt))
        .contains("24 hours");
    assertThat(problemFor(playbackPath + "from=2001-01-01T00:00:00Z&to=2001-01-01T01:00:00Z"))
        .contains("begins at");
    assertThat(problemFor("/clusters/nobody/playback?from=" + startedAt + "&to=" + future))
        .contains("nobody");
  }

  @Test
  void reevaluationWithDifferentPolicyHasNoSideEffects() {
    browsers.push(new DashboardBrowser(system, BrowserProfile.PHONE));
    browser().signIn("/incidents/" + incident).awaitLive();
    JsonNode before = get("");

    browser().find("#other-policy > summary").click();
    browser().find("#redecide-max_loss_bytes").fill("much");
    browser().find("#redecide [type=submit]").click();
    assertThat(browser().find("#redecide .redecided")).not().isEmpty();
    browser().find("#redecide-max_loss_bytes").fill("-1");
    browser().find("#redecide [type=submit]").click();
    assertThat(browser().find("[data-field=max_loss_bytes] .ui-message-error")).not().isEmpty();
    browser().find("#redecide-max_loss_bytes").fill("0");
    browser().find("#redecide [type=submit]").click();

    assertThat(browser().find("#redecide [data-key=verdict]")).hasAttribute("data-differs", "true");
    assertThat(browser().find("#redecide tr[data-differs=true]").first())
        .containsText("loss-not-allowed");
    browser().checkPage("incident-redecided");
    assertThat(get("").path("policy")).isEqualTo(before.path("policy"));
    assertThat(browser().errors()).isEmpty();
  }

  @Test
  void reevaluationWithEquivalentPolicyGivesSameDecisions() {
    JsonNode reevaluation = reevaluate("{\"drills_allowed\": true}").body();

    assertThat(reevaluation.path("differs").asBoolean()).isFalse();
    assertThat(reevaluation.path("unreadable").asInt()).isZero();
    assertThat(reevaluation.path("steps").findValuesAsText("recorded_rule"))
        .contains("primary-dead");
    reevaluation
        .path("steps")
        .forEach(step ->
            assertThat(step.path("decided").path("rule").asText())
                .isEqualTo(step.path("recorded_rule").asText()));
  }

  @Test
  void invalidReevaluationRequestReturnsProblemDetails() {
    assertThat(reevaluate("{}").body().toString()).contains("name at least one value");
    assertThat(reevaluate("{\"silence_limit_ms\": 1}").body().toString())
        .contains("policy.silence_limit_ms");
    assertThat(reevaluate("{\"on_writes_stalled\": \"dance\"}").body().toString())
        .contains("must be alert or fail_over");
    assertThat(reevaluate("{\"courage\": 1}").status()).isEqualTo(400);
    var client = system.dashboard().client();
    String path = "/api/v1/clusters/catalog/redecide";
    String policy = "\"policy\": {\"max_loss_bytes\": 0}}";
    assertThat(client.send("POST", path, "null").status()).isEqualTo(400);
    assertThat(client.send("POST", path, "{" + policy).body().toString()).contains("is required");
    String reversedRange =
        "{\"from\": \"%s\", \"to\": \"%s\", ".formatted(startedAt, startedAt.minusSeconds(1));
    assertThat(client.send("POST", path, reversedRange + policy).body().toString())
        .contains("must be before `to`");
    assertThat(client.send("POST", "/api/v1/clusters/nobody/redecide", "{" + policy).status())
        .isEqualTo(404);
  }

  private DashboardClient.Answer reevaluate(String policy) {
    String body =
        "{\"from\": \"%s\", \"to\": \"%s\", \"policy\": %s}"
            .formatted(startedAt, pushedStates.lastKey().plusSeconds(1), policy);
    return system.dashboard().client().send("POST", "/api/v1/clusters/catalog/redecide", body);
  }

  private DashboardBrowser browser() {
    return browsers.element();
  }

  private String problemFor(String path) {
    var answer = system.dashboard().client().send("GET", "/api/v1" + path, "");
    assertThat(answer.status()).as(path).isIn(400, 404);
    return answer.body().toString();
  }

  private JsonNode get(String path) {
    return system.dashboard().client().get("/api/v1/clusters/catalog" + path);
  }

  private String statesAsOf(Instant timestamp) {
    return summarizeStates(get("/status?as_of=" + timestamp));
  }

  /**
   * Summarizes the states that users must see immediately, without descriptions and measurements.
   */
  private static String summarizeStates(JsonNode cluster) {
    StringBuilder states = new StringBuilder();
    states.append(cluster.path("term")).append(cluster.path("primary"));
    states.append(cluster.path("paused")).append(cluster.path("diagnosis").path("kind"));
    for (JsonNode node : cluster.path("nodes")) {
      for (String field : List.of("name", "region", "role", "state", "timeline", "sync_state")) {
        states.append(' ').append(node.path(field));
      }
    }
    return states.toString();
  }

  private List<String> diagnoses() {
    return pushedStates.values().stream()
        .map(cluster -> cluster.path("diagnosis").path("kind").asText())
        .toList();
  }

  /** It lasts until the standbys are cut, and bear witness no more: a few milliseconds. */
  private Instant timeWhilePrimaryDead() {
    Instant deadAt = timeOfDiagnosis("PRIMARY_DEAD");
    Instant next = pushedStates.higherKey(deadAt);
    Duration halfGap =
        next == null ? Duration.ofDays(1) : Duration.between(deadAt, next).dividedBy(2);
    Duration tolerance = Duration.ofMillis(TOLERANCE_MS);
    return deadAt.plus(halfGap.compareTo(tolerance) < 0 ? halfGap : tolerance);
  }

  private Instant timeOfDiagnosis(String diagnosis) {
    return pushedStates.entrySet().stream()
        .filter(entry -> entry.getValue().path("diagnosis").path("kind").asText().equals(diagnosis))
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  private Instant incidentStart() {
    return Instant.parse(
        system
            .dashboard()
            .client()
            .get("/api/v1/incidents/" + incident)
            .path("started_at")
            .asText());
  }

  private static Instant timestampOf(JsonNode message) {
    return Instant.parse(message.path("at").asText());
  }

  private Optional<String> findEndedIncident(LabNode oldPrimary) {
    for (JsonNode item :
        system.dashboard().client().get("/api/v1/incidents?limit=10").path("items")) {
      boolean matches =
          item.path("old_primary").asText().equals(oldPrimary.name())
              && Instant.parse(item.path("started_at").asText()).isAfter(startedAt);
      if (matches && !item.path("ended_at").isNull()) {
        return Optional.of(item.path("id").asText());
      }
    }
    return Optional.empty();
  }
}
