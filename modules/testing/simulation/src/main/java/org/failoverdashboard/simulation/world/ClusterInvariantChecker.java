package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.OtherDomains;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.WalRecord;
import org.jspecify.annotations.Nullable;

/** Checks the safety invariants of one cluster at every event that could violate them. */
final class ClusterInvariantChecker {
  /** A commit that a client may rely on. */
  private record Acknowledged(WalRecord row, int index, String by) {
    boolean isStoredOn(SimulatedServer server) {
      return server.holds(row, index);
    }
  }

  /** The rule of a switchover. */
  private static final String SWITCHOVER_RULE = "switchover-ordered";

  /** For so long a server must have been there again before it counts as never gone. */
  private static final Duration RECENT_RESTART_WINDOW = Duration.ofSeconds(10);

  private final ClusterSpec spec;
  private final ActualClusterState actual;
  private final List<Acknowledged> acknowledged = new ArrayList<>();

  /** Those that an operator restored to an older state, and has take writes of another history. */
  private final Set<SimulatedServer> restoredServers = new HashSet<>();

  private final LossLimitChecker lossLimit = new LossLimitChecker();
  private SimulatedServer lastPromoted;
  private SimulatedServer promotingServer;
  private Cluster recordedCluster;
  private long term;

  /** Who was published last. To name a primary is to intend that it has its writers. */
  private @Nullable NodeId publishedPrimary;

  private long promotedInTerm;
  private boolean inSwitchover;
  private final Set<String> namedTargets = new HashSet<>();
  private @Nullable PreFailoverTopology claimed;
  private boolean faultInjected;
  private boolean changedManually;
  private boolean refusalReported;
  private long divergedRows;
  private long lostRows;
  private long lostRowsBeforeTerm;

  ClusterInvariantChecker(ClusterSpec spec, ActualClusterState actual) {
    this.spec = spec;
    this.actual = actual;
    this.lastPromoted = actual.server(spec.names().getFirst());
    this.promotingServer = lastPromoted;
    this.recordedCluster = spec.cluster();
    this.term = recordedCluster.term();
  }

  ClusterSpec spec() {
    return spec;
  }

  /** The server whose history counts: the last one that was promoted. */
  SimulatedServer lastPromoted() {
    return lastPromoted;
  }

  /** Rows that an old primary acknowledged beside the new one; only where loss is allowed. */
  long divergedRows() {
    return divergedRows;
  }

  /** Acknowledged rows that the new primary did not hold; only where loss is allowed. */
  long lostRows() {
    return lostRows;
  }

  int acknowledgedRows() {
    return acknowledged.size();
  }

  /** Records that the reason for not failing over was reported. */
  void markRefusalReported() {
    refusalReported = true;
  }

  boolean wasChangedManually() {
    return changedManually || !restoredServers.isEmpty();
  }

  boolean wasRefusalReported() {
    return refusalReported;
  }

  /** From now on the cluster may be touched. */
  void markFaultInjected() {
    faultInjected = true;
  }

  /** From now on an operator answers for what is lost. */
  void markChangedManually() {
    changedManually = true;
  }

  /** The latest term was claimed by a switchover. */
  boolean isSwitchover() {
    return inSwitchover;
  }

  /**
   * Where nothing allows a loss there is none: with a synchronous quorum by the quorum, without one
   * since only switchovers replace the primary.
   */
  private boolean guaranteesNoLoss() {
    return spec.cluster().policy().maxLossBytes() == 0 && !changedManually;
  }

  /** After every event. */
  void check() {
    Cluster now = actual.recordedCluster();
    if (now != recordedCluster && now.term() < recordedCluster.term()) {
      throw new InvariantViolation(
          "terms-grow", "term " + now.term() + " follows " + recordedCluster.term());
    }
    recordedCluster = now;
  }

  void onAcknowledged(SimulatedServer server, WalRecord walRecord, int index) {
    if (server.settings().readOnly()) {
      throw new InvariantViolation(
          "fenced", server.name() + " is fenced, and acknowledged " + walRecord);
    }
    if (restoredServers.contains(server)) {
      divergedRows++;
      return;
    }
    Acknowledged commit = new Acknowledged(walRecord, index, server.name());
    if (commit.isStoredOn(lastPromoted)) {
      acknowledged.add(commit);
      return;
    }
    if (guaranteesNoLoss()) {
      throw new InvariantViolation(
          "one-primary",
          server.name()
              + " acknowledged "
              + walRecord
              + ", which "
              + lastPromoted.name()
              + " does not hold");
    }
    checkLossLimit(commit);
    divergedRows++;
  }

