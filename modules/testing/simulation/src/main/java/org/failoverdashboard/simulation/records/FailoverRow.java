package org.failoverdashboard.simulation.records;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverProgress;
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
  private String state = "RUNNING";
  private long orders;
  private long endedAt;
  private final Set<NodeId> rejoined = new HashSet<>();
  private boolean awaitsStandby;
  private boolean nothingLost;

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

  boolean running() {
    return state.equals("RUNNING");
  }

  boolean completed() {
    return state.equals("COMPLETED");
  }

  boolean abandoned() {
    return state.equals("ABANDONED");
  }

  long endedAt() {
    return endedAt;
  }

  void end(String how, long now) {
    state = how;
    endedAt = now;
  }

  /** An upstream that was kept before stays. */
  void intend(FailoverStep step, NodeId node, @Nullable String upstream) {
    long order = ++orders;
    intents.merge(
        new Taken(step, node),
        new Intent(upstream, order),
        (before, now) -> new Intent(before.upstream(), order));
  }

  boolean intends(FailoverStep step, NodeId node) {
    return intents.containsKey(new Taken(step, node));
  }

  FailoverProgress progress() {
    Map<NodeId, String> upstreams = new LinkedHashMap<>();
    NodeId promoting = null;
    boolean fencing = false;
    long last = 0;
    for (Map.Entry<Taken, Intent> entry : intents.entrySet()) {
      Intent intent = entry.getValue();
      NodeId node = entry.getKey().node();
      if (intent.upstream() != null) {
        upstreams.put(node, intent.upstream());
      }
      fencing |= entry.getKey().step() == FailoverStep.FENCE;
      if (entry.getKey().step() == FailoverStep.PROMOTE && intent.order() > last) {
        promoting = node;
        last = intent.order();
      }
    }
    long promoted = last;
    boolean heldBack =
        promoting != null
            && intents.entrySet().stream()
                .anyMatch(entry ->
                    entry.getKey().step() == FailoverStep.RESTORE
                        && entry.getValue().order() > promoted);
    return new FailoverProgress(promoting, fencing, upstreams, heldBack);
  }

  void published(boolean withAll) {
    nothingLost = withAll;
  }

  boolean nothingLost() {
    return nothingLost;
  }

  void awaitStandby() {
    awaitsStandby = true;
  }

  boolean resumeCommits() {
    boolean waited = awaitsStandby;
    awaitsStandby = false;
    return waited;
  }

  boolean awaitsStandby() {
    return awaitsStandby;
  }

  boolean rejoined(NodeId node) {
    return rejoined.contains(node);
  }

  /** True for the first who says so. */
  boolean rejoin(NodeId node) {
    return rejoined.add(node);
  }

  /** Those that were promoted before the last one. */
  List<NodeId> passedOver() {
    NodeId last = progress().promoting();
    return intents.keySet().stream()
        .filter(taken -> taken.step() == FailoverStep.PROMOTE && !taken.node().equals(last))
        .map(Taken::node)
        .toList();
  }
}
