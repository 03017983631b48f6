package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * A fake with a live primary and a client that commits before every call wherever it can.
 *
 * <p>It asserts that two servers never accept writes at once, and that the promoted node holds
 * every acknowledged commit.
 */
final class LivingWorld extends FakeWorld implements SwitchoverListener {
  /** The replay positions of the standbys that have a backlog. */
  final Map<String, LongSupplier> replayPositions = new HashMap<>();

  /**
   * How far beta trails behind while it streams; a commit is acknowledged once one of them has it.
   */
  private static final long LAG_BYTES = 30;

  HookRunner hooks = HookRunner.NONE;
  boolean readOnly;

  /** The bytes that the target receives during one poll. */
  long bytesPerPoll = Long.MAX_VALUE;

  Runnable onPollTimeout = () -> {};

  /** The sizes of the padding that the primary wrote. */
  final List<Long> padding = new ArrayList<>();

  /** The target stops receiving WAL once the primary is quiesced. */
  boolean targetStuck;

  /** Sessions come back as fast as they are ended. */
  boolean writersRemain;

  /** An asynchronous session keeps writing, which is detected after the target is detached. */
  boolean clientKeepsWriting;

  /** Alpha writes WAL without any client: for autovacuum, checkpoints and snapshots. */
  boolean writesBackgroundWal;

  /** Where beta left recovery. */
  long forkPosition;

  private long acknowledgedPosition;

  LivingWorld(TestCluster cluster) {
    super(cluster);
    server("alpha").down = false;
  }

  @Override
  public HookRunner hooks() {
    return hooks;
  }

  boolean alphaAcceptsWrites() {
    return acceptsWrites("alpha");
  }

  private boolean acceptsWrites(String name) {
    Server server = server(name);
    boolean quiesced = name.equals("alpha") && readOnly;
    return server.primary && !server.down && !server.fenced && !quiesced;
  }

  @Override
  void call(String callName) {
    commit();
    super.call(callName);
  }

  private void commit() {
    List<String> writableNodes = servers.keySet().stream().filter(this::acceptsWrites).toList();
    if (writableNodes.size() > 1) {
      throw new AssertionError("two take writes: " + writableNodes);
    }
    for (String name : writableNodes) {
      server(name).position += 10;
    }
    if (writesBackgroundWal && !server("alpha").down) {
      server("alpha").position += 1;
    }
    if (bytesPerPoll == Long.MAX_VALUE) {
      receiveWal("beta", LAG_BYTES);
    }
    receiveWal("gamma", 0);
    if (writableNodes.contains("alpha")) {
      acknowledgedPosition = Math.max(server("beta").position, server("gamma").position);
    }
  }

  private void receiveWal(String name, long lagBytes) {
    Server standby = server(name);
    boolean receiving = standby.upstream.equals("host=alpha") || standby.receivesFrom != null;
    if (receiving && !standby.primary) {
      standby.position = Math.max(standby.position, server("alpha").position - lagBytes);
    }
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration timeout) throws NodeOperationException {
    call("quiesce " + primary.name());
    requireIntent(FailoverStep.QUIESCE, primary);
    Server server = requireRunning(primary);
    if (writersRemain) {
      throw new NodeOperationException(false, "sessions are left on " + primary.name());
    }
    readOnly = true;
    return new Lsn(server.position);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout) throws NodeOperationException {
    StandbyPosition position = super.detach(standby, timeout);
    if (clientKeepsWriting && standby.name().equals("beta")) {
      throw new NodeOperationException(false, "a client keeps writing on alpha");
    }
    return position;
  }

  @Override
  public int endSenders(Node primary, Collection<String> receiverNames)
      throws NodeOperationException {
    call("end senders of " + primary.name());
    requireIntent(FailoverStep.QUIESCE, primary);
    requireRunning(primary);
    receiverNames.forEach(name -> server(name).receivesFrom = null);
    return receiverNames.size();
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    WalStatus wal = super.walStatus(node);
    LongSupplier replayed = replayPositions.get(node.name());
    return replayed == null
        ? wal
        : new WalStatus(
            wal.flushed(),
            new Lsn(Math.min(wal.flushed().bytes(), replayed.getAsLong())),
            wal.segmentBytes(),
            wal.archives());
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout) throws NodeOperationException {
    call((readOnly ? "catch up " : "measure lag of ") + standby.name());
    Server server = requireRunning(standby);
    if (!targetStuck || !readOnly) {
      server.position +=
          Math.clamp(
              server("alpha").position - server.position,
              0,
              server.upstream.equals("host=alpha") ? bytesPerPoll : Long.MAX_VALUE);
    }
    if (server.position < position.bytes()) {
      onPollTimeout.run();
    }
    return new Lsn(server.position);
  }

  @Override
  public Lsn padWal(Node primary, long bytes) {
    padding.add(bytes);
    server("alpha").position += bytes;
    return new Lsn(server("alpha").position);
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    call("release " + primary.name());
    requireIntent(FailoverStep.RELEASE, primary);
    requireRunning(primary);
    readOnly = false;
  }

  @Override
  public Promoted promote(Node standby, Duration timeout) throws NodeOperationException {
    if (server(standby.name()).position < acknowledgedPosition) {
      throw new AssertionError(standby.name() + " lacks what was acknowledged");
    }
    forkPosition = server(standby.name()).position;
    return super.promote(standby, timeout);
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    if (steps.containsKey(FailoverStep.RELEASE) && promotingNode != null) {
      throw new AssertionError("a primary is released although a promotion was intended");
    }
    super.recordIntent(claim, steps);
  }

  @Override
  public void quiesced(Node primary, Lsn end) {
    log.add("quiesced " + primary.name());
  }

  @Override
  public void released(Node primary, String reason) {
    log.add("released " + primary.name());
  }

  /** Plans a switchover to beta from the cluster's observations. */
  static SwitchoverOptions options(TestCluster cluster) {
    return new SwitchoverOptions(SwitchoverPlan.of(cluster.observations(), cluster.node("beta")));
  }
}
