package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a switchover or failover request is forwarded to Patroni. Patroni makes the final
 * decision; predictable refusals are reported in advance ({@code is_failover_possible} in {@code
 * patroni/api.py}).
 */
public final class PatroniRules {
  /** The rule id of requests that Patroni handles. */
  public static final String RULE = "patroni";

  /** The switchover guards that also apply when Patroni executes the operation. */
  private static final Set<String> GUARDS =
      Set.of("paused", "failover-running", "not-leading", "control-database-down");

  /**
   * @param rule the id of the refusing rule
   */
  private record Refusal(String rule, String reason) {
    Refusal(String reason) {
      this(RULE, reason);
    }
  }

  private PatroniRules() {}

  /**
   * Decides on a request for a Patroni cluster.
   *
   * @param wanted SWITCH_OVER or FAIL_OVER
   * @param target the requested standby; null for the best candidate
   * @return the wanted outcome, with a null subject if Patroni is to choose; or REFUSE
   */
  public static Decision decide(
      DecisionSnapshot snapshot,
      DecisionOutcome wanted,
      @Nullable NodeId target,
      ManagerStatus patroni) {
    if (patroni.manager() == FailoverManager.CLOUDNATIVEPG) {
      return CloudNativePgRules.decide(snapshot, wanted, target, patroni);
    }
    List<GuardVeto> vetoes = vetoes(snapshot);
    if (!vetoes.isEmpty()) {
      String all = vetoes.stream().map(GuardVeto::reason).collect(joining("; "));
      return decision(snapshot, "vetoed", DecisionOutcome.REFUSE, all, null, vetoes);
    }
    Cluster cluster = snapshot.observations().cluster();
    Node named = Optional.ofNullable(target).flatMap(cluster::node).orElse(null);
    if (named == null && wanted == DecisionOutcome.SWITCH_OVER && !allNodesPromotable(cluster)) {
      List<PromotionCandidate> targets = SwitchoverTargets.of(snapshot, null, Readiness.CLEAR);
      named = best(targets, patroni).orElse(null);
      if (named == null) {
        String why = CandidateSelector.whyNone(targets);
        return decision(snapshot, "no-target", DecisionOutcome.REFUSE, why, null, List.of());
      }
    }
    return decide(snapshot, wanted, named, patroni);
  }

  static List<GuardVeto> vetoes(DecisionSnapshot snapshot) {
    return SwitchoverGuard.vetoes(snapshot).stream()
        .filter(veto -> GUARDS.contains(veto.guard()))
        .toList();
  }

  private static Decision decide(
      DecisionSnapshot snapshot,
      DecisionOutcome wanted,
      @Nullable Node named,
      ManagerStatus patroni) {
    Optional<Refusal> refusal =
        wanted == DecisionOutcome.FAIL_OVER
            ? failover(snapshot, named, patroni)
            : switchover(named, patroni);
    NodeId subject = named == null ? null : named.id();
    return refusal
        .or(() -> otherLeader(snapshot.observations().cluster(), patroni))
        .or(() -> target(named, patroni))
        .map(it ->
            decision(snapshot, it.rule(), DecisionOutcome.REFUSE, it.reason(), null, List.of()))
        .orElseGet(() ->
            decision(snapshot, RULE, wanted, asked(wanted, named, patroni), subject, List.of()));
  }

  /**
   * Whether Patroni may choose any node. It does not know about closed regions or nodes that the
   * inventory excludes from promotion.
   */
  private static boolean allNodesPromotable(Cluster cluster) {
    return cluster.nodes().stream().allMatch(node -> node.promotion() == Promotion.ALLOWED);
  }

  /**
   * Prefers a target that Patroni accepts; otherwise returns the best, whose refusal is reported.
   */
  private static Optional<Node> best(List<PromotionCandidate> targets, ManagerStatus patroni) {
    List<Node> eligible =
        targets.stream()
            .filter(PromotionCandidate::eligible)
            .map(PromotionCandidate::node)
            .toList();
    return eligible.stream()
        .filter(node -> notSynchronous(node, patroni).or(() -> target(node, patroni)).isEmpty())
        .findFirst()
        .or(() -> eligible.stream().findFirst());
  }

  /**
   * Refuses if Patroni's leader is not the published primary. {@code POST /failover} demotes the
   * current leader, even one that Patroni has just promoted.
   */
  private static Optional<Refusal> otherLeader(Cluster cluster, ManagerStatus patroni) {
    if (patroni.standbyCluster()) {
      return Optional.of(
          new Refusal(
              "this is a standby cluster, which accepts no writes; change its leader"
                  + " with patronictl switchover"));
    }
    Optional<Node> published = Optional.ofNullable(cluster.primary()).flatMap(cluster::node);
    return patroni
        .leader()
        .filter(leader -> published.flatMap(patroni::member).filter(leader::equals).isEmpty())
        .map(leader ->
            new Refusal(
                "Patroni reports %s as the leader, but %s is published as the primary; try again once %s is published"
                    .formatted(
                        leader.name(),
                        published.map(Node::name).orElse("no node"),
                        leader.name())));
  }

