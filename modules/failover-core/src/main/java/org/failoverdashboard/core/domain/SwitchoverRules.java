package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Decides whether a requested switchover can start, and chooses its target. */
public final class SwitchoverRules {
  private SwitchoverRules() {}

  /**
   * Decides on a switchover request.
   *
   * @param wanted the requested standby; null for the best candidate
   * @param readiness the result of the readiness checks
   * @return SWITCH_OVER with the target as its subject, or REFUSE
   */
  public static Decision decide(Snapshot snapshot, @Nullable NodeId wanted, Readiness readiness) {
    return decide(snapshot, wanted, readiness, vetoes(snapshot, readiness));
  }

  /** Decides about a drill: a switchover that the policy must allow as well. */
  public static Decision drill(Snapshot snapshot, @Nullable NodeId wanted, Readiness readiness) {
    List<Veto> vetoes = vetoes(snapshot, readiness);
    if (!snapshot.observations().cluster().policy().drillsAllowed()) {
      vetoes.add(
          new Veto(
              "drills-not-allowed",
              "the policy does not allow drills",
              "allow drills in the policy"));
    }
    return decide(snapshot, wanted, readiness, vetoes);
  }

  private static List<Veto> vetoes(Snapshot snapshot, Readiness readiness) {
    List<Veto> vetoes = new ArrayList<>(SwitchoverGuard.vetoes(snapshot));
    vetoes.addAll(ReadinessRules.vetoes(readiness, Severity::forbidsSwitchover));
    return vetoes;
  }

  private static Decision decide(
      Snapshot snapshot, @Nullable NodeId wanted, Readiness readiness, List<Veto> vetoes) {
    List<Candidate> targets = SwitchoverTargets.of(snapshot, wanted, readiness);
    Candidate target = target(targets, wanted);
    if (!vetoes.isEmpty()) {
      String all = vetoes.stream().map(Veto::reason).collect(Collectors.joining("; "));
      return refuse("switchover-vetoed", all, targets, vetoes, snapshot);
    }
    if (target == null) {
      return refuse("no-target", Candidates.whyNone(targets), targets, vetoes, snapshot);
    }
    if (!target.eligible()) {
      String why = target.node().name() + " " + target.blockedBy();
      return refuse("target-barred", why, targets, vetoes, snapshot);
    }
    return new Decision(
        "switchover-ordered",
        Outcome.SWITCH_OVER,
        target.node().name()
            + " becomes the primary; no acknowledged commit is lost"
            + ReadinessRules.afterwards(target.node(), readiness),
        target.node().id(),
        targets,
        new Loss.None(),
        vetoes,
        List.of(),
        snapshot.votes());
  }

  private static @Nullable Candidate target(List<Candidate> targets, @Nullable NodeId wanted) {
    return targets.stream()
        .filter(it -> wanted == null ? it.eligible() : it.node().id().equals(wanted))
        .findFirst()
        .orElse(null);
  }

  private static Decision refuse(
      String rule, String reason, List<Candidate> targets, List<Veto> vetoes, Snapshot snapshot) {
    return new Decision(
        rule, Outcome.REFUSE, reason, null, targets, null, vetoes, List.of(), snapshot.votes());
  }
}
