package org.failoverdashboard.failover.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.Sightings;
import org.failoverdashboard.monitoring.api.NodeConnections;
import org.failoverdashboard.regions.api.Lsn;
import org.failoverdashboard.regions.api.Node;
import org.failoverdashboard.regions.api.Time;

/** Does to a cluster's PostgreSQL servers, over SQL, what its failovers ask for. */
final class JdbcServers implements Servers {
  private final Receivers receivers;
  private final Promoting promoting;
  private final Fence fence;
  private final Senders senders;
  private final Quiescence quiescence;
  private final Function<Node, Lsn> heldBefore;

  JdbcServers(NodeConnections connections, Sightings sightings, Senders senders, Time time) {
    this(connections, sightings::gone, sightings::timeline, sightings::heldBefore, senders, time);
  }

  /** Where nothing was seen that a standby must still hold. */
  JdbcServers(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Time time) {
    this(
        connections,
        gone,
        timelineSeen,
        node -> Lsn.ZERO,
        new Senders(connections, Thread.ofVirtual().factory()),
        time);
  }

  /**
   * @param gone whether there is proof by now that nobody can use a node
   * @param timelineSeen the highest timeline a node was ever seen on
   * @param heldBefore the least that a standby must hold, by all that was seen of it
   */
  private JdbcServers(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Function<Node, Lsn> heldBefore,
      Senders senders,
      Time time) {
    NodeSql sql = new NodeSql(connections, gone);
    this.receivers = new Receivers(sql, timelineSeen, time);
    this.promoting = new Promoting(sql, receivers::takeSeenWritable, time);
    this.fence = new Fence(sql);
    this.senders = senders;
    this.quiescence = new Quiescence(sql, new VirtualTogether(Thread.ofVirtual().factory()), time);
    this.heldBefore = heldBefore;
  }

  @Override
  public Upstream upstream(Node standby) throws ServerException {
    return receivers.upstream(standby);
  }

  @Override
  public Reading cut(Node standby, Duration patience) throws ServerException, InterruptedException {
    Together.Pending<String> insisting = quiescence.lookBesideCutOf(standby);
    Reading reading = receivers.cut(standby, patience).ofOneThatHeld(heldBefore.apply(standby));
    Quiescence.refuseInsisting(insisting.await());
    return reading;
  }

  @Override
  public Reading settled(Reading cut, Duration patience)
      throws ServerException, InterruptedException {
    Node standby = cut.node();
    return receivers.settled(standby, patience).ofOneThatHeld(heldBefore.apply(standby));
  }

  @Override
  public Promoted promote(Node standby, Duration patience)
      throws ServerException, InterruptedException {
    return promoting.promote(standby, patience);
  }

  @Override
  public Proof prove(Node primary, boolean standbys, Duration patience) throws ServerException {
    return promoting.prove(primary, standbys, patience);
  }

  @Override
  public void follow(Node standby, String upstream, Node primary, int after, Duration patience)
      throws ServerException, InterruptedException {
    receivers.follow(standby, upstream, primary, after, patience);
  }

  @Override
  public int fence(Node node) throws ServerException {
    return fence.raise(node);
  }

  @Override
  public Retired retire(Node node) throws ServerException {
    int ended = fence.raise(node);
    senders.take(node);
    return fence.complete(node, ended);
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws ServerException, InterruptedException {
    receivers.takeSeenWritable(standby);
    fence.raise(standby);
    return promoting.recoversWithSettingsInForce(standby);
  }

  @Override
  public void unfence(Node node) throws ServerException {
    fence.lift(node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration patience)
      throws ServerException, InterruptedException {
    return quiescence.quiesce(primary, term, patience);
  }

  @Override
  public int endSenders(Node primary, Collection<String> names) throws ServerException {
    return receivers.endSenders(primary, names);
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration patience)
      throws ServerException, InterruptedException {
    return quiescence.catchUp(standby, position, patience);
  }

  @Override
  public void release(Node primary, long term) throws ServerException {
    quiescence.release(primary, term);
  }

  @Override
  public void await(Node primary, String before, String names) throws ServerException {
    fence.await(primary, before, names);
  }

  @Override
  public void restore(Node standby, String upstream) throws ServerException {
    receivers.restore(standby, upstream);
  }
}