  /** Refuses a drill, because the manager has no operation that switches over and back. */
  public static Decision drill(DecisionSnapshot snapshot, FailoverManager manager) {
    return decision(
        snapshot,
        manager.id(),
        DecisionOutcome.REFUSE,
        "drills are not supported for clusters managed by "
            + manager.displayName()
            + "; switch over, then switch back",
        null,
        List.of());
  }

  /** Returns a copy of the decision with Patroni's result. */
  public static Decision withResult(Decision decision, DecisionOutcome outcome, String words) {
    return new Decision(
        decision.rule(),
        outcome,
        words,
        decision.subject(),
        decision.candidates(),
        decision.loss(),
        decision.vetoes(),
        decision.lifted(),
        decision.votes());
  }

  private static Optional<Refusal> failover(
      DecisionSnapshot snapshot, @Nullable Node named, ManagerStatus patroni) {
    if (snapshot.observations().primary().filter(NodeObservations::acceptsWrites).isPresent()) {
      return Optional.of(
          new Refusal(
              "takes-writes", "the primary accepts writes; use a switchover, which loses no data"));
    }
    return unavailable(patroni)
        .or(() ->
            named == null
                ? Optional.of(new Refusal("Patroni requires a target node for a manual failover"))
                : Optional.empty());
  }

  private static Optional<Refusal> switchover(@Nullable Node named, ManagerStatus patroni) {
    if (patroni.silence() == null && patroni.leader().isEmpty()) {
      return Optional.of(
          new Refusal("primary-not-well", "Patroni reports no leader; use a failover instead"));
    }
    return unavailable(patroni)
        .or(() ->
            named == null && patroni.paused()
                ? Optional.of(
                    new Refusal("Patroni is paused, so a switchover requires a target node"))
                : Optional.empty())
        .or(() -> notSynchronous(named, patroni));
  }

  private static Optional<Refusal> unavailable(ManagerStatus patroni) {
    return Optional.ofNullable(patroni.silence())
        .map(why ->
            new Refusal("Patroni manages this cluster, but its API is not responding: " + why))
        .or(() ->
            Optional.ofNullable(patroni.denial())
                .map(why -> new Refusal("the Patroni API denies changes: " + why)));
  }

  /** In synchronous mode, Patroni switches over only to a synchronous standby. */
  private static Optional<Refusal> notSynchronous(@Nullable Node named, ManagerStatus patroni) {
    String all =
        patroni.members().stream()
            .filter(Member::synchronous)
            .map(Member::name)
            .collect(joining(", "));
    boolean other =
        named != null
            && !all.isEmpty()
            && patroni.member(named).filter(it -> !it.synchronous()).isPresent();
    return other
        ? Optional.of(new Refusal("Patroni switches over only to a synchronous standby: " + all))
        : Optional.empty();
  }

  private static Optional<Refusal> target(@Nullable Node named, ManagerStatus patroni) {
    if (named == null) {
      return Optional.empty();
    }
    Member member = patroni.member(named).orElse(null);
    if (member == null) {
      String all = patroni.members().stream().map(Member::name).collect(joining(", "));
      return Optional.of(
          new Refusal("Patroni has no member " + named.name() + "; its members are: " + all));
    }
    if (patroni.leader().filter(member::equals).isPresent()) {
      return Optional.of(new Refusal(named.name() + " is already the Patroni leader"));
    }
    if (member.barred()) {
      return Optional.of(
          new Refusal(named.name() + " cannot be promoted: its Patroni tags exclude it"));
    }
    return member.healthy()
        ? Optional.empty()
        : Optional.of(
            new Refusal(
                named.name() + " cannot be promoted: its Patroni state is " + state(member)));
  }

  private static String state(Member member) {
    return member.state().isEmpty() ? "unknown" : member.state();
  }

  private static String asked(DecisionOutcome wanted, @Nullable Node named, ManagerStatus patroni) {
    String from = patroni.leader().map(leader -> " from " + leader.name()).orElse("");
    String to = named == null ? "" : " to " + named.name();
    return "Patroni is asked to "
        + (wanted == DecisionOutcome.FAIL_OVER ? "fail over" : "switch over" + from)
        + to
        + " and makes the final decision";
  }

  private static Decision decision(
      DecisionSnapshot snapshot,
      String rule,
      DecisionOutcome outcome,
      String reason,
      @Nullable NodeId subject,
      List<GuardVeto> vetoes) {
    return new Decision(
        rule, outcome, reason, subject, List.of(), null, vetoes, List.of(), snapshot.votes());
  }
}
