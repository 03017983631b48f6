package org.failoverdashboard.simulation.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.SimulationRun;
import org.failoverdashboard.simulation.world.SimulationRunSpec;
import org.failoverdashboard.simulation.world.Sites;

/** Adds the sites, load and faults of the goal {@code bounded} to a random run. */
final class BoundedScenario {
  private static final String HOME = "region-0";

  private BoundedScenario() {}

  static SimulationRunSpec drawSpec(long seed, SplittableRandom random) {
    int nodeCount = RandomSpec.pick(random, 2, 3, 3, 4, 4, 5);
    String[] regions =
        IntStream.range(0, nodeCount)
            .mapToObj(i -> "region-" + (i < 2 ? i : RandomSpec.pick(random, 0, 0, 1, 2)))
            .toArray(String[]::new);
    ClusterSpec cluster =
        ClusterSpec.of(
                "orders",
                nodeCount,
                SynchronousNames.NONE,
                Policies.of(1, drawLimit(random), Duration.ofSeconds(2)))
            .over(regions)
            .managed(
                SynchronousGoal.BOUNDED,
                random.nextBoolean() ? NoStandbyAction.BLOCK : NoStandbyAction.CONTINUE);
    return new SimulationRunSpec(
        seed,
        List.of(cluster),
        random.nextInt(2, 5),
        Duration.ofMillis(RandomSpec.pick(random, 2, 10, 45)),
        Duration.ofMillis(RandomSpec.pick(random, 0, 0, 5, 50)));
  }

  /** From a few rows, which every isolation exceeds, to more than a lease allows. */
  private static long drawLimit(SplittableRandom random) {
    return RandomSpec.pick(random, 256, 512, 1024, 1 << 20);
  }

  static void plan(SimulationRun run, ClusterSpec cluster, SplittableRandom random) {
    Sites sites = new Sites(run, cluster);
    List<String> regions = new ArrayList<>(List.of(HOME, "region-1"));
    while (regions.size() < run.machines().size()) {
      regions.add("region-" + random.nextInt(3));
    }
    sites.placeInstances(regions);
    // These clients keep writing to an isolated primary.
    cluster.names().forEach(node -> run.stubbornClient(node, node));

    for (int i = random.nextInt(4); i > 0; i--) {
      boolean bounded = random.nextInt(4) > 0;
      long limit = bounded ? drawLimit(random) : 0;
      after(
          run,
          random,
          () ->
              run.setGoal(
                  cluster, bounded ? SynchronousGoal.BOUNDED : SynchronousGoal.NODE, limit));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      Duration pause = Duration.ofMillis(random.nextInt(100, 9_000));
      after(run, random, () -> freezeGate(run, cluster, pause));
    }
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      Duration duration = Duration.ofMillis(random.nextInt(500, 12_000));
      boolean gateKeepsLinks = random.nextInt(4) == 0;
      after(
          run, random, () -> run.scheduler().after(duration, sites.isolatePrimary(gateKeepsLinks)));
    }
  }

  private static void freezeGate(SimulationRun run, ClusterSpec cluster, Duration pause) {
    List<String> hosts = run.published(cluster).senders().gates().hosts();
    for (InstanceHost instance : run.machines()) {
      if (hosts.contains(instance.host())) {
        run.fault(
            instance.host() + " holds the gate, and is paused for " + pause.toMillis() + " ms",
            () -> instance.process().pause(pause));
      }
    }
  }

  private static void after(SimulationRun run, SplittableRandom random, Runnable action) {
    run.scheduler().after(Duration.ofMillis(random.nextInt(3_000, 20_000)), action);
  }
}