  private void checkLossLimit(Acknowledged lost) {
    if (spec.cluster().policy().enforcesLossLimit() && !changedManually) {
      lossLimit.onLost(lost.by(), lost.row().timelineId(), SimulatedServer.endOfRow(lost.index()));
    }
  }

  void onClaimed(
      PreFailoverTopology preFailoverTopology, long newTerm, String rule, String instanceName) {
    requireFaultInjected("a failover was claimed by rule " + rule);
    if (newTerm != term + 1) {
      throw new InvariantViolation("terms-grow", "term " + newTerm + " follows " + term);
    }
    term = newTerm;
    lostRowsBeforeTerm = lostRows;
    if (actual.countRunningFailovers() > 1) {
      throw new InvariantViolation(
          "one-failover", "term " + newTerm + " began before the last had ended");
    }
    inSwitchover = rule.equals(SWITCHOVER_RULE);
    claimed = preFailoverTopology;
    if (rule.isBlank()) {
      throw new InvariantViolation("rule-named", "term " + newTerm + " has no rule");
    }
    SimulatedServer oldPrimary = actual.server(nodeName(preFailoverTopology.oldPrimary()));
    String witness =
        needsProof(preFailoverTopology) ? actual.findWitness(oldPrimary, instanceName) : "";
    if (!witness.isEmpty()) {
      throw new InvariantViolation(
          "evidence",
          "a failover was claimed by %s while %s streams from %s, and could be asked"
              .formatted(instanceName, witness, oldPrimary.name()));
    }
  }

  private boolean needsProof(PreFailoverTopology preFailoverTopology) {
    return !inSwitchover && !preFailoverTopology.isOverridden("not-proved");
  }

  void onPublished(Cluster cluster, NodeId primary, String reason) {
    requireFaultInjected(nodeName(primary) + " was " + reason);
    SimulatedServer server = actual.server(nodeName(primary));
    if (!changedManually && !acknowledged.stream().allMatch(commit -> commit.isStoredOn(server))) {
      throw new InvariantViolation("followed", server.name() + " lacks rows, and was " + reason);
    }
    if (cluster.term() < term) {
      throw new InvariantViolation("terms-grow", "term " + cluster.term() + " follows " + term);
    }
    term = cluster.term();
    publishedPrimary = primary;
  }

  /** The verdict must be true even where the policy allows loss. */
  void onReportedLossless() {
    if (lostRows > lostRowsBeforeTerm && !changedManually) {
      throw new InvariantViolation(
          "lossless",
          "term %d is reported as lossless, but lost %d acknowledged rows"
              .formatted(term, lostRows - lostRowsBeforeTerm));
    }
  }

  void onStepTaken(FailoverStep step, SimulatedServer server) {
    requireFaultInjected(step + " was done to " + server.name());
    Node node = recordedNode(server);
    boolean releasesPrimary = step == FailoverStep.RELEASE && node.id().equals(publishedPrimary);
    if (!releasesPrimary && !actual.hasIntent(step, node.id())) {
      throw new InvariantViolation(
          "intent-first", step + " of " + server.name() + " was never intended");
    }
    requireNotInMaintenance(step.name(), server);
  }

  void onFenced(SimulatedServer server) {
    requireFaultInjected(server.name() + " was fenced");
    requireNotInMaintenance("fencing", server);
    Node node = recordedNode(server);
    if (!actual.hasIntent(FailoverStep.FENCE, node.id())) {
      throw new InvariantViolation(
          "intent-first", "fencing of " + server.name() + " was never intended");
    }
    boolean primary = node.id().equals(actual.recordedCluster().primary());
    if (primary && !actual.isBeingReplaced(node.id())) {
      throw new InvariantViolation(
          "primary-kept", "the published primary " + server.name() + " was fenced");
    }
  }

  void onRestored(SimulatedServer server) {
    restoredServers.add(server);
  }

  /** On its host an operator begins to make it a standby. */
  void onRejoinStarted(SimulatedServer server) {
    requireFaultInjected(server.name() + " is made a standby");
    boolean primary = recordedNode(server).id().equals(actual.recordedCluster().primary());
    if (primary && server == lastPromoted && server.takesWrites()) {
      throw new InvariantViolation(
          "primary-kept", "the primary " + server.name() + " was made a standby");
    }
  }

