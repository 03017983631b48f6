package org.failoverdashboard.simulation.random;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.simulation.world.SimulationStats;

/** Runs simulations for many seeds in parallel. */
public final class SimulationBatch {
  /** So many failing worlds are enough to look at. */
  private static final int MAX_FAILURES = 5;

  private final long firstSeed;
  private final int seedCount;
  private final AtomicLong nextSeed;
  private final SimulationStats simulationStats = new SimulationStats();
  private final List<RandomSimulationRun.FailedWorld> failed = new ArrayList<>();

  private SimulationBatch(long firstSeed, int seedCount) {
    this.firstSeed = firstSeed;
    this.seedCount = seedCount;
    this.nextSeed = new AtomicLong(firstSeed);
  }

  /** Those of the seeds {@code firstSeed}, {@code from + 1} and so on. */
  public static SimulationBatch run(long firstSeed, int seedCount) throws InterruptedException {
    SimulationBatch batch = new SimulationBatch(firstSeed, seedCount);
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
      if (seed >= firstSeed + seedCount || failed().size() >= MAX_FAILURES) {
        return;
      }
      try {
        simulationStats.add(RandomSimulationRun.run(seed));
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
