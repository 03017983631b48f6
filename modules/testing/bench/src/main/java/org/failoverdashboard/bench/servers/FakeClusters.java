package org.failoverdashboard.bench.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;

/**
 * Synchronous clusters of three fake servers, which respond with a delay and can be failed over.
 */
public final class FakeClusters implements AutoCloseable {
  /** The first node is the primary. */
  public static final List<String> NODES = List.of("a", "b", "c");

  private final List<List<FakeReplication>> clusters = new ArrayList<>();
  private final List<FakePostgres> servers = new ArrayList<>();
  private final FakePostgresEventLoop loop;

  public FakeClusters(int count, Duration roundTrip, Time time) {
    int port = PortAllocator.shared().next();

    for (int number = 0; number < count; number++) {
      List<FakeReplication> cluster = new ArrayList<>();
      for (String name : NODES) {
        cluster.add(
            new FakeReplication(
                name, new HostPort(NodeServers.host(servers.size()), port), cluster, time));
        servers.add(new FakePostgres(number, servers.size(), 1, cluster.getLast(), time));
      }
      clusters.add(cluster);
    }
    loop = new FakePostgresEventLoop(roundTrip, time);
  }

  /** Starts to serve the PostgreSQL protocol. */
  public void listen() {
    try {
      loop.start(servers);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the fake servers", e);
    }
  }

  public HostPort address(int cluster, int node) {
    return clusters.get(cluster).get(node).address();
  }

  /** Makes the first node stop responding, without closing a connection. */
  public void isolatePrimary(int cluster) {
    clusters.get(cluster).getFirst().isolate();
  }

  /** Returns when each promoted node acknowledged its first commit. */
  public List<Instant> firstCommits(int cluster) {
    return clusters.get(cluster).stream().flatMap(node -> node.writableAt().stream()).toList();
  }

  @Override
  public void close() {
    loop.close();
  }
}
