package org.failoverdashboard.bench.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;

/**
 * Fake primaries that speak the PostgreSQL protocol on one thread. A real server uses about 1 ms of
 * CPU per probe, which in production is spent on another machine.
 */
public final class FakePostgresServers implements NodeServers {
  private final List<FakePostgres> servers = new ArrayList<>();
  private final FakePostgresEventLoop loop;

  /** Those of groups of these sizes, in nodes; none answers yet. */
  public FakePostgresServers(List<Integer> groupSizes, Time time) {
    loop = new FakePostgresEventLoop(Duration.ZERO, time);
    int from = 0;
    for (int groupSize : groupSizes) {
      servers.add(
          new FakePostgres(servers.size(), from, groupSize, PortAllocator.shared().next(), time));
      from += groupSize;
    }
  }

  @Override
  public void start() {
    try {
      loop.start(servers);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the fake servers", e);
    }
  }

  @Override
  public List<Group> groups() {
    return List.copyOf(servers);
  }

  @Override
  public void close() {
    loop.close();
  }
}
