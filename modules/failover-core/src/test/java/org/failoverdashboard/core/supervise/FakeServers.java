package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.regions.api.inventory.Node;

/** Fake servers that log each operation, and fail it if they are down. */
public final class FakeServers implements NodeOperations {
  public final List<String> log = new ArrayList<>();
  public final Set<String> downNodes = new HashSet<>(Set.of("alpha"));
  public final Set<String> failingCalls = new HashSet<>();
  final Map<String, String> upstreams = new HashMap<>();
  public Consumer<String> onCall = call -> {};
  String lastConninfo = "";
  String database = "db";
  String manager = "";
  public WriteDurability localDurability = WriteDurability.ACKNOWLEDGED;

  private void recordCall(String call, Node node) throws NodeOperationException {
    onCall.accept(call + " " + node.name());
    if (failingCalls.contains(call + " " + node.name())) {
      throw new NodeOperationException(false, node.name() + " does not do it");
    }
    if (downNodes.contains(node.name())) {
      throw new NodeOperationException(true, node.name() + " refuses connections");
    }
    log.add(call + " " + node.name());
  }

  @Override
  public Upstream upstream(Node standby) {
    return new Upstream(upstreams.getOrDefault(standby.name(), "host=alpha"), database, manager);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout) throws NodeOperationException {
    recordCall("cut", standby);
    return new StandbyPosition(standby, new Lsn(1000), 1, false);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration timeout) {
    return detachedPosition;
  }

  @Override
  public Promoted promote(Node standby, Duration timeout) throws NodeOperationException {
    recordCall("promote", standby);
    return new Promoted(2, new Lsn(1000));
  }

  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException {
    recordCall("prove", primary);
    return standbys ? WriteDurability.ACKNOWLEDGED : localDurability;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException {
    recordCall("follow", standby);
    lastConninfo = upstream;
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    recordCall("fence", node);
    return 1;
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException {
    recordCall("fence in recovery", standby);
    return true;
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    recordCall("lift", node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration timeout) throws NodeOperationException {
    recordCall("quiesce", primary);
    return new Lsn(1000);
  }

  @Override
  public int endSenders(Node primary, Collection<String> receiverNames)
      throws NodeOperationException {
    recordCall("end senders to " + receiverNames, primary);
    return receiverNames.size();
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout) throws NodeOperationException {
    recordCall("catch up", standby);
    return position;
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    recordCall("read WAL of", node);
    return new WalStatus(new Lsn(1000));
  }

  @Override
  public boolean attach(Node standby, String upstream, Node source) throws NodeOperationException {
    recordCall("attach", standby);
    return true;
  }

  @Override
  public boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException {
    recordCall("await stream of", standby);
    return true;
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    recordCall("release", primary);
  }

  @Override
  public void setSynchronousStandbys(Node primary, String before, String names)
      throws NodeOperationException {
    recordCall("await '" + names + "' instead of '" + before + "'", primary);
  }

  @Override
  public void reattach(Node standby, String upstream) throws NodeOperationException {
    recordCall("restore", standby);
  }
}
