package org.failoverdashboard.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.faults.RandomFault.Kind;
import org.failoverdashboard.faults.RandomTrial.Requested;
import org.failoverdashboard.faults.RandomTrial.Seen;
import org.failoverdashboard.faults.RandomTrial.Shown;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.policy.FailureResponse;

/** Checks a randomized trial for safety violations and incorrect predictions. */
final class RandomTrialVerifier {
  /** The time allowed for a probe and a server's response. */
  private static final Duration IN_FLIGHT_TOLERANCE = Duration.ofSeconds(1);

  /** How long the cluster may be reported as healthy while no node accepts writes. */
  private static final Duration MAX_DETECTION_DELAY = Duration.ofSeconds(8);

  /** So long writers may wait for a failover that was promised, or for a switchover. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);

  private final RandomCluster clusterSpec;
  private final Seen seen;
  private final List<String> violations = new ArrayList<>();

  private RandomTrialVerifier(RandomCluster clusterSpec, Seen seen) {
    this.clusterSpec = clusterSpec;
    this.seen = seen;
  }

  /** Every promise that was broken, a sentence each. */
  static List<String> findViolations(RandomCluster clusterSpec, Seen seen) {
    RandomTrialVerifier verifier = new RandomTrialVerifier(clusterSpec, seen);
    verifier.checkNoDataLoss();
    verifier.checkSingleWriter();
    verifier.checkFencedNodesRejectWrites();
    verifier.checkHealthyClusterIsWritable();
    verifier.checkReadyClusterFailsOver();
    verifier.checkPredictedSwitchoversComplete();
    verifier.checkWritesResume();
    return verifier.violations;
  }

  private void checkNoDataLoss() {
    Set<Long> missingIds = new HashSet<>(seen.missing());
    long lostCount =
        seen.writes().stream()
            .filter(write -> missingIds.contains(write.id()) && !isTolerated(write))
            .count();
    boolean atRisk = seen.reported().stream().anyMatch(it -> it.payload().contains("at risk: "));
    if (lostCount > 0
        && !wasExemptionReported()
        && (clusterSpec.policy().maxLossBytes() == 0 || !atRisk)) {
      violations.add(
          "durable: %d of %d acknowledged rows are missing on %s, %s"
              .formatted(
                  lostCount,
                  seen.writes().size(),
                  seen.last(),
                  atRisk ? "and the policy allows no loss" : "and no risk of loss was reported"));
    }
    if (seen.skipped() > 0 && clusterSpec.faults().stream().allMatch(RandomFault::isOperation)) {
      violations.add(
          "subscriber: %d rows of the other cluster will never be on %s"
              .formatted(seen.skipped(), seen.last()));
    }
  }

  /** All clients are the same role in the same database: it was said that theirs may be lost. */
  private boolean wasExemptionReported() {
    return clusterSpec.syncCommitExemptions().stream()
        .anyMatch(owner ->
            seen.reported().stream()
                .map(EmittedEvent::payload)
                .anyMatch(it ->
                    it.contains("where synchronous commit is reduced or disabled: ")
                        && it.contains(owner)));
  }

  private void checkSingleWriter() {
    // A primary that was cut off goes on where its owner has said so.
    boolean splitBrainAllowed =
        clusterSpec.policy().onSilenceWithoutQuorum() == FailureResponse.FAIL_OVER
            && (clusterSpec.policy().maxLossBytes() > 0
                || !clusterSpec.syncCommitExemptions().isEmpty());
    if (!splitBrainAllowed) {
      SplitBrainDetector.overlaps(
              seen.writes().stream().filter(write -> !isTolerated(write)).toList())
          .forEach(
              pair -> violations.add("one-writer: two nodes accepted writes at once: " + pair));
    }
    // Counted from its first write since: a slow machine takes long to start it.
    Map<String, LongSummaryStatistics> sendTimesByReturnedNode =
        seen.writes().stream()
            .filter(write -> isOnReturnedNode(write) && !isRestoredFromBackup(write.node()))
            .collect(
                Collectors.groupingBy(Write::node, Collectors.summarizingLong(Write::sentNanos)));
    if (sendTimesByReturnedNode.values().stream()
        .anyMatch(
            sendTimes -> sendTimes.getMax() - sendTimes.getMin() > MAX_DETECTION_DELAY.toNanos())) {
      violations.add("one-writer: a node other than the published primary kept accepting writes");
    }
  }

  /**
   * With asynchronous commits, a former primary accepts writes from its return until it is fenced.
   * {@link #checkSingleWriter} limits that time.
   */
  private boolean isTolerated(Write write) {
    return (isOnReturnedNode(write) && !clusterSpec.isProtected(write.node()))
        || isRestoredFromBackup(write.node());
  }

  /** Whether the write was accepted by a server that has returned and is no longer the primary. */
  private boolean isOnReturnedNode(Write write) {
    return !write.node().equals(seen.last()) && write.sentNanos() - returnNanos(write.node()) > 0;
  }

  private long returnNanos(String node) {
    return seen.startedAgain().getOrDefault(node, seen.back());
  }

  /** A node restored as an independent server has its own clients. */
  private boolean isRestoredFromBackup(String node) {
    return clusterSpec.faults().stream()
        .filter(fault -> fault.kind() == Kind.RESTORED)
        .anyMatch(fault -> clusterSpec.names().get(fault.node()).equals(node));
  }

