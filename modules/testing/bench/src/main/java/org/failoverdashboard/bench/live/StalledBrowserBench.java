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
import org.failoverdashboard.embedded.DashboardServer;

/** Measures push delivery while some browsers stop reading. */
final class StalledBrowserBench {
  private static final int PAUSED_BROWSERS = 20;
  private static final double P99_TARGET_MS = 40;

  /**
   * In bytes: small, so that what Failover Dashboard sends stays with Failover Dashboard soon, and
   * as long as a packet of the loopback interface, without which TCP would wait for timers.
   */
  private static final int RECEIVE_BUFFER_BYTES = 65_536;

  /** So long Failover Dashboard is busy with what it sent to a thousand that came together. */
  private static final Duration WARM_UP = Duration.ofSeconds(40);

  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(4);

  private StalledBrowserBench() {}

  /** What one browser knows of the clusters: the state of each, by its id. */
  private static final class Known {
    private final Map<String, String> states = new ConcurrentHashMap<>();
    private final AtomicInteger messages = new AtomicInteger();

    void onPush(ReceivedPush push) {
      messages.incrementAndGet();
      if (push.type().equals("snapshot") || push.type().equals("part")) {
        push.body().path("clusters").forEach(this::recordState);
      } else if (push.type().equals("cluster")) {
        recordState(push.body().path("cluster"));
      }
    }

    private void recordState(JsonNode cluster) {
      String state =
          cluster.path("diagnosis").path("kind").asText()
              + cluster.path("term")
              + cluster.path("nodes").path(0).path("state").asText();
      states.put(cluster.path("id").asText(), state);
    }
  }

  static void measure(
      LoadTestEnvironment environment, LiveBench.Settings settings, Measurements measurements) {
    DashboardServer dashboardServer = environment.firstInstance();
    try (SimulatedBrowsers browsers =
        new SimulatedBrowsers(environment.signIn(dashboardServer), environment.commandContext())) {
      Known reference = new Known();
      browsers.openOne((push, atMicros) -> reference.onPush(push), 0);
      List<Known> known = new ArrayList<>();
      List<SimulatedBrowsers.Member> members = new ArrayList<>();
      for (int i = 0; i < PAUSED_BROWSERS; i++) {
        Known browser = new Known();
        known.add(browser);
        members.add(
            browsers.openOne((push, atMicros) -> browser.onPush(push), RECEIVE_BUFFER_BYTES));
      }
      browsers.open(settings.sessions() - PAUSED_BROWSERS - 1);
      try (ReadOnlyToggler toggler = environment.startFrequentChanges()) {
        environment.commandContext().pause(WARM_UP);
        double baselineP99 = countFrames(environment, settings, browsers).latency.ms(0.99);
        measurements.recordValue(
            "paused", "committed to received, p99 while all read", baselineP99, "ms");
        members.forEach(member -> member.reads(false));
        FrameCounts counts = countFrames(environment, settings, browsers);
        measurements.recordPercentiles(
            "paused", "committed to received by the others", counts.latency, 0.99, P99_TARGET_MS);
        measurements.expectZero("paused", "changes lost by the others", counts.lost);
      }
      List<Integer> messageCounts = known.stream().map(browser -> browser.messages.get()).toList();
      members.forEach(member -> member.reads(true));
      environment.commandContext().pause(CATCH_UP_TIME);
      measurements.recordValue(
          "paused", "seconds without reading", settings.length().toMillis() / 1_000.0, "s");
      measurements.recordValue(
          "paused",
          "messages then received by one",
          averageCatchUpMessages(known, messageCounts),
          "");
      measurements.recordValue(
          "paused", "messages meanwhile received by another", reference.messages.get(), "");
      measurements.expectZero("paused", "paused sessions closed by the server", browsers.closed());
      measurements.expectZero(
          "paused", "paused sessions without the latest state", countOutOfSync(known, reference));
    }
  }

  private static FrameCounts countFrames(
      LoadTestEnvironment environment, LiveBench.Settings settings, SimulatedBrowsers browsers) {
    browsers.restart();
    environment.commandContext().pause(settings.length());
    return browsers.restart();
  }

  private static double averageCatchUpMessages(List<Known> known, List<Integer> messageCounts) {
    double total = 0;
    for (int i = 0; i < known.size(); i++) {
      total += known.get(i).messages.get() - messageCounts.get(i);
    }
    return total / known.size();
  }

  private static long countOutOfSync(List<Known> known, Known reference) {
    return known.stream().filter(browser -> !browser.states.equals(reference.states)).count();
  }
}
