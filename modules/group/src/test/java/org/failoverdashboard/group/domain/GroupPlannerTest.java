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
import org.failoverdashboard.common.GroupStatus;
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
          new Epoch(1, Epoch.Phase.CONFIRMED, ALL, ALL, A, new Position(0, 0, 0), Map.of()),
          null,
          null,
          null,
          List.of());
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
  private final Map<String, Position> highest = new HashMap<>();
  private final Map<String, List<String>> hears = new HashMap<>();
  private final Set<String> slowDisks = new HashSet<>();
  private final Set<String> slowCommits = new HashSet<>();
  private boolean bulkLoad;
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

  @Test
  void memberThatHasLostWalNeitherWinsNorCounts() {
    state = state.with(state.epoch().next());
    highest.put(A, new Position(1, 9, 1));
    databases.remove(B);
    report(A, 5);
    for (long lsn : new long[] {4, 6}) {
      report(C, lsn);
      assertThat(next(LONG)).isEmpty();
    }
    assertThat(GroupDescriber.describe(view(), Instant.EPOCH).summary())
        .contains("a has lost WAL: it is at 0/5 in epoch 1, but had reached 0/9");
    report(B, 9);
    assertThat(winner(LONG)).isEqualTo(B);
  }

  @Test
  void previousPrimaryWinsAloneOnlyIfAnotherMemberConfirmsThatItCannotReport() {
    state = state.with(state.epoch().next());
    report(A, 5);
    assertThat(next(LONG)).isEmpty();
    databases.keySet().retainAll(List.of(A));
    assertThat(next(LONG)).isEmpty();
    databases.put(B, DatabaseStatus.of(2, Role.UNAVAILABLE));
    assertThat(winner(Duration.ZERO)).isEqualTo(A);
  }

  @Test
  void slowCommitsOnAMajorityReplaceThePrimary() {
    slowCommits.add(B);
    assertThat(next(LONG)).isEmpty();
    slowCommits.add(C);
    state = next(Duration.ZERO).orElseThrow();
    assertThat(completeElection()).isNotEqualTo(A);
    slowCommits.clear();
    assertThat(next(Duration.ofMinutes(2))).isEmpty();
    assertThat(next(LONG).orElseThrow().slowPrimaries()).isEmpty();
  }

  @Test
  void slowDisksOnAllMembersOrABulkLoadStartNoElection() {
    slowCommits.addAll(ALL);
    slowDisks.addAll(ALL);
    assertThat(next(LONG)).isEmpty();
    slowDisks.clear();
    bulkLoad = true;
    assertThat(next(LONG)).isEmpty();
  }

  @Test
  void unexplainedSlownessTriesEachMemberOnce() {
    slowCommits.addAll(ALL);
    state = next(Duration.ZERO).orElseThrow();
    String second = completeElection();
    assertThat(next(Duration.ofMinutes(2))).isEmpty();
    state = next(LONG).orElseThrow();
    String third = completeElection();
    assertThat(List.of(A, second, third)).doesNotHaveDuplicates();
    assertThat(next(LONG)).isEmpty();

    slowDisks.add(third);
    state = next(Duration.ZERO).orElseThrow();
    assertThat(completeElection()).isNotEqualTo(third);
  }

  @Test
  void allMembersDescribeABrokenLinkAlike() {
    hears.putAll(Map.of(B, List.of(A, B), C, List.of(A, C)));
    GroupStatus onPrimary = GroupDescriber.describe(view(), Instant.EPOCH);
    Map<String, Heartbeat> direct = view().heartbeats();
    GroupView onStandby = new GroupView(state, direct, Map.of(C, direct.remove(C)), "");

    assertThat(GroupDescriber.describe(onStandby, Instant.EPOCH)).isEqualTo(onPrimary);
    assertThat(onPrimary.summary())
        .startsWith("Not protected")
        .contains("b gets no heartbeats from c");
    assertThat(onPrimary.members())
        .extracting(it -> it.dispensable())
        .containsExactly(false, true, true);
  }

  private void report(String member, long lsn) {
    databases.put(
        member,
        new DatabaseStatus(
            state.epoch().number(), Role.DETACHED, new Position(1, lsn, 1), 0, "", null));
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
                Heartbeat.PROTOCOL,
                id,
                hears.getOrDefault(id, ALL),
                id.equals(C) ? highest : Map.of(),
                health(id))));
    return new GroupView(state, heartbeats, Map.of(), "");
  }

  private Health health(String id) {
    return new Health(
        !slowDisks.contains(id),
        new Health.Commits(
            state.epoch().number(),
            slowCommits.contains(id) ? TimedCheck.Result.FAILING : TimedCheck.Result.PASSING,
            1L,
            bulkLoad),
        null,
        slowDisks.contains(id) ? List.of("A disk is slow.") : List.of(),
        List.of());
  }

  /** The previous primary has the most WAL. */
  private String completeElection() {
    ALL.forEach(it -> report(it, it.equals(state.epoch().primary()) ? 9 : 5));
    state = next(Duration.ZERO).orElseThrow();
    ALL.forEach(it ->
        databases.put(
            it,
            DatabaseStatus.of(
                state.epoch().number(),
                state.epoch().hasPrimary(it) ? Role.PRIMARY : Role.STANDBY)));
    state = state.with(state.epoch().confirm());
    return state.epoch().primary();
  }

  private static Member member(String id) {
    String name = id.substring(16);
    return new Member(id, name, name, new HostPort(name, 9470), List.of(id));
  }
}
