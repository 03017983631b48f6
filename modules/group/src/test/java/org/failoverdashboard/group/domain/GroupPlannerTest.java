package org.failoverdashboard.group.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.junit.jupiter.api.Test;

class GroupPlannerTest {
  private static final String A = "m" + "a".repeat(16);
  private static final String B = "m" + "b".repeat(16);
  private static final String C = "m" + "c".repeat(16);
  private static final List<String> ALL = List.of(A, B, C);
  private static final Duration LONG = Duration.ofHours(1);

  private GroupState state =
      new GroupState(
          1,
          new UUID(0, 1),
          15,
          List.of(member(A), member(B), member(C)),
          new Epoch(1, Epoch.Phase.CONFIRMED, ALL, ALL, A, new Position(0, 0, 0)),
          null,
          null,
          null);
  private final Map<String, DatabaseStatus> databases =
      new HashMap<>(
          Map.of(
              A,
              DatabaseStatus.of(1, Role.PRIMARY),
              B,
              DatabaseStatus.of(1, Role.STANDBY),
              C,
              DatabaseStatus.of(1, Role.STANDBY)));
  private final Set<String> suspecting = new HashSet<>();
  private final Map<String, Map<String, String>> digests = new HashMap<>();
  private Heartbeat.Placement placement;

  @Test
  void oneBrokenLinkStartsNoElection() {
    suspecting.add(B);
    assertThat(next(LONG)).isEmpty();
    suspecting.add(C);
    assertThat(next(LONG).orElseThrow().epoch().number()).isEqualTo(2);
  }

  @Test
  void waitsBrieflyForTheReportOfAResponsiveMember() {
    state = state.with(state.epoch().next());
    report(B, 5);
    assertThat(next(LONG)).isEmpty();
    report(C, 4);
    assertThat(next(Duration.ZERO)).isEmpty();
    assertThat(winner(LONG)).isEqualTo(B);
    databases.remove(A);
    assertThat(winner(Duration.ZERO)).isEqualTo(B);
  }

  @Test
  void switchoverTargetMustHaveEveryCommit() {
    state = state.switchingTo(C).with(state.epoch().next());
    report(A, 5);
    report(B, 5);
    report(C, 4);
    assertThat(winner(LONG)).isNotEqualTo(C);
    report(C, 5);
    assertThat(winner(LONG)).isEqualTo(C);
  }

  @Test
  void memberThatFailedItsPromotionIsPassedOver() {
    state = state.with(state.epoch().elect(A, new Position(0, 0, 0)));
    state = state.with(state.epoch().next());
    report(A, 9);
    report(B, 5);
    report(C, 4);
    assertThat(winner(LONG)).isEqualTo(B);
  }

  @Test
  void primaryMovesToTheHealthyRegionWithTheFewestPrimaries() {
    Map<String, Integer> primaries = Map.of("a", 3, "b", 1);
    placement = new Heartbeat.Placement(primaries, Set.of(), false);
    assertThat(next(Duration.ofMinutes(9))).isEmpty();
    assertThat(next(LONG).orElseThrow().switchoverTarget()).isEqualTo(C);
    placement = new Heartbeat.Placement(primaries, Set.of("c"), false);
    assertThat(next(LONG).orElseThrow().switchoverTarget()).isEqualTo(B);
    placement = new Heartbeat.Placement(primaries, Set.of(), true);
    assertThat(next(LONG)).isEmpty();
    placement = new Heartbeat.Placement(primaries, Set.of(), false);
    databases.remove(B);
    assertThat(next(LONG)).isEmpty();
  }

  @Test
  void memberThatTheGroupNeedsCannotBeRemoved() {
    databases.remove(C);
    assertThat(view().remove("c").epoch().voters()).isEqualTo(ALL);
    databases.put(B, DatabaseStatus.of(1, Role.REBUILDING));
    assertThatThrownBy(() -> view().remove("c")).hasMessageContaining("cannot commit without c");
  }

  @Test
  void warnsOfDifferentSettings() {
    assertThat(GroupDescriber.describe(view(), Instant.EPOCH).warnings()).isEmpty();
    digests.put(B, Map.of("FAILOVER_REJOIN_COMMAND", "1"));
    assertThat(GroupDescriber.describe(view(), Instant.EPOCH).warnings())
        .singleElement()
        .asString()
        .startsWith("FAILOVER_REJOIN_COMMAND differs");
  }

  private void report(String member, long lsn) {
    databases.put(
        member, new DatabaseStatus(2, Role.DETACHED, new Position(1, lsn, 1), 0, "", null));
  }

  private String winner(Duration age) {
    return next(age).orElseThrow().epoch().primary();
  }

  private Optional<GroupState> next(Duration age) {
    return GroupPlanner.next(view(), age, age);
  }

  private GroupView view() {
    Map<String, Heartbeat> heartbeats = new HashMap<>();
    databases.forEach((id, database) ->
        heartbeats.put(
            id,
            new Heartbeat(
                state.revision(),
                database,
                suspecting.contains(id) ? 1 : 0,
                false,
                ALL,
                List.of(id),
                new Heartbeat.Installation("1", digests.getOrDefault(id, Map.of())),
                placement,
                Heartbeat.PROTOCOL)));
    return new GroupView(state, heartbeats);
  }

  private static Member member(String id) {
    String name = id.substring(16);
    return new Member(id, name, name, new HostPort(name, 9470), List.of(id));
  }
}
