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
  public final Set<String> down = new HashSet<>(Set.of("alpha"));
  public final Set<String> failing = new HashSet<>();
  final Map<String, String> upstreams = new HashMap<>();
  public Consumer<String> onCall = what -> {};
  String followedBy = "";
  String database = "db";
  String manager = "";
  public WriteDurability local = WriteDurability.ACKNOWLEDGED;

  private void done(String what, Node node) throws NodeOperationException {
    onCall.accept(what + " " + node.name());
    if (failing.contains(what + " " + node.name())) {
      throw new NodeOperationException(false, node.name() + " does not do it");
    }
    if (down.contains(node.name())) {
      throw new NodeOperationException(true, node.name() + " refuses connections");
    }
    log.add(what + " " + node.name());
  }

  @Override
  public Upstream upstream(Node standby) {
    return new Upstream(upstreams.getOrDefault(standby.name(), "host=alpha"), database, manager);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout) throws NodeOperationException {
    done("cut", standby);
    return new StandbyPosition(standby, new Lsn(1000), 1, false);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition cut, Duration timeout) {
    return cut;
  }

  @Override
  public Promoted promote(Node standby, Duration timeout) throws NodeOperationException {
    done("promote", standby);
    return new Promoted(2, new Lsn(1000));
  }

  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException {
    done("prove", primary);
    return standbys ? WriteDurability.ACKNOWLEDGED : local;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException {
    done("follow", standby);
    followedBy = upstream;
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    done("fence", node);
    return 1;
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException {
    done("fence in recovery", standby);
    return true;
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    done("lift", node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration timeout) throws NodeOperationException {
    done("quiesce", primary);
    return new Lsn(1000);
  }

  @Override
  public int endSenders(Node primary, Collection<String> receivers) throws NodeOperationException {
    done("end senders to " + receivers, primary);
    return receivers.size();
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout) throws NodeOperationException {
    done("catch up", standby);
    return position;
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    done("release", primary);
  }

  @Override
  public void setSynchronousStandbys(Node primary, String before, String names)
      throws NodeOperationException {
    done("await '" + names + "' instead of '" + before + "'", primary);
  }

  @Override
  public void reattach(Node standby, String upstream) throws NodeOperationException {
    done("restore", standby);
  }
}
