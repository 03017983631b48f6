package org.failoverdashboard.core.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.NodeOperations.Upstream;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The queries for the standbys' upstreams that precede a failover. They change nothing, so they run
 * while its claim is recorded.
 *
 * @param prompt of the standbys that respond to probes
 * @param late of the others. These usually time out, so the failover detaches the rest meanwhile
 */
public record UpstreamQueries(
    ParallelExecutor.Pending<Upstream> prompt, ParallelExecutor.Pending<Upstream> late) {

  /**
   * @param unresponsive the nodes whose last probe failed
   */
  public static UpstreamQueries start(
      PreFailoverTopology topology,
      Set<NodeId> unresponsive,
      NodeOperations nodeOperations,
      ParallelExecutor executor) {
    List<Node> standbys = FailoverStandbys.detachableStandbys(topology).toList();
    List<Node> late = standbys.stream().filter(it -> unresponsive.contains(it.id())).toList();
    List<Node> prompt = standbys.stream().filter(it -> !late.contains(it)).toList();
    return new UpstreamQueries(
        executor.begin(prompt, nodeOperations::upstream),
        executor.begin(late, nodeOperations::upstream));
  }

  public void cancel() throws InterruptedException {
    prompt.cancel();
    late.cancel();
  }

  /** Returns why the failover must end, if another tool manages one of these standbys. */
  static Optional<String> managedElsewhere(
      PreFailoverTopology topology, Map<Node, Upstream> upstreams) {
    return upstreams.values().stream()
        .filter(upstream -> topology.matchesSystemIdentifier(upstream.database()))
        .map(Upstream::manager)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .map(name -> name + " is running on the standbys and manages failover");
  }
}
