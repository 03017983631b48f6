package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.gate.GateConnections;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.net.HostNetwork;

/** The gate's end of a simulated replication connection. */
public final class SimulatedGateStream implements GateConnections.WalStream {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final SimulatedProcess process;
  private final HostNetwork network;
  private final SimulatedServer server;
  private final GateSenders.Connection connection;
  private Promise<Boolean> nextMessage;
  private int arrivedRows;
  private int readRows;
  private boolean closed;

  /**
   * @param exclusive whether to take the slot that excludes other gates
   */
  public SimulatedGateStream(
      SimulatedProcess process,
      HostNetwork network,
      SimulatedServer server,
      GateAssignment assignment,
      boolean exclusive)
      throws NodeException, InterruptedException {
    this.process = process;
    this.network = network;
    this.server = server;
    this.nextMessage = new Promise<>(process);
    try (ServerSession session = ServerSession.open(process, network, server, TIMEOUT)) {
      this.connection =
          session.call(
              TIMEOUT,
              target -> {
                if (target.standby() || target.timeline() != assignment.timeline()) {
                  throw new NodeException(FailureKind.ERROR, "it has another role or timeline");
                }
                return target
                    .senders()
                    .gates()
                    .accept(
                        assignment.list().gateName(),
                        process.name(),
                        exclusive,
                        this::onMessage,
                        this::onClose);
              });
    }
    this.readRows = connection.startRows();
  }

  private void onMessage(int rows) {
    arrivedRows = Math.max(arrivedRows, rows);
    nextMessage.complete(true);
  }

  private void onClose() {
    closed = true;
    nextMessage.complete(true);
  }

  @Override
  public Lsn received() {
    return Wal.lsn(readRows);
  }

  @Override
  public void receive() throws NodeException, InterruptedException {
    if (nextMessage.await(TIMEOUT).isEmpty() || closed) {
      throw new NodeException(FailureKind.RESET, "the stream has ended");
    }
    nextMessage = new Promise<>(process);
    readRows = Math.max(readRows, arrivedRows);
  }

  /** The instance can be frozen here, after it has checked the lease. */
  @Override
  public void confirm(Lsn position) throws NodeException, InterruptedException {
    process.call();
    if (closed) {
      throw new NodeException(FailureKind.RESET, "the stream has ended");
    }
    sendToServer(() -> connection.onReply(Wal.rows(position)));
  }

  @Override
  public void close() {
    sendToServer(connection::close);
  }

  private void sendToServer(Runnable message) {
    network.send(
        process.name(), server.name(), () -> server.arrive(server.generation(), message, () -> {}));
  }
}
