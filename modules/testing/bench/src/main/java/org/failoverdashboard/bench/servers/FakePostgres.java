package org.failoverdashboard.bench.servers;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;

/** The state of a fake server. Other threads only make it read-only or isolate it. */
final class FakePostgres implements NodeServers.Group {

  private final int serverNumber;
  private final int firstNodeIndex;
  private final int nodeCount;

  private final Time time;
  private final Instant startedAt;

  private volatile boolean readOnly;
  private final FakeReplication replication;

  FakePostgres(int serverNumber, int firstNodeIndex, int nodeCount, int port, Time time) {
    this(
        serverNumber,
        firstNodeIndex,
        nodeCount,
        new FakeReplication("", new HostPort("0.0.0.0", port), List.of(), time),
        time);
  }

  /** Servers with the same number have the same system identifier. */
  FakePostgres(
      int serverNumber, int firstNodeIndex, int nodeCount, FakeReplication replication, Time time) {
    this.serverNumber = serverNumber;
    this.firstNodeIndex = firstNodeIndex;
    this.nodeCount = nodeCount;
    this.replication = replication;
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
    return replication.address().port();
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
    return replication.position();
  }

  FakeReplication replication() {
    return replication;
  }
}
