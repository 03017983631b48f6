package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Adjusts a failover decision for the readiness findings. */
public final class ReadinessRules {
  private ReadinessRules() {}

  /** Predicts the decision, taking the findings into account. */
  public static Decision promise(Snapshot supposed, Readiness readiness) {
    Decision decision = RuleTable.decide(checked(supposed, readiness));
    List<Veto> vetoes = vetoes(readiness);
    return decision.outcome() == Outcome.FAIL_OVER && !vetoes.isEmpty()
        ? refused(decision, "not-ready", reasons(vetoes), decision.candidates(), vetoes)
        : new Decision(
            decision.rule(),
            decision.outcome(),
            decision.reason() + afterwards(decision, readiness),
            decision.subject(),
            decision.candidates(),
            decision.loss(),
            decision.vetoes(),
            decision.lifted(),
            decision.votes());
  }

  /**
   * Treats a standby that cannot be detached as unavailable, also for the quorum. Other blocked
   * standbys are still read, and WAL that only they hold counts as lost.
   */
  private static Facts checked(Snapshot supposed, Readiness readiness) {
    Set<NodeId> barred =
        standbys(supposed, node -> readiness.barring(node, Severity::forbidsFailover).isPresent());
    Snapshot cut = supposed.without(standbys(supposed, node -> !readiness.canBeCut(node)));
    Cluster cluster = cut.observations().cluster();
    Facts facts =
        Facts.of(
            new Snapshot(
                cut.observations().with(neverPromoting(cluster, barred)),
                cut.diagnosis(),
                cut.votes(),
                cut.circumstances(),
                cut.nowNanos()));
    List<Candidate> candidates =
        facts.candidates().stream()
            .map(it ->
                barred.contains(it.node().id())
                    ? barred(declared(it, cluster), readiness, Severity::forbidsFailover)
                    : it)
            .toList();
    return new Facts(
        cut, facts.electorate(), candidates, facts.loss(), facts.guards(), facts.writable());
  }

  private static Cluster neverPromoting(Cluster cluster, Set<NodeId> barred) {
    return cluster.with(
        cluster.nodes().stream()
            .map(node -> barred.contains(node.id()) ? node.with(Promotion.NEVER) : node)
            .toList());
  }

  /** That candidate with its node as the inventory has it. */
  private static Candidate declared(Candidate candidate, Cluster cluster) {
    return new Candidate(
        cluster.node(candidate.node().id()).orElseThrow(),
        candidate.position(),
        candidate.timeline(),
        candidate.synchronous(),
        candidate.blockedBy(),
        candidate.heldUpBy());
  }

  private static Set<NodeId> standbys(Snapshot supposed, Predicate<Node> which) {
    return supposed.observations().others().stream()
        .map(NodeObservations::node)
        .filter(which)
        .map(Node::id)
        .collect(Collectors.toSet());
  }

  /** Refuses any decision that would change the servers of a monitored-only cluster. */
  public static Decision permitted(Decision decision, Readiness readiness) {
    if (!decision.outcome().touchesServers() || !readiness.watchedOnly()) {
      return decision;
    }
    List<Veto> vetoes = vetoes(readiness);
    return refused(decision, "watched-only", reasons(vetoes), decision.candidates(), vetoes);
  }

  /**
   * Adopts the node that an external manager promoted, even if it lacks data: that manager has
   * accepted the loss.
   */
  public static Optional<Decision> follow(Snapshot snapshot, Decision decision) {
    ClusterObservations seen = snapshot.observations();
    if (!isUndecided(decision.outcome()) || seen.cluster().paused() || !isLost(snapshot)) {
      return Optional.empty();
    }
    List<NodeObservations> heirs =
        Succession.usurpers(seen)
            .filter(node -> node.takesWrites() && Succession.roseWithoutPrimary(seen, node))
            .toList();
    return heirs.size() == 1 && Succession.strays(seen).size() == 1
        ? Optional.of(adopted(decision, heirs.getFirst().node()))
        : Optional.empty();
  }

