package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.bench.browsers.FrameCounts;
import org.failoverdashboard.bench.browsers.ReceivedPush;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;

/** Measures push delivery while some browsers stop reading. */
record StalledBrowserBench(
    LoadTestEnvironment environment, LiveBench.Settings settings, Measurements measurements) {
  private static final int PAUSED_BROWSER_COUNT = 20;
  private static final double P99_TARGET_MS = 40;

  /**
   * In bytes: small, so that what Failover Dashboard sends stays with Failover Dashboard soon, and
   * as long as a packet of the loopback interface, without which TCP would wait for timers.
   */
  private static final int RECEIVE_BUFFER_BYTES = 65_536;

  /** So long Failover Dashboard is busy with what it sent to a thousand that came together. */
  private static final Duration WARM_UP = Duration.ofSeconds(40);

  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(4);

  /** What one browser knows of the clusters: the state of each, by its id. */
  private static final class BrowserState {
    private final Map<String, String> statesByCluster = new ConcurrentHashMap<>();
    private final AtomicInteger messageCount = new AtomicInteger();

    void onPush(ReceivedPush push) {
      messageCount.incrementAndGet();
      if (push.type().equals("snapshot") || push.type().equals("part")) {
        push.body().path("clusters").forEach(this::recordState);
      } else if (push.type().equals("cluster")) {
        recordState(push.body().path("cluster"));
      }
    }

    private void recordState(JsonNode cluster) {
      String clusterState =
          cluster.path("diagnosis").path("kind").asText()
              + cluster.path("term")
              + cluster.path("nodes").path(0).path("state").asText();
      statesByCluster.put(cluster.path("id").asText(), clusterState);
    }
  }

  void measure() {

    try (SimulatedBrowsers browsers = environment.browsers(environment.firstInstance())) {
      BrowserState reference = new BrowserState();
      browsers.openOne((push, atMicros) -> reference.onPush(push), 0);
      List<BrowserState> pausedBrowsers = new ArrayList<>();
      List<SimulatedBrowsers.Member> members = new ArrayList<>();
      for (int i = 0; i < PAUSED_BROWSER_COUNT; i++) {
        BrowserState browser = new BrowserState();
        pausedBrowsers.add(browser);
        members.add(
            browsers.openOne((push, atMicros) -> browser.onPush(push), RECEIVE_BUFFER_BYTES));
      }
      browsers.open(settings.sessions() - PAUSED_BROWSER_COUNT - 1);
      try (ReadOnlyToggler toggler = environment.startFrequentChanges()) {
        environment.commandContext().pause(WARM_UP);
        double baselineP99 = countFrames(browsers).latency.ms(0.99);
        measurements.recordValue(
            "paused", "committed to received, p99 while all read", baselineP99, "ms");
        members.forEach(member -> member.reads(false));
        FrameCounts counts = countFrames(browsers);
        measurements.recordPercentiles(
            "paused", "committed to received by the others", counts.latency, 0.99, P99_TARGET_MS);
        measurements.expectZero("paused", "changes lost by the others", counts.lost);
      }
      int messagesBefore = countMessages(pausedBrowsers);
      members.forEach(member -> member.reads(true));
      environment.commandContext().pause(CATCH_UP_TIME);
      measurements.recordValue(
          "paused", "seconds without reading", settings.length().toMillis() / 1_000.0, "s");
      measurements.recordValue(
          "paused",
          "messages then received by one",
          (countMessages(pausedBrowsers) - messagesBefore) / (double) pausedBrowsers.size(),
          "");
      measurements.recordValue(
          "paused", "messages meanwhile received by another", reference.messageCount.get(), "");
      measurements.expectZero("paused", "paused sessions closed by the server", browsers.closed());
      measurements.expectZero(
          "paused",
          "paused sessions without the latest state",
          countOutOfSync(pausedBrowsers, reference));
    }
  }

  private FrameCounts countFrames(SimulatedBrowsers browsers) {
    browsers.restart();
    environment.commandContext().pause(settings.length());
    return browsers.restart();
  }

  private static int countMessages(List<BrowserState> pausedBrowsers) {
    return pausedBrowsers.stream().mapToInt(browser -> browser.messageCount.get()).sum();
  }

  private static long countOutOfSync(List<BrowserState> pausedBrowsers, BrowserState reference) {
    return pausedBrowsers.stream()
        .filter(browser -> !browser.statesByCluster.equals(reference.statesByCluster))
        .count();
  }
}
