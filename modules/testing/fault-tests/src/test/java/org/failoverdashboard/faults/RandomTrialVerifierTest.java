package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.faults.RandomFault.Kind;
import org.failoverdashboard.faults.RandomTrial.Ordered;
import org.failoverdashboard.faults.RandomTrial.Seen;
import org.failoverdashboard.faults.SplitBrainDetector.Write;
import org.junit.jupiter.api.Test;

class RandomTrialVerifierTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** The host of the primary dies after 10 s, and all come back after 40 s. */
  private final RandomCluster crash =
      drawn(fault -> fault.kind() == Kind.CRASH && fault.node() == 0);

  private final RandomCluster order = drawn(RandomFault::isOrder);

  @Test
  void aSeedSaysEverything() {
    assertThat(RandomCluster.of(7, 18)).isEqualTo(RandomCluster.of(7, 18));
  }

  @Test
  void aFailoverWithinSecondsIsRight() {
    assertThat(RandomTrialVerifier.of(crash, seen(List.of(), List.of(), writes(12, 50)))).isEmpty();
  }

  @Test
  void anAcknowledgedRowThatIsMissingIsNoticed() {
    assertThat(RandomTrialVerifier.of(crash, seen(List.of(12L), List.of(), writes(12, 50))))
        .singleElement()
        .asString()
        .startsWith("durable: 1 of 39 acknowledged rows are missing");
  }

  /** Nobody waited for these rows, which is right only where it was said. */
  @Test
  void whatDidNotWaitMayBeMissingWhereThatWasSaid() {
    RandomCluster local =
        drawn(
            fault -> fault.kind() == Kind.CRASH && fault.node() == 0,
            cluster -> cluster.exempt().equals(List.of("ROLE writer")));
    List<Write> writes = writes(12, 50);
    String loss = new DataLoss.Unwaited(0, local.exempt()).describe();
    EmittedEvent promoted =
        new EmittedEvent("incident", "observer", "promoted", "{loss=" + loss + "}");

    assertThat(RandomTrialVerifier.of(local, seen(List.of(12L), List.of(), writes))).hasSize(1);
    assertThat(
            RandomTrialVerifier.of(local, seen(List.of(promoted), List.of(12L), List.of(), writes)))
        .isEmpty();
  }

  @Test
  void twoServersThatTakeWritesAtOnceAreNoticed() {
    List<Write> both = new ArrayList<>(writes("orders-eu", 1, 11, 20));
    both.addAll(writes(12, 50));

    assertThat(RandomTrialVerifier.of(crash, seen(List.of(), List.of(), both)))
        .singleElement()
        .asString()
        .startsWith("one-writer: two nodes accepted writes at once");
  }

  @Test
  void anOldPrimaryMayTakeWritesUntilItIsReachedAndNoLonger() {
    RandomCluster asynchronous =
        drawn(
            fault -> fault.kind() == Kind.CRASH && fault.node() == 0,
            cluster -> !cluster.isProtected());
    List<Write> briefly = new ArrayList<>(writes(12, 56));
    briefly.addAll(writes("orders-eu", 1, 52, 56));
    List<Write> forLong = new ArrayList<>(writes(12, 56));
    forLong.addAll(writes("orders-eu", 1, 42, 56));

    assertThat(RandomTrialVerifier.of(asynchronous, seen(List.of(), List.of(), briefly))).isEmpty();
    assertThat(RandomTrialVerifier.of(asynchronous, seen(List.of(), List.of(), forLong)))
        .containsExactly(
            "one-writer: a node other than the published primary kept accepting writes");
  }

  @Test
  void soMayOneThatStartsAgainAtOnceButNotBefore() {
    RandomCluster restarted =
        drawn(fault -> fault.startsAgain() && fault.node() == 0, cluster -> !cluster.isProtected());
    List<Write> writes = new ArrayList<>(writes(12, 50));
    writes.addAll(writes("orders-eu", 1, 14, 18));

    assertThat(
            RandomTrialVerifier.of(
                restarted, seen(List.of(), List.of(), List.of(), writes, 13 * SECOND)))
        .isEmpty();
    assertThat(
            RandomTrialVerifier.of(
                restarted, seen(List.of(), List.of(), List.of(), writes, 16 * SECOND)))
        .singleElement()
        .asString()
        .startsWith("one-writer: two nodes accepted writes at once");
  }

  @Test
  void aPromisedFailoverThatTakesTooLongIsNoticed() {
    assertThat(RandomTrialVerifier.of(crash, seen(List.of(), List.of(), writes(39, 50))))
        .containsExactly("ready: a failover was predicted; no node accepted writes for 29 s");
  }

  @Test
  void aPromisedSwitchoverThatWasGivenUpIsNoticed() {
    Ordered givenUp = new Ordered(true, State.ABANDONED, "no answer");

    assertThat(RandomTrialVerifier.of(order, seen(List.of(), List.of(givenUp), writes(12, 50))))
        .containsExactly("order: the dry run promised it, and it was ABANDONED: no answer");
  }

  private static RandomCluster drawn(Predicate<RandomFault> only) {
    return drawn(only, cluster -> true);
  }

  private static RandomCluster drawn(Predicate<RandomFault> only, Predicate<RandomCluster> and) {
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> RandomCluster.of(seed, 18))
        .filter(cluster -> cluster.faults().size() == 1 && cluster.policy().maxLossBytes() == 0)
        .filter(cluster -> only.test(cluster.faults().getFirst()))
        .filter(and)
        .findFirst()
        .orElseThrow();
  }

  private static List<Write> writes(long first, long last) {
    return writes("orders-us", 2, first, last);
  }

  /** One a second, by which it is numbered. */
  private static List<Write> writes(String node, int timeline, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(at -> new Write(node, timeline, at, at * SECOND, at * SECOND))
        .toList();
  }

  private static Seen seen(List<Long> missing, List<Ordered> orders, List<Write> writes) {
    return seen(List.of(), missing, orders, writes);
  }

  private static Seen seen(
      List<EmittedEvent> told, List<Long> missing, List<Ordered> orders, List<Write> writes) {
    return seen(told, missing, orders, writes, 40 * SECOND);
  }

  /**
   * @param back when the old primary started again
   */
  private static Seen seen(
      List<EmittedEvent> told,
      List<Long> missing,
      List<Ordered> orders,
      List<Write> writes,
      long back) {
    return new Seen(
        told,
        List.of(),
        writes,
        missing,
        "orders-us",
        true,
        orders,
        10 * SECOND,
        Map.of("orders-eu", back),
        40 * SECOND,
        true,
        false,
        0);
  }
}
