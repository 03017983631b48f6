package org.failoverdashboard.simulation.random;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.simulation.world.SimulationStats;

/** Runs simulations for many seeds in parallel. */
public final class SimulationBatch {
  /** So many failing worlds are enough to look at. */
  private static final int MAX_FAILURES = 5;

  private final long from;
  private final int count;
  private final AtomicLong next;
  private final SimulationStats simulationStats = new SimulationStats();
  private final List<RandomSimulationRun.FailedWorld> failed = new ArrayList<>();

  private SimulationBatch(long from, int count) {
    this.from = from;
    this.count = count;
    this.next = new AtomicLong(from);
  }

  /** Those of the seeds {@code from}, {@code from + 1} and so on. */
  public static SimulationBatch run(long from, int count) throws InterruptedException {
    SimulationBatch batch = new SimulationBatch(from, count);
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
      long seed = next.getAndIncrement();
      if (seed >= from + count || failed().size() >= MAX_FAILURES) {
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
