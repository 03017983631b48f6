package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Counsel;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverEnd;
import org.failoverdashboard.core.plan.Ledger;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.fleet.Precedence;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Warms up the failover and switchover code against stub servers, so that a real failover does not
 * wait for class loading. It has no side effects.
 */
final class Rehearsal {
  private static final UUID NO_ID = new UUID(0, 0);

  private Rehearsal() {}

  /** Runs everything before the claim: diagnosis, rules, queue and incident. */
  static void ofLoss(Snapshot snapshot, ClusterWatches watches, Time time) {
    ClusterObservations lost = snapshot.observations();
    for (NodeObservations node : snapshot.observations().nodes()) {
      ProbeResult result =
          node.current()
              .filter(ServerState::inRecovery)
              .<ProbeResult>map(ProbeResult.Answered::new)
              .orElseGet(() -> new ProbeResult.Failed(FailureKind.REFUSED, ""));
      lost =
          lost.after(
              new Observation(node.node().id(), "", time.now(), snapshot.nowNanos(), result));
    }
    Diagnosis diagnosis = watches.diagnosisOf(lost);
    new Snapshot(lost, diagnosis, snapshot.votes(), snapshot.circumstances(), snapshot.nowNanos())
        .decide();
    Decision decision = snapshot.ifPrimaryDied().decide();
    new Precedence()
        .wait(lost.cluster(), List.of(new ClusterObserved(lost, diagnosis)), snapshot.nowNanos());
    OpenIncident unheard = incident(time);
    unheard.suspected(diagnosis);
    unheard.confirmed(decision, diagnosis.evidence());
  }

  private static OpenIncident incident(Time time) {
    EventEmitter unheard = new EventEmitter(_ -> {}, () -> NO_ID, time);
    return new OpenIncident(
        NO_ID, "", "", "", OptionalLong.of(time.nanoTime()), Actor.rule("rehearsal"), unheard);
  }

  /** Ends as a failover would end whose every step succeeds. */
  static FailoverEnd of(Electorate electorate, Together together, Time time)
      throws InterruptedException {
    Servers servers = new PretendedServers(electorate);
    return failover(claim(electorate, null), servers, together, time)
        .begin(Failover.ask(electorate, servers, together));
  }

  /** Rehearses a switchover to that standby. */
  static FailoverEnd of(Electorate electorate, Node target, Together together, Time time)
      throws InterruptedException {
    Claim claim = claim(electorate, target.id());
    Servers servers = new PretendedServers(electorate);
    Failover failover = failover(claim, servers, together, time);
    return new Switchover(claim, target, servers, incident(time).report("", 0), failover, time)
        .begin();
  }

  private static Claim claim(Electorate electorate, @Nullable NodeId target) {
    return new Claim(NO_ID, NO_ID, 0, electorate, 0, target);
  }

  private static Failover failover(Claim claim, Servers servers, Together together, Time time) {
    return new Failover(
        claim,
        servers,
        new NoLedger(),
        together,
        incident(time).report("", 0),
        new NoObjection(),
        time,
        Patience.DEFAULT);
  }

  private record PretendedServers(Electorate electorate) implements Servers {
    @Override
    public Upstream upstream(Node standby) {
      return new Upstream("host=pretended", electorate.database());
    }

    @Override
    public Reading cut(Node standby, Duration patience) {
      return new Reading(standby, electorate.position(), electorate.timeline(), false);
    }

    @Override
    public Reading settled(Reading cut, Duration patience) {
      return cut;
    }

    @Override
    public Promoted promote(Node standby, Duration patience) {
      return new Promoted(electorate.timeline() + 1, electorate.position());
    }

    @Override
    public Proof prove(Node primary, boolean standbys, Duration patience) {
      return Proof.ACKNOWLEDGED;
    }

    @Override
    public void follow(Node standby, String upstream, Node primary, int after, Duration patience) {}

    @Override
    public int fence(Node node) {
      return 0;
    }

    @Override
    public boolean fenceInRecovery(Node standby) {
      return true;
    }

    @Override
    public void unfence(Node node) {}

    @Override
    public Lsn quiesce(Node primary, long term, Duration patience) {
      return electorate.position();
    }

    @Override
    public int endSenders(Node primary, Collection<String> receivers) {
      return 0;
    }

    @Override
    public Lsn catchUp(Node standby, Lsn position, Duration patience) {
      return position;
    }

    @Override
    public void release(Node primary, long term) {}

    @Override
    public void await(Node primary, String before, String names) {}

    @Override
    public void restore(Node standby, String upstream) {}
  }

  private static final class NoLedger implements Ledger {
    @Override
    public void intend(Claim claim, Map<Step, List<Node>> steps) {}

    @Override
    public void intendCut(Claim claim, Map<Node, String> upstreams) {}

    @Override
    public String lastUpstream(Node standby) {
      return "";
    }

    @Override
    public Progress progress(Claim claim) {
      return Progress.NONE;
    }

    @Override
    public void publish(Claim claim, Node primary, boolean nothingLost) {}

    @Override
    public void awaitsStandby(Claim claim) {}

    @Override
    public void completed(Claim claim) {}

    @Override
    public void abandoned(Claim claim, String reason) {}
  }

  private static final class NoObjection implements Counsel {
    @Override
    public Optional<Veto> objection(Electorate electorate) {
      return Optional.empty();
    }

    @Override
    public boolean leading() {
      return true;
    }

    @Override
    public boolean dead(Node promoted) {
      return false;
    }

    @Override
    public void leads(Node promoted) {}

    @Override
    public void streams(Node standby, Node promoted) {}
  }
}
