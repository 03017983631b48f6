package org.failoverdashboard.failover.internal.readiness;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.Safeguard;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * What other components contribute to the checks of one cluster. Reading it must not block, because
 * a check can precede a failover.
 *
 * @param unarchivedSegments the segments from which WAL is retained
 * @param safeguards those that the cluster is expected to have
 * @param nodeViews with each standby's lag analysis
 * @param slotNames each node's stored slot name
 */
public record ReadinessInputs(
    List<ClientProblem> clientProblems,
    List<ArchiveGap> archiveGaps,
    List<Long> unarchivedSegments,
    ClusterDependents dependents,
    Set<Safeguard> safeguards,
    List<NodeView> nodeViews,
    Map<NodeId, String> slotNames) {
  public static final ReadinessInputs NONE =
      new ReadinessInputs(
          List.of(), List.of(), List.of(), ClusterDependents.NONE, Set.of(), List.of(), Map.of());

  DeploymentFacts addTo(DeploymentFacts facts, List<ReplayBacklog> lag) {
    return facts.withCluster(clientProblems, archiveGaps, dependents.entries(), lag, safeguards);
  }
}
