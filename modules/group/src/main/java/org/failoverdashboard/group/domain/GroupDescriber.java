package org.failoverdashboard.group.domain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;

/** Describes the group for the page, the command and the alerts. */
public final class GroupDescriber {
  private GroupDescriber() {}

  public static GroupStatus describe(GroupView local, Instant now) {
    GroupView view = local.combined();
    GroupState state = view.state();
    Protection protection = new Protection(view);
    return new GroupStatus(
        now,
        protection.holds(),
        summary(protection),
        warnings(view),
        state.epoch().number(),
        state.postgresVersion(),
        state.members().stream().map(it -> describe(it, protection)).toList(),
        protection.isAvailable());
  }

  private static String summary(Protection protection) {
    GroupView view = protection.view();
    if (!view.dismissal().isEmpty()) {
      return "Unavailable: " + view.dismissal();
    }
    if (protection.holds()) {
      return "Protected: the group survives the loss of any one member.";
    }
    String causes = protection.causes().stream().map(it -> " " + it).collect(Collectors.joining());
    if (!protection.isAvailable()) {
      return "Unavailable: this member reaches no control primary that can commit." + causes;
    }
    int size = view.state().members().size();
    if (size < GroupState.SIZE) {
      return "Not yet protected: the group has %d of 3 members.%s Add a member with failover group invite."
          .formatted(size, causes);
    }
    return "Not protected: the group cannot survive another loss."
        + (causes.isEmpty() ? " A new member is not yet a voter." : causes);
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
    warnings.addAll(differences(view, Heartbeat.Installation::digests));
    warnings.addAll(differences(view, Heartbeat.Installation::sharedDigests));
    view.state().memberIds().forEach(it -> warnings.addAll(view.health(it).warnings()));
    return warnings;
  }

  private static List<String> differences(
      GroupView view, Function<Heartbeat.Installation, Map<String, String>> compared) {
    List<Map<String, String>> digests =
        view.heartbeats().values().stream().map(Heartbeat::installation).map(compared).toList();
    return digests.stream()
        .flatMap(it -> it.keySet().stream())
        .distinct()
        .sorted()
        .filter(
            name -> digests.stream().map(it -> it.getOrDefault(name, "")).distinct().count() > 1)
        .map(name -> name + " differs between the members. Set the same value on all of them.")
        .toList();
  }

  private static GroupMemberStatus describe(Member member, Protection protection) {
    GroupView view = protection.view();
    Health health = view.health(member.id());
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
        protection.survivesLossOf(member),
        Stream.concat(protection.problems(member).stream(), protection.brokenLinks(member).stream())
            .toList(),
        health.freeBytes(),
        health.commits().millis());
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
