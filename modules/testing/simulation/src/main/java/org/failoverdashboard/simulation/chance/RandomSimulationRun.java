package org.failoverdashboard.simulation.chance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.failoverdashboard.simulation.chance.Fault.About;
import org.failoverdashboard.simulation.observer.DisabledSafeguard;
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
  private static final Duration QUIET = Duration.ofSeconds(4);
  private static final Duration TROUBLED = Duration.ofSeconds(24);
  private static final Duration STEP = Duration.ofSeconds(2);
  private static final int STEPS = 75;

  private final long seed;
  private final DisabledSafeguard disabledSafeguard;
  private final SplittableRandom random;
  private final List<Runnable> mending = new ArrayList<>();

  private RandomSimulationRun(long seed, DisabledSafeguard disabledSafeguard) {
    this.seed = seed;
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
    return new RandomSimulationRun(seed, disabledSafeguard).run();
  }

  /** The trace of the same world, whether or not it failed. */
  public static String trace(long seed) {
    try {
      return new RandomSimulationRun(seed, DisabledSafeguard.NONE).traced();
    } catch (FailedWorld failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /** Runs a cluster with managed synchronous replication whose members change during the faults. */
  public static SimulationStats runManaged(long seed) {
    RandomSimulationRun run = new RandomSimulationRun(seed, DisabledSafeguard.NONE);
    SimulationRunSpec spec = RandomSpec.drawManaged(seed, run.random);
    try (SimulationRun simulation = new SimulationRun(spec, DisabledSafeguard.NONE)) {
      run.planMembershipChanges(simulation, spec);
      run.live(simulation, spec);
      simulation.tally().world(simulation.scheduler().done(), simulation);
      return simulation.tally();
    }
  }

  private void planMembershipChanges(SimulationRun simulation, SimulationRunSpec spec) {
    ClusterSpec cluster = spec.clusters().getFirst();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      String node = cluster.names().get(random.nextInt(cluster.names().size()));
      Duration removed = Duration.ofMillis(random.nextInt(1_000, 14_000));
      simulation
          .scheduler()
          .after(
              removed,
              () -> {
                if (simulation.server(node).standby()
                    && !simulation.published(cluster).name().equals(node)
                    && simulation.recorded(cluster).nodes().size() > 1) {
                  simulation.setMember(cluster, node, false);
                }
              });
      simulation
          .scheduler()
          .after(
              removed.plusMillis(random.nextInt(1, 13_000)),
              () -> simulation.setMember(cluster, node, true));
    }
    // The other faults mostly come before the first change of the list.
    for (int i = 0; i < 3; i++) {
      Fault fault = random.nextBoolean() ? grave() : any();
      About about = About.draw(new Fault.Draw(spec.clusters(), spec.observers()), random);
      simulation
          .scheduler()
          .after(
              QUIET.plusMillis(random.nextInt(3_000, 20_000)),
              () -> begin(simulation, fault, about));
    }
  }

  private SimulationStats run() {
    SimulationRunSpec spec = RandomSpec.draw(seed, random);
    try (SimulationRun simulationRun = new SimulationRun(spec, disabledSafeguard)) {
      live(simulationRun, spec);
      simulationRun.tally().world(simulationRun.scheduler().done(), simulationRun);
      return simulationRun.tally();
    }
  }

  private String traced() {
    SimulationRunSpec spec = RandomSpec.draw(seed, random);
    try (SimulationRun simulationRun = new SimulationRun(spec, disabledSafeguard)) {
      live(simulationRun, spec);
      return simulationRun.trace().toString();
    }
  }

  private void live(SimulationRun simulationRun, SimulationRunSpec spec) {
    try {
      plan(simulationRun, spec);
      simulationRun.run(QUIET.plus(TROUBLED));
      mend(simulationRun);
      FinalState ending = settle(simulationRun);
      simulationRun.tally().ending(ending.name());
    } catch (RuntimeException broken) {
      throw new FailedWorld(
          seed, spec + "\n" + simulationRun.trace() + "\n" + simulationRun.state(), broken);
    }
  }

  private void plan(SimulationRun simulationRun, SimulationRunSpec spec) {
    Fault.Draw draw = new Fault.Draw(spec.clusters(), spec.observers());
    if (random.nextInt(3) == 0) {
      ClusterSpec cluster = draw.cluster(random);
      boolean local = random.nextBoolean();
      String server = cluster.names().getFirst();
      simulationRun.stubbornClient(local ? server : "stubborn client", server);
    }
    order(simulationRun, draw);
    int faults = random.nextInt(10) == 0 ? 0 : random.nextInt(1, 7);
    for (int i = 0; i < faults; i++) {
      Fault fault = i == 0 && random.nextInt(3) > 0 ? grave() : any();
      About about = About.draw(draw, random);
      Duration at = QUIET.plusMillis(clustered());
      simulationRun.scheduler().after(at, () -> begin(simulationRun, fault, about));
    }
  }

  /** In one world of three an operator requests something, whatever else happens. */
  private void order(SimulationRun simulationRun, Fault.Draw draw) {
    SplittableRandom orders = new SplittableRandom(seed ^ 0x0de5);
    if (orders.nextInt(3) > 0) {
      return;
    }
    for (int i = orders.nextInt(1, 4); i > 0; i--) {
      ClusterSpec cluster = draw.cluster(orders);
      List<String> names = cluster.names();
      String target = orders.nextBoolean() ? null : names.get(orders.nextInt(names.size()));
      boolean switchover = orders.nextInt(4) > 0;
      Duration at = QUIET.plusMillis(orders.nextInt(8_000));
      simulationRun
          .scheduler()
          .after(
              at,
              () -> {
                if (switchover) {
                  simulationRun.switchOver(cluster, target);
                } else {
                  simulationRun.failOver(cluster, target, Set.of());
                }
              });
    }
  }

  private Fault any() {
    return Fault.values()[random.nextInt(Fault.values().length)];
  }

  /** What usually costs a cluster its primary. */
  private Fault grave() {
    List<Fault> graves =
        List.of(
            Fault.KILL,
            Fault.POWER_OFF,
            Fault.HANG,
            Fault.ISOLATE,
            Fault.RESTART,
            Fault.FIREWALL_REJECT,
            Fault.OLD_DATA);
    return graves.get(random.nextInt(graves.size()));
  }

  /** Many faults come soon after each other: that is where it gets interesting. */
  private int clustered() {
    return random.nextInt(3) == 0
        ? random.nextInt((int) TROUBLED.toMillis())
        : random.nextInt(4_000);
  }

  private void begin(SimulationRun simulationRun, Fault fault, About about) {
    Runnable end = fault.begin(simulationRun, about);
    boolean[] ended = {false};
    Runnable once =
        () -> {
          if (!ended[0]) {
            ended[0] = true;
            simulationRun.trace().add("MENDED", fault.name());
            end.run();
          }
        };
    mending.add(once);
    simulationRun.scheduler().after(about.lasts(), once);
  }

  private void mend(SimulationRun simulationRun) {
    mending.forEach(Runnable::run);
    simulationRun.network().healAll();
    simulationRun.machines().forEach(instanceHost -> instanceHost.start());
  }

  private FinalState settle(SimulationRun simulationRun) {
    FinalState ending = FinalState.UNSETTLED;
    for (int step = 0; step < STEPS && ending == FinalState.UNSETTLED; step++) {
      simulationRun.run(STEP);
      // A fault that waits for a call can crash an instance after the others have ended.
      simulationRun.machines().forEach(InstanceHost::start);
      ending = FinalState.of(simulationRun);
    }
    if (ending == FinalState.UNSETTLED) {
      ending = FinalState.afterLong(simulationRun);
    }
    simulationRun.complete();
    return ending;
  }

  /** A world in which an invariant was broken; its message says how to see it again. */
  public static final class FailedWorld extends RuntimeException {
    private static final long serialVersionUID = 1;

    FailedWorld(long seed, String trace, Throwable cause) {
      super(
          "%s%n%nTo reproduce the run with seed %d: -Dsimulation.seed=%d%n%s"
              .formatted(cause.getMessage(), seed, seed, trace),
          cause);
    }
  }
}
