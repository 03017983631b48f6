package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.domain.RuleTable;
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
 * @param undetachable the standbys that a failover could not detach
 * @param found the findings of the earlier checks
 */
record ReadinessContext(
    DecisionSnapshot snapshot,
    Decision lost,
    Set<NodeId> undetachable,
    DeploymentFacts deployment,
    OwnershipResolver ownership,
    List<Finding> found) {

  static ReadinessContext create(
      DecisionSnapshot snapshot, DeploymentFacts deploymentFacts, OwnershipResolver ownership) {
    ReadinessContext context =
        new ReadinessContext(
            snapshot, predictFailover(snapshot), Set.of(), deploymentFacts, ownership, List.of());
    Set<NodeId> undetachableStandbys =
        ReadinessTable.CHECKS.stream()
            .filter(row -> row.has(Trait.PREVENTS_DETACH))
            .flatMap(row -> row.hits(context))
            .flatMap(hit -> hit.node().stream())
            .map(Node::id)
            .filter(id -> !id.equals(context.cluster().primary()))
            .collect(Collectors.toSet());
    return undetachableStandbys.isEmpty() ? context : context.withoutStandbys(undetachableStandbys);
  }

  private static Decision predictFailover(DecisionSnapshot snapshot) {
    return RuleTable.decide(snapshot.ifLeading().ifAutomatic().ifPrimaryDied());
  }

  /**
   * Treats these standbys as unavailable, because their WAL position could not be read. If no
   * candidate remains, the decision is kept and a later check reports them.
   */
  private ReadinessContext withoutStandbys(Set<NodeId> standbys) {
    Decision left = predictFailover(snapshot.without(standbys));
    return new ReadinessContext(
        snapshot,
        left.bestCandidate().isPresent() ? left : lost,
        standbys,
        deployment,
        ownership,
        found);
  }

  /** Adds findings for the next check to see. */
  ReadinessContext withFindings(List<Finding> newFindings) {
    List<Finding> allFindings = Stream.concat(found.stream(), newFindings.stream()).toList();
    return new ReadinessContext(snapshot, lost, undetachable, deployment, ownership, allFindings);
  }

  Cluster cluster() {
    return snapshot.cluster();
  }

  /** Returns the primary's address as the command line takes it. */
  String primaryAddress() {
    return snapshot
        .primary()
        .map(primary -> primary.node().address().toString().replaceFirst(":5432$", ""))
        .orElse("HOST");
  }

  boolean isMonitorOnly() {
    return ownership.isMonitorOnly();
  }

  /** Returns whether the cluster has standbys that this installation may promote. */
  boolean managesStandbys() {
    return cluster().nodes().size() > 1 && !isMonitorOnly();
  }

  Stream<ManagerStatus> managerStatus(FailoverManager manager) {
    return Stream.ofNullable(ownership.patroni()).filter(it -> it.manager() == manager);
  }

  /**
   * Omits a restore that awaits its acceptance, because the remedies for a standby would ruin it.
   */
  List<ServerInspection> servers() {
    return ownership.servers().stream()
        .filter(it -> isPrimary(it) || !cluster().holdsRestore(it.node().id()))
        .toList();
  }

  Stream<ServerInspection> respondingServers() {
    return servers().stream().filter(ServerInspection::hasResponded);
  }

  Optional<ServerInspection> primary() {
    return respondingServers().filter(this::isPrimary).findFirst();
  }

  /** Those that answered and are standbys. */
  Stream<ServerInspection> standbys() {
    return respondingServers().filter(server -> !isPrimary(server) && server.inRecovery());
  }

  Stream<ServerInspection> promotionAllowedStandbys() {
    return standbys().filter(standby -> standby.node().promotion().mayBecomePrimary());
  }

  Stream<ServerInspection.Fact> primaryFacts(Kind kind) {
    return primary().stream().flatMap(primary -> primary.all(kind));
  }

  private boolean isPrimary(ServerInspection server) {
    return server.node().id().equals(cluster().primary());
  }

  /** Returns how many standbys that server's commits would wait for. */
  static int requiredStandbyCount(ServerInspection server) {
    return SynchronousCommitFindings.waitsForStandbys(server)
        ? SynchronousCommitFindings.synchronousSetting(server).needed()
        : 0;
  }

  /** Whether the primary's commits wait for a list that includes the lease gate. */
  boolean hasGate() {
    return isSynchronous() && primary().flatMap(SynchronousCommitFindings::gatedList).isPresent();
  }

  boolean isSynchronous() {
    return primary().filter(server -> requiredStandbyCount(server) > 0).isPresent();
  }

  /**
   * Returns the roles, databases and subscriptions whose commits do not wait for a standby's flush.
   */
  Stream<String> commitExemptions() {
    return snapshot.primary().flatMap(NodeObservations::lastKnown).stream()
        .flatMap(state -> Stream.ofNullable(state.exempt()))
        .flatMap(List::stream);
  }

  /** Returns why the rules would refuse a failover; empty if they allow or only delay it. */
  Optional<String> refusalReason() {
    return refusalReason(lost);
  }

  /** The supervisor does not know that a standby cannot be detached until it has tried. */
  String describeRefusal() {
    boolean starts = !undetachable.isEmpty() && refusalReason(predictFailover(snapshot)).isEmpty();
    return (starts ? "A failover could not finish: " : "Automatic failover would be refused: ")
        + lost.reason();
  }

  static Optional<String> refusalReason(Decision decision) {
    boolean refusalIsTemporary =
        decision.rule().equals("failover-running")
            || (decision.rule().equals("vetoed")
                && decision.vetoes().stream().allMatch(veto -> veto.passesInMs() != null));
    return decision.outcome() == DecisionOutcome.FAIL_OVER || refusalIsTemporary
        ? Optional.empty()
        : Optional.of(decision.reason());
  }

  /** Returns the standbys that the rules would promote. */
  Stream<PromotionCandidate> candidates() {
    return lost.candidates().stream().filter(PromotionCandidate::eligible);
  }

  /** Returns whether the standby cannot be detached, or an earlier check blocks its promotion. */
  boolean blocksPromotion(Node standby) {
    return undetachable.contains(standby.id())
        || found.stream()
            .filter(finding -> finding.severity() == Severity.FORBIDS_BOTH)
            .anyMatch(finding -> standby.name().equals(finding.node()));
  }

  /**
   * Returns whether it streams from another standby. Sender lists are compared too, because an
   * address can be written in several ways.
   */
  boolean isCascading(ServerInspection standby) {
    ServerInspection.Fact receiver = standby.firstFact(Kind.RECEIVER).orElse(null);
    if (receiver == null) {
      return false;
    }
    boolean matchesAddress =
        standbys()
            .filter(other -> other != standby)
            .map(other -> other.node().replicationAddress())
            .anyMatch(address ->
                address.host().equals(receiver.value())
                    && Integer.toString(address.port()).equals(receiver.more()));
    return matchesAddress || sharedApplicationName(receiver.name()).cascades(standby).orElse(false);
  }

  /** Returns the only direct standby, if all others cascade from it. */
  Optional<ServerInspection> onlyWitness() {
    List<ServerInspection> directStandbys =
        standbys().filter(standby -> standby.has(Kind.RECEIVER) && !isCascading(standby)).toList();
    boolean clusterManaged = primary().isPresent() && !ownership.isMonitorOnly();
    return clusterManaged && directStandbys.size() == 1 && standbys().anyMatch(this::isCascading)
        ? Optional.of(directStandbys.getFirst())
        : Optional.empty();
  }

  private SharedApplicationName<ServerInspection> sharedApplicationName(String name) {
    return new SharedApplicationName<>(
        primary().map(server -> countReceivers(server, name)).orElse(0L),
        standbys()
            .collect(Collectors.toMap(server -> server, server -> countReceivers(server, name))),
        standbys()
            .filter(it -> it.all(Kind.RECEIVER).anyMatch(fact -> fact.name().equals(name)))
            .collect(Collectors.toSet()));
  }

  private static long countReceivers(ServerInspection server, String name) {
    return server.all(Kind.SENDER).filter(sender -> sender.name().equals(name)).count();
  }
}
