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
  private static final MoveScope UK = new MoveScope("uk", List.of("uk"), false);

  /**
   * @param took how many ms each of a row of clusters took; a minus: it stayed where it was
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
  void concurrencyGrowsWithFastSwitchovers(String took, int atOnce) {
    List<Long> each =
        Arrays.stream(took.split(" ")).filter(ms -> !ms.isEmpty()).map(Long::valueOf).toList();
    List<Member> moved =
        IntStream.range(0, each.size()).mapToObj(i -> member(i, each.get(i))).toList();

    assertThat(RegionMoveExecutor.concurrencyLimit(moved)).isEqualTo(atOnce);
    assertThat(RegionMoveExecutor.concurrencyLimit(moved.reversed()))
        .as("in any order")
        .isEqualTo(atOnce);
  }

  /** Cluster 1 is at home in eu, and was a guest in uk when that was emptied as well. */
  @Test
  void skipsAClusterThatReturnedToItsOwnRegion() {
    Home guest = home(1);
    Home own = home(2);
    Stored uk = move(Kind.EVACUATE, 2, "uk", State.MOVED, guest, own);
    Stored eu = move(Kind.EVACUATE, 1, "eu", State.MOVED, guest);

    assertThat(away(uk, eu)).containsExactly(guest, own);
    assertThat(away(uk, eu, move(Kind.RETURN, 3, "eu", State.LEFT, guest)))
        .as("it did not arrive")
        .containsExactly(guest, own);
    assertThat(away(uk, eu, move(Kind.RETURN, 3, "eu", State.MOVED, guest))).containsExactly(own);
  }

  /** The servers of eu were still being copied when uk was emptied, or when both came home. */
  @Test
  void skipsAClusterCoveredByAnEarlierFailback() {
    Home guest = home(1);
    Stored eu = move(Kind.EVACUATE, 1, "eu", State.MOVED, guest);
    Stored uk = move(Kind.EVACUATE, 3, "uk", State.MOVED, guest);

    assertThat(away(uk, eu, move(Kind.RETURN, 2, "eu", State.WAITING, guest))).isEmpty();
    assertThat(away(uk, eu, move(Kind.RETURN, 4, "eu", State.MOVING, guest))).isEmpty();
    assertThat(away(uk, eu, move(Kind.RETURN, 2, "eu", State.MOVED, guest)))
        .as("it arrived since")
        .isEmpty();
    Stored later = move(Kind.EVACUATE, 30, "uk", State.MOVED, guest);
    assertThat(away(later, eu, move(Kind.RETURN, 2, "eu", State.MOVED, guest)))
        .as("it had left its home again")
        .containsExactly(guest);
  }

  /** It is at home in uk, and only stayed in eu on its way. */
  @Test
  void failsBackFromAnIntermediateRegion() {
    Home own = home(1);
    Stored uk = move(Kind.EVACUATE, 1, "uk", State.MOVED, own);
    Stored eu = move(Kind.EVACUATE, 2, "eu", State.MOVED, own);

    assertThat(away(uk, eu, move(Kind.RETURN, 3, "eu", State.MOVED, own))).containsExactly(own);
  }

  /** It was lost there, and replaced by its neighbour. */
  @Test
  void skipsAClusterThatNeverLeft() {
    Home own = home(1);
    Stored uk = move(Kind.EVACUATE, 1, "uk", State.LEFT, own);
    Row there = new Row(own, 0, true, false, false, false, uk.rows().getFirst().member());

    assertThat(away(uk)).containsExactly(own);
    assertThat(away(new Stored(uk.move(), Set.of(), List.of(there)))).isEmpty();
  }

  @Test
  void regionsEvacuatedTogetherFailBackTogether() {
    List<Stored> closing = List.of(move(Kind.EVACUATE, 1, "eu uk", State.MOVED, home(1)));

    assertThatThrownBy(() -> DefaultRegionMoveService.evacuatedClusters(UK, closing, closing))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("uk was evacuated together with eu");
    assertThat(
            DefaultRegionMoveService.evacuatedClusters(
                new MoveScope("domain", List.of("uk"), true), closing, closing))
        .as("eu may have left the domain since")
        .containsExactly(home(1));
  }

  /** Its first cluster left eu for uk, and uk for another region; the second was always in uk. */
  @Test
  void failsBackToTheFirstEvacuatedRegion() {
    Home own = home(1);
    Home onItsWay = new Home(own.cluster(), new NodeId(new UUID(3, 1)));
    List<Stored> closing =
        List.of(
            move(Kind.EVACUATE, 1, "eu", State.MOVED, own),
            move(Kind.EVACUATE, 2, "uk", State.MOVED, onItsWay, home(2)));
    MoveScope domain = new MoveScope("domain", List.of("eu", "uk"), true);

    assertThat(DefaultRegionMoveService.evacuatedClusters(domain, closing, closing))
        .containsExactly(own, home(2));
  }

  private static List<Home> away(Stored closing, Stored... others) {
    return DefaultRegionMoveService.evacuatedClusters(
        UK, List.of(closing), Stream.concat(Stream.of(closing), Stream.of(others)).toList());
  }

  private static Home home(int number) {
    return new Home(new ClusterId(new UUID(1, number)), new NodeId(new UUID(2, number)));
  }

  private static Stored move(Kind kind, int second, String places, State state, Home... homes) {
    List<String> regions = List.of(places.split(" "));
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
            Actor.person("ann"),
            Instant.EPOCH.plusSeconds(second),
            Progress.DONE,
            false,
            kind == Kind.EVACUATE,
            null,
            List.of()),
        Set.of(),
        rows);
  }

  private static Member member(int turn, long took) {
    return member(turn, took < 0 ? State.LEFT : State.MOVED, Math.abs(took));
  }

  private static Member member(int turn, State state, long took) {
    Instant begun = Instant.EPOCH.plusSeconds(10L * turn);
    Instant ended = begun.plusMillis(took);
    return new Member("c", state, "a", "b", null, null, List.of(), begun, ended, "", false);
  }
}
