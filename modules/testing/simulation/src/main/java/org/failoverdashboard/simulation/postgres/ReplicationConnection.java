package org.failoverdashboard.simulation.postgres;

import java.util.function.Consumer;

/** A simulated replication connection, valid until either server restarts. */
final class ReplicationConnection {
  /**
   * A standby's request for a stream.
   *
   * @param generation the standby's generation
   */
  record Request(int generation, int attemptId, int timeline, int startRow) {}

  private final SimulatedServer from;
  private final int senderGeneration;
  private final SimulatedServer to;
  private final Request request;
  private int sentRows;
  private int flushedRows;
  private boolean open;
  private boolean sending;
  private long lastReplyNanos;

  /** Negative before anything was. */
  private long sentAtNanos = -1;

  private long roundTripNanos = -1;

  ReplicationConnection(SimulatedServer from, SimulatedServer to, Request request, long now) {
    this.from = from;
    this.senderGeneration = from.generation();
    this.to = to;
    this.request = request;
    this.sentRows = request.startRow();
    this.flushedRows = request.startRow();
    this.lastReplyNanos = now;
  }

  SimulatedServer sender() {
    return from;
  }

  int senderGeneration() {
    return senderGeneration;
  }

  SimulatedServer receiver() {
    return to;
  }

  void sendToSender(Consumer<WalSenders> message) {
    to.sendTo(from, senderGeneration, () -> message.accept(from.senders()));
  }

  void sendToReceiver(Consumer<SimulatedWalReceiver> message) {
    from.sendTo(to, request.generation(), () -> message.accept(to.receiver()));
  }

  Request request() {
    return request;
  }

  int sentRows() {
    return sentRows;
  }

  int flushedRows() {
    return flushedRows;
  }

  long lastReplyNanos() {
    return lastReplyNanos;
  }

  /** In ns; negative before it was measured. */
  long roundTripNanos() {
    return roundTripNanos;
  }

  /** Nothing is sent now: the standby has not answered yet, or something is on its way to it. */
  boolean isBusy() {
    return !open || sending;
  }

  void markSent(int rowCount, long now) {
    sending = true;
    sentRows = rowCount;
    sentAtNanos = now;
  }

  void markDelivered() {
    sending = false;
  }

  void recordReply(int rowCount, long now) {
    open = true;
    flushedRows = Math.max(flushedRows, rowCount);
    lastReplyNanos = now;
    if (sentAtNanos >= 0) {
      roundTripNanos = now - sentAtNanos;
    }
  }
}
