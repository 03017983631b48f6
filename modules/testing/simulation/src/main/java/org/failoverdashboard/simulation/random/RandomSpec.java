package org.failoverdashboard.simulation.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.SimulationRunSpec;

/** Generates a random initial configuration for a simulation run. */
final class RandomSpec {
  private static final List<String> CLUSTER_NAMES =
      List.of("orders", "catalog", "billing", "stock", "users", "mail");

  private RandomSpec() {}

  static SimulationRunSpec draw(long seed, SplittableRandom random) {
    int instanceCount = random.nextInt(1, 4);
    int clusterCount = random.nextInt(8) == 0 ? random.nextInt(3, 7) : 1;
    List<ClusterSpec> specs = new ArrayList<>();
    for (int i = 0; i < clusterCount; i++) {
      specs.add(randomCluster(CLUSTER_NAMES.get(i), instanceCount, random));
    }
    Duration networkDelay = Duration.ofMillis(pick(random, 0, 1, 1, 2, 10, 40));
    Duration jitter = Duration.ofMillis(pick(random, 0, 0, 1, 5, 50));
    return new SimulationRunSpec(seed, specs, instanceCount, networkDelay, jitter);
  }

  private static ClusterSpec randomCluster(
      String name, int instanceCount, SplittableRandom random) {
    int nodeCount = pick(random, 2, 3, 3, 3, 3, 4, 5);
    List<String> nodeNames = new ArrayList<>();
    for (int i = 1; i <= nodeCount; i++) {
      nodeNames.add(name + "-" + i);
    }
    SynchronousNames synchronous =
        switch (random.nextInt(6)) {
          case 0, 1, 2 -> SynchronousNames.any(1, nodeNames);
          case 3 -> SynchronousNames.any(Math.min(2, nodeCount - 1), nodeNames);
          case 4 -> SynchronousNames.first(1, nodeNames);
          default -> SynchronousNames.NONE;
        };
    boolean lossAllowed = random.nextInt(synchronous.count() == 0 ? 2 : 6) == 0;
    int requiredInstances = random.nextInt(1, instanceCount + 1);
    Policy policy =
        Policies.of(requiredInstances, lossAllowed ? 1 << 20 : 0, Duration.ofSeconds(10));
    TimingProfile profile = random.nextInt(3) == 0 ? TimingProfile.BALANCED : TimingProfile.FASTEST;
    ClusterSpec spec = ClusterSpec.of(name, nodeCount, synchronous, profile.applyTo(policy));
    return random.nextInt(6) == 0
        ? spec.with(name + "-" + nodeCount, random.nextBoolean(), Promotion.NEVER)
        : spec;
  }

  /** In a third of the seeds, some standbys need approval. The other draws stay as they are. */
  static SimulationRunSpec withApprovals(SimulationRunSpec spec) {
    SplittableRandom random = new SplittableRandom(spec.seed() ^ 0x517e5);
    return random.nextInt(3) > 0
        ? spec
        : new SimulationRunSpec(
            spec.seed(),
            spec.clusters().stream().map(it -> withApprovals(it, random)).toList(),
            spec.instances(),
            spec.delay(),
            spec.jitter());
  }

  private static ClusterSpec withApprovals(ClusterSpec spec, SplittableRandom random) {
    List<String> names = spec.names();
    if (random.nextInt(3) == 0) {
      return spec.with(names.get(random.nextInt(names.size())), false, Promotion.MANUAL);
    }
    int atHome = Math.min(2, names.size() - 1);
    ClusterSpec sites =
        spec.overSites(
            IntStream.range(0, names.size())
                .mapToObj(i -> i < atHome ? "home" : "away")
                .toArray(String[]::new));
    Policy policy = sites.cluster().policy();
    return policy.synchronousGoal() == SynchronousGoal.REGION
        ? sites.managed(SynchronousGoal.DOMAIN, policy.onNoStandby())
        : sites;
  }

  static int pick(SplittableRandom random, int... values) {
    return values[random.nextInt(values.length)];
  }

  /** Draws one cluster with managed synchronous replication in up to three regions. */
  static SimulationRunSpec drawManaged(long seed, SplittableRandom random) {
    int nodeCount = pick(random, 2, 3, 3, 4, 4, 5);
    ClusterSpec cluster =
        ClusterSpec.of(
                "orders",
                nodeCount,
                SynchronousNames.NONE,
                Policies.of(1, 0, Duration.ofSeconds(2)))
            .over(random.ints(nodeCount, 0, 3).mapToObj(i -> "region-" + i).toArray(String[]::new))
            .managed(
                random.nextInt(3) == 0 ? SynchronousGoal.NODE : SynchronousGoal.REGION,
                random.nextBoolean() ? NoStandbyAction.BLOCK : NoStandbyAction.CONTINUE);
    return new SimulationRunSpec(
        seed,
        List.of(cluster),
        random.nextInt(1, 4),
        Duration.ofMillis(pick(random, 1, 2, 10, 40)),
        Duration.ofMillis(pick(random, 0, 5, 50)));
  }
}
