package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;

/** Decides the next change of the group state. The Raft leader proposes it. */
public final class GroupPlanner {
  /** A member that reports late may be ahead of the new primary, and then needs a rewind. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration PLACEMENT_DELAY = Duration.ofMinutes(10);

  /** For a report that could make a better member eligible. */
  private static final Duration LONG_REPORT_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration SLOW_PRIMARY_HOLD = Duration.ofMinutes(3);

  private GroupPlanner() {}

  /**
   * @param stateAge how long this revision has been current
   * @param misplacedFor how long {@link #betterPrimary} has named a member
   */
  public static Optional<GroupState> next(
      GroupView view, Duration stateAge, Duration misplacedFor) {
    GroupState state = view.state();
    Epoch epoch = state.epoch();
    if (!epoch.hasPrimary()) {
      return elect(view, stateAge).map(state::with);
    }
    if (hasPrimaryFailed(view)) {
      return Optional.of(state.with(epoch.next()));
    }
    if (isPrimaryTooSlow(view.combined(), stateAge)) {
      return Optional.of(
          state.with(
              epoch.next(),
              Stream.concat(state.slowPrimaries().stream(), Stream.of(epoch.primary()))
                  .distinct()
                  .toList()));
    }
    if (epoch.phase() == Epoch.Phase.PROMOTION) {
      return view.has(epoch.primary(), Role.PRIMARY)
          ? Optional.of(state.with(epoch.confirm()))
          : Optional.empty();
    }
    if (view.allStream() && view.allVoteInRaft() && !epoch.voters().equals(state.memberIds())) {
      return Optional.of(state.with(epoch.nextWith(state.memberIds())));
    }
    List<Member> renewed = state.members().stream().map(it -> withAnnouncedKeys(it, view)).toList();
    if (!renewed.equals(state.members())) {
      return Optional.of(state.with(renewed, state.invitation()));
    }
    if (!state.slowPrimaries().isEmpty()
        && stateAge.compareTo(SLOW_PRIMARY_HOLD) >= 0
        && view.health(epoch.primary()).commits().are(TimedCheck.Result.PASSING, epoch)) {
      return Optional.of(state.with(epoch, List.of()));
    }
    return betterPrimary(view)
        .filter(_ -> misplacedFor.compareTo(PLACEMENT_DELAY) >= 0)
        .map(state::switchingTo);
  }

  /** Returns a member whose region has fewer monitored primaries, if nothing else is going on. */
  public static Optional<String> betterPrimary(GroupView view) {
    GroupState state = view.state();
    Heartbeat primary = view.heartbeats().get(state.epoch().primary());
    Heartbeat.Placement placement = primary == null ? null : primary.placement();
    if (placement == null
        || placement.busy()
        || !new Protection(view).holds()
        || state.switchoverTarget() != null) {
      return Optional.empty();
    }
    int currentCost = placement.cost(state.primary().orElseThrow());
    return state.members().stream()
        .filter(it -> placement.cost(it) < currentCost && isPreferred(it.id(), view))
        .min(Comparator.comparingInt(placement::cost))
        .map(Member::id);
  }

  /** One broken link does not replace a primary that can still commit. */
  private static boolean hasPrimaryFailed(GroupView view) {
    Epoch epoch = view.state().epoch();
    List<String> suspecting =
        view.heartbeats().entrySet().stream()
            .filter(it -> it.getValue().suspectedEpoch() == epoch.number())
            .map(Map.Entry::getKey)
            .toList();
    return suspecting.contains(epoch.primary()) || Epoch.isMajority(suspecting, epoch.voters());
  }

  /**
   * Unless the primary's own checks explain the delay, each member is tried only once until commits
   * are quick again.
   */
  private static boolean isPrimaryTooSlow(GroupView view, Duration stateAge) {
    if (!view.commitsFail() || !view.canReplacePrimary()) {
      return false;
    }
    GroupState state = view.state();
    String primary = state.epoch().primary();
    if (!view.health(primary).fit()) {
      return true;
    }
    boolean bulkLoad =
        state.memberIds().stream().anyMatch(it -> view.health(it).commits().bulkLoad());
    List<String> tried = state.slowPrimaries();
    return !bulkLoad
        && (tried.isEmpty() || (tried.size() == 1 && stateAge.compareTo(SLOW_PRIMARY_HOLD) >= 0));
  }

  private static Optional<Epoch> elect(GroupView view, Duration stateAge) {
    GroupState state = view.state();
    Epoch epoch = state.epoch();
    Set<String> responsive = view.heartbeats().keySet();
    // Only another member can know that the previous primary has lost WAL.
    boolean complete =
        Epoch.isMajority(responsive, epoch.voters())
            && responsive.stream()
                .allMatch(it -> view.has(it, Role.DETACHED) || view.has(it, Role.UNAVAILABLE));
    KnownWal known = view.knownWal();
    Map<String, Position> reports = view.reports();
    reports.entrySet().removeIf(it -> known.hasShrunk(it.getKey(), it.getValue()));
    return reports.entrySet().stream()
        .filter(it -> epoch.canElect(it.getKey(), reports, complete))
        .max(
            Comparator.comparing((Map.Entry<String, Position> it) ->
                    it.getKey().equals(state.switchoverTarget()))
                .thenComparing(it -> !it.getKey().equals(state.failedPrimary()))
                .thenComparing(it -> view.health(it.getKey()).fit())
                .thenComparing(it -> isPreferred(it.getKey(), view))
                .thenComparing(Map.Entry::getValue, Position.RANK))
        .filter(it ->
            complete
                || stateAge.compareTo(
                        isPreferred(it.getKey(), view) ? REPORT_TIMEOUT : LONG_REPORT_TIMEOUT)
                    >= 0)
        .map(it -> epoch.elect(it.getKey(), it.getValue()));
  }

  private static boolean isPreferred(String member, GroupView view) {
    return view.health(member).fit() && !view.state().slowPrimaries().contains(member);
  }

  private static Member withAnnouncedKeys(Member member, GroupView view) {
    Heartbeat heartbeat = view.heartbeats().get(member.id());
    return heartbeat == null || heartbeat.revision() < view.state().revision()
        ? member
        : member.withKeys(heartbeat.keys());
  }
}
