package org.failoverdashboard.group.domain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;

/**
 * What one member knows.
 *
 * @param heartbeats of the responsive members, including this one, by id
 * @param relayed the heartbeats that it receives only through the third member
 * @param dismissal why this process no longer takes part in the group; otherwise empty
 */
public record GroupView(
    GroupState state,
    Map<String, Heartbeat> heartbeats,
    Map<String, Heartbeat> relayed,
    String dismissal) {

  /** Returns the view that all members share, even if one link is broken. */
  GroupView combined() {
    Map<String, Heartbeat> all = new HashMap<>(relayed);
    all.putAll(heartbeats);
    return new GroupView(state, all, Map.of(), dismissal);
  }

  Health health(String member) {
    Heartbeat heartbeat = heartbeats.get(member);
    return heartbeat == null ? Health.UNKNOWN : heartbeat.health();
  }

  KnownWal knownWal() {
    KnownWal known = KnownWal.NONE;
    for (Heartbeat heartbeat : heartbeats.values()) {
      known = known.merge(heartbeat.highestPositions());
    }
    return known;
  }

  /** Returns the positions of the detached members. */
  Map<String, Position> reports() {
    Map<String, Position> reports = new TreeMap<>();
    heartbeats.forEach((member, heartbeat) -> {
      Position report = heartbeat.database().report();
      if (report != null && has(member, Role.DETACHED)) {
        reports.put(member, report);
      }
    });
    return reports;
  }

  /** Whether the test commits of a majority have failed or been late for some time. */
  boolean commitsFail() {
    return Epoch.isMajority(
        state.memberIds().stream()
            .filter(it -> health(it).commits().are(TimedCheck.Result.FAILING, state.epoch()))
            .toList(),
        state.epoch().voters());
  }

  /** Whether the others are two voters that hear each other, and both meet the condition. */
  boolean othersOf(String member, Predicate<String> condition) {
    List<String> others = state.memberIds().stream().filter(it -> !it.equals(member)).toList();
    return others.size() == 2
        && state.epoch().formerVoters().containsAll(others)
        && others.stream().allMatch(condition)
        && others.stream()
            .map(heartbeats::get)
            .allMatch(it ->
                it != null
                    && it.raftVoters().containsAll(others)
                    && others.stream().noneMatch(it::misses));
  }

  /** Whether the standbys are fit to continue without the primary. */
  public boolean canReplacePrimary() {
    return othersOf(
        state.epoch().primary(),
        it ->
            health(it).fit()
                && (has(it, Role.STANDBY) || has(it, Role.CATCHING_UP) || has(it, Role.DETACHED)));
  }

  public boolean has(String member, Role role) {
    Heartbeat heartbeat = heartbeats.get(member);
    return heartbeat != null && heartbeat.database().is(role, state.epoch());
  }

  public boolean hasWritablePrimary() {
    return has(state.epoch().primary(), Role.PRIMARY)
        && Epoch.isMajority(streamingMembers(), state.epoch().voters());
  }

  /** Whether there is a primary with two streaming standbys. */
  public boolean allStream() {
    return streamingMembers().size() == GroupState.SIZE;
  }

  /** Whether every member knows that all members vote in Raft. */
  public boolean allVoteInRaft() {
    return heartbeats.values().stream()
        .allMatch(it -> it.raftVoters().containsAll(state.memberIds()));
  }

  /** Ratis would take a new member at a removed voter's address for that voter. */
  public boolean canAdmit() {
    return state.epoch().voters().stream()
        .filter(state.memberIds()::contains)
        .map(heartbeats::get)
        .allMatch(it -> it != null && state.memberIds().containsAll(it.raftVoters()));
  }

  /** Whether all members stream and vote. {@link Protection} adds the results of their checks. */
  public boolean toleratesLoss() {
    return allStream() && allVoteInRaft() && state.epoch().formerVoters().equals(state.memberIds());
  }

  public boolean allRespond() {
    return heartbeats.keySet().containsAll(state.memberIds());
  }

  public boolean allKnowState() {
    return allRespond()
        && heartbeats.values().stream().allMatch(it -> it.revision() >= state.revision());
  }

  /** The member stays a voter, as if it were down, until another replaces it. */
  public GroupState remove(String name) {
    Member member = named(name);
    if (heartbeats.containsKey(member.id())) {
      throw new GroupException(
          "%s is running. Stop Failover Dashboard there, then remove it.".formatted(name));
    }
    if (!hasWritablePrimary() || state.epoch().phase() != Epoch.Phase.CONFIRMED) {
      throw new GroupException(
          "The group cannot commit without %s, so it was not removed. See ./failover group status."
              .formatted(name));
    }
    return state.with(state.members().stream().filter(it -> !it.equals(member)).toList(), null);
  }

  public GroupState switchOver(String name) {
    String target = named(name).id();
    if (!has(target, Role.STANDBY)
        || !state.epoch().voters().contains(target)
        || state.epoch().phase() != Epoch.Phase.CONFIRMED) {
      throw new GroupException(
          "%s is not a synchronous standby, so the control primary was not moved. See ./failover group status."
              .formatted(name));
    }
    return state.switchingTo(target);
  }

  public Member named(String name) {
    return state.members().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new GroupException(
                "No member is named %s. The members are: %s."
                    .formatted(
                        name,
                        String.join(", ", state.members().stream().map(Member::name).toList()))));
  }

  private List<String> streamingMembers() {
    return state.memberIds().stream()
        .filter(it -> has(it, Role.PRIMARY) || has(it, Role.STANDBY))
        .toList();
  }
}
