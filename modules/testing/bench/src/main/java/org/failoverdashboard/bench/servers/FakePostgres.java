package org.failoverdashboard.bench.servers;

import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;

/**
 * The state of a fake primary without standbys. Only the read-only flag is changed by another
 * thread.
 */
final class FakePostgres implements NodeServers.Group {
  /** WAL of a transaction that holds one empty message, in bytes. */
  private static final int WAL_BYTES_PER_WRITE = 112;

  private final int serverNumber;
  private final int firstNodeIndex;
  private final int nodeCount;
  private final int port;
  private final Time time;
  private final Instant startedAt;
  private Lsn walPosition = Lsn.parse("0/3000060");
  private volatile boolean readOnly;

  FakePostgres(int serverNumber, int firstNodeIndex, int nodeCount, int port, Time time) {
    this.serverNumber = serverNumber;
    this.firstNodeIndex = firstNodeIndex;
    this.nodeCount = nodeCount;
    this.port = port;
    this.time = time;
    this.startedAt = time.now();
  }

  @Override
  public int from() {
    return firstNodeIndex;
  }

  @Override
  public int count() {
    return nodeCount;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void readOnly(boolean enabled) {
    readOnly = enabled;
  }

  boolean readOnly() {
    return readOnly;
  }

  String name() {
    return "server-" + serverNumber;
  }

  String systemIdentifier() {
    return Long.toString(7_500_000_000_000_000_000L + serverNumber);
  }

  Instant startedAt() {
    return startedAt;
  }

  Instant now() {
    return time.now();
  }

  String position() {
    return walPosition.toString();
  }

  /** Returns where the write ended. */
  String write() {
    walPosition = new Lsn(walPosition.bytes() + WAL_BYTES_PER_WRITE);
    return position();
  }
}
