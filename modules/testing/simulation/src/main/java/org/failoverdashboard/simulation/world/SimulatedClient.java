package org.failoverdashboard.simulation.world;

import java.util.function.Supplier;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/**
 * A simulated client that writes continuously to the presumed primary. It treats timeouts and
 * cancelled commit waits as failures.
 */
final class SimulatedClient {
  private static final long TIMEOUT = 2_000_000_000L;

  private final String host;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final Supplier<SimulatedServer> target;
  private final long pause;
  private final boolean insists;
  private int number;

  /**
   * @param host where it runs
   * @param pause in ns between two rows, on average
   * @param insists its role has a setting of its own, and writes where others may only read
   */
  SimulatedClient(
      String host,
      Scheduler scheduler,
      HostNetwork network,
      Supplier<SimulatedServer> target,
      long pause,
      boolean insists) {
    this.host = host;
    this.scheduler = scheduler;
    this.network = network;
    this.target = target;
    this.pause = pause;
    this.insists = insists;
  }

  void start() {
    scheduler.afterNanos(scheduler.random().nextLong(pause), this::write);
  }

  private void write() {
    int mine = ++number;
    SimulatedServer server = target.get();
    network.send(
        host,
        server.name(),
        () ->
            server.arrive(
                server.currentLife(),
                () ->
                    server.commit(
                        host,
                        insists,
                        acknowledged -> network.send(server.name(), host, () -> answered(mine))),
                () -> network.send(server.name(), host, () -> answered(mine))));
    scheduler.afterNanos(TIMEOUT, () -> next(mine));
  }

  private void answered(int which) {
    scheduler.afterNanos(scheduler.random().nextLong(2 * pause), () -> next(which));
  }

  private void next(int after) {
    if (after == number) {
      write();
    }
  }
}
