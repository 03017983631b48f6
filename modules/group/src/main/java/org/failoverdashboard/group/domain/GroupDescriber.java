package org.failoverdashboard.group.domain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;

/** Describes the group for the page, the command and the alerts. */
public final class GroupDescriber {
  private GroupDescriber() {}

  public static GroupStatus describe(GroupView view, Instant now) {
    GroupState state = view.state();
    List<GroupMemberStatus> members =
        state.members().stream().map(it -> describe(it, view)).toList();
    return new GroupStatus(
        now,
        view.toleratesLoss(),
        summary(view, members),
        warnings(view),
        state.epoch().number(),
        state.postgresVersion(),
        members,
        view.hasWritablePrimary());
  }

  private static String summary(GroupView view, List<GroupMemberStatus> members) {
    if (view.toleratesLoss()) {
      return "Protected: the group survives the loss of any one member.";
    }
    String advice = members.stream().map(GroupDescriber::advice).collect(Collectors.joining());
    if (!view.hasWritablePrimary()) {
      return "Unavailable: this member reaches no control primary that can commit." + advice;
    }
    if (members.size() < GroupState.SIZE) {
      return "Not yet protected: the group has %d of 3 members.%s Add a member with failover group invite."
          .formatted(members.size(), advice);
    }
    return "Not protected: the group cannot survive another loss."
        + (advice.isEmpty()
            ? " A new member is not yet a voter. If this lasts, check that the port after each member's address is open too."
            : advice);
  }

  private static String advice(GroupMemberStatus member) {
    return switch (member.role()) {
      case PRIMARY, STANDBY -> "";
      case WAITING -> " %s is changing its role.".formatted(member.name());
      case CATCHING_UP -> " %s is catching up.".formatted(member.name());
      case FAILED -> " PostgreSQL has failed on %s; see its error.".formatted(member.name());
      case UNRESPONSIVE ->
          " %s does not respond at %s; start it or replace it."
              .formatted(member.name(), member.address());
    };
  }

  private static List<String> warnings(GroupView view) {
    List<String> warnings = new ArrayList<>();
    List<String> regions = view.state().members().stream().map(Member::region).toList();
    regions.stream()
        .filter(it -> Collections.frequency(regions, it) > 1)
        .distinct()
        .forEach(it ->
            warnings.add(
                "Several members are in %s, so the group does not survive the loss of that region."
                    .formatted(it)));
    List<Map<String, String>> digests =
        view.heartbeats().values().stream().map(it -> it.installation().digests()).toList();
    digests.stream()
        .flatMap(it -> it.keySet().stream())
        .distinct()
        .sorted()
        .filter(
            name -> digests.stream().map(it -> it.getOrDefault(name, "")).distinct().count() > 1)
        .forEach(name ->
            warnings.add(
                name + " differs between the members. Set the same value on all of them."));
    return warnings;
  }

  private static GroupMemberStatus describe(Member member, GroupView view) {
    Epoch epoch = view.state().epoch();
    Heartbeat heartbeat = view.heartbeats().get(member.id());
    Heartbeat primary = view.heartbeats().get(epoch.primary());
    GroupMemberRole role =
        heartbeat == null ? GroupMemberRole.UNRESPONSIVE : role(heartbeat.database(), epoch);
    Long lag =
        heartbeat != null && primary != null && role == GroupMemberRole.STANDBY
            ? Math.max(0, primary.database().lsn() - heartbeat.database().lsn())
            : null;
    return new GroupMemberStatus(
        member.name(),
        member.region(),
        member.address().toString(),
        role,
        epoch.voters().contains(member.id()),
        lag,
        heartbeat == null ? "" : heartbeat.installation().version(),
        heartbeat == null ? "" : heartbeat.database().error(),
        view.toleratesLoss(),
        List.of(),
        null,
        null);
  }

  private static GroupMemberRole role(DatabaseStatus database, Epoch epoch) {
    if (database.epoch() != epoch.number()) {
      return GroupMemberRole.WAITING;
    }
    return switch (database.role()) {
      case PRIMARY -> GroupMemberRole.PRIMARY;
      case STANDBY -> GroupMemberRole.STANDBY;
      case REBUILDING, CATCHING_UP -> GroupMemberRole.CATCHING_UP;
      case STARTING, DETACHED, PROMOTED -> GroupMemberRole.WAITING;
      case UNAVAILABLE ->
          database.error().isEmpty() ? GroupMemberRole.WAITING : GroupMemberRole.FAILED;
    };
  }
}
