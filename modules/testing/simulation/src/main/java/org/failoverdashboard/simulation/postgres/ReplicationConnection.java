package org.failoverdashboard.simulation.postgres;

/** A simulated replication connection, valid until either server restarts. */
final class ReplicationConnection {
  private final SimulatedServer from;
  private final int fromLife;
  private final SimulatedServer to;
  private final int toLife;
  private int sent;
  private int flushed;
  private boolean open;
  private boolean sending;
  private long lastReply;

  /** Negative before anything was. */
  private long sentAt = -1;

  private long roundTrip = -1;

  /**
   * @param has how many rows the standby holds already
   */
  ReplicationConnection(SimulatedServer from, SimulatedServer to, int toLife, int has, long now) {
    this.from = from;
    this.fromLife = from.lives();
    this.to = to;
    this.toLife = toLife;
    this.sent = has;
    this.flushed = has;
    this.lastReply = now;
  }

  SimulatedServer from() {
    return from;
  }

  int fromLife() {
    return fromLife;
  }

  SimulatedServer to() {
    return to;
  }

  int toLife() {
    return toLife;
  }

  int sent() {
    return sent;
  }

  int flushed() {
    return flushed;
  }

  long lastReply() {
    return lastReply;
  }

  /** In ns; negative before it was measured. */
  long roundTrip() {
    return roundTrip;
  }

  /** Nothing is sent now: the standby has not answered yet, or something is on its way to it. */
  boolean busy() {
    return !open || sending;
  }

  void send(int upTo, long now) {
    sending = true;
    sent = upTo;
    sentAt = now;
  }

  void delivered() {
    sending = false;
  }

  void replied(int upTo, long now) {
    open = true;
    flushed = Math.max(flushed, upTo);
    lastReply = now;
    if (sentAt >= 0) {
      roundTrip = now - sentAt;
    }
  }
}