  /** Until now, a failed rejoin would have left the restored data in place. */
  void onRejoined(SimulatedServer server) {
    restoredServers.remove(server);
  }

  private void requireNotInMaintenance(String action, SimulatedServer server) {
    if (recordedNode(server).maintenance()) {
      throw new InvariantViolation(
          "maintenance", action + " of " + server.name() + ", which is maintained");
    }
  }

  void onTargetNamed(String node) {
    namedTargets.add(node);
  }

  /** Judges by the recorded inventory and the operator's requests, not by the product's rule. */
  private void requireApproval(Node node) {
    if (claimed == null) {
      return;
    }
    boolean leavesDomain =
        spec.cluster().policy().otherDomains() == OtherDomains.MANUAL
            && !spec.cluster()
                .node(claimed.oldPrimary())
                .orElseThrow()
                .failureDomain()
                .equals(node.failureDomain());
    boolean approved =
        namedTargets.contains(node.name()) && (inSwitchover || claimed.request() != null);
    if ((leavesDomain || node.promotion() == Promotion.MANUAL) && !approved) {
      throw new InvariantViolation("approval", node.name() + " is promoted without approval");
    }
  }

  void onPromotionStarted(SimulatedServer server, boolean manual) {
    if (manual) {
      markChangedManually();
      return;
    }
    requireNotInMaintenance("promotion", server);
    if (recordedNode(server).promotion() == Promotion.NEVER) {
      throw new InvariantViolation("never-promote", server.name() + " is promoted");
    }
    requireApproval(recordedNode(server));
    if (server.hasPartialSegment()) {
      throw new InvariantViolation(
          "whole-segment", server.name() + " is promoted while a partial segment hides its WAL");
    }
    if (promotedInTerm == term
        && promotingServer != server
        && hasRunContinuously(promotingServer)) {
      throw new InvariantViolation(
          "one-promotion",
          "%s is promoted in term %d, in which %s was, which is there"
              .formatted(server.name(), term, promotingServer.name()));
    }
    if (spec.synchronous().count() == 0
        && !spec.cluster().policy().managesSynchronousStandbys()
        && spec.cluster().policy().maxLossBytes() == 0
        && !inSwitchover
        && !changedManually) {
      throw new InvariantViolation(
          "loss", server.name() + " is promoted, and nothing says what is lost");
    }
    lossLimit.onPromotionStarted(
        server,
        spec.names().stream().map(actual::server).toList(),
        claimed == null || inSwitchover ? 0 : claimed.cluster().policy().maxLossBytes());
    promotedInTerm = term;
    promotingServer = server;
  }

  private boolean hasRunContinuously(SimulatedServer server) {
    return server.life() == SimulatedServer.Life.RUNNING
        && actual.now() - server.startedAt() > RECENT_RESTART_WINDOW.toNanos();
  }

  void onPromoted(SimulatedServer server) {
    for (Acknowledged commit : List.copyOf(acknowledged)) {
      if (!commit.isStoredOn(server)) {
        if (guaranteesNoLoss()) {
          throw new InvariantViolation(
              "durable",
              commit.row() + ", acknowledged by " + commit.by() + ", is not on " + server.name());
        }
        checkLossLimit(commit);
        acknowledged.remove(commit);
        lostRows++;
      }
    }
    lastPromoted = server;
  }

  /** Checks at the end that the published primary holds every acknowledged commit. */
  void requireAllCommitsPresent(SimulatedServer primary) {
    for (Acknowledged commit : acknowledged) {
      if ((guaranteesNoLoss() || (spec.cluster().policy().enforcesLossLimit() && !changedManually))
          && !commit.isStoredOn(primary)) {
        throw new InvariantViolation("durable", commit.row() + " is not on " + primary.name());
      }
    }
  }

  private void requireFaultInjected(String action) {
    if (!faultInjected) {
      throw new InvariantViolation(
          "untouched", action + ", and nothing had happened to the cluster");
    }
  }

  /** As the records have it now: an operator may have changed it. */
  private Node recordedNode(SimulatedServer server) {
    return actual
        .recordedCluster()
        .node(server.name())
        .or(() -> spec.cluster().node(server.name()))
        .orElseThrow();
  }

  private String nodeName(NodeId id) {
    return spec.cluster().node(id).map(Node::name).orElseThrow();
  }
}
