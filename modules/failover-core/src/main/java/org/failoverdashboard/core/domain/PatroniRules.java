package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.PatroniCluster.Member;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/**
 * Whether an order goes to Patroni. It decides itself, and may refuse; what it would refuse as far
 * as can be known without asking is told before ({@code is_failover_possible} in its {@code
 * patroni/api.py}).
 */
public final class PatroniRules {
  /** The rule by which an order is Patroni's. */
  public static final String RULE = "patroni";

  /** Of the guards of a switchover those that hold for whoever carries it out. */
  private static final Set<String> GUARDS =
      Set.of("paused", "failover-running", "not-leading", "control-database-down");

  /**
   * @param rule by which it is refused
   */
  private record Refusal(String rule, String reason) {
    Refusal(String reason) {
      this(RULE, reason);
    }
  }

  private PatroniRules() {}

  /**
   * @param wanted SWITCH_OVER or FAIL_OVER
   * @param target the standby that was named; null when the best one is meant
   * @return the same outcome, with null for a subject when Patroni is to choose; or REFUSE
   */
  public static Decision decide(
      Snapshot snapshot, Outcome wanted, @Nullable NodeId target, PatroniCluster patroni) {
    List<Veto> vetoes = vetoes(snapshot);
    if (!vetoes.isEmpty()) {
      String all = vetoes.stream().map(Veto::reason).collect(joining("; "));
      return decision(snapshot, "vetoed", Outcome.REFUSE, all, null, vetoes);
    }
    Cluster cluster = snapshot.observations().cluster();
    Node named = Optional.ofNullable(target).flatMap(cluster::node).orElse(null);
    if (named == null && wanted == Outcome.SWITCH_OVER && !anybody(cluster)) {
      List<Candidate> targets = SwitchoverTargets.of(snapshot, null, Readiness.CLEAR);
      named = best(targets, patroni).orElse(null);
      if (named == null) {
        String why = Candidates.whyNone(targets);
        return decision(snapshot, "no-target", Outcome.REFUSE, why, null, List.of());
      }
    }
    return decide(snapshot, wanted, named, patroni);
  }

  static List<Veto> vetoes(Snapshot snapshot) {
    return SwitchoverGuard.vetoes(snapshot).stream()
        .filter(veto -> GUARDS.contains(veto.guard()))
        .toList();
  }

  private static Decision decide(
      Snapshot snapshot, Outcome wanted, @Nullable Node named, PatroniCluster patroni) {
    Optional<Refusal> refusal =
        wanted == Outcome.FAIL_OVER
            ? failover(snapshot, named, patroni)
            : switchover(named, patroni);
    NodeId subject = named == null ? null : named.id();
    return refusal
        .or(() -> otherLeader(snapshot.observations().cluster(), patroni))
        .or(() -> target(named, patroni))
        .map(it -> decision(snapshot, it.rule(), Outcome.REFUSE, it.reason(), null, List.of()))
        .orElseGet(() ->
            decision(snapshot, RULE, wanted, asked(wanted, named, patroni), subject, List.of()));
  }

  /**
   * Whether it may choose among all of them. It knows nothing of closed regions, nor of whom the
   * inventory wants promoted never.
   */
  private static boolean anybody(Cluster cluster) {
    return cluster.nodes().stream().allMatch(node -> node.promotion() == Promotion.ALLOWED);
  }

  /** Rather one that Patroni takes; where there is none, its refusal of the best is told. */
  private static Optional<Node> best(List<Candidate> targets, PatroniCluster patroni) {
    List<Node> eligible =
        targets.stream().filter(Candidate::eligible).map(Candidate::node).toList();
    return eligible.stream()
        .filter(node -> notSynchronous(node, patroni).or(() -> target(node, patroni)).isEmpty())
        .findFirst()
        .or(() -> eligible.stream().findFirst());
  }

