package org.failoverdashboard.simulation.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.random.Fault.About;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.SimulationRun;
import org.failoverdashboard.simulation.world.SimulationRunSpec;
import org.failoverdashboard.simulation.world.SimulationStats;

/**
 * A simulation run whose configuration, faults and delays derive from a seed. After the faults are
 * cleared, the clusters must reach a stable state.
 */
public final class RandomSimulationRun {
  /** The kinds of clusters that a seed can produce. */
  public enum Variant {
    /** Clusters with hand-written standby lists. */
    PLAIN(""),
    /** A managed list whose members change during the faults. */
    MANAGED(" --managed"),
    /** The same with the lease gate, isolated sites and changes of the limit. */
    BOUNDED(" --bounded");

    private final String option;

    Variant(String option) {
      this.option = option;
    }

    /** Returns the suffix of the command that runs this variant. */
    public String option() {
      return option;
    }
  }

  private static final Duration WARM_UP_DURATION = Duration.ofSeconds(4);
  private static final Duration FAULT_DURATION = Duration.ofSeconds(24);
  private static final Duration SETTLE_STEP = Duration.ofSeconds(2);
  private static final int MAX_SETTLE_STEPS = 75;

  private final long seed;
  private final Variant variant;
  private final DisabledSafeguard disabledSafeguard;
  private final SplittableRandom random;
  private final List<Runnable> recoveryActions = new ArrayList<>();

  private RandomSimulationRun(long seed, Variant variant, DisabledSafeguard disabledSafeguard) {
    this.seed = seed;
    this.variant = variant;
    this.disabledSafeguard = disabledSafeguard;
    this.random = new SplittableRandom(seed ^ 0x5eed);
  }

  /**
   * @throws FailedWorld when an invariant was broken
   */
  public static SimulationStats run(long seed) {
    return run(seed, DisabledSafeguard.NONE);
  }

  /** Runs the world of that seed with a guard of Failover Dashboard missing. */
  public static SimulationStats run(long seed, DisabledSafeguard disabledSafeguard) {
    return run(seed, Variant.PLAIN, disabledSafeguard);
  }

  public static SimulationStats run(
      long seed, Variant variant, DisabledSafeguard disabledSafeguard) {
    return new RandomSimulationRun(seed, variant, disabledSafeguard).run(SimulationRun::tally);
  }

  /**
   * Runs one seed and returns its trace.
   *
   * @throws FailedWorld if an invariant is violated; its message contains the trace
   */
  public static String trace(long seed, Variant variant) {
    return new RandomSimulationRun(seed, variant, DisabledSafeguard.NONE)
        .run(simulationRun -> simulationRun.trace().toString());
  }

