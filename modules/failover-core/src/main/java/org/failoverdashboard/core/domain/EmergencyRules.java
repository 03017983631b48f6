package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.EmergencyApproval;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides on a failover without the control database. The {@link RuleTable} decides as for a manual
 * failover. These rules add what the leader lease normally excludes: other instances may still be
 * acting behind a network partition.
 */
public final class EmergencyRules {
  public static final String COMMIT_ALONE = "commit-alone";
  public static final String OWNER_UNKNOWN = "owner-unknown";
  private static final String NODE_UNREACHABLE = "node-unreachable";
  private static final String STANDBY_DETACHED = "standby-detached";

  /** The operator's confirmation replaces these guards. */
  private static final Set<String> WAIVED_GUARDS =
      Set.of(
          "control-database-down",
          "not-leading",
          "not-enough-observers",
          ManualFailoverRequest.CIRCUIT_BREAKER,
          "warm-up",
          "cool-down");

  /**
   * All IDs that an operator can override. A pause or maintenance cannot be ended without the
   * control database.
   */
  public static final Set<String> OVERRIDES =
      Set.of(
          COMMIT_ALONE,
          OWNER_UNKNOWN,
          NODE_UNREACHABLE,
          STANDBY_DETACHED,
          ApprovalRule.RULE,
          DecisionFacts.NOT_PROVED_RULE,
          DataLossEstimator.LOSS_RULE,
          DataLossEstimator.SPLIT_BRAIN_RULE,
          TimelineDivergence.COMPETING_HISTORIES_RULE,
          "primary-never-seen",
          "paused",
          "primary-in-maintenance");

  /** An approval states the loss, and that the primary must be stopped, in its own words. */
  private static final Set<String> IMPLIED_RISKS =
      Set.of(
          DataLossEstimator.LOSS_RULE,
          DataLossEstimator.SPLIT_BRAIN_RULE,
          DecisionFacts.NOT_PROVED_RULE);

  /**
   * @param decision the decision once all risks are accepted
   * @param risks the reason for each override that the failover needs, by its ID
   */
  public record Plan(Decision decision, PreFailoverTopology topology, Map<String, String> risks) {
    /** Returns the standby that a plan which fails over promotes. */
    public Node target() {
      return decision.bestCandidate().orElseThrow().node();
    }

    public boolean needsApproval() {
      return decision.outcome() == DecisionOutcome.FAIL_OVER
          && topology.cluster().needsApproval(target());
    }
  }

  private EmergencyRules() {}

  /**
   * Returns the evidence that the primary is running or was replaced. It cannot be overridden.
   *
   * @param candidate the node that an earlier attempt may have promoted, or null
   */
  public static Optional<String> conflict(DecisionSnapshot snapshot, @Nullable NodeId candidate) {
    ClusterObservations observations = snapshot.observations();
    Optional<String> promoted = otherPromotion(snapshot, candidate);
    if (promoted.isPresent()
        || (candidate != null && candidate.equals(snapshot.cluster().primary()))
        || Optional.ofNullable(candidate)
            .flatMap(observations::node)
            .filter(NodeObservations::acceptsWrites)
            .isPresent()) {
      return promoted;
    }
    Diagnosis.Kind kind = snapshot.diagnosis().kind();
    if (kind != Diagnosis.Kind.PRIMARY_DEAD && kind != Diagnosis.Kind.PRIMARY_SUSPECTED) {
      return Optional.of("the primary is not down: " + snapshot.diagnosis().evidence());
    }
    return observations.others().stream()
        .filter(node ->
            kind == Diagnosis.Kind.PRIMARY_SUSPECTED && streamsFromPrimary(observations, node))
        .map(node -> "the primary is not down: " + node.node().name() + " still receives WAL")
        .findFirst();
  }

  private static boolean streamsFromPrimary(
      ClusterObservations observations, NodeObservations node) {
    return node.current()
            .map(ServerState::receiver)
            .filter(ServerState.Receiver::streaming)
            .isPresent()
        && observations.others().stream().noneMatch(other -> observations.sends(other, node));
  }

