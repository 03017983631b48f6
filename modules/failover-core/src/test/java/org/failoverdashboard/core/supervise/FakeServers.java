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
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;

/** Fake servers that log each operation, and fail it if they are down. */
public final class FakeServers implements Servers {
  public final List<String> log = new ArrayList<>();
  public final Set<String> down = new HashSet<>(Set.of("alpha"));
  public final Set<String> failing = new HashSet<>();
  final Map<String, String> upstreams = new HashMap<>();
  public Consumer<String> onCall = what -> {};
  String followedBy = "";
  String database = "db";
  String manager = "";
  public Proof local = Proof.ACKNOWLEDGED;

  private void done(String what, Node node) throws ServerException {
    onCall.accept(what + " " + node.name());
    if (failing.contains(what + " " + node.name())) {
      throw new ServerException(false, node.name() + " does not do it");
    }
    if (down.contains(node.name())) {
      throw new ServerException(true, node.name() + " refuses connections");
    }
    log.add(what + " " + node.name());
  }

  @Override
  public Upstream upstream(Node standby) {
    return new Upstream(upstreams.getOrDefault(standby.name(), "host=alpha"), database, manager);
  }

  @Override
  public Reading cut(Node standby, Duration patience) throws ServerException {
    done("cut", standby);
    return new Reading(standby, new Lsn(1000), 1, false);
  }

  @Override
  public Reading settled(Reading cut, Duration patience) {
    return cut;
  }

  @Override
  public Promoted promote(Node standby, Duration patience) throws ServerException {
    done("promote", standby);
    return new Promoted(2, new Lsn(1000));
  }

  @Override
  public Proof prove(Node primary, boolean standbys, Duration patience) throws ServerException {
    done("prove", primary);
    return standbys ? Proof.ACKNOWLEDGED : local;
  }

  @Override
  public void follow(Node standby, String upstream, Node primary, int after, Duration patience)
      throws ServerException {
    done("follow", standby);
    followedBy = upstream;
  }

  @Override
  public int fence(Node node) throws ServerException {
    done("fence", node);
    return 1;
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws ServerException {
    done("fence in recovery", standby);
    return true;
  }

  @Override
  public void unfence(Node node) throws ServerException {
    done("lift", node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration patience) throws ServerException {
    done("quiesce", primary);
    return new Lsn(1000);
  }

  @Override
  public int endSenders(Node primary, Collection<String> receivers) throws ServerException {
    done("end senders to " + receivers, primary);
    return receivers.size();
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration patience) throws ServerException {
    done("catch up", standby);
    return position;
  }

  @Override
  public void release(Node primary, long term) throws ServerException {
    done("release", primary);
  }

  @Override
  public void await(Node primary, String before, String names) throws ServerException {
    done("await '" + names + "' instead of '" + before + "'", primary);
  }

  @Override
  public void restore(Node standby, String upstream) throws ServerException {
    done("restore", standby);
  }
}
