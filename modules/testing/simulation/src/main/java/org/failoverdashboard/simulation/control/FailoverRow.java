package org.failoverdashboard.simulation.control;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** A failover as the control database has it, with the steps that were intended. */
final class FailoverRow {
  private record Taken(FailoverStep step, NodeId node) {}

  private record Intent(@Nullable String upstream, long order) {}

  final UUID id;
  final UUID incident;
  final PreFailoverTopology preFailoverTopology;
  final long term;
  final @Nullable NodeId target;
  private final Map<Taken, Intent> intents = new LinkedHashMap<>();
  private final Map<NodeId, PromotionAssessment> assessments = new LinkedHashMap<>();
  private String state = "RUNNING";
  private long intentCount;
  private long endedAt;
  private final Set<NodeId> rejoinedNodes = new HashSet<>();
  private boolean awaitsStandby;
  private boolean lossless;

  /**
   * @param target of a switchover; null for a failover
   */
  FailoverRow(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      long term,
      @Nullable NodeId target) {
    this.id = id;
    this.incident = incident;
    this.preFailoverTopology = preFailoverTopology;
    this.term = term;
    this.target = target;
  }

  ClusterId clusterId() {
    return preFailoverTopology.cluster().id();
  }

  boolean isRunning() {
    return state.equals("RUNNING");
  }

  boolean isCompleted() {
    return state.equals("COMPLETED");
  }

  boolean isAbandoned() {
    return state.equals("ABANDONED");
  }

  long endedAt() {
    return endedAt;
  }

  void end(String endState, long now) {
    state = endState;
    endedAt = now;
  }

  /** An upstream that was kept before stays. */
  void recordIntent(FailoverStep step, NodeId node, @Nullable String upstream) {
    long sequence = ++intentCount;
    intents.merge(
        new Taken(step, node),
        new Intent(upstream, sequence),
        (before, now) -> new Intent(before.upstream(), sequence));
  }

  void storeAssessment(NodeId node, PromotionAssessment assessment) {
    assessments.put(node, assessment);
  }

  boolean hasIntent(FailoverStep step, NodeId node) {
    return intents.containsKey(new Taken(step, node));
  }

  FailoverProgress progress() {
    Map<NodeId, String> upstreams = new LinkedHashMap<>();
    NodeId promotingNode = null;
    boolean fencing = false;
    long latestSequence = 0;
    for (Map.Entry<Taken, Intent> entry : intents.entrySet()) {
      Intent intent = entry.getValue();
      NodeId node = entry.getKey().node();
      if (intent.upstream() != null) {
        upstreams.put(node, intent.upstream());
      }
      fencing |= entry.getKey().step() == FailoverStep.FENCE;
      if (entry.getKey().step() == FailoverStep.PROMOTE && intent.order() > latestSequence) {
        promotingNode = node;
        latestSequence = intent.order();
      }
    }
    boolean heldBack =
        promotingNode != null && hasIntentAfter(latestSequence, FailoverStep.RESTORE);
    PromotionAssessment assessment =
        assessments.getOrDefault(promotingNode, PromotionAssessment.UNKNOWN);
    // After a rollback step, the former primary may acknowledge commits again.
    if (hasIntentAfter(
        latestSequence, FailoverStep.RESTORE, FailoverStep.UNFENCE, FailoverStep.RELEASE)) {
      assessment = assessment.withUnknownLoss();
    }
    return new FailoverProgress(promotingNode, fencing, upstreams, heldBack, assessment);
  }

  private boolean hasIntentAfter(long sequence, FailoverStep... steps) {
    return intents.entrySet().stream()
        .anyMatch(entry ->
            List.of(steps).contains(entry.getKey().step()) && entry.getValue().order() > sequence);
  }

  void markPublished(boolean withoutLoss) {
    lossless = withoutLoss;
  }

  boolean isLossless() {
    return lossless;
  }

  void markAwaitingStandby() {
    awaitsStandby = true;
  }

  boolean resumeCommits() {
    boolean wasWaiting = awaitsStandby;
    awaitsStandby = false;
    return wasWaiting;
  }

  boolean awaitsStandby() {
    return awaitsStandby;
  }

  boolean hasRejoined(NodeId node) {
    return rejoinedNodes.contains(node);
  }

  /** True for the first who says so. */
  boolean markRejoined(NodeId node) {
    return rejoinedNodes.add(node);
  }

  /** Those that were promoted before the last one. */
  List<NodeId> skippedCandidates() {
    NodeId lastPromoted = progress().promoting();
    return intents.keySet().stream()
        .filter(taken -> taken.step() == FailoverStep.PROMOTE && !taken.node().equals(lastPromoted))
        .map(Taken::node)
        .toList();
  }
}
