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
import org.failoverdashboard.faults.RandomTrial.Requested;
import org.failoverdashboard.faults.RandomTrial.Seen;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.junit.jupiter.api.Test;

class RandomTrialVerifierTest {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  /** The host of the primary dies after 10 s, and all come back after 40 s. */
  private final RandomCluster crashScenario =
      findScenario(fault -> fault.kind() == Kind.CRASH && fault.node() == 0);

  private final RandomCluster switchoverScenario = findScenario(RandomFault::isOperation);

  @Test
  void sameSeedGeneratesSameCluster() {
    assertThat(RandomCluster.of(7, 18)).isEqualTo(RandomCluster.of(7, 18));
  }

  @Test
  void acceptsFailoverWithinSeconds() {
    assertThat(
            RandomTrialVerifier.findViolations(
                crashScenario, trialResult(List.of(), List.of(), writes(12, 50))))
        .isEmpty();
  }

  @Test
  void detectsMissingAcknowledgedRow() {
    assertThat(
            RandomTrialVerifier.findViolations(
                crashScenario, trialResult(List.of(12L), List.of(), writes(12, 50))))
        .singleElement()
        .asString()
        .startsWith("durable: 1 of 39 acknowledged rows are missing");
  }

  /** These rows were committed asynchronously. Their loss is acceptable only if it was reported. */
  @Test
  void toleratesReportedLossOfAsynchronousCommits() {
    RandomCluster localCommitScenario =
        findScenario(
            fault -> fault.kind() == Kind.CRASH && fault.node() == 0,
            cluster -> cluster.syncCommitExemptions().equals(List.of("ROLE writer")));
    List<Write> writes = writes(12, 50);
    String lossDescription =
        new DataLoss.Unwaited(0, localCommitScenario.syncCommitExemptions()).describe();
    EmittedEvent promotionEvent =
        new EmittedEvent("incident", "observer", "promoted", "{loss=" + lossDescription + "}");

    assertThat(
            RandomTrialVerifier.findViolations(
                localCommitScenario, trialResult(List.of(12L), List.of(), writes)))
        .hasSize(1);
    assertThat(
            RandomTrialVerifier.findViolations(
                localCommitScenario,
                trialResult(List.of(promotionEvent), List.of(12L), List.of(), writes)))
        .isEmpty();
  }

  @Test
  void detectsConcurrentWritesOnTwoNodes() {
    List<Write> overlappingWrites = new ArrayList<>(writes("orders-eu", 1, 11, 20));
    overlappingWrites.addAll(writes(12, 50));

    assertThat(
            RandomTrialVerifier.findViolations(
                crashScenario, trialResult(List.of(), List.of(), overlappingWrites)))
        .singleElement()
        .asString()
        .startsWith("one-writer: two nodes accepted writes at once");
  }

  @Test
  void toleratesFormerPrimaryWritesOnlyUntilDetected() {
    RandomCluster asyncScenario =
        findScenario(
            fault -> fault.kind() == Kind.CRASH && fault.node() == 0,
            cluster -> !cluster.isProtected());
    List<Write> briefWrites = new ArrayList<>(writes(12, 56));
    briefWrites.addAll(writes("orders-eu", 1, 52, 56));
    List<Write> prolongedWrites = new ArrayList<>(writes(12, 56));
    prolongedWrites.addAll(writes("orders-eu", 1, 42, 56));

    assertThat(
            RandomTrialVerifier.findViolations(
                asyncScenario, trialResult(List.of(), List.of(), briefWrites)))
        .isEmpty();
    assertThat(
            RandomTrialVerifier.findViolations(
                asyncScenario, trialResult(List.of(), List.of(), prolongedWrites)))
        .containsExactly(
            "one-writer: a node other than the published primary kept accepting writes");
  }

  @Test
  void toleratesRestartedPrimaryWritesOnlyAfterRestart() {
    RandomCluster restartScenario =
        findScenario(
            fault -> fault.restartsServer() && fault.node() == 0,
            cluster -> !cluster.isProtected());
    List<Write> writes = new ArrayList<>(writes(12, 50));
    writes.addAll(writes("orders-eu", 1, 14, 18));

    assertThat(
            RandomTrialVerifier.findViolations(
                restartScenario,
                trialResult(List.of(), List.of(), List.of(), writes, 13 * SECOND_NANOS)))
        .isEmpty();
    assertThat(
            RandomTrialVerifier.findViolations(
                restartScenario,
                trialResult(List.of(), List.of(), List.of(), writes, 16 * SECOND_NANOS)))
        .singleElement()
        .asString()
        .startsWith("one-writer: two nodes accepted writes at once");
  }

  @Test
  void detectsSlowPredictedFailover() {
    assertThat(
            RandomTrialVerifier.findViolations(
                crashScenario, trialResult(List.of(), List.of(), writes(39, 50))))
        .containsExactly("ready: a failover was predicted; no node accepted writes for 29 s");
  }

  @Test
  void detectsAbandonedPredictedSwitchover() {
    Requested abandoned = new Requested(true, State.ABANDONED, "no answer");

    assertThat(
            RandomTrialVerifier.findViolations(
                switchoverScenario, trialResult(List.of(), List.of(abandoned), writes(12, 50))))
        .containsExactly("order: the dry run promised it, and it was ABANDONED: no answer");
  }

  private static RandomCluster findScenario(Predicate<RandomFault> faultFilter) {
    return findScenario(faultFilter, cluster -> true);
  }

  private static RandomCluster findScenario(
      Predicate<RandomFault> faultFilter, Predicate<RandomCluster> clusterFilter) {
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> RandomCluster.of(seed, 18))
        .filter(cluster -> cluster.faults().size() == 1 && cluster.policy().maxLossBytes() == 0)
        .filter(cluster -> faultFilter.test(cluster.faults().getFirst()))
        .filter(clusterFilter)
        .findFirst()
        .orElseThrow();
  }

  private static List<Write> writes(long first, long last) {
    return writes("orders-us", 2, first, last);
  }

  /** One a second, by which it is numbered. */
  private static List<Write> writes(String node, int timeline, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(second ->
            new Write(node, timeline, second, second * SECOND_NANOS, second * SECOND_NANOS))
        .toList();
  }

  private static Seen trialResult(
      List<Long> missingIds, List<Requested> operations, List<Write> writes) {
    return trialResult(List.of(), missingIds, operations, writes);
  }

  private static Seen trialResult(
      List<EmittedEvent> events,
      List<Long> missingIds,
      List<Requested> operations,
      List<Write> writes) {
    return trialResult(events, missingIds, operations, writes, 40 * SECOND_NANOS);
  }

  /**
   * @param restartNanos when the old primary started again
   */
  private static Seen trialResult(
      List<EmittedEvent> events,
      List<Long> missingIds,
      List<Requested> operations,
      List<Write> writes,
      long restartNanos) {
    return new Seen(
        events,
        List.of(),
        writes,
        missingIds,
        "orders-us",
        true,
        operations,
        10 * SECOND_NANOS,
        Map.of("orders-eu", restartNanos),
        40 * SECOND_NANOS,
        true,
        false,
        0);
  }
}
