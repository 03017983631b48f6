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
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Servers and a control database in memory, for faults that cannot be placed so exactly in real
 * ones: a leader that dies, or a database that goes away, before any chosen call.
 *
 * <p>It checks by itself, at every effect, that the effect's intent is recorded.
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
    boolean silent;

    boolean fenced;
    boolean diskFull;

    /** Something keeps it in recovery when it is promoted. */
    boolean heldUp;

    /** It would be held up as well, were it promoted. */
    @Nullable String heldUpBy;

    /** Who still sends it WAL after it was detached. */
    @Nullable HostPort receivesFrom;
  }

  final Map<String, Server> servers = new LinkedHashMap<>();
  final Map<NodeId, String> kept = new HashMap<>();
  final Set<String> intents = new HashSet<>();
  final List<String> log = new ArrayList<>();

  /** What monitoring was told of what the failover saw. */
  final List<String> witnessed = new ArrayList<>();

  /** The steps that were told to be about to be taken. */
  final List<String> told = new ArrayList<>();

  private final Map<String, Runnable> before = new HashMap<>();
  final List<String> promotions = new ArrayList<>();

  /** Who was asked what it streams from. */
  final List<String> asked = new ArrayList<>();

  @Nullable NodeId promoting;
  @Nullable String published;
  boolean publishedWhole;
  String state = "RUNNING";
  boolean leading = true;
  boolean standbysAcknowledge = true;
  Duration committingFor = Duration.ZERO;
  Duration outageEndedAgo = Duration.ZERO;

  /** What a write that waits for the standbys is answered with, and one that does not. */
  WriteDurability acknowledged = WriteDurability.ACKNOWLEDGED;

  WriteDurability local = WriteDurability.LOCAL;
  boolean deathIsProved = true;
  @Nullable GuardVeto objection;
  Runnable afterIntent = () -> {};
  boolean databaseDown;

  /** What is known of a standby that is cut already. */
  String lastUpstream = "";

  int diesBeforeCall = Integer.MAX_VALUE;
  int calls;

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
  void onCall(String what, Runnable happens) {
    before.put(what, happens);
  }

  void call(String what) {
    if (++calls >= diesBeforeCall) {
      throw new LeaderDied();
    }
    Runnable happens = before.remove(what);
    if (happens != null) {
      happens.run();
    }
    log.add(what);
  }

  Server up(Node node) throws NodeOperationException {
    Server server = server(node.name());
    if (server.down) {
      throw new NodeOperationException(true, node.name() + " refuses connections");
    }
    if (server.silent) {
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
    asked.add(standby.name());
    Server server = up(standby);
    return new Upstream(server.upstream, server.database, server.manager);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration maxWait) throws NodeOperationException {
    call("cut " + standby.name());
    requireIntent(FailoverStep.CUT, standby);
    Server server = up(standby);
    if (server.diskFull) {
      throw new NodeOperationException(false, standby.name() + ": No space left on device");
    }
    server.upstream = "";
    return new StandbyPosition(
        standby,
        new Lsn(server.position),
        server.timeline,
        false,
        StandbyPosition.Extent.WHOLE,
        server.heldUpBy,
        server.receivesFrom);
  }

  /** Whether what holds a standby up is over soon. */
  boolean heldUpForAMoment;

  /** How long a standby that is held up was waited for, in all. */
  Duration waitedToSettle = Duration.ZERO;

  @Override
  public StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException {
    call("pause " + standby.name());
    requireIntent(FailoverStep.CUT, standby);
    Server server = up(standby);
    return new StandbyPosition(standby, new Lsn(server.position), server.timeline, true);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition cut, Duration maxWait) {
    waitedToSettle = waitedToSettle.plus(maxWait);
    return heldUpForAMoment
        ? new StandbyPosition(cut.node(), cut.position(), cut.timeline(), cut.replayPaused())
        : cut;
  }

  @Override
  public Promoted promote(Node standby, Duration maxWait) throws NodeOperationException {
    call("promote " + standby.name());
    requireIntent(FailoverStep.PROMOTE, standby);
    Server server = up(standby);
    if (!server.primary && !server.upstream.isEmpty()) {
      throw new NodeOperationException(false, "has an upstream");
    }
    if (server.heldUp) {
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
    up(primary);
    if (standbys && !standbysAcknowledge) {
      throw new NodeOperationException(false, "the commit waits");
    }
    return standbys ? acknowledged : local;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration maxWait)
      throws NodeOperationException {
    call("follow " + standby.name());
    requireIntent(FailoverStep.REPOINT, standby);
    Server server = up(standby);
    server.upstream = "host=" + primary.name();
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    call("fence " + node.name());
    requireIntent(FailoverStep.FENCE, node);
    up(node).fenced = true;
    return 3;
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException {
    fence(standby);
    return server(standby.name()).heldUp;
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    call("lift " + node.name());
    requireIntent(FailoverStep.LIFT, node);
    up(node).fenced = false;
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration maxWait) throws NodeOperationException {
    throw new AssertionError("no failover quiesces a primary");
  }

  @Override
  public int endSenders(Node primary, Collection<String> receivers) throws NodeOperationException {
    throw new AssertionError("no failover ends what a primary sends");
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration maxWait) throws NodeOperationException {
    throw new AssertionError("no failover waits for a standby");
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
    up(standby).upstream = upstream;
  }

  private void recorded(String what) throws FailoverLogException {
    call("record " + what);
    if (databaseDown) {
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE, "the control database is down");
    }
    if (!leading || !state.equals("RUNNING")) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "another observer leads");
    }
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    recorded(new TreeMap<>(steps).keySet().toString());
    steps.forEach((step, nodes) -> nodes.forEach(node -> intents.add(step + " " + node.name())));
    if (steps.containsKey(FailoverStep.PROMOTE)) {
      promoting = steps.get(FailoverStep.PROMOTE).getFirst().id();
    }
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    recorded("CUT");
    upstreams.forEach((node, upstream) -> {
      intents.add("CUT " + node.name());
      kept.putIfAbsent(node.id(), upstream);
    });
  }

  @Override
  public String lastUpstream(Node standby) {
    return lastUpstream;
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) {
    return new FailoverProgress(promoting, intents.contains("FENCE alpha"), kept);
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean nothingLost)
      throws FailoverLogException {
    recorded("PUBLISH " + primary.name());
    published = primary.name();
    publishedWhole = nothingLost;
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    recorded("AWAITS STANDBY");
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    recorded("COMPLETED");
    state = "COMPLETED";
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    recorded("ABANDONED");
    state = "ABANDONED";
  }

  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    Map<Node, T> done = new LinkedHashMap<>();
    for (Node node : nodes) {
      try {
        done.put(node, Objects.requireNonNull(task.with(node)));
      } catch (NodeOperationException missing) {
        log.add("missing " + node.name());
      } catch (InterruptedException impossible) {
        throw new AssertionError(impossible);
      }
    }
    return new Pending<>() {
      @Override
      public Map<Node, T> await() {
        return done;
      }

      @Override
      public void cancel() {
        log.add("cancelled " + nodes.stream().map(Node::name).toList());
      }
    };
  }

  @Override
  public void intended(FailoverStep step, Collection<Node> nodes) {
    told.add(step + " " + nodes.stream().map(Node::name).toList());
    if (step == FailoverStep.PROMOTE) {
      afterIntent.run();
    }
  }

  @Override
  public Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology) {
    return Optional.ofNullable(objection);
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public boolean isProvenDead(Node promoted) {
    return deathIsProved && server(promoted.name()).down;
  }

  @Override
  public void onWritable(Node promoted) {
    witnessed.add("leads " + promoted.name());
  }

  @Override
  public void onStreaming(Node standby, Node promoted) {
    witnessed.add(standby.name() + " streams from " + promoted.name());
  }

  @Override
  public void failed(FailoverStep step, Node node, String reason) {
    log.add("failed " + step + " " + node.name());
  }

  @Override
  public void fenced(String how) {
    log.add("fenced: " + how);
  }

  @Override
  public void notFenced(String why) {
    log.add("not fenced: " + why);
  }

  @Override
  public void awaitingStandby(Node node) {
    log.add("awaiting " + node.name());
  }

  @Override
  public void promoted(Node node, Promoted promoted, @Nullable DataLoss loss) {
    log.add("promoted " + node.name());
  }

  @Override
  public void writable(Node node) {
    log.add("writable " + node.name());
  }

  @Override
  public void writable(Node node, Duration ago) {
    outageEndedAgo = ago;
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
  public void streamingAgain(Collection<Node> streaming, Collection<Node> missing) {
    log.add("streaming again");
  }
}
