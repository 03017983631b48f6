package org.failoverdashboard.monitoring.domain.gate;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.regions.api.inventory.Node;

/** The connections and threads of a {@link LeaseGate}. */
public interface GateConnections {

  /** Work that ends by itself. */
  @FunctionalInterface
  interface Task {
    void run() throws InterruptedException;
  }

  /** A physical replication stream whose WAL is discarded. */
  interface WalStream extends AutoCloseable {
    /** Returns the end of the WAL that has arrived; at first, the position where it started. */
    Lsn received();

    /** Waits for WAL or a keepalive. */
    void receive() throws NodeException, InterruptedException;

    /** Reports the position as written and flushed, but not as applied. */
    void confirm(Lsn position) throws NodeException, InterruptedException;

    @Override
    void close();
  }

  /**
   * Streams from the primary's current position, under the gate's name.
   *
   * @throws NodeException also if another gate is connected, or the server has another system
   *     identifier or timeline
   */
  WalStream openStream(GateAssignment assignment) throws NodeException, InterruptedException;

  /** Opens a session for the caller alone. */
  NodeMonitor.Session openSession(Node standby) throws NodeException, InterruptedException;

  /** Runs the task in another thread. */
  void start(String name, Task task);

  /** Reports why the gate has stopped confirming WAL. It tries again by itself. */
  void failed(NodeException failure);
}
