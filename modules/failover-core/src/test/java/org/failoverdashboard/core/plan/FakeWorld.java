package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * In-memory servers and a control database, for faults that cannot be timed exactly on real ones.
 * The leader can crash, or the control database can fail, before any chosen call.
 *
 * <p>Every side effect asserts that its intent was recorded.
 */
class FakeWorld
    implements NodeOperations, FailoverLog, ParallelExecutor, FailoverListener, FailoverAdvisor {
  /** The leader's process ends here. */
  static final class LeaderDied extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  static final class Server {
    String upstream = "host=alpha";
    String database = "db";
    String manager = "";
    long position = 1000;
    int timeline = 1;
    boolean primary;
    boolean down;

    /** It lets calls time out. */
    boolean unresponsive;

    boolean fenced;
    boolean diskFull;
    boolean rejectsReplication;
    long backlog;
    long replayedPerPoll;
    boolean invalidWal;
    TimelineProof.Status history = TimelineProof.Status.REPLAYED;

    /** Something keeps it in recovery when it is promoted. */
    boolean promotionBlocked;

    /** It would be held up as well, were it promoted. */
    @Nullable String replayBlocker;

    /** Who still sends it WAL after it was detached. */
    @Nullable HostPort receivesFrom;
  }

  final Map<String, Server> servers = new LinkedHashMap<>();
  final Map<NodeId, String> storedUpstreams = new HashMap<>();
  final Set<String> intents = new HashSet<>();
  final List<String> log = new ArrayList<>();

  /** The topology changes that the failover reported to monitoring. */
  final List<String> topologyUpdates = new ArrayList<>();

  /** The steps that were reported before they ran. */
  final List<String> reportedSteps = new ArrayList<>();

  private final Map<String, Runnable> before = new HashMap<>();
  final List<String> promotions = new ArrayList<>();
  boolean lossUnverified;

  /** Who was asked what it streams from. */
  final List<String> queriedNodes = new ArrayList<>();

  @Nullable NodeId promotingNode;
  PromotionAssessment assessment = PromotionAssessment.UNKNOWN;
  @Nullable String publishedPrimary;
  boolean publishedLossless;
  String state = "RUNNING";
  boolean leading = true;
  boolean standbysAcknowledge = true;
  Duration committingFor = Duration.ZERO;
  Duration outageEndedAgo = Duration.ZERO;

  /** What a write that waits for the standbys is answered with, and one that does not. */
  WriteDurability synchronousDurability = WriteDurability.ACKNOWLEDGED;

  WriteDurability localDurability = WriteDurability.LOCAL;
  boolean failureProven = true;
  @Nullable GuardVeto veto;
  Runnable afterIntent = () -> {};
  boolean databaseDown;

  /** What is known of a standby that is cut already. */
  String lastUpstream = "";

  int crashBeforeCall = Integer.MAX_VALUE;
  int callCount;

  FakeWorld(TestCluster cluster) {
    cluster.cluster().nodes().forEach(node -> servers.put(node.name(), new Server()));
    server("alpha").primary = true;
    server("alpha").down = true;
  }

  Server server(String name) {
    Server server = servers.get(name);
    if (server == null) {
      throw new IllegalArgumentException(name);
    }
    return server;
  }

  /** Something happens just before a call. */
  void onCall(String callName, Runnable action) {
    before.put(callName, action);
  }

  void call(String callName) {
    if (++callCount >= crashBeforeCall) {
      throw new LeaderDied();
    }
    Runnable action = before.remove(callName);
    if (action != null) {
      action.run();
    }
    log.add(callName);
  }

  Server requireRunning(Node node) throws NodeOperationException {
    Server server = server(node.name());
    if (server.down) {
      throw new NodeOperationException(true, node.name() + " refuses connections");
    }
    if (server.unresponsive) {
      throw new NodeOperationException(false, node.name() + " does not answer");
    }
    return server;
  }

  void requireIntent(FailoverStep step, Node node) {
    if (!intents.contains(step + " " + node.name())) {
      throw new AssertionError("no recorded intent of " + step + " on " + node.name());
    }
  }

  @Override
  public Upstream upstream(Node standby) throws NodeOperationException {
    queriedNodes.add(standby.name());
    Server server = requireRunning(standby);
    return new Upstream(server.upstream, server.database, server.manager);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration maxWait) throws NodeOperationException {
    call("cut " + standby.name());
    requireIntent(FailoverStep.DETACH, standby);
    Server server = requireRunning(standby);
    if (server.diskFull) {
      throw new NodeOperationException(false, standby.name() + ": No space left on device");
    }
    server.upstream = "";
    return positionOf(standby, server);
  }

  @Override
  public StandbyPosition awaitReplay(StandbyPosition before, boolean endConflicts, Duration timeout)
      throws NodeOperationException {
    Node standby = before.node();
    call((endConflicts ? "replay " : "read replay of ") + standby.name());
    Server server = requireRunning(standby);
    server.backlog = Math.max(0, server.backlog - server.replayedPerPoll);
    return positionOf(standby, server);
  }

  @Override
  public void replaying(Node standby, long remainingBytes, @Nullable Duration remainingTime) {
    log.add(
        "awaiting replay of "
            + standby.name()
            + (remainingTime == null ? "" : " for " + remainingTime.toSeconds() + " s"));
  }

  private static StandbyPosition positionOf(Node standby, Server server) {
    return new StandbyPosition(
        standby,
        new Lsn(server.position),
        server.timeline,
        false,
        StandbyPosition.Extent.WHOLE,
        server.replayBlocker,
        server.receivesFrom,
        server.history,
        new StandbyPosition.Replay(
            new Lsn(server.position - server.backlog), server.backlog, server.invalidWal));
  }

  /** Whether what holds a standby up is over soon. */
  boolean brieflyBlocked;

  /** How long a standby that is held up was waited for, in all. */
  Duration promotableWait = Duration.ZERO;

  @Override
  public StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException {
    call("pause " + standby.name());
    requireIntent(FailoverStep.DETACH, standby);
    Server server = requireRunning(standby);
    return new StandbyPosition(standby, new Lsn(server.position), server.timeline, true);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration maxWait) {
    promotableWait = promotableWait.plus(maxWait);
    return brieflyBlocked
        ? new StandbyPosition(
            detachedPosition.node(),
            detachedPosition.position(),
            detachedPosition.timeline(),
            detachedPosition.replayPaused())
        : detachedPosition;
  }

  @Override
  public Promoted promote(Node standby, Duration maxWait) throws NodeOperationException {
    call("promote " + standby.name());
    requireIntent(FailoverStep.PROMOTE, standby);
    Server server = requireRunning(standby);
    if (!server.primary && !server.upstream.isEmpty()) {
      throw new NodeOperationException(false, "has an upstream");
    }
    if (server.promotionBlocked) {
      throw new PromotionTimeoutException("it is held up");
    }
    if (!server.primary) {
      promotions.add(standby.name());
      server.primary = true;
      server.timeline++;
    }
    return new Promoted(server.timeline, new Lsn(server.position));
  }

  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration maxWait)
      throws NodeOperationException {
    call("prove " + primary.name() + (standbys ? "" : " locally"));
    requireIntent(FailoverStep.PROVE, primary);
    requireRunning(primary);
    if (standbys && !standbysAcknowledge) {
      throw new NodeOperationException(false, "the commit waits");
    }
    return standbys ? synchronousDurability : localDurability;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration maxWait)
      throws NodeOperationException {
    call("follow " + standby.name());
    requireIntent(FailoverStep.REPOINT, standby);
    Server server = requireRunning(standby);
    server.upstream = "host=" + primary.name();
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    call("fence " + node.name());
    requireIntent(FailoverStep.FENCE, node);
    requireRunning(node).fenced = true;
    return 3;
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException {
    fence(standby);
    return server(standby.name()).promotionBlocked;
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    call("lift " + node.name());
    requireIntent(FailoverStep.UNFENCE, node);
    requireRunning(node).fenced = false;
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration maxWait) throws NodeOperationException {
    throw new AssertionError("no failover quiesces a primary");
  }

  @Override
  public int endSenders(Node primary, Collection<String> receiverNames)
      throws NodeOperationException {
    throw new AssertionError("no failover ends what a primary sends");
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration maxWait) throws NodeOperationException {
    throw new AssertionError("no failover waits for a standby");
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    call("read WAL of " + node.name());
    return new WalStatus(new Lsn(requireRunning(node).position));
  }

  @Override
  public boolean attach(Node standby, String upstream, Node source) throws NodeOperationException {
    call("attach " + standby.name());
    requireIntent(FailoverStep.REPOINT, standby);
    requireRunning(standby).upstream = "host=" + source.name();
    return true;
  }

  @Override
  public boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException {
    call("await stream of " + standby.name());
    return requireRunning(standby).receivesFrom == null
        && !server(source.name()).rejectsReplication;
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    throw new AssertionError("no failover releases a primary");
  }

  @Override
  public void setSynchronousStandbys(Node primary, String before, String names)
      throws NodeOperationException {
    throw new AssertionError("no failover changes for whom a primary waits");
  }

  @Override
  public void reattach(Node standby, String upstream) throws NodeOperationException {
    call("restore " + standby.name());
    requireIntent(FailoverStep.RESTORE, standby);
    requireRunning(standby).upstream = upstream;
  }

  private void recordEntry(String entry) throws FailoverLogException {
    call("record " + entry);
    if (databaseDown) {
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE, "the control database is down");
    }
    if (!leading || !state.equals("RUNNING")) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "another instance leads");
    }
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    recordEntry(new TreeMap<>(steps).keySet().toString());
    steps.forEach((step, nodes) -> nodes.forEach(node -> intents.add(step + " " + node.name())));
    if (steps.containsKey(FailoverStep.PROMOTE)) {
      promotingNode = steps.get(FailoverStep.PROMOTE).getFirst().id();
    }
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    recordEntry("DETACH");
    upstreams.forEach((node, upstream) -> {
      intents.add("DETACH " + node.name());
      storedUpstreams.putIfAbsent(node.id(), upstream);
    });
  }

  @Override
  public String lastUpstream(Node standby) {
    return lastUpstream;
  }

  FailoverProgress progress(FailoverClaim claim) {
    return new FailoverProgress(
        promotingNode, intents.contains("FENCE alpha"), storedUpstreams, false, assessment);
  }

  @Override
  public void recordPromotionIntent(
      FailoverClaim claim, Map<FailoverStep, List<Node>> steps, PromotionAssessment newAssessment)
      throws FailoverLogException {
    recordIntent(claim, steps);
    assessment = newAssessment;
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean lossless)
      throws FailoverLogException {
    recordEntry("PUBLISH " + primary.name());
    publishedPrimary = primary.name();
    publishedLossless = lossless;
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    recordEntry("AWAITS STANDBY");
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    recordEntry("COMPLETED");
    state = "COMPLETED";
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    recordEntry("ABANDONED");
    state = "ABANDONED";
  }

  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    Map<Node, T> results = new LinkedHashMap<>();
    for (Node node : nodes) {
      try {
        results.put(node, Objects.requireNonNull(task.with(node)));
      } catch (NodeOperationException failure) {
        log.add("missing " + node.name());
      } catch (InterruptedException unexpected) {
        throw new AssertionError(unexpected);
      }
    }
    return new Pending<>() {
      @Override
      public Map<Node, T> await() {
        return results;
      }

      @Override
      public void cancel() {
        log.add("cancelled " + nodes.stream().map(Node::name).toList());
      }
    };
  }

  @Override
  public void intended(FailoverStep step, Collection<Node> nodes) {
    reportedSteps.add(step + " " + nodes.stream().map(Node::name).toList());
    if (step == FailoverStep.PROMOTE) {
      afterIntent.run();
    }
  }

  @Override
  public Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology) {
    return Optional.ofNullable(veto);
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public boolean isProvenDead(Node promotedNode) {
    return failureProven && server(promotedNode.name()).down;
  }

  @Override
  public void onWritable(Node promotedNode) {
    topologyUpdates.add("leads " + promotedNode.name());
  }

  @Override
  public void onStreaming(Node standby, Node promotedNode) {
    topologyUpdates.add(standby.name() + " streams from " + promotedNode.name());
  }

  @Override
  public void failed(FailoverStep step, Node node, String reason) {
    log.add("failed " + step + " " + node.name());
  }

  @Override
  public void fenced(String method) {
    log.add("fenced: " + method);
  }

  @Override
  public void notFenced(String reason) {
    log.add("not fenced: " + reason);
  }

  @Override
  public void awaitingStandby(Node node) {
    log.add("awaiting " + node.name());
  }

  @Override
  public void promoted(Node node, Promoted promoted, @Nullable DataLoss loss, boolean unverified) {
    lossUnverified = unverified;
    log.add("promoted " + node.name());
  }

  @Override
  public void writable(Node node) {
    log.add("writable " + node.name());
  }

  @Override
  public void writable(Node node, Duration age) {
    outageEndedAgo = age;
    writable(node);
  }

  @Override
  public Duration committingFor(NodeId node) {
    return committingFor;
  }

  @Override
  public void published(Node node) {
    log.add("published " + node.name());
  }

  @Override
  public void streamingAgain(Collection<Node> streamingNodes, Collection<Node> missingNodes) {
    log.add("streaming again");
  }
}
