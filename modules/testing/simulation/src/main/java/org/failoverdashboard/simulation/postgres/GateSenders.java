package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;

/** The WAL senders of a simulated server whose receivers are lease gates. */
public final class GateSenders {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /** One gate's connection. */
  final class Connection {
    private final String name;
    private final String host;
    private final IntConsumer onMessage;
    private final Runnable onClose;
    private final int startRows = server.wal().size();
    private int sentRows = startRows;
    private int flushedRows = -1;
    private long lastReplyNanos = scheduler.now();
    private boolean replyRequested;

    private Connection(String name, String host, IntConsumer onMessage, Runnable onClose) {
      this.name = name;
      this.host = host;
      this.onMessage = onMessage;
      this.onClose = onClose;
    }

    int startRows() {
      return startRows;
    }

    /** The server trusts the position, as PostgreSQL does. */
    void onReply(int rows) {
      flushedRows = Math.max(flushedRows, rows);
      lastReplyNanos = scheduler.now();
      replyRequested = false;
      server.commits().releaseReplicated();
    }

    void close() {
      if (connections.remove(this)) {
        network.send(server.name(), host, onClose);
      }
    }

    private void send() {
      int rows = server.wal().size();
      sentRows = rows;
      network.send(server.name(), host, () -> onMessage.accept(rows));
    }
  }

  private final SimulatedServer server;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final List<Connection> connections = new ArrayList<>();

  GateSenders(SimulatedServer server, Scheduler scheduler, HostNetwork network) {
    this.server = server;
    this.scheduler = scheduler;
    this.network = network;
  }

  /**
   * @param exclusive whether the gate first creates the slot that every gate uses
   * @param onMessage receives the number of rows that were sent
   */
  Connection accept(
      String name, String host, boolean exclusive, IntConsumer onMessage, Runnable onClose)
      throws NodeException {
    if (exclusive && !connections.isEmpty()) {
      throw new NodeException(FailureKind.ERROR, "the gate's slot already exists");
    }
    Connection connection = new Connection(name, host, onMessage, onClose);
    connections.add(connection);
    return connection;
  }

  /** Returns the host of each connected gate. */
  public List<String> hosts() {
    return connections.stream().map(it -> it.host).toList();
  }

  void sendNewWal() {
    if (server.works()) {
      connections.stream()
          .filter(it -> it.sentRows < server.wal().size())
          .forEach(Connection::send);
    }
  }

  void tick() {
    for (Connection connection : List.copyOf(connections)) {
      long silentNanos = scheduler.now() - connection.lastReplyNanos;
      if (silentNanos >= TIMEOUT_NANOS) {
        connection.close();
      } else if (silentNanos >= TIMEOUT_NANOS / 2 && !connection.replyRequested) {
        connection.replyRequested = true;
        connection.send();
      }
    }
  }

  void closeAll() {
    List.copyOf(connections).forEach(Connection::close);
  }

  void clear() {
    connections.clear();
  }

  /** Returns the rows that each gate in that list has confirmed. Gates with one name all count. */
  List<Integer> flushedRows(SynchronousNames list) {
    return connections.stream()
        .filter(it -> isSynchronous(it, list))
        .map(it -> it.flushedRows)
        .toList();
  }

  List<Sender> view() {
    return connections.stream()
        .map(it -> {
          Lsn flushed = it.flushedRows < 0 ? Lsn.ZERO : Wal.lsn(it.flushedRows);
          String syncState =
              isSynchronous(it, server.settings().synchronous()) ? "quorum" : "async";
          return new Sender(
              it.name,
              "streaming",
              syncState,
              Wal.lsn(it.sentRows),
              flushed,
              flushed,
              Lsn.ZERO,
              null);
        })
        .toList();
  }

  /** A receiver counts only after its first report. */
  private static boolean isSynchronous(Connection connection, SynchronousNames list) {
    return connection.flushedRows >= 0 && list.names().contains(connection.name);
  }
}
