package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.WebSocketRoute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.web.system.RunningSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How the overview of a thousand regions feels in Chromium: {@code ./failover bench pages}. The
 * page comes from the server, its messages from here, so that nothing but the browser is measured.
 */
@Tag("bench")
final class PagesBenchIT {
  private static final int REGION_COUNT = 1_000;
  private static final int LOAD_COUNT = 5;
  private static final int DURATION_MINUTES = Integer.getInteger("pages.minutes", 10);
  private static final Path RESULT_FILE = Path.of("../target/bench/pages.json");

  private static final int CHANGES_PER_SECOND = 100;
  private static final int ROUNDS_PER_SECOND = 10;

  private static final double MAX_LOAD_MS = 1_000;
  private static final double MIN_FPS = 30;

  /** A heap breathes; what stays more after ten minutes is a leak. */
  private static final double MAX_HEAP_GROWTH = 1.05;

  /** Notes when the last cell has been drawn and the page takes input again. */
  private static final String WATCH_LOAD_SCRIPT =
      """
      window.usable = null;
      const look = () => {
        if (document.querySelectorAll(".cell").length < 1000) return requestAnimationFrame(look);
        requestAnimationFrame(() => setTimeout(() => { window.usable = performance.now(); }));
      };
      requestAnimationFrame(look);
      """;

  /** Counts frames from now on. */
  private static final String COUNT_FRAMES_SCRIPT =
      """
      () => {
        window.drawn = [performance.now()];
        const frame = (at) => { window.drawn.push(at); window.counting = requestAnimationFrame(frame); };
        window.counting = requestAnimationFrame(frame);
      }
      """;

  private static final String FRAME_STATS_SCRIPT =
      """
      () => {
        cancelAnimationFrame(window.counting);
        const gaps = window.drawn.slice(1).map((at, i) => at - window.drawn[i]).sort((a, b) => a - b);
        const spent = window.drawn.at(-1) - window.drawn[0];
        return { persecond: gaps.length * 1000 / spent, p99: gaps[Math.floor(gaps.length * 0.99)], longest: gaps.at(-1) };
      }
      """;

  /** The page's policy forbids what {@code waitForFunction} does. */
  private static final String AWAIT_USABLE_SCRIPT =
      """
      async () => {
        while (window.usable === null) await new Promise(requestAnimationFrame);
        return window.usable;
      }
      """;

  private final RunningSystem system = RunningSystem.get();
  private final ManyRegions many =
      new ManyRegions(system.dashboard().client().get("/api/v1/status"), REGION_COUNT, 20_261_125);
  private final AtomicReference<@Nullable WebSocketRoute> socket = new AtomicReference<>();

  @Test
  void thousandRegionsMeetLoadFrameRateAndMemoryTargets() throws IOException {
    try (DashboardBrowser dashboardBrowser = new DashboardBrowser(system, BrowserProfile.LIGHT)) {
      dashboardBrowser.signIn("/incidents").awaitLive();
      Page page = dashboardBrowser.page();
      page.routeWebSocket("**/ws/v1/live**", this::acceptSocket);
      page.addInitScript(WATCH_LOAD_SCRIPT);
      double loadMs = medianLoadMs(page);
      page.evaluate(COUNT_FRAMES_SCRIPT);
      pushChanges(page, 10);
      Map<String, Double> frameStats = toNumberMap(page.evaluate(FRAME_STATS_SCRIPT));
      List<Double> heapSizes = measureHeap(page);

      Map<String, Object> result = new LinkedHashMap<>();
      result.put("regions", REGION_COUNT);
      result.put("usable_ms_median_of_" + LOAD_COUNT, loadMs);
      result.put("changes_a_second", CHANGES_PER_SECOND);
      result.put("frames_a_second", frameStats.get("persecond"));
      result.put("frame_gap_p99_ms", frameStats.get("p99"));
      result.put("frame_gap_longest_ms", frameStats.get("longest"));
      result.put("minutes", DURATION_MINUTES);
      result.put("heap_mb_each_minute", heapSizes);
      writeResult(result);

      assertThat(loadMs).as("usable after, in ms").isLessThanOrEqualTo(MAX_LOAD_MS);
      assertThat(frameStats.get("persecond")).as("frames a second").isGreaterThanOrEqualTo(MIN_FPS);
      assertThat(heapSizes.getLast())
          .as("heap in MB")
          .isLessThan(heapSizes.getFirst() * MAX_HEAP_GROWTH);
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  private void acceptSocket(WebSocketRoute route) {
    socket.set(route);
    route.send(many.snapshot());
  }

  /** In ms from the navigation, the median. */
  private static double medianLoadMs(Page page) {
    List<Double> measurements = new ArrayList<>();
    for (int load = 0; load < LOAD_COUNT; load++) {
      page.navigate("/");
      measurements.add(((Number) page.evaluate(AWAIT_USABLE_SCRIPT)).doubleValue());
    }
    return measurements.stream().sorted().toList().get(LOAD_COUNT / 2);
  }

  private void pushChanges(Page page, int seconds) {
    WebSocketRoute route = socket.get();
    for (int round = 0; round < seconds * ROUNDS_PER_SECOND && route != null; round++) {
      for (int i = 0; i < CHANGES_PER_SECOND / ROUNDS_PER_SECOND; i++) {
        route.send(many.randomChange());
      }
      page.waitForTimeout(1_000.0 / ROUNDS_PER_SECOND);
    }
  }

  /** In MB after a collection: after a first minute, and after each that follows. */
  private List<Double> measureHeap(Page page) {
    CDPSession devtools = page.context().newCDPSession(page);
    List<Double> measurements = new ArrayList<>();
    for (int minute = 0; minute <= DURATION_MINUTES; minute++) {
      pushChanges(page, 60);
      devtools.send("HeapProfiler.collectGarbage");
      JsonObject heapUsage = devtools.send("Runtime.getHeapUsage");
      measurements.add(Math.round(heapUsage.get("usedSize").getAsDouble() / 1e4) / 100.0);
    }
    return measurements;
  }

  private static Map<String, Double> toNumberMap(Object scriptResult) {
    Map<String, Double> numbers = new LinkedHashMap<>();
    ((Map<?, ?>) scriptResult)
        .forEach(
            (name, value) -> numbers.put(String.valueOf(name), ((Number) value).doubleValue()));
    return numbers;
  }

  private static void writeResult(Map<String, Object> result) throws IOException {
    Files.createDirectories(RESULT_FILE.getParent());
    new JsonMapper().writerWithDefaultPrettyPrinter().writeValue(RESULT_FILE.toFile(), result);
    result.forEach((name, value) -> System.out.println(name + ": " + value));
  }
}
