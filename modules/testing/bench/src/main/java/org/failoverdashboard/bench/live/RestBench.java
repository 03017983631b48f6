package org.failoverdashboard.bench.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.failoverdashboard.bench.Measurements;

/** Measures the latency of the REST endpoints for regions. */
final class RestBench {
  private static final double LIST_P95_TARGET_MS = 20;
  private static final double ITEM_P95_TARGET_MS = 5;
  private static final int LIST_REQUESTS_PER_SECOND = 10;
  private static final int ITEM_REQUESTS_PER_SECOND = 500;

  /**
   * What answers requests is compiled once it has answered some thousands. Until then it takes so
   * much that two cores cannot answer 500 a second: so it begins with fewer.
   */
  private static final int WARM_UP_PER_SECOND = 150;

  private static final Duration WARM_UP = Duration.ofSeconds(60);
  private static final Duration RUN_DURATION = Duration.ofSeconds(10);

  private RestBench() {}

  static void measure(LoadTestEnvironment environment, Measurements measurements) {
    RestLoad load =
        new RestLoad(environment.signIn(environment.firstInstance()), environment.commandContext());
    List<String> listPaths = List.of("/api/v1/regions?limit=" + environment.nodeCount());
    List<String> itemPaths = new ArrayList<>();
    for (int i = 0; i < environment.nodeCount(); i++) {
      itemPaths.add("/api/v1/regions/" + InventoryDocument.regionCode(i));
    }
    load.run(itemPaths, WARM_UP_PER_SECOND, WARM_UP);
    load.run(itemPaths, ITEM_REQUESTS_PER_SECOND, WARM_UP);
    load.run(listPaths, LIST_REQUESTS_PER_SECOND, WARM_UP);
    Histogram listLatency = load.run(listPaths, LIST_REQUESTS_PER_SECOND, RUN_DURATION);
    measurements.recordPercentiles("rest", "all regions", listLatency, 95, LIST_P95_TARGET_MS);
    Histogram itemLatency = load.run(itemPaths, ITEM_REQUESTS_PER_SECOND, RUN_DURATION);
    measurements.recordPercentiles(
        "rest", "one region, at 500 a second", itemLatency, 95, ITEM_P95_TARGET_MS);
    measurements.expectZero("rest", "requests not answered with 200", load.failureCount());
  }
}
