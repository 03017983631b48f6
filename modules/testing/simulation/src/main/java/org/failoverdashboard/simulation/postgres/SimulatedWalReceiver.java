package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.jspecify.annotations.Nullable;

/** The WAL receiver of a standby. */
public final class SimulatedWalReceiver {
  /** PostgreSQL's own default of {@code wal_retrieve_retry_interval}. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  /** PostgreSQL's own default of {@code wal_receiver_timeout} (manual, 19.6.3). */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  private static final Instant START_TIME = Instant.parse("2026-01-01T00:00:00Z");

  private final SimulatedServer server;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private @Nullable ReplicationConnection connection;

  /** What the startup process has read of the settings: it heeds a reload a moment later. */
  private String upstream = "";

  private Duration timeout = DEFAULT_TIMEOUT;

  private boolean connecting;
  private long lastMessageNanos;
  private boolean keepaliveRequested;
  private long streamingSince;
  private long nextAttemptNanos;
  private int latestAttemptId;
  private boolean invalidWal;
  private @Nullable Instant lastCommitAt;

  SimulatedWalReceiver(SimulatedServer server, Scheduler scheduler, HostNetwork network) {
    this.server = server;
    this.scheduler = scheduler;
    this.network = network;
  }

  /** It connects anew at the next occasion. */
  public void connectSoon() {
    nextAttemptNanos = scheduler.now();
    scheduler.afterNanos(scheduler.random().nextLong(1_000_000), this::connect);
  }

  /** The settings were read again: a receiver that streams from elsewhere ends, in a moment. */
  public void reloaded() {
    scheduler.afterNanos(scheduler.random().nextLong(100_000, 5_000_000), this::applySettings);
  }

  private void applySettings() {
    timeout = readTimeout();
    if (!upstream.equals(server.settings().upstream())) {
      upstream = server.settings().upstream();
      stop();
    }
    if (!running()) {
      connectSoon();
    }
  }

  /** The server starts: it reads its settings, and connects. */
  void onServerStart() {
    invalidWal = false;
    lastCommitAt = null;
    timeout = readTimeout();
    upstream = server.settings().upstream();
    connectSoon();
  }

  private Duration readTimeout() {
    String timeoutSetting = server.settings().receiverTimeout();
    return timeoutSetting == null
        ? DEFAULT_TIMEOUT
        : Duration.of(Long.parseLong(timeoutSetting.replace("us", "")), ChronoUnit.MICROS);
  }

  private void connect() {
    if (!server.isRecovering() || upstream.isEmpty() || connection != null) {
      return;
    }
    connecting = true;
    nextAttemptNanos = scheduler.now() + RETRY_INTERVAL.toNanos();
    int attemptId = ++latestAttemptId;
    int generation = server.generation();
    SimulatedServer primary = server.eventListener().server(upstream);
    network.send(
        server.name(),
        upstream,
        () ->
            primary.arrive(
                primary.generation(),
                () -> primary.senders().accept(server, generation, attemptId),
                () -> onRefused(primary, generation, attemptId)));
  }

  /** Nothing listens there, or it holds another history. */
  void onRefused(SimulatedServer primary, int generation, int attemptId) {
    primary.sendTo(server, generation, () -> onAttemptFailed(attemptId));
  }

  /**
   * The sender has other WAL on the same timeline. A real standby receives it, and fails to replay
   * it.
   */
  void onInvalidWal(SimulatedServer primary, int generation, int attemptId) {
    primary.sendTo(
        server,
        generation,
        () -> {
          invalidWal = true;
          onAttemptFailed(attemptId);
        });
  }

  /** The model keeps no highest position, and dates a commit by its arrival. */
  ReplayProgress progress() {
    return new ReplayProgress(true, Lsn.ZERO, null, invalidWal, lastCommitAt, null);
  }

  private void onAttemptFailed(int attemptId) {
    connecting = connecting && latestAttemptId != attemptId;
  }

  void onConnected(ReplicationConnection newConnection, int attemptId) {
    if (!server.isRecovering() || connection != null || latestAttemptId != attemptId) {
      sendDisconnect(newConnection);
      return;
    }
    connecting = false;
    connection = newConnection;
    invalidWal = false;
    streamingSince = scheduler.now();
    onMessage(newConnection);
    acknowledgeFlush(newConnection);
  }

  void onRowsReceived(ReplicationConnection from, int first, List<WalRecord> rows) {
    if (connection != from) {
      return;
    }
    if (server.wedged()) {
      stop();
      return;
    }
    server.wal().receive(first, rows);
    lastCommitAt = START_TIME.plusNanos(scheduler.now());
    onMessage(from);
    acknowledgeFlush(from);
    server.senders().sendNewWal();
  }

  void onMessage(ReplicationConnection from) {
    if (connection == from) {
      lastMessageNanos = scheduler.now();
      keepaliveRequested = false;
    }
  }

  private void acknowledgeFlush(ReplicationConnection to) {
    int flushedRows = server.wal().size();
    to.sendToSender(senders -> senders.onReply(to, flushedRows));
  }

  void onConnectionLost(ReplicationConnection lostConnection) {
    if (connection == lostConnection) {
      connection = null;
      connectSoon();
    }
  }

  /** Ends the stream, if there is one; the other side is told. */
  void stop() {
    latestAttemptId++;
    connecting = false;
    ReplicationConnection closedConnection = connection;
    connection = null;
    if (closedConnection != null) {
      sendDisconnect(closedConnection);
    }
  }

  private void sendDisconnect(ReplicationConnection closedConnection) {
    closedConnection.sendToSender(senders -> senders.removeConnection(closedConnection));
  }

  void clearConnection() {
    connection = null;
    connecting = false;
    latestAttemptId++;
  }

  /** Asks for a sign of life after half of its timeout, and gives up after all of it. */
  void tick() {
    ReplicationConnection now = connection;
    if (now == null) {
      if (scheduler.now() >= nextAttemptNanos) {
        connect();
      }
      return;
    }
    long silenceNanos = scheduler.now() - lastMessageNanos;
    if (silenceNanos >= timeout.toNanos()) {
      stop();
      connectSoon();
    } else if (silenceNanos >= timeout.toNanos() / 2 && !keepaliveRequested) {
      keepaliveRequested = true;
      now.sendToSender(senders -> senders.sendKeepalive(now));
    }
  }

  /** There is a process, which may be connecting only. */
  public boolean running() {
    return connection != null || connecting;
  }

  /** Since when it has streamed without a break; meaningless while it does not. */
  public long streamsSince() {
    return streamingSince;
  }

  public boolean streaming() {
    return connection != null;
  }

  /** True when it streams from the present life of that server. */
  public boolean streamsFrom(SimulatedServer other) {
    return connection != null
        && connection.sender() == other
        && connection.senderGeneration() == other.generation();
  }

  @Override
  public String toString() {
    ReplicationConnection now = connection;
    return now == null ? (connecting ? "connecting" : "none") : "from " + now.sender().name();
  }

  /**
   * As {@code pg_stat_wal_receiver} shows it, or of one that connects its process alone; null when
   * there is none.
   */
  public ServerState.@Nullable Receiver view() {
    ReplicationConnection now = connection;
    if (now == null) {
      return connecting ? ServerState.Receiver.connecting() : null;
    }
    return new ServerState.Receiver(
        "streaming",
        now.sender().name(),
        5432,
        server.timeline(),
        Duration.ofNanos(scheduler.now() - lastMessageNanos),
        START_TIME.plusNanos(lastMessageNanos));
  }
}
