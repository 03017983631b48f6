package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.GatedList;

/** Distinguishes a returned former primary that cannot commit from a second writer. */
public final class ReturnedPrimaries {
  /** Allows several attempts, because connections from before a partition fail first. */
  public static final Duration FENCING_TIME = Duration.ofSeconds(20);

  private static final Set<String> WAITING_COMMIT_LEVELS =
      Set.of("on", "remote_write", "remote_apply");

  private ReturnedPrimaries() {}

  /**
   * Whether other nodes run as primaries, but each will be fenced automatically and has no standby
   * to confirm its commits until then.
   */
  public static boolean onlyAwaitFencing(ClusterObservations observations) {
    ServerState primary =
        observations
            .primary()
            .filter(NodeObservations::acceptsWrites)
            .flatMap(NodeObservations::current)
            .orElse(null);
    List<NodeObservations> writers = SuccessorDetector.otherWritableNodes(observations);
    return primary != null
        && !writers.isEmpty()
        && !observations.cluster().paused()
        && !observations.managedExternally()
        && observations.others().stream()
            .noneMatch(node -> SuccessorDetector.mayAcceptWrites(observations, node))
        && writers.stream()
            .allMatch(node ->
                !node.node().maintenance()
                    && cannotCommit(node.current().orElseThrow(), primary, observations));
  }

  private static boolean cannotCommit(
      ServerState former, ServerState primary, ClusterObservations observations) {
    long standbys =
        former.senders().stream()
            .filter(sender -> !sender.syncState().equals("async"))
            .filter(sender -> !hasLeft(sender.name(), former, observations))
            .count();
    return former.timeline() < primary.timeline()
        && former.systemIdentifier().equals(primary.systemIdentifier())
        && WAITING_COMMIT_LEVELS.contains(former.synchronousCommit())
        && (former.exempt() == null || former.exempt().isEmpty())
        && standbys < SynchronousSetting.of(former.synchronousStandbyNames()).needed();
  }

  /**
   * After a partition, a server lists its former standbys until {@code wal_sender_timeout}. Its
   * gate has no lease once the distant standbys have left.
   */
  private static boolean hasLeft(
      String standby, ServerState former, ClusterObservations observations) {
    if (GatedList.isGate(standby)) {
      return GatedList.parse(former.synchronousStandbyNames())
          .filter(list -> list.distant().stream().allMatch(it -> hasLeft(it, former, observations)))
          .isPresent();
    }
    List<NodeObservations> nodes =
        observations.nodes().stream()
            .filter(node ->
                node.receiverName().equalsIgnoreCase(standby)
                    || node.node().name().equalsIgnoreCase(standby))
            .toList();
    return !nodes.isEmpty()
        && nodes.stream()
            .allMatch(node ->
                node.lastKnown().filter(state -> state.timeline() > former.timeline()).isPresent());
  }
}
