package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.DefaultRegionMoveService.MoveScope;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Home;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More clusters move together only while none holds up another. */
class DefaultRegionMoveServiceTest {
  private static final MoveScope UK_SCOPE = new MoveScope("uk", List.of("uk"), false);

  /**
   * @param durationsText how many ms each of a row of clusters took; a minus: it stayed where it
   *     was
   */
  @ParameterizedTest
  @CsvSource({
    "'',                                       1",
    "200,                                      1",
    "200 200,                                  2",
    "200 200 200 200,                          3",
    "150 150 301 700,                          1",
    "150 700 300 300,                          2",
    "150 -150 300 300,                         2",
    "3000 2500 4000,                           2",
    "3000 2500 6000,                           1",
    "200 200 200 200 200 200 200 200 200 200,  6"
  })
  void concurrencyGrowsWithFastSwitchovers(String durationsText, int expectedLimit) {
    List<Long> durations =
        Arrays.stream(durationsText.split(" "))
            .filter(ms -> !ms.isEmpty())
            .map(Long::valueOf)
            .toList();
    List<Member> members =
        IntStream.range(0, durations.size()).mapToObj(i -> member(i, durations.get(i))).toList();

    assertThat(RegionMoveExecutor.concurrencyLimit(members)).isEqualTo(expectedLimit);
    assertThat(RegionMoveExecutor.concurrencyLimit(members.reversed()))
        .as("in any order")
        .isEqualTo(expectedLimit);
  }

  /** Cluster 1 is at home in eu, and was a guest in uk when that was emptied as well. */
  @Test
  void failbackSkipsClusterAlreadyBackInItsOwnRegion() {
    Home foreignCluster = home(1);
    Home localCluster = home(2);
    Stored ukEvacuation = move(Kind.EVACUATE, 2, "uk", State.MOVED, foreignCluster, localCluster);
    Stored euEvacuation = move(Kind.EVACUATE, 1, "eu", State.MOVED, foreignCluster);

    assertThat(evacuatedClusters(ukEvacuation, euEvacuation))
        .containsExactly(foreignCluster, localCluster);
    assertThat(
            evacuatedClusters(
                ukEvacuation,
                euEvacuation,
                move(Kind.RETURN, 3, "eu", State.NOT_MOVED, foreignCluster)))
        .as("it did not arrive")
        .containsExactly(foreignCluster, localCluster);
    assertThat(
            evacuatedClusters(
                ukEvacuation,
                euEvacuation,
                move(Kind.RETURN, 3, "eu", State.MOVED, foreignCluster)))
        .containsExactly(localCluster);
  }

  /** The servers of eu were still being copied when uk was emptied, or when both came home. */
  @Test
  void failbackSkipsClusterCoveredByEarlierFailback() {
    Home foreignCluster = home(1);
    Stored euEvacuation = move(Kind.EVACUATE, 1, "eu", State.MOVED, foreignCluster);
    Stored ukEvacuation = move(Kind.EVACUATE, 3, "uk", State.MOVED, foreignCluster);

    assertThat(
            evacuatedClusters(
                ukEvacuation,
                euEvacuation,
                move(Kind.RETURN, 2, "eu", State.WAITING, foreignCluster)))
        .isEmpty();
    assertThat(
            evacuatedClusters(
                ukEvacuation,
                euEvacuation,
                move(Kind.RETURN, 4, "eu", State.MOVING, foreignCluster)))
        .isEmpty();
    assertThat(
            evacuatedClusters(
                ukEvacuation,
                euEvacuation,
                move(Kind.RETURN, 2, "eu", State.MOVED, foreignCluster)))
        .as("it arrived since")
        .isEmpty();
    Stored laterEvacuation = move(Kind.EVACUATE, 30, "uk", State.MOVED, foreignCluster);
    assertThat(
            evacuatedClusters(
                laterEvacuation,
                euEvacuation,
                move(Kind.RETURN, 2, "eu", State.MOVED, foreignCluster)))
        .as("it had left its home again")
        .containsExactly(foreignCluster);
  }

