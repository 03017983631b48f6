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

/** What the checks that are tried all the time change about a decision. */
public final class ReadinessRules {
  private ReadinessRules() {}

  /** What would be done, as far as the checks let it. */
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
   * A standby that could not be cut is as good as gone: its WAL could not be read, nor would it
   * count for a quorum. One that is barred otherwise is cut and read like the others, and what it
   * holds beyond the one that is promoted would be lost.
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

  /** Where nothing may be changed on the servers, nothing is begun; who leads is followed. */
  public static Decision permitted(Decision decision, Readiness readiness) {
    if (!decision.outcome().touchesServers() || !readiness.watchedOnly()) {
      return decision;
    }
    List<Veto> vetoes = vetoes(readiness);
    return refused(decision, "watched-only", reasons(vetoes), decision.candidates(), vetoes);
  }

  /**
   * Publishes whoever began to take writes when the published primary was lost, also where it lacks
   * some of what that one had: whoever decides about the cluster has given that up.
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

  /** Once its only standby was promoted, nobody is left to bear witness that it is dead. */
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
        heir.name() + " was promoted by whoever decides about this cluster, and is followed",
        heir.id(),
        decision.candidates(),
        decision.loss(),
        decision.vetoes(),
        decision.lifted(),
        decision.votes());
  }

  /**
   * A primary that neither a hold nor a record shows to be quiesced by this installation: its
   * writers are left to whoever took them, since a standby may be promoted any moment.
   */
  public static Decision quiescedElsewhere(Decision release) {
    return refused(
        release,
        "quiesced-elsewhere",
        "the primary has no writers, and nothing shows that this installation took them: another one"
            + " may be in the middle of a switchover; should nobody be at it any more, an order to"
            + " adopt the primary gives them back",
        release.candidates(),
        release.vetoes());
  }

  private static String afterwards(Decision decision, Readiness readiness) {
    return decision.outcome() == Outcome.FAIL_OVER
        ? decision.first().map(first -> afterwards(first.node(), readiness)).orElse("")
        : "";
  }

  /** What would be worse with that primary than it was before, to be added to a reason. */
  static String afterwards(Node promoted, Readiness readiness) {
    return readiness.findings().stream()
        .filter(found ->
            promoted.name().equals(found.node())
                || found.severity() == Severity.LONG_WAY_BACK
                || found.severity() == Severity.HOLDS_WRITES_UP)
        .map(found -> "; " + clause(found.consequence()))
        .collect(Collectors.joining());
  }

  /** Where somebody else decides, what leaves only orders to this program forbids it too. */
  private static List<Veto> vetoes(Readiness readiness) {
    return vetoes(
        readiness,
        severity ->
            severity == Severity.FORBIDS_BOTH
                || (readiness.watchedOnly() && severity.forbidsFailover()));
  }

  /** What forbids it for the whole cluster, each with what to do. */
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

  /** A sentence to be put together with others; what bars a standby begins with its name. */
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
