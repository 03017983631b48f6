package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;

/** Decides the next change of the group state. The Raft leader proposes it. */
public final class GroupPlanner {
  /** A member that reports late may be ahead of the new primary, and then needs a rewind. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration PLACEMENT_DELAY = Duration.ofMinutes(10);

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
        || !view.toleratesLoss()
        || state.switchoverTarget() != null) {
      return Optional.empty();
    }
    int currentCost = placement.cost(state.primary().orElseThrow());
    return state.members().stream()
        .filter(it -> placement.cost(it) < currentCost)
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

  private static Optional<Epoch> elect(GroupView view, Duration stateAge) {
    GroupState state = view.state();
    Epoch epoch = state.epoch();
    Map<String, Position> reports = new TreeMap<>();
    view.heartbeats()
        .forEach((member, heartbeat) -> {
          Position report = heartbeat.database().report();
          if (report != null && view.has(member, Role.DETACHED)) {
            reports.put(member, report);
          }
        });
    boolean complete =
        view.heartbeats().keySet().stream()
            .allMatch(it -> reports.containsKey(it) || view.has(it, Role.UNAVAILABLE));
    if (!complete && stateAge.compareTo(REPORT_TIMEOUT) < 0) {
      return Optional.empty();
    }
    return reports.entrySet().stream()
        .filter(it -> epoch.canElect(it.getKey(), reports))
        .max(
            Comparator.comparing((Map.Entry<String, Position> it) ->
                    it.getKey().equals(state.switchoverTarget()))
                .thenComparing(it -> !it.getKey().equals(state.failedPrimary()))
                .thenComparing(Map.Entry::getValue, Position.RANK))
        .map(it -> epoch.elect(it.getKey(), it.getValue()));
  }

  private static Member withAnnouncedKeys(Member member, GroupView view) {
    Heartbeat heartbeat = view.heartbeats().get(member.id());
    return heartbeat == null || heartbeat.revision() < view.state().revision()
        ? member
        : member.withKeys(heartbeat.keys());
  }
}
