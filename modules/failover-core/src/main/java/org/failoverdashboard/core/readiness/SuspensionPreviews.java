package org.failoverdashboard.core.readiness;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.core.domain.DecisionDigest;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the effect of starting or ending a pause or a maintenance. Each digest covers the
 * cluster's version, so that an action cannot end or replace a suspension that the user did not
 * see.
 */
public final class SuspensionPreviews {
  private SuspensionPreviews() {}

  public static ResumePreview pause(Cluster cluster) {
    String summary =
        cluster.paused()
            ? "%s is already paused%s. This replaces that pause."
                .formatted(cluster.name(), Suspension.describe(cluster.pausedBy()))
            : "Automatic actions are running for %s.".formatted(cluster.name());
    return new ResumePreview(false, summary, digest(cluster, "pause", List.of()));
  }

  public static ResumePreview startMaintenance(Cluster cluster, Node node) {
    String role =
        node.id().equals(cluster.primary())
            ? " is the primary, so the cluster has no failover during the maintenance."
            : " is not the primary.";
    String replaced =
        node.maintenance()
            ? " It is already in maintenance%s. This replaces that maintenance."
                .formatted(Suspension.describe(node.maintainedBy()))
            : "";
    return new ResumePreview(
        false, node.name() + role + replaced, digest(cluster, "start", List.of(node.id())));
  }

  /**
   * @param snapshot null if the cluster is not monitored yet
   */
  public static ResumePreview resume(
      Cluster cluster, @Nullable DecisionSnapshot snapshot, Readiness readiness) {
    return end("Resuming", cluster, snapshot == null ? null : snapshot.ifResumed(), readiness);
  }

  /**
   * @param snapshot null if the cluster is not monitored yet
   */
  public static ResumePreview endMaintenance(
      Cluster cluster, Node node, @Nullable DecisionSnapshot snapshot, Readiness readiness) {
    return end(
        "Ending the maintenance of " + node.name(),
        cluster,
        snapshot == null ? null : snapshot.ifMaintenanceEnded(node.id()),
        readiness);
  }

  private static ResumePreview end(
      String action, Cluster cluster, @Nullable DecisionSnapshot afterwards, Readiness readiness) {
    if (afterwards == null || readiness.monitorOnly()) {
      String summary =
          afterwards == null
              ? "The cluster is not monitored yet."
              : "Another system decides on failovers of this cluster.";
      return new ResumePreview(false, summary, digest(cluster, action, List.of(summary)));
    }
    DecisionSnapshot snapshot = afterwards.ifLeading();
    Decision now = RuleTable.decide(snapshot);
    Optional<Duration> delay = RuleTable.failsOverIn(snapshot, now);
    Decision decision = delay.map(it -> RuleTable.decide(snapshot.after(it))).orElse(now);
    String effect =
        switch (decision.outcome()) {
          case FAIL_OVER -> "starts a failover";
          case FENCE -> "fences a node";
          case ADOPT -> "publishes a new primary";
          case ASK_WITNESSES -> "may start a failover";
          case NOTHING, WATCH, REFUSE, RELEASE, SWITCH_OVER -> "starts no failover";
        };
    String when = delay.map(it -> " in " + UnitFormat.time(it)).orElse("");
    return new ResumePreview(
        decision.outcome() == DecisionOutcome.FAIL_OVER,
        "%s %s%s: %s.".formatted(action, effect, when, decision.reason()),
        digest(cluster, action, List.of(effect, DecisionDigest.effect(decision))));
  }

  private static String digest(Cluster cluster, String action, List<?> facts) {
    return PreviewDigest.of(
        Arrays.asList(
            action, cluster.id(), cluster.version(), cluster.term(), cluster.primary(), facts));
  }
}
