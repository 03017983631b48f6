package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.SharedApplicationName;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The input of the readiness checks for one cluster.
 *
 * @param lost the decision if the primary failed now with automatic failover on, so that users see
 *     other blockers before they enable it
 * @param uncuttable the standbys that a failover could not detach
 * @param found the findings of the earlier checks
 */
record ReadinessContext(
    DecisionSnapshot snapshot,
    Decision lost,
    Set<NodeId> uncuttable,
    DeploymentFacts equipment,
    OwnershipResolver acts,
    List<Finding> found) {

  static ReadinessContext of(
      DecisionSnapshot snapshot, DeploymentFacts deploymentFacts, OwnershipResolver acts) {
    ReadinessContext all =
        new ReadinessContext(
            snapshot, ifLost(snapshot), Set.of(), deploymentFacts, acts, List.of());
    Set<NodeId> uncuttable =
        ReadinessTable.ROWS.stream()
            .filter(row -> Readiness.preventsDetach(row.id()))
            .flatMap(row -> row.hits().apply(all))
            .flatMap(hit -> hit.node().stream())
            .map(Node::id)
            .filter(id -> !id.equals(all.cluster().primary()))
            .collect(Collectors.toSet());
    return uncuttable.isEmpty() ? all : all.without(uncuttable);
  }

  private static Decision ifLost(DecisionSnapshot snapshot) {
    return snapshot.ifLeading().ifAutomatic().ifPrimaryDied().decide();
  }

  /**
   * Treats these standbys as unavailable, because their WAL position could not be read. If no
   * candidate remains, the decision is kept and the check {@code nobody-left} reports them.
   */
  private ReadinessContext without(Set<NodeId> standbys) {
    Decision left = ifLost(snapshot.without(standbys));
    return new ReadinessContext(
        snapshot, left.bestCandidate().isPresent() ? left : lost, standbys, equipment, acts, found);
  }

  /** Adds findings for the next check to see. */
  ReadinessContext after(List<Finding> more) {
    List<Finding> all = Stream.concat(found.stream(), more.stream()).toList();
    return new ReadinessContext(snapshot, lost, uncuttable, equipment, acts, all);
  }

  Cluster cluster() {
    return snapshot.observations().cluster();
  }

  /** Returns the primary's address as the command line takes it. */
  String address() {
    return snapshot
        .observations()
        .primary()
        .map(primary -> primary.node().address().toString().replaceFirst(":5432$", ""))
        .orElse("HOST");
  }

  List<ServerInspection> servers() {
    return acts.servers();
  }

  Stream<ServerInspection> answered() {
    return servers().stream().filter(ServerInspection::answered);
  }

  Optional<ServerInspection> primary() {
    return answered().filter(this::isPrimary).findFirst();
  }

  /** Those that answered and are standbys. */
  Stream<ServerInspection> standbys() {
    return answered().filter(server -> !isPrimary(server) && server.inRecovery());
  }

  private boolean isPrimary(ServerInspection server) {
    return server.node().id().equals(cluster().primary());
  }

  /** Returns how many standbys that server's commits would wait for. */
  static int waitsFor(ServerInspection server) {
    return SynchronousCommitFindings.waits(server)
        ? SynchronousCommitFindings.awaited(server).needed()
        : 0;
  }

  boolean synchronous() {
    return primary().filter(server -> waitsFor(server) > 0).isPresent();
  }

  /**
   * Returns the roles, databases and subscriptions whose commits do not wait for a standby's flush.
   */
  Stream<String> exempt() {
    return snapshot.observations().primary().flatMap(NodeObservations::lastKnown).stream()
        .flatMap(state -> Stream.ofNullable(state.exempt()))
        .flatMap(List::stream);
  }

  /** Returns why the rules would refuse a failover; empty if they allow or only delay it. */
  Optional<String> refusal() {
    return refusal(lost);
  }

  static Optional<String> refusal(Decision lost) {
    boolean passes =
        lost.rule().equals("failover-running")
            || (lost.rule().equals("vetoed")
                && lost.vetoes().stream().allMatch(veto -> veto.passesInMs() != null));
    return lost.outcome() == DecisionOutcome.FAIL_OVER || passes
        ? Optional.empty()
        : Optional.of(lost.reason());
  }

  /** Returns the standbys that the rules would promote. */
  Stream<PromotionCandidate> candidates() {
    return lost.candidates().stream().filter(PromotionCandidate::eligible);
  }

  /** Returns whether the standby cannot be detached, or an earlier check blocks its promotion. */
  boolean blocksPromotion(Node standby) {
    return uncuttable.contains(standby.id())
        || found.stream()
            .filter(finding -> finding.severity() == Severity.FORBIDS_BOTH)
            .anyMatch(finding -> standby.name().equals(finding.node()));
  }

  /**
   * Returns whether it streams from another standby. Sender lists are compared too, because an
   * address can be written in several ways.
   */
  boolean cascades(ServerInspection standby) {
    ServerInspection.Fact receiver = standby.first(Kind.RECEIVER).orElse(null);
    if (receiver == null) {
      return false;
    }
    boolean byAddress =
        standbys()
            .filter(other -> other != standby)
            .map(other -> other.node().replicationAddress())
            .anyMatch(address ->
                address.host().equals(receiver.value())
                    && Integer.toString(address.port()).equals(receiver.more()));
    return byAddress || nameOf(receiver.name()).cascades(standby).orElse(false);
  }

  /** Returns the only direct standby, if all others cascade from it. */
  Optional<ServerInspection> onlyWitness() {
    List<ServerInspection> direct =
        standbys()
            .filter(standby -> standby.first(Kind.RECEIVER).isPresent() && !cascades(standby))
            .toList();
    boolean ours = primary().isPresent() && !acts.isMonitorOnly();
    return ours && direct.size() == 1 && standbys().anyMatch(this::cascades)
        ? Optional.of(direct.getFirst())
        : Optional.empty();
  }

  private SharedApplicationName<ServerInspection> nameOf(String name) {
    return new SharedApplicationName<>(
        primary().map(server -> receivers(server, name)).orElse(0L),
        standbys().collect(Collectors.toMap(server -> server, server -> receivers(server, name))),
        standbys()
            .filter(it -> it.all(Kind.RECEIVER).anyMatch(found -> found.name().equals(name)))
            .collect(Collectors.toSet()));
  }

  private static long receivers(ServerInspection server, String name) {
    return server.all(Kind.SENDER).filter(sender -> sender.name().equals(name)).count();
  }
}