  /** Describes a node other than the candidate that has taken the primary's place. */
  public static Optional<String> otherPromotion(
      DecisionSnapshot snapshot, @Nullable NodeId candidate) {
    int timeline = DecisionFacts.topology(snapshot).map(PreFailoverTopology::timeline).orElse(0);
    return snapshot.observations().others().stream()
        .filter(node -> !node.node().id().equals(candidate))
        .filter(node ->
            node.acceptsWrites()
                || node.lastKnown()
                    .filter(state -> !state.inRecovery() && state.timeline() > timeline)
                    .isPresent())
        .map(node -> node.node().name() + " was already promoted, manually or by another instance")
        .findFirst();
  }

  /**
   * Plans the request. If it has no target and is refused, plans it for the best standby that needs
   * approval instead. The operator must then name that standby.
   *
   * @param detachedHere the standbys that an earlier attempt has detached
   */
  public static Plan plan(
      DecisionSnapshot snapshot, ManualFailoverRequest request, Set<NodeId> detachedHere) {
    Plan plan = acceptAllRisks(snapshot, request, detachedHere);
    if (request.target() != null || plan.decision().outcome() == DecisionOutcome.FAIL_OVER) {
      return plan;
    }
    return plan.decision().candidates().stream()
        .map(PromotionCandidate::node)
        .filter(snapshot.cluster()::needsApproval)
        .map(node ->
            new ManualFailoverRequest(
                request.actor(), request.reason(), node.id(), request.overrides()))
        .map(named -> acceptAllRisks(snapshot, named, detachedHere))
        .filter(it -> it.decision().outcome() == DecisionOutcome.FAIL_OVER)
        // Only the operator can choose between timelines.
        .filter(it -> !it.risks().containsKey(TimelineDivergence.COMPETING_HISTORIES_RULE))
        .findFirst()
        .orElse(plan);
  }

  /**
   * Describes a plan that fails over. An override accepts a kind of risk, so the digest adds its
   * extent: the loss, and the nodes that cannot be checked.
   */
  public static EmergencyApproval approval(Plan plan) {
    Cluster cluster = plan.topology().cluster();
    String target = plan.target().name();
    DataLoss loss = Objects.requireNonNull(plan.decision().loss());
    String consequences =
        plan.risks().entrySet().stream()
            .filter(it -> !IMPLIED_RISKS.contains(it.getKey()))
            .map(it -> " Risk: " + it.getValue() + ".")
            .collect(Collectors.joining("", "Data loss: " + loss.describe() + ".", ""));
    String digest =
        PreviewDigest.of(
            List.of(
                cluster.id(),
                plan.topology().oldPrimary(),
                plan.topology().timeline(),
                target,
                DataLoss.category(loss),
                loss.bytes(),
                plan.risks().getOrDefault(NODE_UNREACHABLE, ""),
                plan.risks().getOrDefault(STANDBY_DETACHED, "")));
    return new EmergencyApproval(
        cluster.name(), target, consequences, List.copyOf(plan.risks().keySet()), digest);
  }

  /** The plan also names the risks that the request already overrides. */
  private static Plan acceptAllRisks(
      DecisionSnapshot snapshot, ManualFailoverRequest request, Set<NodeId> detachedHere) {
    Map<String, String> risks = new LinkedHashMap<>();
    collectRisks(
        snapshot,
        new ManualFailoverRequest(request.actor(), request.reason(), request.target(), Set.of()),
        risks);
    DecisionFacts facts = collectRisks(snapshot, request, risks);
    Decision decision = RuleTable.decide(facts);
    risks.putAll(furtherRisks(snapshot.observations(), decision, detachedHere));
    return new Plan(decision, Objects.requireNonNull(facts.topology()), risks);
  }

  /**
   * Applies the rules until no override is left to add, so that the operator sees all risks at
   * once.
   */
  private static DecisionFacts collectRisks(
      DecisionSnapshot snapshot, ManualFailoverRequest request, Map<String, String> risks) {
    // A failover that this instance claimed just as the control database failed cannot continue.
    DecisionSnapshot idle = snapshot.withContext(snapshot.circumstances().withoutRunningFailover());
    while (true) {
      Set<String> overrides = new HashSet<>(request.overrides());
      risks.keySet().stream()
          .filter(ManualFailoverRequest.OVERRIDABLE_GUARDS::contains)
          .forEach(overrides::add);
      DecisionFacts facts =
          facts(
              idle.withRequest(
                  new ManualFailoverRequest(
                      request.actor(), request.reason(), request.target(), overrides)),
              risks.keySet());
      Decision decision = RuleTable.decide(facts);
      int known = risks.size();
      for (OperationBlocker blocker : OperationBlockers.of(decision)) {
        String id = Objects.requireNonNullElse(blocker.override(), blocker.id());
        if (OVERRIDES.contains(id)) {
          risks.putIfAbsent(id, blocker.reason());
        }
      }
      if (risks.size() == known) {
        return facts;
      }
    }
  }

