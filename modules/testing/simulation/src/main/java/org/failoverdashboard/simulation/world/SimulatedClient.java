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
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  private final String host;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final Supplier<SimulatedServer> targetServer;
  private final long pauseNanos;
  private final boolean forceWrite;
  private int lastWriteNumber;

  /**
   * @param host where it runs
   * @param pauseNanos in ns between two rows, on average
   * @param forceWrite its role has a setting of its own, and writes where others may only read
   */
  SimulatedClient(
      String host,
      Scheduler scheduler,
      HostNetwork network,
      Supplier<SimulatedServer> targetServer,
      long pauseNanos,
      boolean forceWrite) {
    this.host = host;
    this.scheduler = scheduler;
    this.network = network;
    this.targetServer = targetServer;
    this.pauseNanos = pauseNanos;
    this.forceWrite = forceWrite;
  }

  void start() {
    scheduler.afterNanos(scheduler.random().nextLong(pauseNanos), this::write);
  }

  private void write() {
    int writeNumber = ++lastWriteNumber;
    SimulatedServer server = targetServer.get();
    Runnable respond = () -> network.send(server.name(), host, () -> onResponse(writeNumber));
    Runnable commitRow = () -> server.commits().commit(host, forceWrite, _ -> respond.run());
    network.send(host, server.name(), () -> server.arrive(server.generation(), commitRow, respond));
    scheduler.afterNanos(TIMEOUT_NANOS, () -> writeNext(writeNumber));
  }

  private void onResponse(int writeNumber) {
    scheduler.afterNanos(scheduler.random().nextLong(2 * pauseNanos), () -> writeNext(writeNumber));
  }

  private void writeNext(int after) {
    if (after == lastWriteNumber) {
      write();
    }
  }
}