  private static boolean isUndecided(Outcome outcome) {
    return switch (outcome) {
      case REFUSE, ASK_WITNESSES, WATCH -> true;
      case NOTHING, ADOPT, RELEASE, FENCE, FAIL_OVER, SWITCH_OVER -> false;
    };
  }

  /** After the only standby is promoted, no witness remains to confirm the failure. */
  private static boolean isLost(Snapshot snapshot) {
    return switch (snapshot.diagnosis().kind()) {
      case PRIMARY_DEAD, NO_PRIMARY -> true;
      case PRIMARY_SUSPECTED ->
          snapshot
              .observations()
              .primary()
              .filter(primary ->
                  snapshot.nowNanos() - primary.unusableSince().orElse(snapshot.nowNanos())
                      >= snapshot.observations().cluster().policy().silenceLimit().toNanos())
              .isPresent();
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          PRIMARY_REJECTING,
          PRIMARY_UNREACHABLE,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          false;
    };
  }

  private static Decision adopted(Decision decision, Node heir) {
    return new Decision(
        "promoted-elsewhere",
        Outcome.ADOPT,
        heir.name()
            + " was promoted by the cluster's external manager and is adopted as the primary",
        heir.id(),
        decision.candidates(),
        decision.loss(),
        decision.vetoes(),
        decision.lifted(),
        decision.votes());
  }

  /**
   * Refuses to release a primary that another installation may have quiesced, because a standby may
   * be promoted at any moment.
   */
  public static Decision quiescedElsewhere(Decision release) {
    return refused(
        release,
        "quiesced-elsewhere",
        "writes on the primary are blocked, possibly by another installation's"
            + " switchover; if none is running, adopt the primary to allow writes again",
        release.candidates(),
        release.vetoes());
  }

  private static String afterwards(Decision decision, Readiness readiness) {
    return decision.outcome() == Outcome.FAIL_OVER
        ? decision.first().map(first -> afterwards(first.node(), readiness)).orElse("")
        : "";
  }

  /** Lists the findings that would apply after this promotion, as a suffix for a reason. */
  static String afterwards(Node promoted, Readiness readiness) {
    return readiness.findings().stream()
        .filter(found ->
            promoted.name().equals(found.node())
                || found.severity() == Severity.LONG_WAY_BACK
                || found.severity() == Severity.HOLDS_WRITES_UP)
        .map(found -> "; " + clause(found.consequence()))
        .collect(Collectors.joining());
  }

  /** With an external manager, findings that block only automatic failover are vetoes too. */
  private static List<Veto> vetoes(Readiness readiness) {
    return vetoes(
        readiness,
        severity ->
            severity == Severity.FORBIDS_BOTH
                || (readiness.watchedOnly() && severity.forbidsFailover()));
  }

  /** Converts the cluster-wide findings of that severity to vetoes. */
  static List<Veto> vetoes(Readiness readiness, Predicate<Severity> forbids) {
    return readiness.forbidding(forbids).stream()
        .map(found -> new Veto(found.check(), clause(found.consequence()), found.remedy()))
        .toList();
  }

  /** That candidate, unless a check bars it. */
  static Candidate barred(Candidate candidate, Readiness readiness, Predicate<Severity> forbids) {
    Node node = candidate.node();
    return readiness
        .barring(node, forbids)
        .map(found ->
            candidate.barred(clause(found.consequence()).substring(node.name().length() + 1)))
        .orElse(candidate);
  }

  /** Removes the final period, so that the sentence can be joined with others. */
  private static String clause(String sentence) {
    return sentence.substring(0, sentence.length() - 1);
  }

  private static String reasons(List<Veto> vetoes) {
    return vetoes.stream().map(Veto::reason).collect(Collectors.joining("; "));
  }

  private static Decision refused(
      Decision decision,
      String rule,
      String reason,
      List<Candidate> candidates,
      List<Veto> vetoes) {
    return new Decision(
        rule,
        Outcome.REFUSE,
        reason,
        null,
        candidates,
        decision.loss(),
        vetoes,
        decision.lifted(),
        decision.votes());
  }
}
