package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node may be published as the primary because a person says so: it has to take writes.
 * Whose rows count is for that person, and what is on one side only is told before.
 */
public final class Adoption {
  /**
   * Of the guards of a switchover those that are not about the published primary. A failover that
   * runs is waited for, and gives way where whoever it promoted is gone.
   */
  private static final Set<String> GUARDS =
      Set.of("paused", "not-leading", "control-database-down");

  private Adoption() {}

  /**
   * @return ADOPT of the node that was named, or REFUSE
   */
  public static Decision decide(Snapshot snapshot, NodeId wanted) {
    ClusterObservations seen = snapshot.observations();
    List<Veto> vetoes =
        SwitchoverGuard.vetoes(snapshot).stream()
            .filter(veto -> GUARDS.contains(veto.guard()))
            .toList();
    NodeObservations target = seen.node(wanted).orElse(null);
    if (!vetoes.isEmpty()) {
      String all = vetoes.stream().map(Veto::reason).collect(Collectors.joining("; "));
      return refuse("adoption-vetoed", all, vetoes, snapshot);
    }
    if (target == null || !(target.takesWrites() || isFenced(seen, target))) {
      return refuse("target-takes-no-writes", whyNot(target), vetoes, snapshot);
    }
    return new Decision(
        "adoption-ordered",
        Outcome.ADOPT,
        target.node().name() + " is the primary" + onOneSideOnly(seen, target),
        wanted,
        List.of(),
        loss(seen, target),
        vetoes,
        List.of(),
        snapshot.votes());
  }

  /**
   * One that this program left without writers gets them back when it is named the primary: the
   * published one, or an old one where none is published. Whoever replaced it would be followed
   * when it returns, since its timeline is the later one, and must not be watched any more.
   */
  private static boolean isFenced(ClusterObservations seen, NodeObservations target) {
    NodeId published = seen.cluster().primary();
    boolean wanted =
        target.node().id().equals(published)
            || (published == null
                && seen.nodes().stream().noneMatch(NodeObservations::takesWrites));
    return wanted && target.current().filter(WaitForNobody::fences).isPresent();
  }

  private static String whyNot(@Nullable NodeObservations target) {
    if (target == null) {
      return "this observer does not watch that node";
    }
    String name = target.node().name();
    return target
        .current()
        .map(state -> name + " " + whyNoWrites(state))
        .orElseGet(() ->
            target
                .failure()
                .map(failed -> name + " " + failed.kind().words())
                .orElse(name + " was not asked yet"));
  }

  private static String whyNoWrites(ServerState state) {
    if (state.inRecovery()) {
      return "is a standby: order a switchover or a failover to it";
    }
    return WaitForNobody.isIn(state.synchronousStandbyNames())
        ? "is fenced: lift that on its host, and order again"
        : "is read-only by its own settings: switch default_transaction_read_only off there, and"
            + " order again";
  }

  /** What only the others have, as far as it is known: the published primary, and who writes. */
  private static String onOneSideOnly(ClusterObservations seen, NodeObservations target) {
    return seen.nodes().stream()
        .filter(other -> !other.node().id().equals(target.node().id()))
        .filter(other ->
            other.takesWrites()
                || other.node().id().equals(seen.cluster().primary())
                || Succession.usurper(seen).filter(other::equals).isPresent())
        .map(other -> "; " + left(other, target))
        .collect(Collectors.joining());
  }

  private static String left(NodeObservations other, NodeObservations target) {
    String name = other.node().name();
    String fenced =
        other.takesWrites()
            ? name + " takes writes too and is fenced: "
            : other.current().isEmpty() ? name + " has to stay stopped: " : "";
    return fenced
        + other
            .lineage()
            .flatMap(theirs -> target.lineage().flatMap(theirs::partsFrom))
            .map(fork ->
                "rows that %s wrote after %s on timeline %d are on it alone"
                    .formatted(name, fork.at(), fork.timeline()))
            .orElseGet(() ->
                other.lineage().isPresent() && target.lineage().isPresent()
                    ? "nothing that %s was seen to hold is missing".formatted(name)
                    : "which rows only %s has is not known".formatted(name));
  }

  /** Of the published primary's rows. */
  private static @Nullable Loss loss(ClusterObservations seen, NodeObservations target) {
    return seen.primary()
        .filter(primary -> !primary.node().id().equals(target.node().id()))
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::position)
        .flatMap(last -> seen.fork(target).map(fork -> last.bytesAheadOf(fork.at())))
        .<Loss>map(bytes -> new Loss.AtRisk(bytes, "the published primary has rows of its own"))
        .orElse(null);
  }

  private static Decision refuse(String rule, String reason, List<Veto> vetoes, Snapshot snapshot) {
    return new Decision(
        rule, Outcome.REFUSE, reason, null, List.of(), null, vetoes, List.of(), snapshot.votes());
  }
}
