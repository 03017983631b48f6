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
 * Decides on a user's request to adopt a writable node as the primary, and reports which data would
 * be lost.
 */
public final class Adoption {
  /**
   * The switchover guards that apply. A running failover is awaited instead, and yields if its
   * candidate is gone.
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
   * Whether the target is a fenced node that adoption may unfence: the published primary, or any
   * node if there is no primary.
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
      return "this instance does not monitor that node";
    }
    String name = target.node().name();
    return target
        .current()
        .map(state -> name + " " + whyNoWrites(state))
        .orElseGet(() ->
            target
                .failure()
                .map(failed -> name + " " + failed.kind().words())
                .orElse(name + " has not been probed yet"));
  }

  private static String whyNoWrites(ServerState state) {
    if (state.inRecovery()) {
      return "is a standby: request a switchover or a failover to it";
    }
    return WaitForNobody.isIn(state.synchronousStandbyNames())
        ? "is fenced: unfence it on its host and try again"
        : "is configured as read-only: turn default_transaction_read_only off and try again";
  }

  /** Describes the data that exists only on the published primary or on other writable nodes. */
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
            ? name + " also accepts writes and will be fenced: "
            : other.current().isEmpty() ? name + " has to stay stopped: " : "";
    return fenced
        + other
            .lineage()
            .flatMap(theirs -> target.lineage().flatMap(theirs::partsFrom))
            .map(fork ->
                "rows that %s wrote after %s on timeline %d exist only on that node"
                    .formatted(name, fork.at(), fork.timeline()))
            .orElseGet(() ->
                other.lineage().isPresent() && target.lineage().isPresent()
                    ? "no known data of %s is missing".formatted(name)
                    : "it is unknown which rows exist only on %s".formatted(name));
  }

  /** Estimates the loss relative to the published primary. */
  private static @Nullable Loss loss(ClusterObservations seen, NodeObservations target) {
    return seen.primary()
        .filter(primary -> !primary.node().id().equals(target.node().id()))
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::position)
        .flatMap(last -> seen.fork(target).map(fork -> last.bytesAheadOf(fork.at())))
        .<Loss>map(bytes -> new Loss.AtRisk(bytes, "some rows exist only on the published primary"))
        .orElse(null);
  }

  private static Decision refuse(String rule, String reason, List<Veto> vetoes, Snapshot snapshot) {
    return new Decision(
        rule, Outcome.REFUSE, reason, null, List.of(), null, vetoes, List.of(), snapshot.votes());
  }
}
