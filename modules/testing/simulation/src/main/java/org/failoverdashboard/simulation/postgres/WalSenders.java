package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;

/** The WAL senders of a simulated server. A reconnecting standby can briefly have two. */
public final class WalSenders {
  /** PostgreSQL's own default (manual, 19.6.1 wal_sender_timeout). */
  private static final Duration SENDER_TIMEOUT = Duration.ofSeconds(60);

  private final SimulatedServer server;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final Set<ReplicationConnection> connections = new LinkedHashSet<>();

  WalSenders(SimulatedServer server, Scheduler scheduler, HostNetwork network) {
    this.server = server;
    this.scheduler = scheduler;
    this.network = network;
  }

  /** A standby asks for a stream; it gets one only if it is a copy of what is here. */
  void accept(SimulatedServer standby, int standbyGeneration, int attempt) {
    if (!standby.wal().isPrefixOf(server.wal())) {
      if (standby.timeline() == server.timeline() && standby.wal().size() < server.wal().size()) {
        standby.receiver().onInvalidWal(server, standbyGeneration, attempt);
      } else {
        standby.receiver().onRefused(server, standbyGeneration, attempt);
      }
      return;
    }
    int standbyRows = standby.wal().size();
    ReplicationConnection connection =
        new ReplicationConnection(server, standby, standbyGeneration, standbyRows, scheduler.now());
    connections.add(connection);
    connection.sendToReceiver(receiver -> receiver.onConnected(connection, attempt));
    server.commits().releaseReplicated();
  }

  /** Sends what is new to everybody. */
  void sendNewWal() {
    List.copyOf(connections).forEach(this::sendNewWal);
  }

  private void sendNewWal(ReplicationConnection connection) {
    if (connection.isBusy() || connection.sentRows() == server.wal().size() || !server.works()) {
      return;
    }
    deliverWal(connection);
  }

  /** Also what the receiver has already, when it asks for a sign of life. */
  void sendKeepalive(ReplicationConnection connection) {
    if (connections.contains(connection)) {
      connection.sendToReceiver(receiver -> receiver.onMessage(connection));
    }
  }

  private void deliverWal(ReplicationConnection connection) {
    int firstUnsentRow = connection.sentRows();
    List<WalRecord> rows = server.wal().recordsFrom(firstUnsentRow);
    SimulatedServer standby = connection.receiver();
    connection.markSent(server.wal().size(), scheduler.now());
    network.send(
        server.name(),
        standby.name(),
        () -> {
          connection.markDelivered();
          standby.arrive(
              connection.receiverGeneration(),
              () -> standby.receiver().onRowsReceived(connection, firstUnsentRow, rows),
              () -> {});
          if (connections.contains(connection)) {
            sendNewWal(connection);
          }
        });
  }

  /** A standby says how far it has everything on disk. */
  void onReply(ReplicationConnection connection, int flushedRows) {
    if (!connections.contains(connection)) {
      return;
    }
    connection.recordReply(flushedRows, scheduler.now());
    server.commits().releaseReplicated();
    sendNewWal(connection);
  }

  void removeConnection(ReplicationConnection connection) {
    connections.remove(connection);
  }

  void tick() {
    long cutoffNanos = scheduler.now() - SENDER_TIMEOUT.toNanos();
    connections.removeIf(connection -> connection.lastReplyNanos() < cutoffNanos);
  }

  /** The kernel closes the connections of a killed server. */
  void closeOnProcessExit() {
    for (ReplicationConnection connection : connections) {
      connection.sendToReceiver(receiver -> receiver.onConnectionLost(connection));
    }
  }

  void clearConnections() {
    connections.clear();
  }

  /** How many rows each standby holds that streams now. */
  Map<String, Integer> flushedByStandby() {
    Map<String, Integer> flushedByStandby = new LinkedHashMap<>();
    connections.forEach(connection ->
        flushedByStandby.merge(connection.receiver().name(), connection.flushedRows(), Math::max));
    return flushedByStandby;
  }

  /** As {@code pg_stat_replication} shows them. */
  public List<Sender> view() {
    SynchronousNames names = server.settings().synchronous();
    return connections.stream().map(connection -> toSenderState(connection, names)).toList();
  }

  private static Sender toSenderState(ReplicationConnection connection, SynchronousNames names) {
    boolean synchronous = names.count() > 0 && names.names().contains(connection.receiver().name());
    var flushLsn = Wal.lsn(connection.flushedRows());
    return new Sender(
        connection.receiver().name(),
        "streaming",
        synchronous ? (names.any() ? "quorum" : "sync") : "async",
        Wal.lsn(connection.sentRows()),
        flushLsn,
        flushLsn,
        flushLsn,
        connection.roundTripNanos() < 0 ? null : Duration.ofNanos(connection.roundTripNanos()));
  }
}
