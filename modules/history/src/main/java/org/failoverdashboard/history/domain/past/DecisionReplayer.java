package org.failoverdashboard.history.domain.past;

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
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.history.api.past.DecisionReplay;
import org.failoverdashboard.history.api.past.DecisionReplay.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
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
  static final Duration ENDED_AFTER = Duration.ofMinutes(2);

  private final UnaryOperator<Policy> changed;
  private final List<Step> steps = new ArrayList<>();
  private int beyond;
  private int unreadable;
  private boolean parted;
  private @Nullable Instant before;
  private int looked;

  private DecisionReplayer(UnaryOperator<Policy> changed) {
    this.changed = changed;
  }

  /**
   * @param considered events of the type {@code cluster.considered} of one cluster, oldest first;
   *     each is asked for when the one before was looked at
   * @param complete false when there were more of them
   */
  public static DecisionReplay redecide(
      Iterable<DomainEvent> considered,
      UnaryOperator<Policy> changed,
      Instant from,
      Instant to,
      boolean complete) {
    DecisionReplayer decisionReplayer = new DecisionReplayer(changed);
    considered.forEach(decisionReplayer::take);
    return new DecisionReplay(
        from,
        to,
        decisionReplayer.looked,
        decisionReplayer.beyond,
        decisionReplayer.unreadable,
        complete,
        decisionReplayer.steps);
  }

  private void take(DomainEvent event) {
    looked++;
    if (isOfAnotherTrouble(event)) {
      parted = false;
    }
    before = event.at();
    DecisionSnapshot snapshot = snapshot(event).orElse(null);
    if (snapshot == null) {
      unreadable++;
      return;
    }
    if (snapshot.diagnosis().kind().acceptsWrites()) {
      parted = false;
    }
    if (parted) {
      beyond++;
      return;
    }
    Step step = step(event, snapshot);
    if (steps.isEmpty() || !alike(steps.getLast(), step)) {
      steps.add(step);
    }
    parted = isParting(step);
  }

  private boolean isOfAnotherTrouble(DomainEvent event) {
    return before != null && event.at().isAfter(before.plus(ENDED_AFTER));
  }

  static Optional<DecisionSnapshot> snapshot(DomainEvent event) {
    try {
      return event.payload().get("snapshot") instanceof Map<?, ?> snapshot
          ? Optional.of(SnapshotPayload.read(snapshot))
          : Optional.empty();
    } catch (IllegalArgumentException ofAnotherVersion) {
      return Optional.empty();
    }
  }

  private Step step(DomainEvent event, DecisionSnapshot snapshot) {
    String observer = event.actor().name();
    DecisionSnapshot other = under(snapshot, observer, changed);
    Decision decided = snapshot.decide();
    Decision otherwise = other.decide();
    return new Step(
        event.at(),
        observer,
        Objects.toString(event.payload().get("rule"), ""),
        snapshot.diagnosis(),
        decided,
        other.diagnosis(),
        otherwise,
        !same(decided, otherwise));
  }

  /** What was observed stays; what it means, and what is done about it, is the policy's. */
  static DecisionSnapshot under(
      DecisionSnapshot snapshot, String observer, UnaryOperator<Policy> changed) {
    Cluster cluster = snapshot.observations().cluster();
    Policy policy = changed.apply(cluster.policy());
    ClusterObservations seen = snapshot.observations().with(cluster.with(policy));
    Diagnosis meaning =
        meansTheSame(cluster.policy(), policy)
            ? snapshot.diagnosis()
            : Diagnosis.of(seen, snapshot.nowNanos());
    List<InstanceVote> votes =
        snapshot.votes().stream()
            .map(vote ->
                vote.observer().equals(observer)
                    ? new InstanceVote(observer, meaning.kind())
                    : vote)
            .toList();
    return new DecisionSnapshot(
        seen, meaning, votes, snapshot.circumstances(), snapshot.nowNanos());
  }

  /** Whether nothing differs that a diagnosis depends on. */
  private static boolean meansTheSame(Policy one, Policy other) {
    return one.silenceLimit().equals(other.silenceLimit())
        && one.probeInterval().equals(other.probeInterval())
        && one.writeProbeInterval().equals(other.writeProbeInterval())
        && one.writeStallLimit().equals(other.writeStallLimit());
  }

  private static boolean alike(Step one, Step other) {
    return same(one.decided(), other.decided())
        && same(one.otherwise(), other.otherwise())
        && one.seen().kind() == other.seen().kind()
        && one.otherwiseSeen().kind() == other.otherwiseSeen().kind();
  }

  private static boolean same(Decision one, Decision other) {
    return one.rule().equals(other.rule()) && first(one).equals(first(other));
  }

  private static String first(Decision decision) {
    return decision
        .bestCandidate()
        .map(PromotionCandidate::node)
        .map(node -> node.name())
        .orElse("");
  }

  private static boolean isParting(Step step) {
    return step.differs()
        && (step.decided().outcome() == DecisionOutcome.FAIL_OVER
            || step.otherwise().outcome() == DecisionOutcome.FAIL_OVER);
  }
}
