package org.failoverdashboard.simulation.postgres;

import java.util.function.Consumer;

/** A simulated replication connection, valid until either server restarts. */
final class ReplicationConnection {
  private final SimulatedServer from;
  private final int senderGeneration;
  private final SimulatedServer to;
  private final int receiverGeneration;
  private int sentRows;
  private int flushedRows;
  private boolean open;
  private boolean sending;
  private long lastReplyNanos;

  /** Negative before anything was. */
  private long sentAtNanos = -1;

  private long roundTripNanos = -1;

  /**
   * @param initialRows how many rows the standby holds already
   */
  ReplicationConnection(
      SimulatedServer from, SimulatedServer to, int receiverGeneration, int initialRows, long now) {
    this.from = from;
    this.senderGeneration = from.generation();
    this.to = to;
    this.receiverGeneration = receiverGeneration;
    this.sentRows = initialRows;
    this.flushedRows = initialRows;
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
    from.sendTo(to, receiverGeneration, () -> message.accept(to.receiver()));
  }

  int receiverGeneration() {
    return receiverGeneration;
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
