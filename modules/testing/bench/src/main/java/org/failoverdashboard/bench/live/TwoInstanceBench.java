package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.browsers.ReceivedPush;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;
import org.failoverdashboard.embedded.DashboardServer;

/**
 * Measures how fast a change seen by one instance reaches a browser on another through Redis. Both
 * instances monitor every node, so it times the peer view.
 */
final class TwoInstanceBench {
  private static final double P99_TARGET_MS = 60;
  private static final Duration WARM_UP = Duration.ofSeconds(10);

  private static final long MAX_LATENCY_MICROS = 5_000_000;

  /** When the first instance committed what: the cluster's name and its diagnosis. */
  private final Map<String, List<Long>> commitTimes = new ConcurrentHashMap<>();

  private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
  private volatile boolean measuring;

  private record Delivery(String what, long atMicros) {}

  private TwoInstanceBench() {}

  static void measure(
      LoadTestEnvironment environment, LiveBench.Settings settings, Measurements measurements) {
    TwoInstanceBench bench = new TwoInstanceBench();
    DashboardServer secondInstance = environment.startSecondInstance();
    environment.commandContext().pause(settings.settle());
    try (SimulatedBrowsers firstBrowsers = environment.browsers(environment.firstInstance());
        SimulatedBrowsers secondBrowsers = environment.browsers(secondInstance)) {
      firstBrowsers.openOne((push, atMicros) -> bench.recordCommit(push), 0);
      secondBrowsers.openOne(bench::recordPeerView, 0);
      try (ReadOnlyToggler toggler = environment.startInfrequentChanges()) {
        environment.commandContext().pause(WARM_UP);
        bench.measuring = true;
        environment.commandContext().pause(settings.length());
        bench.measuring = false;
      }
    }
    bench.reportLatency(measurements, settings.length());
  }

  /** The first instance tells its own browser of a cluster, with the moment of the commit. */
  private void recordCommit(ReceivedPush push) {
    if (push.type().equals("cluster")) {
      JsonNode cluster = push.body().path("cluster");
      String key = changeKey(cluster.path("name"), cluster.path("diagnosis").path("kind"));
      commitTimes.computeIfAbsent(key, _ -> new CopyOnWriteArrayList<>()).add(push.atMicros());
    }
  }

  /** The second tells what the first sees. */
  private void recordPeerView(ReceivedPush push, long atMicros) {
    if (measuring
        && push.type().equals("sees")
        && push.body().path("observer").asText().equals("here")) {
      JsonNode peerView = push.body().path("sees");
      deliveries.add(
          new Delivery(changeKey(peerView.path("cluster"), peerView.path("diagnosis")), atMicros));
    }
  }

  private void reportLatency(Measurements measurements, Duration length) {
    Histogram latency = new Histogram();
    long unmatchedCount = 0;
    for (Delivery delivery : deliveries) {
      OptionalLong commitTime =
          commitTimes.getOrDefault(delivery.what(), List.of()).stream()
              .mapToLong(Long::longValue)
              .filter(micros -> micros <= delivery.atMicros())
              .max();
      if (commitTime.isPresent()
          && delivery.atMicros() - commitTime.getAsLong() < MAX_LATENCY_MICROS) {
        latency.record(delivery.atMicros() - commitTime.getAsLong());
      } else {
        unmatchedCount++;
      }
    }
    measurements.recordValue(
        "two", "changes a second", latency.total() / (double) length.toSeconds(), "");
    measurements.recordPercentiles(
        "two", "committed in one, received through the other", latency, 0.99, P99_TARGET_MS);
    measurements.expectZero("two", "peer changes without a matching commit", unmatchedCount);
  }

  private static String changeKey(JsonNode cluster, JsonNode diagnosis) {
    return cluster.asText() + " " + diagnosis.asText();
  }
}
