package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.ServerSession;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.jspecify.annotations.Nullable;

/** The control connection of each node: one piece of work at a time uses it. */
final class Connections {
  /** What is done on one. */
  @FunctionalInterface
  interface Work<T> {
    T on(ServerSession session) throws NodeException, InterruptedException;
  }

  private static final class Slot {
    private boolean busy;
    private @Nullable ServerSession session;
  }

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(1);

  /** The driver's shortest connect timeout. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private final SimulatedProcess process;
  private final HostNetwork network;
  private final Map<String, SimulatedServer> servers;
  private final Map<String, Slot> slots = new LinkedHashMap<>();

  Connections(SimulatedProcess process, HostNetwork network, Map<String, SimulatedServer> servers) {
    this.process = process;
    this.network = network;
    this.servers = servers;
  }

  /** The connection is discarded if the work fails. */
  <T> T withSession(Node node, Duration timeout, Work<T> work)
      throws NodeException, InterruptedException {
    Slot slot = slots.computeIfAbsent(node.name(), name -> new Slot());
    acquireSlot(slot, node, timeout);
    try {
      ServerSession session = slot.session;
      if (session == null || !session.open()) {
        session = open(node);
        slot.session = session;
      }
      return work.on(session);
    } catch (NodeException | InterruptedException failure) {
      discardSession(slot);
      throw failure;
    } finally {
      slot.busy = false;
    }
  }

  /** Opens a dedicated connection for the caller. */
  ServerSession open(Node node) throws NodeException, InterruptedException {
    return ServerSession.open(process, network, requireServer(node), CONNECT_TIMEOUT);
  }

  private static void discardSession(Slot slot) {
    if (slot.session != null) {
      slot.session.close();
      slot.session = null;
    }
  }

  private void acquireSlot(Slot slot, Node node, Duration timeout)
      throws NodeException, InterruptedException {
    long startNanos = process.time().nanoTime();
    while (slot.busy) {
      if (process.time().nanoTime() - startNanos > timeout.toNanos()) {
        throw new NodeException(FailureKind.ERROR, node.name() + ": its connection stayed busy");
      }
      process.time().sleep(RETRY_INTERVAL);
    }
    slot.busy = true;
  }

  private SimulatedServer requireServer(Node node) {
    SimulatedServer server = servers.get(node.name());
    if (server == null) {
      throw new IllegalArgumentException(node.name());
    }
    return server;
  }
}
