package org.failoverdashboard.bench.campaign;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.failoverdashboard.bench.campaign.LoadClients.Load;
import org.jspecify.annotations.Nullable;

/**
 * The random choices for one isolation of the primary's site.
 *
 * @param delay from the first commit to the isolation
 * @param freeze of the gate's instance; null if it keeps running
 */
record IsolationPlan(Traffic traffic, Duration delay, @Nullable Freeze freeze) {
  static final Load LIGHT_LOAD = new Load(100, 100);

  /** About 3 MB of WAL a second, which reaches the limit shortly before the lease ends. */
  private static final Load HEAVY_LOAD = new Load(400, 7_000);

  /** The load on the old primary before and during the isolation. */
  enum Traffic {
    LIGHT(LIGHT_LOAD, LIGHT_LOAD),
    HEAVY(HEAVY_LOAD, HEAVY_LOAD),
    BURST(LIGHT_LOAD, new Load(0, 16_000));

    final Load before;
    final Load during;

    Traffic(Load before, Load during) {
      this.before = before;
      this.during = during;
    }
  }

  /**
   * @param delay from the isolation, so short that the gate still has a lease
   * @param end the step of the failover at which the instance continues
   */
  record Freeze(Duration delay, Step end) {}

  static IsolationPlan of(int seed, int round) {
    RandomGenerator random = new SplittableRandom(((long) seed << 32) + round);
    return new IsolationPlan(
        Shape.pick(random, List.of(Traffic.values())),
        Duration.ofMillis(random.nextInt(1_000, 3_000)),
        random.nextInt(3) > 0
            ? null
            : new Freeze(
                Duration.ofMillis(random.nextInt(1_200)),
                Shape.pick(random, List.of(Step.DETACH, Step.PROMOTION_REQUEST, Step.PROMOTION))));
  }

  @Override
  public String toString() {
    String text = traffic + " load" + (freeze == null ? "" : ", gate frozen until " + freeze.end());
    return text.toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
