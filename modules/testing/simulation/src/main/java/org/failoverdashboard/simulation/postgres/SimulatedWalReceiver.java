package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.ReplicationConnection.Request;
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
  private Duration messageInterval = Duration.ZERO;
  private int requestedTimeline;
  private @Nullable Lsn received;

  /** The startup process restarts the receiver only once it has replayed up to this row. */
  private @Nullable Integer restartAtRow;

  private @Nullable Instant lastCommitAt;

  SimulatedWalReceiver(SimulatedServer server, Scheduler scheduler, HostNetwork network) {
    this.server = server;
    this.scheduler = scheduler;
    this.network = network;
  }

  /** Limits the bandwidth to one small message per interval. Zero removes the limit. */
  public void setMessageInterval(Duration interval) {
    messageInterval = interval;
  }

  Duration messageInterval() {
    return messageInterval;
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
      requestRestart();
    }
    if (!running()) {
      connectSoon();
    }
  }

  private void requestRestart() {
    if (running() && restartAtRow == null) {
      restartAtRow = server.wal().size();
      restartIfDue();
    }
  }

  private void restartIfDue() {
    if (restartAtRow != null && server.startup().hasReplayed(restartAtRow)) {
      stop();
      connectSoon();
    }
  }

  void onReplayProgress() {
    if (!running() && server.startup().needsWal()) {
      connectSoon();
    }
    restartIfDue();
  }

  /** The server starts: it reads its settings, and connects. */
  void onServerStart() {
    received = null;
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
    StartupProcess startup = server.startup();
    if (!server.isRecovering() || connection != null || !startup.needsWal()) {
      return;
    }
    nextAttemptNanos = scheduler.now() + RETRY_INTERVAL.toNanos();
    stop();
    if (startup.findMoreWal() || upstream.isEmpty()) {
      return;
    }
    connecting = true;
    Request request = requestStream(startup.timelineToRequest().id());
    SimulatedServer primary = server.eventListener().server(upstream);
    network.send(
        server.name(),
        upstream,
        () ->
            primary.arrive(
                primary.generation(),
                () -> primary.senders().accept(server, request),
                () ->
                    primary.sendTo(server, request.generation(), () -> onAttemptFailed(request))));
  }

  /**
   * Every stream starts at a segment boundary (walreceiverfuncs.c, {@code RequestXLogStreaming}).
   * The model skips the rows that would only be overwritten in the same file.
   */
  private Request requestStream(int timeline) {
    int rows = server.wal().size();
    if (received == null || timeline != requestedTimeline) {
      received = Wal.lsn(Wal.segmentStart(rows));
    }
    requestedTimeline = timeline;
    int startRow = timeline == server.timeline() ? rows : Wal.segmentStart(rows);
    return new Request(server.generation(), ++latestAttemptId, timeline, startRow);
  }

  /** A receiver fetches the history files before its request can be refused. */
  void onRefused(Request request, Timeline history) {
    if (latestAttemptId == request.attemptId()) {
      server.startup().addHistory(history);
      stop();
    }
  }

  /** The sender's WAL does not continue the standby's, which receives it but cannot replay it. */
  void onInvalidWal(Request request, int endRow) {
    if (latestAttemptId == request.attemptId()) {
      server.wal().markStreamed(request.timeline(), endRow);
      advanceReceived(endRow);
      stop();
    }
  }

  void onEndOfTimeline(ReplicationConnection from, Timeline history) {
    if (connection == from) {
      server.startup().addHistory(history);
      requestRestart();
    }
  }

  private void advanceReceived(int row) {
    received = received == null ? Wal.lsn(row) : received.max(Wal.lsn(row));
  }

  /** {@code pg_last_wal_receive_lsn()}. */
  @Nullable Lsn received() {
    return received;
  }

  /** {@code receive_start_lsn}. */
  @Nullable Lsn streamStart() {
    return connection == null ? null : Wal.lsn(Wal.segmentStart(connection.request().startRow()));
  }

  /** The model dates a commit by its arrival. */
  @Nullable Instant lastCommitAt() {
    return lastCommitAt;
  }

  private void onAttemptFailed(Request request) {
    if (latestAttemptId == request.attemptId()) {
      stop();
    }
  }

  void onConnected(ReplicationConnection newConnection, Timeline history) {
    Request request = newConnection.request();
    if (!server.isRecovering() || connection != null || latestAttemptId != request.attemptId()) {
      sendDisconnect(newConnection);
      return;
    }
    connecting = false;
    connection = newConnection;
    streamingSince = scheduler.now();
    server.startup().addHistory(history);
    onMessage(newConnection);
    acknowledgeFlush(newConnection, request.startRow());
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
    server.wal().markStreamed(requestedTimeline, first + rows.size());
    lastCommitAt = START_TIME.plusNanos(scheduler.now());
    onMessage(from);
    acknowledgeFlush(from, first + rows.size());
    server.senders().sendNewWal();
    server.startup().replay();
  }

  void onMessage(ReplicationConnection from) {
    if (connection == from) {
      lastMessageNanos = scheduler.now();
      keepaliveRequested = false;
    }
  }

  private void acknowledgeFlush(ReplicationConnection to, int flushedRows) {
    advanceReceived(flushedRows);
    to.sendToSender(senders -> senders.onReply(to, flushedRows));
  }

  void onConnectionLost(ReplicationConnection lostConnection) {
    if (connection == lostConnection) {
      clearConnection();
      connectSoon();
    }
  }

  /** Ends the stream, if any, and notifies the sender. */
  void stop() {
    ReplicationConnection closedConnection = connection;
    clearConnection();
    if (closedConnection != null) {
      sendDisconnect(closedConnection);
    }
  }

  private void sendDisconnect(ReplicationConnection closedConnection) {
    closedConnection.sendToSender(senders -> senders.removeConnection(closedConnection));
  }

  void clearConnection() {
    restartAtRow = null;
    connection = null;
    connecting = false;
    latestAttemptId++;
  }

  /** Requests a keepalive after half of the timeout, and disconnects after the full timeout. */
  void tick() {
    restartIfDue();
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
        && connection.senderGeneration() == other.generation()
        && requestedTimeline == server.timeline()
        && server.wal().isPrefixOf(other.wal());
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
        requestedTimeline,
        Duration.ofNanos(scheduler.now() - lastMessageNanos),
        START_TIME.plusNanos(lastMessageNanos));
  }
}
