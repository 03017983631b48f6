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
  private static final int PAUSED = 20;
  private static final double P99_MS = 40;

  /**
   * In bytes: small, so that what Failover Dashboard sends stays with Failover Dashboard soon, and
   * as long as a packet of the loopback interface, without which TCP would wait for timers.
   */
  private static final int RECEIVE_BUFFER = 65_536;

  /** So long Failover Dashboard is busy with what it sent to a thousand that came together. */
  private static final Duration WARM_UP = Duration.ofSeconds(40);

  private static final Duration CATCH_UP = Duration.ofSeconds(4);

  private StalledBrowserBench() {}

  /** What one browser knows of the clusters: the state of each, by its id. */
  private static final class Known {
    private final Map<String, String> states = new ConcurrentHashMap<>();
    private final AtomicInteger messages = new AtomicInteger();

    void heard(ReceivedPush pushed) {
      messages.incrementAndGet();
      if (pushed.type().equals("snapshot") || pushed.type().equals("part")) {
        pushed.body().path("clusters").forEach(this::take);
      } else if (pushed.type().equals("cluster")) {
        take(pushed.body().path("cluster"));
      }
    }

    private void take(JsonNode cluster) {
      String state =
          cluster.path("diagnosis").path("kind").asText()
              + cluster.path("term")
              + cluster.path("nodes").path(0).path("state").asText();
      states.put(cluster.path("id").asText(), state);
    }
  }

  static void measure(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    DashboardServer dashboardServer = stage.first();
    try (SimulatedBrowsers crowd =
        new SimulatedBrowsers(stage.door(dashboardServer), stage.environment())) {
      Known reference = new Known();
      crowd.openOne((pushed, at) -> reference.heard(pushed), 0);
      List<Known> known = new ArrayList<>();
      List<SimulatedBrowsers.Member> members = new ArrayList<>();
      for (int i = 0; i < PAUSED; i++) {
        Known one = new Known();
        known.add(one);
        members.add(crowd.openOne((pushed, at) -> one.heard(pushed), RECEIVE_BUFFER));
      }
      crowd.open(settings.sessions() - PAUSED - 1);
      try (ReadOnlyToggler changes = stage.manyChanges()) {
        stage.environment().pause(WARM_UP);
        double all = counted(stage, settings, crowd).latency.ms(0.99);
        measurements.state("paused", "committed to received, p99 while all read", all, "ms");
        members.forEach(member -> member.reads(false));
        FrameCounts tally = counted(stage, settings, crowd);
        measurements.times(
            "paused", "committed to received by the others", tally.latency, 0.99, P99_MS);
        measurements.none("paused", "changes lost by the others", tally.lost);
      }
      List<Integer> heard = known.stream().map(one -> one.messages.get()).toList();
      members.forEach(member -> member.reads(true));
      stage.environment().pause(CATCH_UP);
      measurements.state(
          "paused", "seconds without reading", settings.length().toMillis() / 1_000.0, "s");
      measurements.state("paused", "messages then received by one", caughtUp(known, heard), "");
      measurements.state(
          "paused", "messages meanwhile received by another", reference.messages.get(), "");
      measurements.none("paused", "paused sessions closed by the server", crowd.closed());
      measurements.none(
          "paused", "paused sessions without the latest state", behind(known, reference));
    }
  }

  private static FrameCounts counted(
      LoadTestEnvironment stage, LiveBench.Settings settings, SimulatedBrowsers crowd) {
    crowd.restart();
    stage.environment().pause(settings.length());
    return crowd.restart();
  }

  private static double caughtUp(List<Known> known, List<Integer> heard) {
    double all = 0;
    for (int i = 0; i < known.size(); i++) {
      all += known.get(i).messages.get() - heard.get(i);
    }
    return all / known.size();
  }

  private static long behind(List<Known> known, Known reference) {
    return known.stream().filter(one -> !one.states.equals(reference.states)).count();
  }
}