  private void planMembershipChanges(SimulationRun simulation, SimulationRunSpec spec) {
    ClusterSpec cluster = spec.clusters().getFirst();
    Scheduler scheduler = simulation.scheduler();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      String node = cluster.names().get(random.nextInt(cluster.names().size()));
      Duration removalDelay = Duration.ofMillis(random.nextInt(1_000, 14_000));
      scheduler.after(
          removalDelay,
          () -> {
            if (simulation.server(node).standby()
                && !simulation.published(cluster).name().equals(node)
                && simulation.recorded(cluster).nodes().size() > 1) {
              simulation.setMember(cluster, node, false);
            }
          });
      scheduler.after(
          removalDelay.plusMillis(random.nextInt(1, 13_000)),
          () -> simulation.setMember(cluster, node, true));
    }
    // The other faults mostly come before the first change of the list.
    for (int i = 0; i < 3; i++) {
      Fault fault = random.nextBoolean() ? randomSevereFault() : randomFault();
      About about = About.draw(new Fault.Draw(spec.clusters(), spec.instances()), random);
      scheduler.after(
          WARM_UP_DURATION.plusMillis(random.nextInt(3_000, 20_000)),
          () -> injectFault(simulation, fault, about));
    }
  }

  private <T> T run(Function<SimulationRun, T> result) {
    SimulationRunSpec spec =
        RandomSpec.withApprovals(
            switch (variant) {
              case PLAIN -> RandomSpec.draw(seed, random);
              case MANAGED -> RandomSpec.drawManaged(seed, random);
              case BOUNDED -> BoundedScenario.drawSpec(seed, random);
            });
    try (SimulationRun simulationRun = new SimulationRun(spec, disabledSafeguard)) {
      if (variant == Variant.BOUNDED) {
        BoundedScenario.plan(simulationRun, spec.clusters().getFirst(), random);
      }
      // Half of the bounded runs have fewer faults, so that their isolations meet a working gate.
      if (variant == Variant.MANAGED || (variant == Variant.BOUNDED && random.nextBoolean())) {
        planMembershipChanges(simulationRun, spec);
      }
      simulate(simulationRun, spec);
      simulationRun.tally().world(simulationRun.scheduler().done(), simulationRun);
      return result.apply(simulationRun);
    }
  }

  private void simulate(SimulationRun simulationRun, SimulationRunSpec spec) {
    try {
      planFaults(simulationRun, spec);
      simulationRun.run(WARM_UP_DURATION.plus(FAULT_DURATION));
      clearFaults(simulationRun);
      FinalState finalState = awaitFinalState(simulationRun);
      simulationRun.tally().ending(finalState.name());
    } catch (RuntimeException failure) {
      throw new FailedWorld(
          seed,
          variant,
          spec + "\n" + simulationRun.trace() + "\n" + simulationRun.state(),
          failure);
    }
  }

  private void planFaults(SimulationRun simulationRun, SimulationRunSpec spec) {
    Fault.Draw draw = new Fault.Draw(spec.clusters(), spec.instances());
    if (random.nextInt(3) == 0) {
      ClusterSpec cluster = draw.randomCluster(random);
      boolean clientIsLocal = random.nextBoolean();
      String serverName = cluster.names().getFirst();
      simulationRun.stubbornClient(clientIsLocal ? serverName : "stubborn client", serverName);
    }
    if (random.nextBoolean()) {
      spec.clusters().forEach(simulationRun::shareArchive);
    }
    planOperations(simulationRun, draw);
    int faultCount = random.nextInt(10) == 0 ? 0 : random.nextInt(1, 7);
    for (int i = 0; i < faultCount; i++) {
      Fault fault = i == 0 && random.nextInt(3) > 0 ? randomSevereFault() : randomFault();
      About about = About.draw(draw, random);
      Duration startTime = WARM_UP_DURATION.plusMillis(randomFaultDelayMillis());
      simulationRun.scheduler().after(startTime, () -> injectFault(simulationRun, fault, about));
    }
  }

  /** In one world of three an operator requests something, whatever else happens. */
  private void planOperations(SimulationRun simulationRun, Fault.Draw draw) {
    SplittableRandom operationRandom = new SplittableRandom(seed ^ 0x0de5);
    if (operationRandom.nextInt(3) > 0) {
      return;
    }
    for (int i = operationRandom.nextInt(1, 4); i > 0; i--) {
      ClusterSpec cluster = draw.randomCluster(operationRandom);
      List<String> names = cluster.names();
      String targetNode =
          operationRandom.nextBoolean() ? null : names.get(operationRandom.nextInt(names.size()));
      boolean switchover = operationRandom.nextInt(4) > 0;
      Duration requestTime = WARM_UP_DURATION.plusMillis(operationRandom.nextInt(8_000));
      Runnable submitRequest =
          switchover
              ? () -> simulationRun.switchOver(cluster, targetNode)
              : () -> simulationRun.failOver(cluster, targetNode, Set.of());
      simulationRun.scheduler().after(requestTime, submitRequest);
    }
  }

  private Fault randomFault() {
    return Fault.values()[random.nextInt(Fault.values().length)];
  }

  /** What usually costs a cluster its primary. */
  private Fault randomSevereFault() {
    List<Fault> severeFaults =
        List.of(
            Fault.KILL,
            Fault.POWER_OFF,
            Fault.HANG,
            Fault.ISOLATE,
            Fault.RESTART,
            Fault.FIREWALL_REJECT,
            Fault.OLD_DATA,
            Fault.REPLAY_BACKLOG,
            Fault.PARTIAL_SEGMENT,
            Fault.ARCHIVE_PAST_FORK);
    return severeFaults.get(random.nextInt(severeFaults.size()));
  }

  /** Many faults come soon after each other: that is where it gets interesting. */
  private int randomFaultDelayMillis() {
    return random.nextInt(3) == 0
        ? random.nextInt((int) FAULT_DURATION.toMillis())
        : random.nextInt(4_000);
  }

  private void injectFault(SimulationRun simulationRun, Fault fault, About about) {
    Runnable clearFault = fault.inject(simulationRun, about);
    boolean[] faultCleared = {false};
    Runnable clearFaultOnce =
        () -> {
          if (!faultCleared[0]) {
            faultCleared[0] = true;
            simulationRun.trace().add("MENDED", fault.name());
            clearFault.run();
          }
        };
    recoveryActions.add(clearFaultOnce);
    simulationRun.scheduler().after(about.lasts(), clearFaultOnce);
  }

  private void clearFaults(SimulationRun simulationRun) {
    recoveryActions.forEach(Runnable::run);
    simulationRun.network().healAll();
    simulationRun.machines().forEach(instanceHost -> instanceHost.start());
  }

  private FinalState awaitFinalState(SimulationRun simulationRun) {
    FinalState finalState = FinalState.UNSETTLED;
    for (int step = 0; step < MAX_SETTLE_STEPS && finalState == FinalState.UNSETTLED; step++) {
      simulationRun.run(SETTLE_STEP);
      // A fault that waits for a call can crash an instance after the others have ended.
      simulationRun.machines().forEach(InstanceHost::start);
      finalState = FinalState.of(simulationRun);
    }
    if (finalState == FinalState.UNSETTLED) {
      finalState = FinalState.afterLong(simulationRun);
    }
    simulationRun.complete();
    return finalState;
  }

  /** A world in which an invariant was broken; its message says how to see it again. */
  public static final class FailedWorld extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long seed;

    FailedWorld(long seed, Variant variant, String trace, Throwable cause) {
      super(
          "%s%n%nTo reproduce: ./failover bench simulation --seed %d%s%n%s"
              .formatted(cause.getMessage(), seed, variant.option(), trace),
          cause);
      this.seed = seed;
    }

    public long seed() {
      return seed;
    }
  }
}
