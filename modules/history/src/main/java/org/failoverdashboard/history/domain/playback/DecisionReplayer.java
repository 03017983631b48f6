package org.failoverdashboard.history.domain.playback;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.history.api.playback.DecisionReplay;
import org.failoverdashboard.history.api.playback.DecisionReplay.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Replays recorded decision snapshots through the rules under another policy.
 *
 * <p>Once the policies lead to different actions, later snapshots of the same incident are skipped,
 * because history would have diverged. A long gap also ends an incident, because its final snapshot
 * can be missing.
 */
public final class DecisionReplayer {
  /** Twice the longest pause between two records of one trouble. */
  static final Duration INCIDENT_GAP = Duration.ofMinutes(2);

  private final UnaryOperator<Policy> policyChange;
  private final List<Step> steps = new ArrayList<>();
  private int omittedStepCount;
  private int unreadableCount;
  private boolean diverged;
  private @Nullable Instant lastEventAt;
  private int eventCount;

  private DecisionReplayer(UnaryOperator<Policy> policyChange) {
    this.policyChange = policyChange;
  }

  /**
   * @param decisionEvents events of the type {@code cluster.considered} of one cluster, oldest
   *     first; each is asked for when the one before was looked at
   * @param complete false when there were more of them
   */
  public static DecisionReplay redecide(
      Iterable<DomainEvent> decisionEvents,
      UnaryOperator<Policy> policyChange,
      Instant from,
      Instant to,
      boolean complete) {
    DecisionReplayer decisionReplayer = new DecisionReplayer(policyChange);
    decisionEvents.forEach(decisionReplayer::replayEvent);
    return new DecisionReplay(
        from,
        to,
        decisionReplayer.eventCount,
        decisionReplayer.omittedStepCount,
        decisionReplayer.unreadableCount,
        complete,
        decisionReplayer.steps);
  }

  private void replayEvent(DomainEvent event) {
    eventCount++;
    if (startsNewIncident(event)) {
      diverged = false;
    }
    lastEventAt = event.at();
    DecisionSnapshot snapshot = readSnapshot(event).orElse(null);
    if (snapshot == null) {
      unreadableCount++;
      return;
    }
    if (snapshot.diagnosis().kind().acceptsWrites()) {
      diverged = false;
    }
    if (diverged) {
      omittedStepCount++;
      return;
    }
    Step step = replayStep(event, snapshot);
    if (steps.isEmpty() || !isSameStep(steps.getLast(), step)) {
      steps.add(step);
    }
    diverged = isDivergence(step);
  }

  private boolean startsNewIncident(DomainEvent event) {
    return lastEventAt != null && event.at().isAfter(lastEventAt.plus(INCIDENT_GAP));
  }

  static Optional<DecisionSnapshot> readSnapshot(DomainEvent event) {
    try {
      return event.payload().get("snapshot") instanceof Map<?, ?> snapshotMap
          ? Optional.of(SnapshotPayload.read(snapshotMap))
          : Optional.empty();
    } catch (IllegalArgumentException incompatibleVersion) {
      return Optional.empty();
    }
  }

  private Step replayStep(DomainEvent event, DecisionSnapshot snapshot) {
    String instanceName = event.actor().name();
    DecisionSnapshot changedSnapshot = applyPolicyChange(snapshot, instanceName, policyChange);
    Decision actualDecision = RuleTable.decide(snapshot);
    Decision replayedDecision = RuleTable.decide(changedSnapshot);
    return new Step(
        event.at(),
        instanceName,
        Objects.toString(event.payload().get("rule"), ""),
        snapshot.diagnosis(),
        actualDecision,
        changedSnapshot.diagnosis(),
        replayedDecision,
        !isSameDecision(actualDecision, replayedDecision));
  }

  /** What was observed stays; what it means, and what is done about it, is the policy's. */
  static DecisionSnapshot applyPolicyChange(
      DecisionSnapshot snapshot, String instanceName, UnaryOperator<Policy> policyChange) {
    Cluster cluster = snapshot.observations().cluster();
    Policy policy = policyChange.apply(cluster.policy());
    ClusterObservations observations = snapshot.observations().with(cluster.with(policy));
    Diagnosis diagnosis =
        hasSameDiagnosisSettings(cluster.policy(), policy)
            ? snapshot.diagnosis()
            : ClusterDiagnoser.diagnose(observations, snapshot.nowNanos());
    List<InstanceVote> votes =
        snapshot.votes().stream()
            .map(vote ->
                vote.instance().equals(instanceName)
                    ? new InstanceVote(instanceName, diagnosis.kind())
                    : vote)
            .toList();
    return new DecisionSnapshot(
            observations, diagnosis, votes, snapshot.circumstances(), snapshot.nowNanos())
        .withDrawbacks(snapshot.drawbacks());
  }

  /** Whether nothing differs that a diagnosis depends on. */
  private static boolean hasSameDiagnosisSettings(Policy first, Policy other) {
    return first.silenceLimit().equals(other.silenceLimit())
        && first.probeInterval().equals(other.probeInterval())
        && first.writeProbeInterval().equals(other.writeProbeInterval())
        && first.writeStallLimit().equals(other.writeStallLimit());
  }

  private static boolean isSameStep(Step first, Step other) {
    return isSameDecision(first.decided(), other.decided())
        && isSameDecision(first.otherwise(), other.otherwise())
        && first.seen().kind() == other.seen().kind()
        && first.otherwiseSeen().kind() == other.otherwiseSeen().kind();
  }

  private static boolean isSameDecision(Decision first, Decision other) {
    return first.rule().equals(other.rule())
        && bestCandidateName(first).equals(bestCandidateName(other));
  }

  private static String bestCandidateName(Decision decision) {
    return decision.bestCandidate().map(candidate -> candidate.node().name()).orElse("");
  }

  private static boolean isDivergence(Step step) {
    return step.differs()
        && (step.decided().outcome() == DecisionOutcome.FAIL_OVER
            || step.otherwise().outcome() == DecisionOutcome.FAIL_OVER);
  }
}
