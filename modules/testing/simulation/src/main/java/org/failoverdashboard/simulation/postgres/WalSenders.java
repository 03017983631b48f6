package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.ReplicationConnection.Request;

/** The WAL senders of a simulated server. A reconnecting standby can briefly have two. */
public final class WalSenders {
  /** PostgreSQL's own default (manual, 19.6.1 wal_sender_timeout). */
  private static final Duration SENDER_TIMEOUT = Duration.ofSeconds(60);

  private static final int RECORDS_PER_SLOW_MESSAGE = 8;

  private final SimulatedServer server;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final GateSenders gates;
  private final Set<ReplicationConnection> connections = new LinkedHashSet<>();

  /** Receivers that wait until this server reaches their start position, as in 15.20 and 18.6. */
  private final Set<ReplicationConnection> waitingConnections = new LinkedHashSet<>();

  WalSenders(SimulatedServer server, Scheduler scheduler, HostNetwork network) {
    this.server = server;
    this.scheduler = scheduler;
    this.network = network;
    this.gates = new GateSenders(server, scheduler, network);
  }

  public GateSenders gates() {
    return gates;
  }

  /** A standby asks for a stream; it gets one only if it is a copy of what is here. */
  void accept(SimulatedServer standby, Request request) {
    Wal wal = server.wal();
    Timeline history = wal.timeline();
    int end = endOfStream(request);
    ReplicationConnection connection =
        new ReplicationConnection(server, standby, request, scheduler.now());
    if (standby.wal().size() <= end && standby.wal().isPrefixOf(wal)) {
      connections.add(connection);
      connection.sendToReceiver(receiver -> receiver.onConnected(connection, history));
      server.commits().releaseReplicated();
    } else if (request.timeline() == history.id() && Wal.segmentStart(request.startRow()) > end) {
      waitingConnections.add(connection);
      connection.sendToReceiver(receiver -> receiver.onConnected(connection, history));
    } else if (standby.wal().size() < end) {
      connection.sendToReceiver(receiver -> receiver.onInvalidWal(request, end));
    } else {
      connection.sendToReceiver(receiver -> receiver.onRefused(request, history));
    }
  }

  /** A stream covers one timeline. */
  private int endOfStream(Request request) {
    return Math.min(server.wal().size(), server.wal().timeline().endOf(request.timeline()));
  }

  /** Terminates the senders of these standbys, and returns their number. */
  public int terminate(Collection<String> names) {
    List<ReplicationConnection> matching =
        connections.stream().filter(it -> names.contains(it.receiver().name())).toList();
    matching.forEach(this::close);
    return matching.size();
  }

  private void close(ReplicationConnection connection) {
    removeConnection(connection);
    connection.sendToReceiver(receiver -> receiver.onConnectionLost(connection));
  }

  /** Sends what is new to everybody. */
  void sendNewWal() {
    List.copyOf(connections).forEach(this::sendNewWal);
    gates.sendNewWal();
  }

  private void sendNewWal(ReplicationConnection connection) {
    if (connection.isBusy() || !connections.contains(connection) || !server.works()) {
      return;
    }
    Timeline history = server.wal().timeline();
    if (connection.sentRows() < endOfStream(connection.request())) {
      deliverWal(connection);
    } else if (connection.request().timeline() != history.id()) {
      connection.sendToReceiver(receiver -> receiver.onEndOfTimeline(connection, history));
    }
  }

  /** Responds to the receiver's keepalive request, even if there is no new WAL. */
  void sendKeepalive(ReplicationConnection connection) {
    if (connections.contains(connection)) {
      connection.sendToReceiver(receiver -> receiver.onMessage(connection));
    }
  }

  private void deliverWal(ReplicationConnection connection) {
    int firstUnsentRow = connection.sentRows();
    SimulatedServer standby = connection.receiver();
    Duration pause = standby.receiver().messageInterval();
    int end = endOfStream(connection.request());
    if (!pause.isZero()) {
      end = Math.min(end, server.wal().skipRecords(firstUnsentRow, RECORDS_PER_SLOW_MESSAGE));
    }
    List<WalRecord> rows = server.wal().records(firstUnsentRow, end);
    connection.markSent(end, scheduler.now());
    network.send(
        server.name(),
        standby.name(),
        () -> {
          standby.arrive(
              connection.request().generation(),
              () -> standby.receiver().onRowsReceived(connection, firstUnsentRow, rows),
              () -> {});
          scheduler.after(
              pause,
              () -> {
                connection.markDelivered();
                sendNewWal(connection);
              });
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
    waitingConnections.remove(connection);
  }

  void tick() {
    gates.tick();
    long cutoffNanos = scheduler.now() - SENDER_TIMEOUT.toNanos();
    connections.removeIf(connection -> connection.lastReplyNanos() < cutoffNanos);
    for (ReplicationConnection connection : List.copyOf(waitingConnections)) {
      if (Wal.segmentStart(connection.request().startRow()) <= server.wal().size()) {
        close(connection);
      }
    }
  }

  /** The kernel closes the connections of a killed server. */
  void closeOnProcessExit() {
    gates.closeAll();
    List.copyOf(connections).forEach(this::close);
    List.copyOf(waitingConnections).forEach(this::close);
  }

  void clearConnections() {
    gates.clear();
    connections.clear();
    waitingConnections.clear();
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
    return Stream.concat(
            connections.stream().map(connection -> toSenderState(connection, names)),
            gates.view().stream())
        .toList();
  }

  private static Sender toSenderState(ReplicationConnection connection, SynchronousNames names) {
    boolean synchronous = names.count() > 0 && names.names().contains(connection.receiver().name());
    var flushLsn = Wal.lsn(connection.flushedRows());
    Lsn replayed = connection.receiver().startup().replayed();
    return new Sender(
        connection.receiver().name(),
        "streaming",
        synchronous ? (names.any() ? "quorum" : "sync") : "async",
        Wal.lsn(connection.sentRows()),
        flushLsn,
        flushLsn,
        replayed.compareTo(flushLsn) < 0 ? replayed : flushLsn,
        connection.roundTripNanos() < 0 ? null : Duration.ofNanos(connection.roundTripNanos()));
  }
}
