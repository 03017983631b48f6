package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.core.domain.Guard;
import org.failoverdashboard.core.plan.Counsel;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** Gives a running failover the current vetoes, leadership and node health of its cluster. */
final class ClusterCounsel implements Counsel {
  /** Allows for other instances, which need about a second to learn which node to vote on. */
  private static final Duration INQUEST = Duration.ofSeconds(5);

  /** How long to wait for the witnesses' answers before asking again. */
  private static final Duration TESTIMONY = Duration.ofMillis(400);

  private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(20);

  private enum Verdict {
    DEAD,
    ALIVE,
    OPEN
  }

  private final ClusterId cluster;
  private final Means means;
  private final Situation situation;

  ClusterCounsel(ClusterId cluster, Means means, Situation situation) {
    this.cluster = cluster;
    this.means = means;
    this.situation = situation;
  }

  @Override
  public Optional<Veto> objection(Electorate electorate) {
    return means.watches().cluster(cluster).stream()
        .flatMap(seen -> Guard.objections(situation.glance(seen)).stream())
        .filter(veto -> !electorate.lifted(veto.guard()))
        .findFirst();
  }

  @Override
  public boolean leading() {
    return means.leadership().leading();
  }

  @Override
  public boolean dead(Node promoted) throws InterruptedException {
    long deadline = means.time().nanoTime() + INQUEST.toNanos();
    Verdict verdict = verdict(promoted);
    while (verdict == Verdict.OPEN && means.time().nanoTime() - deadline < 0) {
      means.time().sleep(BETWEEN_QUESTIONS);
      verdict = verdict(promoted);
    }
    return verdict == Verdict.DEAD;
  }

  @Override
  public void leads(Node promoted) {
    situation.madeRoom(cluster);
    means.together().begin(List.of(promoted), this::look);
  }

  private Node look(Node node) throws InterruptedException {
    means.watches().look(cluster, List.of(node), TESTIMONY);
    return node;
  }

  @Override
  public void streams(Node standby, Node promoted) {
    means.watches().streams(cluster, standby.id(), promoted.replicationAddress());
  }

  private Verdict verdict(Node promoted) throws InterruptedException {
    ClusterObserved now = means.watches().cluster(cluster).orElse(null);
    if (now == null) {
      return Verdict.OPEN;
    }
    List<Node> witnesses =
        now.observations().nodes().stream()
            .filter(node -> node.current().isPresent())
            .map(NodeObservations::node)
            .filter(node -> !node.equals(promoted))
            .toList();
    means.watches().look(cluster, witnesses, TESTIMONY);
    ClusterObserved seen =
        PromotedNode.seen(
            means.watches(), means.watches().cluster(cluster).orElse(now), promoted.id());
    return switch (seen.diagnosis().kind()) {
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          NO_PRIMARY,
          FOLLOWING,
          PRIMARY_REJECTING,
          TWO_PRIMARIES ->
          Verdict.ALIVE;
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, UNKNOWN -> Verdict.OPEN;
      case PRIMARY_DEAD -> agreed(seen) ? Verdict.DEAD : Verdict.OPEN;
    };
  }

  /** Returns whether as many instances confirm the failure as the policy requires. */
  boolean agreed(ClusterObserved seen) {
    long agreeing = situation.votes(seen).stream().filter(Vote::saysDead).count();
    return agreeing >= situation.observersRequired(seen);
  }
}
