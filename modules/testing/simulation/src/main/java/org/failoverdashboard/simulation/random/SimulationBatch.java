package org.failoverdashboard.simulation.random;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.failoverdashboard.simulation.world.SimulationStats;

/** Runs simulations for many seeds in parallel. */
public final class SimulationBatch {
  private final long firstSeed;
  private final int seedCount;
  private final LongFunction<SimulationStats> simulation;
  private final int maxFailures;
  private final AtomicLong nextSeed;
  private final SimulationStats simulationStats = new SimulationStats();
  private final List<RandomSimulationRun.FailedWorld> failed = new ArrayList<>();

  private SimulationBatch(
      long firstSeed, int seedCount, LongFunction<SimulationStats> simulation, int maxFailures) {
    this.firstSeed = firstSeed;
    this.seedCount = seedCount;
    this.simulation = simulation;
    this.maxFailures = maxFailures;
    this.nextSeed = new AtomicLong(firstSeed);
  }

  /** Runs consecutive seeds, and stops early once {@code maxFailures} of them have failed. */
  public static SimulationBatch run(
      long firstSeed, int seedCount, LongFunction<SimulationStats> simulation, int maxFailures)
      throws InterruptedException {
    SimulationBatch batch = new SimulationBatch(firstSeed, seedCount, simulation, maxFailures);
    List<Thread> runners = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      runners.add(Thread.ofVirtual().start(batch::runRemainingSeeds));
    }
    for (Thread runner : runners) {
      runner.join();
    }
    return batch;
  }

  private void runRemainingSeeds() {
    while (true) {
      long seed = nextSeed.getAndIncrement();
      if (seed >= firstSeed + seedCount || failed().size() >= maxFailures) {
        return;
      }
      try {
        simulationStats.add(simulation.apply(seed));
      } catch (RandomSimulationRun.FailedWorld world) {
        synchronized (failed) {
          failed.add(world);
        }
      }
    }
  }

  public SimulationStats tally() {
    return simulationStats;
  }

  /** In which an invariant was broken. */
  public List<RandomSimulationRun.FailedWorld> failed() {
    synchronized (failed) {
      return List.copyOf(failed);
    }
  }
}