  /**
   * Whoever it has just promoted would be sent back: {@code POST /failover} names no leader, and
   * has whoever leads step down.
   */
  private static Optional<Refusal> otherLeader(Cluster cluster, PatroniCluster patroni) {
    if (patroni.standbyCluster()) {
      return Optional.of(
          new Refusal(
              "it is a standby cluster, where nobody takes writes: move its leader by patronictl"
                  + " switchover"));
    }
    Optional<Node> published = Optional.ofNullable(cluster.primary()).flatMap(cluster::node);
    return patroni
        .leader()
        .filter(leader -> published.flatMap(patroni::member).filter(leader::equals).isEmpty())
        .map(leader ->
            new Refusal(
                "%s leads, says Patroni, and %s is published as the primary: order it again once %s is published"
                    .formatted(
                        leader.name(), published.map(Node::name).orElse("nobody"), leader.name())));
  }

  /** It has no word for the way back. */
  public static Decision drill(Snapshot snapshot) {
    return decision(
        snapshot,
        RULE,
        Outcome.REFUSE,
        "Patroni decides about this cluster, and knows no drills: order a switchover there, and one"
            + " back",
        null,
        List.of());
  }

  /** That decision after Patroni has answered. */
  public static Decision ended(Decision decision, Outcome outcome, String words) {
    return new Decision(
        RULE,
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
      Snapshot snapshot, @Nullable Node named, PatroniCluster patroni) {
    if (snapshot.observations().primary().filter(NodeObservations::takesWrites).isPresent()) {
      return Optional.of(
          new Refusal(
              "takes-writes", "the primary takes writes: a switchover loses nothing, order that"));
    }
    return silence(patroni)
        .or(() ->
            named == null
                ? Optional.of(
                    new Refusal("Patroni fails over by an order only to a node that is named"))
                : Optional.empty());
  }

  private static Optional<Refusal> switchover(@Nullable Node named, PatroniCluster patroni) {
    if (patroni.silence() == null && patroni.leader().isEmpty()) {
      return Optional.of(
          new Refusal("primary-not-well", "Patroni knows no leader now: order a failover"));
    }
    return silence(patroni)
        .or(() ->
            named == null && patroni.paused()
                ? Optional.of(
                    new Refusal(
                        "Patroni is paused, and then switches over only to a node that is named"))
                : Optional.empty())
        .or(() -> notSynchronous(named, patroni));
  }

  private static Optional<Refusal> silence(PatroniCluster patroni) {
    return Optional.ofNullable(patroni.silence())
        .map(why -> new Refusal("Patroni decides about this cluster, and does not answer: " + why));
  }

  /** In its synchronous mode it switches over to no other than these. */
  private static Optional<Refusal> notSynchronous(@Nullable Node named, PatroniCluster patroni) {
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

  private static Optional<Refusal> target(@Nullable Node named, PatroniCluster patroni) {
    if (named == null) {
      return Optional.empty();
    }
    Member member = patroni.member(named).orElse(null);
    if (member == null) {
      String all = patroni.members().stream().map(Member::name).collect(joining(", "));
      return Optional.of(
          new Refusal("Patroni knows no member " + named.name() + "; it knows: " + all));
    }
    if (patroni.leader().filter(member::equals).isPresent()) {
      return Optional.of(new Refusal(named.name() + " leads already, says Patroni"));
    }
    if (member.barred()) {
      return Optional.of(
          new Refusal(named.name() + " is no choice: its tags in Patroni let nobody promote it"));
    }
    return member.well()
        ? Optional.empty()
        : Optional.of(
            new Refusal(named.name() + " is no choice: Patroni calls it " + state(member)));
  }

  private static String state(Member member) {
    return member.state().isEmpty() ? "unknown" : member.state();
  }

  private static String asked(Outcome wanted, @Nullable Node named, PatroniCluster patroni) {
    String from = patroni.leader().map(leader -> " from " + leader.name()).orElse("");
    String to = named == null ? "" : " to " + named.name();
    return "Patroni is asked to "
        + (wanted == Outcome.FAIL_OVER ? "fail over" : "switch over" + from)
        + to
        + ", and decides itself";
  }

  private static Decision decision(
      Snapshot snapshot,
      String rule,
      Outcome outcome,
      String reason,
      @Nullable NodeId subject,
      List<Veto> vetoes) {
    return new Decision(
        rule, outcome, reason, subject, List.of(), null, vetoes, List.of(), snapshot.votes());
  }
}
