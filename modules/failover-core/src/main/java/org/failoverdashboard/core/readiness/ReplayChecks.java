package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Node;

/** Predicts the outage that unreplayed WAL would add to a failover. */
public final class ReplayChecks {

  public static final ReadinessCheck BACKLOG =
      check("replay-backlog", WORTH_KNOWING)
          .detect(context ->
              context.deployment().replayBacklogs().stream().flatMap(it -> hits(context, it)))
          .texts(
              "a candidate, or a synchronous standby that it would need, has a lasting backlog of unreplayed WAL",
              "{node} has {name} {value}.",
              "Remove the cause of the lag, which the cluster page names, or reduce the write load.");

  static final List<ReadinessCheck> CHECKS = List.of(BACKLOG);

  private ReplayChecks() {}

  private static Stream<Hit> hits(ReadinessContext context, ReplayBacklog backlog) {
    Optional<Node> standby = context.cluster().node(backlog.node());
    return standby
        .flatMap(it -> whyAwaited(context, it))
        .map(reason -> new Hit(standby, backlog.describe(), reason))
        .stream();
  }

  private static Optional<String> whyAwaited(ReadinessContext context, Node standby) {
    List<Node> candidates = likelyCandidates(context);
    if (candidates.stream().anyMatch(it -> needs(context, it, standby))) {
      return Optional.of("because a new primary would need it as a synchronous standby");
    }
    return candidates.stream().anyMatch(it -> it.id().equals(standby.id()))
        ? Optional.of("if it is promoted")
        : Optional.empty();
  }

  /**
   * Ignores the ranking, because under load the standby with the most WAL changes with every probe.
   * A delayed standby counts only if there is no other.
   */
  private static List<Node> likelyCandidates(ReadinessContext context) {
    List<PromotionCandidate> all =
        context.candidates().filter(it -> !context.blocksPromotion(it.node())).toList();
    List<PromotionCandidate> undelayed =
        all.stream().filter(it -> !ReplayProgress.isDelay(it.heldUpBy())).toList();
    return (undelayed.isEmpty() ? all : undelayed).stream().map(PromotionCandidate::node).toList();
  }

  /** A standby connects to the new primary only after it has replayed its local WAL. */
  private static boolean needs(ReadinessContext context, Node candidate, Node standby) {
    ClusterObservations observations = context.snapshot().observations();
    if (observations.primary().flatMap(NodeObservations::lastKnown).isEmpty()) {
      return false;
    }
    List<Node> members = SwitchoverPlan.of(observations, candidate).targetQuorum().members();
    List<Node> prompt = members.stream().filter(it -> !hasBacklog(context, it)).toList();
    return members.stream().anyMatch(it -> it.id().equals(standby.id()))
        && SynchronousQuorumCheck.whyPromotedWaits(context.snapshot(), candidate.id(), prompt)
            .isPresent();
  }

  private static boolean hasBacklog(ReadinessContext context, Node standby) {
    return context.deployment().replayBacklogs().stream()
        .anyMatch(it -> it.node().equals(standby.id()));
  }
}
