package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Decides whether a cluster's policy moves its primary out of a degraded region, and where to. */
public final class EvacuationRules {
  /** Each attempt that is rolled back has interrupted writes for nothing. */
  public static final int MAX_ATTEMPTS = 3;

  /** A longer pause needs an operator's decision. */
  public static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private static final Duration RETRY_STEP = Duration.ofSeconds(15);
  private static final int MAX_RETRY_STEPS = 20;

  private EvacuationRules() {}

  /** Grows with the attempts, because even a failed preparation loads the degraded links. */
  public static Duration retryDelay(int attempts) {
    return RETRY_STEP.multipliedBy(Math.min(attempts, MAX_RETRY_STEPS));
  }

  /** A degraded link or node is never a reason to move, nor is a fault of unknown location. */
  public static boolean isDue(Cluster cluster, RecordedDegradation recorded) {
    Duration delay = cluster.policy().evacuateAfter();
    return delay.isPositive()
        && recorded.age().compareTo(delay) >= 0
        && !cluster.paused()
        && Optional.ofNullable(cluster.primary())
            .flatMap(cluster::node)
            .filter(primary -> FaultLocation.region(primary.region()).equals(recorded.location()))
            .isPresent();
  }

  /**
   * Returns the best standby that is measured as healthy and can take over without a long pause.
   *
   * @param forecast decides on a switchover to the given node, or to the best one for null
   */
  public static Optional<Node> chooseTarget(
      Cluster cluster,
      Predicate<FaultLocation> isHealthy,
      Function<@Nullable NodeId, Decision> forecast) {
    return forecast.apply(null).candidates().stream()
        .map(PromotionCandidate::node)
        .filter(node -> !cluster.needsApproval(node))
        .filter(node -> isHealthy.test(FaultLocation.node(cluster, node)))
        .filter(node -> isAcceptable(forecast.apply(node.id())))
        .findFirst();
  }

  private static boolean isAcceptable(Decision decision) {
    Long outageMs = decision.expectedOutageMs();
    return decision.outcome() == DecisionOutcome.SWITCH_OVER
        && outageMs != null
        && outageMs <= MAX_PAUSE.toMillis();
  }
}
