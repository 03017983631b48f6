package org.failoverdashboard.bench.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.bench.Histogram;

/** Measures the latency of the REST endpoints for regions. */
final class RestBench {
  private static final double ALL_P95_MS = 20;
  private static final double ONE_P95_MS = 5;
  private static final int ALL_PER_SECOND = 10;
  private static final int ONE_PER_SECOND = 500;

  /**
   * What answers requests is compiled once it has answered some thousands. Until then it takes so
   * much that two cores cannot answer 500 a second: so it begins with fewer.
   */
  private static final int WARM_UP_PER_SECOND = 150;

  private static final Duration WARM_UP = Duration.ofSeconds(60);
  private static final Duration LENGTH = Duration.ofSeconds(10);

  private RestBench() {}

  static void measure(LoadTestEnvironment stage, Measurements measurements) {
    RestLoad asking = new RestLoad(stage.door(stage.first()), stage.environment());
    List<String> all = List.of("/api/v1/regions?limit=" + stage.nodes());
    List<String> one = new ArrayList<>();
    for (int i = 0; i < stage.nodes(); i++) {
      one.add("/api/v1/regions/" + InventoryDocument.code(i));
    }
    asking.ask(one, WARM_UP_PER_SECOND, WARM_UP);
    asking.ask(one, ONE_PER_SECOND, WARM_UP);
    asking.ask(all, ALL_PER_SECOND, WARM_UP);
    Histogram alls = asking.ask(all, ALL_PER_SECOND, LENGTH);
    measurements.times("rest", "all regions", alls, 0.95, ALL_P95_MS);
    Histogram ones = asking.ask(one, ONE_PER_SECOND, LENGTH);
    measurements.times("rest", "one region, at 500 a second", ones, 0.95, ONE_P95_MS);
    measurements.none("rest", "requests not answered with 200", asking.refused());
  }
}