  private static DecisionFacts facts(DecisionSnapshot snapshot, Set<String> accepted) {
    FailoverGuard.Vetoes vetoes = FailoverGuard.vetoes(snapshot);
    List<GuardVeto> standing = new ArrayList<>();
    List<GuardVeto> overridden = new ArrayList<>(vetoes.overridden());
    for (GuardVeto veto : vetoes.standing()) {
      (WAIVED_GUARDS.contains(veto.guard()) || accepted.contains(veto.guard())
              ? overridden
              : standing)
          .add(veto);
    }
    return DecisionFacts.of(
        snapshot, new FailoverGuard.Vetoes(standing, overridden), topology(snapshot));
  }

  /**
   * A leader behind a partition can change the synchronous standbys, or let the primary commit
   * alone. The last observed settings therefore count only if this instance saw the primary exit,
   * and reads every standby.
   */
  private static PreFailoverTopology topology(DecisionSnapshot snapshot) {
    PreFailoverTopology seen = DecisionFacts.topology(snapshot).orElseThrow();
    SynchronousCommitConfig config = seen.waited();
    boolean current =
        !seen.mayLive()
            && !snapshot.cluster().policy().continuesWithoutStandby()
            && snapshot.observations().others().stream()
                .allMatch(node -> node.current().isPresent());
    if (current || config.level().isEmpty()) {
      return seen;
    }
    return new PreFailoverTopology(
        seen.cluster(),
        seen.oldPrimary(),
        seen.database(),
        seen.position(),
        seen.timeline(),
        new SynchronousCommitConfig(
            config.standbyNames(),
            SynchronousCommitConfig.POSSIBLY_OUTDATED,
            config.receivers(),
            config.names(),
            config.exempt()),
        seen.mayLive(),
        seen.request(),
        seen.drawbacks());
  }

  private static Map<String, String> furtherRisks(
      ClusterObservations observations, Decision decision, Set<NodeId> detachedHere) {
    Map<String, String> risks = new LinkedHashMap<>();
    BinaryOperator<String> join = (first, second) -> first + "; " + second;
    for (NodeObservations node : observations.others()) {
      String name = node.node().name();
      ServerState state = node.current().orElse(null);
      if (state == null) {
        risks.merge(
            NODE_UNREACHABLE,
            name + " does not respond, and another instance may have promoted it",
            join);
      } else if (state.inRecovery()
          && !state.hasUpstream()
          && !detachedHere.contains(node.node().id())) {
        risks.merge(
            STANDBY_DETACHED,
            name + " has no primary_conninfo, so another instance may be failing over",
            join);
      }
    }
    if (ApprovalRule.needed(observations.cluster().policy(), decision)) {
      risks.put(
          ApprovalRule.RULE,
          "the policy requires a second user's approval, which cannot be recorded now");
    }
    decision
        .bestCandidate()
        .flatMap(best -> observations.node(best.node().id()))
        .filter(best -> lacksStandbys(observations, best))
        .ifPresent(best ->
            risks.put(
                COMMIT_ALONE,
                "too few synchronous standbys are left, so new commits would exist only on "
                    + best.node().name()));
    return risks;
  }

  private static boolean lacksStandbys(
      ClusterObservations observations, NodeObservations candidate) {
    SynchronousSetting setting =
        SynchronousSetting.of(
            candidate.current().map(ServerState::synchronousStandbyNames).orElse(""));
    return followers(observations, candidate.node())
            .filter(node -> setting.counts(node.receiverName()))
            .count()
        < setting.needed();
  }

  /** Returns the standbys that would be repointed to the candidate. */
  public static Stream<NodeObservations> followers(
      ClusterObservations observations, Node candidate) {
    return observations.others().stream()
        .filter(node -> !node.node().id().equals(candidate.id()) && !node.node().maintenance())
        .filter(node ->
            node.current().filter(state -> state.inRecovery() && !state.hasDiverged()).isPresent());
  }
}