  /** It is at home in uk, and only stayed in eu on its way. */
  @Test
  void clusterFailsBackFromIntermediateRegion() {
    Home localCluster = home(1);
    Stored ukEvacuation = move(Kind.EVACUATE, 1, "uk", State.MOVED, localCluster);
    Stored euEvacuation = move(Kind.EVACUATE, 2, "eu", State.MOVED, localCluster);

    assertThat(
            evacuatedClusters(
                ukEvacuation, euEvacuation, move(Kind.RETURN, 3, "eu", State.MOVED, localCluster)))
        .containsExactly(localCluster);
  }

  /** It was lost there, and replaced by its neighbour. */
  @Test
  void failbackSkipsClusterThatWasNeverMoved() {
    Home localCluster = home(1);
    Stored ukEvacuation = move(Kind.EVACUATE, 1, "uk", State.NOT_MOVED, localCluster);
    Row unmovedRow =
        new Row(
            localCluster, 0, true, false, false, false, ukEvacuation.rows().getFirst().member());

    assertThat(evacuatedClusters(ukEvacuation)).containsExactly(localCluster);
    assertThat(
            evacuatedClusters(
                new Stored(ukEvacuation.move(), Set.of(), List.of(), List.of(unmovedRow), null)))
        .isEmpty();
  }

  @Test
  void regionsEvacuatedTogetherFailBackTogether() {
    List<Stored> evacuations = List.of(move(Kind.EVACUATE, 1, "eu uk", State.MOVED, home(1)));

    assertThatThrownBy(
            () -> DefaultRegionMoveService.evacuatedClusters(UK_SCOPE, evacuations, evacuations))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("uk was evacuated together with eu");
    assertThat(
            DefaultRegionMoveService.evacuatedClusters(
                new MoveScope("domain", List.of("uk"), true), evacuations, evacuations))
        .as("eu may have left the domain since")
        .containsExactly(home(1));
  }

  /** Its first cluster left eu for uk, and uk for another region; the second was always in uk. */
  @Test
  void clusterFailsBackToFirstEvacuatedRegion() {
    Home localCluster = home(1);
    Home intermediateHome = new Home(localCluster.cluster(), new NodeId(new UUID(3, 1)));
    List<Stored> evacuations =
        List.of(
            move(Kind.EVACUATE, 1, "eu", State.MOVED, localCluster),
            move(Kind.EVACUATE, 2, "uk", State.MOVED, intermediateHome, home(2)));
    MoveScope domainScope = new MoveScope("domain", List.of("eu", "uk"), true);

    assertThat(DefaultRegionMoveService.evacuatedClusters(domainScope, evacuations, evacuations))
        .containsExactly(localCluster, home(2));
  }

  private static List<Home> evacuatedClusters(Stored evacuation, Stored... otherMoves) {
    return DefaultRegionMoveService.evacuatedClusters(
        UK_SCOPE,
        List.of(evacuation),
        Stream.concat(Stream.of(evacuation), Stream.of(otherMoves)).toList());
  }

  private static Home home(int number) {
    return new Home(new ClusterId(new UUID(1, number)), new NodeId(new UUID(2, number)));
  }

  private static Stored move(
      Kind kind, int second, String regionCodes, State state, Home... homes) {
    List<String> regions = List.of(regionCodes.split(" "));
    Member member = member(second, state, 1);
    List<Row> rows =
        Arrays.stream(homes)
            .map(home -> new Row(home, 0, false, false, false, false, member))
            .toList();
    return new Stored(
        new RegionMove(
            new UUID(3, second),
            kind,
            false,
            regions.getFirst(),
            regions,
            "",
            Actor.user("ann"),
            Instant.EPOCH.plusSeconds(second),
            Progress.DONE,
            false,
            kind == Kind.EVACUATE,
            null,
            List.of()),
        Set.of(),
        List.of(),
        rows,
        null);
  }

  private static Member member(int position, long durationMillis) {
    return member(
        position, durationMillis < 0 ? State.NOT_MOVED : State.MOVED, Math.abs(durationMillis));
  }

  private static Member member(int position, State state, long durationMillis) {
    Instant startedAt = Instant.EPOCH.plusSeconds(10L * position);
    Instant endedAt = startedAt.plusMillis(durationMillis);
    return new Member("c", state, "a", "b", null, null, List.of(), startedAt, endedAt, "", false);
  }
}
