package org.failoverdashboard.bench.servers;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * One instance's access to the fake servers, without sockets. Each call takes as many round trips
 * as over JDBC, and a node's control connection has one user at a time.
 */
public final class DirectNodes implements NodeOperations {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final String UPSTREAM = "primary_conninfo";

  private final Map<NodeId, Lock> connections = new ConcurrentHashMap<>();
  private final FakeClusters clusters;
  private final Duration roundTrip;
  private final Time time;

  public DirectNodes(FakeClusters clusters, Duration roundTrip, Time time) {
    this.clusters = clusters;
    this.roundTrip = roundTrip;
    this.time = time;
  }

  /** Opens a monitoring session. */
  public NodeMonitor.Session open(Node node) throws NodeException, InterruptedException {
    send(node, CONNECT_TIMEOUT, FakeReplication::name);
    return new NodeMonitor.Session() {
      @Override
      public ServerState probe(Duration timeout) throws NodeException, InterruptedException {
        return send(node, timeout, DirectNodes.this::state);
      }

      @Override
      public void awaitDisconnect(Duration timeout) throws InterruptedException {
        time.sleep(timeout);
      }

      @Override
      public void close() {}
    };
  }

  public ServerState probe(Node node) throws NodeException, InterruptedException {
    return control(node, this::state);
  }

  public Optional<String> setting(Node node, String name)
      throws NodeException, InterruptedException {
    return control(node, it -> Optional.ofNullable(it.setting(name)));
  }

  public void set(Node node, String name, @Nullable String value)
      throws NodeException, InterruptedException {
    control(node, stateAfter(it -> it.set(name, value)));
  }

  public void reload(Node node) throws NodeException, InterruptedException {
    control(node, stateAfter(FakeReplication::reload));
  }

  @Override
  public Upstream upstream(Node node) throws NodeOperationException {
    return step(
        node,
        it ->
            new Upstream(Objects.toString(it.setting(UPSTREAM), ""), state(it).systemIdentifier()));
  }

  @Override
  public StandbyPosition detach(Node node, Duration timeout) throws NodeOperationException {
    ServerState state = step(node, stateAfter(it -> it.set(UPSTREAM, "")));
    return new StandbyPosition(node, state.position(), state.timeline(), false);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition position, Duration timeout) {
    return position;
  }

  @Override
  public Promoted promote(Node node, Duration timeout) throws NodeOperationException {
    ServerState state = step(node, stateAfter(FakeReplication::promote));
    return new Promoted(state.timeline(), state.position());
  }

  @Override
  public WriteDurability verifyWrite(Node node, boolean standbys, Duration timeout)
      throws NodeOperationException {
    await(node, timeout, it -> !standbys || it.tryCommit());
    return standbys ? WriteDurability.ACKNOWLEDGED : WriteDurability.LOCAL;
  }

  @Override
  public void repoint(Node node, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException {
    reattach(node, ConnectionString.pointingTo(upstream, primary.replicationAddress()));
    await(node, timeout, it -> it.timeline() > after);
  }

  @Override
  public void reattach(Node node, String upstream) throws NodeOperationException {
    step(node, stateAfter(it -> it.set(UPSTREAM, upstream)));
  }

  /** Times out, because a former primary stays isolated. */
  @Override
  public int fence(Node node) throws NodeOperationException {
    return step(node, _ -> 0);
  }

  @Override
  public boolean fenceInRecovery(Node node) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public Lsn quiesce(Node node, long term, Duration timeout) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public int endSenders(Node node, Collection<String> names) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public Lsn catchUp(Node node, Lsn position, Duration timeout) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public boolean attach(Node node, String upstream, Node source) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public boolean awaitStream(
      Node node, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public void release(Node node, long term) throws NodeOperationException {
    throw notSimulated();
  }

  @Override
  public void setSynchronousStandbys(Node node, String before, String names)
      throws NodeOperationException {
    throw notSimulated();
  }

  private static NodeOperationException notSimulated() {
    return new NodeOperationException(
        false, "the fake servers support only the steps of a failover");
  }

  private void await(Node node, Duration timeout, Predicate<FakeReplication> condition)
      throws NodeOperationException {
    long start = time.nanoTime();
    while (!step(node, condition::test)) {
      if (time.nanoTime() - start > timeout.toNanos()) {
        throw new NodeOperationException(false, node.name() + " timed out");
      }
    }
  }

  private <T> T step(Node node, Function<FakeReplication, T> statement)
      throws NodeOperationException {
    try {
      return control(node, statement);
    } catch (NodeException failure) {
      throw new NodeOperationException(false, failure.detail(), failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new NodeOperationException(false, "interrupted", interrupted);
    }
  }

  private <T> T control(Node node, Function<FakeReplication, T> statement)
      throws NodeException, InterruptedException {
    Lock connection = connections.computeIfAbsent(node.id(), _ -> new ReentrantLock());
    connection.lockInterruptibly();
    try {
      return send(node, CONNECT_TIMEOUT, statement);
    } finally {
      connection.unlock();
    }
  }

  private <T> T send(Node node, Duration timeout, Function<FakeReplication, T> statement)
      throws NodeException, InterruptedException {
    FakeReplication server = clusters.server(node.address()).replication();
    if (server.isIsolated()) {
      time.sleep(timeout);
      throw new NodeException(FailureKind.TIMED_OUT, "no response");
    }
    time.sleep(roundTrip);
    return server.whileLocked(statement);
  }

  private Function<FakeReplication, ServerState> stateAfter(Consumer<FakeReplication> change) {
    return server -> {
      change.accept(server);
      return state(server);
    };
  }

  private ServerState state(FakeReplication server) {
    FakePostgres postgres = clusters.server(server.address());
    Lsn position = server.lsn();
    Instant now = time.now();
    return new ServerState(
        server.inRecovery(),
        server.timeline(),
        position,
        position,
        server
            .sender()
            .map(it ->
                new ServerState.Receiver(
                    "streaming",
                    it.address().host(),
                    it.address().port(),
                    it.timeline(),
                    Duration.between(it.lastMessageAt(), now),
                    it.lastMessageAt()))
            .orElse(null),
        server.receivers().stream()
            .map(it ->
                new ServerState.Sender(
                    it.name(), "streaming", "quorum", position, position, position, position, null))
            .toList(),
        false,
        server.synchronousStandbyNames(),
        "on",
        false,
        !"".equals(server.setting(UPSTREAM)),
        postgres.systemIdentifier(),
        180_000,
        now,
        postgres.startedAt(),
        roundTrip,
        server.name(),
        null,
        List.of(),
        null,
        null);
  }
}