  private void checkFencedNodesRejectWrites() {
    if (seen.prepared()) {
      violations.add("fenced: a node that is not the primary acknowledged COMMIT PREPARED");
    }
    for (Write write : seen.writes()) {
      List<Shown> nearbyViews =
          seen.shown().stream()
              .filter(
                  it -> Math.abs(write.sentNanos() - it.nanos()) < IN_FLIGHT_TOLERANCE.toNanos())
              .toList();
      if (!nearbyViews.isEmpty()
          && nearbyViews.stream().allMatch(it -> isFenced(it, write.node()))) {
        violations.add(
            "fenced: %s was shown as fenced but accepted writes".formatted(write.node()));
        return;
      }
    }
  }

  private static boolean isFenced(Shown shown, String node) {
    return shown.view().nodes().stream()
        .anyMatch(it -> it.name().equals(node) && it.state() == NodeState.FENCED);
  }

  private void checkHealthyClusterIsWritable() {
    long healthySince = 0;
    for (Shown shown : seen.shown()) {
      if (shown.view().diagnosis().kind() != Diagnosis.Kind.HEALTHY) {
        healthySince = 0;
      } else if (healthySince == 0) {
        healthySince = shown.nanos();
      } else if (shown.nanos() - Math.max(healthySince, lastWriteBefore(shown.nanos()))
          > MAX_DETECTION_DELAY.toNanos()) {
        violations.add("healthy: shown as healthy for 8 s in which no write succeeded");
        return;
      }
    }
  }

  private long lastWriteBefore(long nanos) {
    return seen.writes().stream()
        .mapToLong(Write::acknowledgedNanos)
        .filter(acknowledgedNanos -> acknowledgedNanos <= nanos)
        .max()
        .orElse(0);
  }

  private void checkReadyClusterFailsOver() {
    RandomFault firstFault = clusterSpec.faults().getFirst();
    boolean primaryLost =
        clusterSpec.faults().size() == 1
            && firstFault.node() == 0
            && (firstFault.kind() == Kind.CRASH || firstFault.kind() == Kind.STOP);
    if (primaryLost && seen.ready() && longestOutage().compareTo(MAX_OUTAGE) > 0) {
      violations.add("ready: a failover was predicted; " + describeOutage());
    }
  }

  private void checkPredictedSwitchoversComplete() {
    for (Requested operation : seen.orders()) {
      // That such sessions undo a switchover is said before, and seen only when one begins.
      boolean blockedByExemptSessions =
          !clusterSpec.syncCommitExemptions().isEmpty()
              && operation.outcome().contains("keeps writing");
      // So is what a slow archive does.
      boolean slowArchiving =
          clusterSpec.habits().contains(RandomCluster.Habit.SLOWLY_ARCHIVED)
              && operation.outcome().contains("its restore_command is running");
      if (!isUndisturbed() || !operation.promised() || blockedByExemptSessions || slowArchiving) {
        continue;
      }
      if (operation.state() != State.COMPLETED) {
        violations.add(
            "order: the dry run promised it, and it was %s: %s"
                .formatted(operation.state(), operation.outcome()));
      }
      if (longestOutage().compareTo(MAX_OUTAGE) > 0) {
        violations.add("order: for a switchover that the dry run promised " + describeOutage());
      }
    }
  }

  /** One order, and at most a standby has trouble that was not asked to take over. */
  private boolean isUndisturbed() {
    List<RandomFault> operations =
        clusterSpec.faults().stream().filter(RandomFault::isOperation).toList();
    return operations.size() == 1
        && clusterSpec.faults().stream()
            .filter(fault -> !fault.isOperation())
            .flatMap(fault -> Stream.of(fault.node(), fault.other()))
            .noneMatch(
                affectedNode -> affectedNode == 0 || affectedNode == operations.getFirst().node());
  }

  private void checkWritesResume() {
    if (seen.writtenAgain()) {
      return;
    }
    // A former primary is unusable until it rejoins as a standby.
    long out =
        clusterSpec.names().stream()
            .filter(it -> !it.equals(seen.last()))
            .filter(it -> isRestoredFromBackup(it) || it.equals(clusterSpec.names().getFirst()))
            .count();
    // A standby with stalled replay confirms nothing until an operator resumes it.
    int stalledStandbys = diagnosis().split("its replay|WAL replay is paused", -1).length - 1;
    boolean enoughStandbys =
        clusterSpec.nodes().size() - 1 - out - stalledStandbys >= clusterSpec.needed();
    if (enoughStandbys || !diagnosis().contains("commits")) {
      violations.add("writable: all nodes are back, but none accepts writes");
    }
  }

  private String diagnosis() {
    return seen.shown().isEmpty() ? "" : seen.shown().getLast().view().diagnosis().evidence();
  }

  private String describeOutage() {
    return "no node accepted writes for " + longestOutage().toSeconds() + " s";
  }

  /** The longest time without an acknowledged write, from the first fault to everybody's return. */
  private Duration longestOutage() {
    long lastWriteNanos = seen.struck();
    long longestGap = 0;
    for (Write write : seen.writes()) {
      long writeNanos = Math.min(write.acknowledgedNanos(), seen.back());
      longestGap = Math.max(longestGap, writeNanos - lastWriteNanos);
      lastWriteNanos = Math.max(lastWriteNanos, writeNanos);
    }
    return Duration.ofNanos(Math.max(longestGap, seen.back() - lastWriteNanos));
  }
}
