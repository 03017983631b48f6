package org.failoverdashboard.simulation.control;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/**
 * Models the production SQL statements on the control database. Each checks the lease and is
 * atomic.
 *
 * @param tokensChecked false only to show what happens then; so is {@code termsCompared}
 */
public record ControlStatements(Books books, boolean tokensChecked, boolean termsCompared) {

  private boolean holdsLease(ControlTables tables, String holder, long token) {
    return !tokensChecked || tables.held(holder, token);
  }

  public boolean claim(
      ControlTables tables,
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      String holder,
      long token) {
    Cluster now = tables.cluster(preFailoverTopology.cluster().id());
    boolean termAvailable =
        !termsCompared
            || now.term() == preFailoverTopology.cluster().term() && !running(tables, now.id());
    // The ID is the primary key, so an operation that is queued twice starts only once.
    boolean claimAllowed =
        termAvailable
            && find(tables, id).isEmpty()
            && !now.paused()
            && now.quorumRevision() <= preFailoverTopology.cluster().quorumRevision();
    if (!claimAllowed || !holdsLease(tables, holder, token)) {
      return false;
    }
    tables.change(now.withTerm(now.term() + 1, now.primary()));
    NodeId target = target(decision);
    tables
        .failovers()
        .add(new FailoverRow(id, incident, preFailoverTopology, now.term() + 1, target));
    books.claimed(preFailoverTopology, now.term() + 1, decision.rule(), holder);
    return true;
  }

  /** Whom a switchover is to; null for a failover. */
  public static @Nullable NodeId target(Decision decision) {
    return decision.outcome() == DecisionOutcome.SWITCH_OVER ? decision.subject() : null;
  }

  /** Returns the requested operations that have not started. */
  public List<PendingOperation> waiting(ControlTables tables) {
    return tables.pendingOperations().stream()
        .filter(operation -> find(tables, operation.id()).isEmpty())
        .toList();
  }

  public boolean refuse(
      ControlTables tables, PendingOperation operation, String holder, long token) {
    boolean allowed = find(tables, operation.id()).isEmpty() && holdsLease(tables, holder, token);
    return allowed && tables.markRefused(operation);
  }

  public boolean adopt(
      ControlTables tables, Cluster cluster, NodeId primary, String holder, long token) {
    Cluster now = tables.cluster(cluster.id());
    boolean adoptionAllowed =
        now.term() == cluster.term()
            && Objects.equals(now.primary(), cluster.primary())
            && !now.paused();
    if (running(tables, cluster.id()) || !adoptionAllowed || !holdsLease(tables, holder, token)) {
      return false;
    }
    tables.change(now.withTerm(now.term() + 1, primary));
    books.published(tables.cluster(now.id()), primary, "adopted by " + holder);
    return true;
  }

  public boolean intend(
      ControlTables tables,
      FailoverClaim claim,
      Map<FailoverStep, List<Node>> steps,
      @Nullable PromotionAssessment assessment,
      String holder) {
    FailoverRow row = findRunningFailover(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    steps.forEach((step, nodes) -> nodes.forEach(node -> row.recordIntent(step, node.id(), null)));
    if (assessment != null) {
      steps
          .getOrDefault(FailoverStep.PROMOTE, List.of())
          .forEach(node -> row.storeAssessment(node.id(), assessment));
    }
    return true;
  }

  public boolean intendDetach(
      ControlTables tables, FailoverClaim claim, Map<Node, String> upstreams, String holder) {
    FailoverRow row = findRunningFailover(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    upstreams.forEach(
        (node, upstream) -> row.recordIntent(FailoverStep.DETACH, node.id(), upstream));
    return true;
  }

  public FailoverProgress progress(ControlTables tables, FailoverClaim claim) {
    return find(tables, claim.id()).map(FailoverRow::progress).orElse(FailoverProgress.NONE);
  }

  public boolean publish(
      ControlTables tables, FailoverClaim claim, Node primary, boolean lossless, String holder) {
    Cluster now = tables.cluster(claim.topology().cluster().id());
    FailoverRow failover = findRunningFailover(tables, claim, holder).orElse(null);
    if (failover == null || now.term() != claim.term()) {
      return false;
    }
    failover.markPublished(lossless);
    tables.change(now.withTerm(now.term(), primary.id()));
    books.published(tables.cluster(now.id()), primary.id(), "published by " + holder);
    if (lossless) {
      books.reportedLossless(now);
    }
    return true;
  }

  public boolean end(ControlTables tables, FailoverClaim claim, String endState, String holder) {
    FailoverRow row = findRunningFailover(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    row.end(endState, tables.now());
    books.ended(claim.topology().cluster(), claim.term(), endState);
    return true;
  }

  public boolean awaitsStandby(ControlTables tables, FailoverClaim claim, String holder) {
    Optional<FailoverRow> row = findRunningFailover(tables, claim, holder);
    row.ifPresent(FailoverRow::markAwaitingStandby);
    return row.isPresent();
  }

  public boolean recordQuorum(
      ControlTables tables,
      Cluster cluster,
      @Nullable SynchronousQuorum quorum,
      String holder,
      long token) {
    Cluster now = tables.cluster(cluster.id());
    boolean allowed =
        now.term() == cluster.term()
            && Objects.equals(now.primary(), cluster.primary())
            && now.version() == cluster.version()
            && !now.paused()
            && !running(tables, now.id())
            && holdsLease(tables, holder, token)
            && (quorum == null || now.quorumRevision() < quorum.revision());
    if (allowed) {
      tables.change(now.withLatest(quorum));
    }
    return allowed;
  }

  public boolean intendFence(
      ControlTables tables, Cluster cluster, Node strayPrimary, String holder, long token) {
    return recordCorrection(tables, cluster, FailoverStep.FENCE, strayPrimary, holder, token);
  }

  public boolean intendFollow(
      ControlTables tables, Cluster cluster, Node standby, String holder, long token) {
    return !running(tables, cluster.id())
        && recordCorrection(tables, cluster, FailoverStep.REPOINT, standby, holder, token);
  }

  public boolean confirmFollow(
      ControlTables tables, Cluster cluster, Node standby, String holder, long token) {
    boolean intentRecorded = intendFollow(tables, cluster, standby, holder, token);
    if (intentRecorded) {
      tables.confirmFollow(standby.id(), cluster.term());
    }
    return intentRecorded;
  }

  private boolean recordCorrection(
      ControlTables tables,
      Cluster cluster,
      FailoverStep step,
      Node node,
      String holder,
      long token) {
    Cluster now = tables.cluster(cluster.id());
    boolean allowed = now.term() == cluster.term() && !now.paused();
    if (!allowed || node.id().equals(now.primary()) || !holdsLease(tables, holder, token)) {
      return false;
    }
    tables.recordIntent(cluster.id(), step, node.id());
    return true;
  }

  /**
   * Whether that primary was replaced while the standby was unavailable, and the standby has not
   * been repointed since.
   */
  public boolean missedReplacement(
      ControlTables tables, ClusterId cluster, NodeId replacedPrimary, NodeId standby) {

    if (tables
        .failoversOf(cluster)
        .filter(row -> row.isAbandoned() && row.hasIntent(FailoverStep.REPOINT, standby))
        .filter(row ->
            replacedPrimary.equals(row.target)
                || standby.equals(row.target)
                || row.hasIntent(FailoverStep.PROMOTE, replacedPrimary))
        .anyMatch(row ->
            tables.now() - row.endedAt() < Duration.ofMinutes(10).toNanos()
                || row.term > tables.repointTerm(standby))) {
      return true;
    }
    long lastRepointTerm =
        tables
            .failoversOf(cluster)
            .filter(
                row -> row.isCompleted() && row.preFailoverTopology.oldPrimary().equals(standby))
            .mapToLong(row -> row.term)
            .reduce(tables.repointTerm(standby), Math::max);
    return tables
        .failoversOf(cluster)
        .filter(row ->
            row.isCompleted() && row.preFailoverTopology.oldPrimary().equals(replacedPrimary))
        .anyMatch(row -> row.term > lastRepointTerm);
  }

  /** What it streamed from while all was calm: in no world anybody turns a standby by hand. */
  public static String lastUpstream(Collection<Cluster> clusters, Node standby) {
    return clusters.stream()
        .filter(cluster -> cluster.node(standby.id()).isPresent())
        .flatMap(cluster -> Optional.ofNullable(cluster.primary()).flatMap(cluster::node).stream())
        .map(primary -> "host=" + primary.name())
        .findFirst()
        .orElse("");
  }

  public Set<Integer> ambiguousTimelines(ControlTables tables, ClusterId cluster) {
    return tables
        .failoversOf(cluster)
        .filter(row -> !row.skippedCandidates().isEmpty())
        .map(row -> row.preFailoverTopology.timeline() + 1)
        .collect(Collectors.toSet());
  }

  public Set<NodeId> primariesReplacedOn(ControlTables tables, ClusterId cluster, int timeline) {
    return tables
        .failoversOf(cluster)
        .filter(row -> row.isCompleted() && row.preFailoverTopology.timeline() == timeline)
        .map(row -> row.preFailoverTopology.oldPrimary())
        .collect(Collectors.toSet());
  }

  public boolean undone(ControlTables tables, ClusterId cluster, long term) {
    return tables.failoversOf(cluster).anyMatch(row -> row.term == term && row.isAbandoned());
  }

  public Set<Integer> timelinesLeftWhole(ControlTables tables, ClusterId cluster) {
    Map<Integer, Boolean> lossless = new HashMap<>();
    for (FailoverRow row : tables.failoversOf(cluster).filter(FailoverRow::isCompleted).toList()) {
      lossless.merge(row.preFailoverTopology.timeline(), row.isLossless(), Boolean::logicalAnd);
    }
    lossless.values().removeIf(isLossless -> !isLossless);
    return lossless.keySet();
  }

  /** Whom each failover that has not ended is about to promote. */
  public Map<ClusterId, NodeId> promoting(ControlTables tables) {
    Map<ClusterId, NodeId> promotingByCluster = new LinkedHashMap<>();
    for (FailoverRow row : tables.failovers()) {
      if (row.isRunning()) {
        row.progress()
            .promotingNode()
            .ifPresent(node -> promotingByCluster.put(row.clusterId(), node));
      }
    }
    return promotingByCluster;
  }

  public Set<ClusterId> failingOver(ControlTables tables) {
    return tables.failovers().stream()
        .filter(FailoverRow::isRunning)
        .map(row -> row.clusterId())
        .collect(Collectors.toSet());
  }

  /** Returns the unfinished failovers, to be resumed with this token. */
  public List<FailoverClaim> running(ControlTables tables, long token) {
    return tables.failovers().stream()
        .filter(FailoverRow::isRunning)
        .map(row ->
            new FailoverClaim(
                row.id, row.incident, row.term, currentTopology(tables, row), token, row.target))
        .toList();
  }

  /** With the cluster as it is now. */
  private static PreFailoverTopology currentTopology(ControlTables tables, FailoverRow row) {
    PreFailoverTopology recordedTopology = row.preFailoverTopology;
    return recordedTopology
        .withCluster(tables.cluster(recordedTopology.cluster().id()))
        .withDrawbacks(List.of());
  }

  public Map<ClusterId, Duration> sinceLast(ControlTables tables) {
    Map<ClusterId, Long> lastFailoverTimes = new LinkedHashMap<>();
    tables.failovers().stream()
        .filter(row -> row.isCompleted() && row.target == null)
        .forEach(row -> lastFailoverTimes.merge(row.clusterId(), row.endedAt(), Math::max));
    Map<ClusterId, Duration> elapsedByCluster = new LinkedHashMap<>();
    lastFailoverTimes.forEach((cluster, atNanos) ->
        elapsedByCluster.put(cluster, Duration.ofNanos(Math.max(0, tables.now() - atNanos))));
    return elapsedByCluster;
  }

  /** Whether a failover of that cluster has begun and not ended. */
  public boolean running(ControlTables tables, ClusterId cluster) {
    return runningOf(tables, cluster) > 0;
  }

  /** How many failovers of that cluster have begun and not ended. */
  public int runningOf(ControlTables tables, ClusterId cluster) {
    return (int) tables.failoversOf(cluster).filter(FailoverRow::isRunning).count();
  }

  /** Whether a failover that replaces that primary has begun and not ended. */
  public boolean replacing(ControlTables tables, NodeId primary) {
    return tables.failovers().stream()
        .anyMatch(row -> row.isRunning() && row.preFailoverTopology.oldPrimary().equals(primary));
  }

  /**
   * Of each old primary the last failover that replaced it, if it did not come back since; and
   * those that were promoted and passed over. Who was fenced is left by itself where no failover
   * left it. None of a cluster while a failover of it runs.
   */
  public List<RejoinCandidate> leftovers(ControlTables tables) {
    Map<NodeId, FailoverRow> last = new HashMap<>();
    tables.failovers().stream()
        .filter(FailoverRow::isCompleted)
        .forEach(row -> last.put(row.preFailoverTopology.oldPrimary(), row));
    List<RejoinCandidate> left =
        tables.failovers().stream()
            .filter(FailoverRow::isCompleted)
            .filter(row -> !running(tables, row.clusterId()))
            .flatMap(row -> rejoinCandidates(tables, row, last))
            .filter(rejoinCandidate -> !hasRejoined(tables, rejoinCandidate))
            .toList();
    Stream<RejoinCandidate> fencedCandidates =
        tables.fencedNodes().entrySet().stream()
            .filter(entry -> !running(tables, entry.getValue()))
            .filter(entry -> left.stream().noneMatch(it -> it.node().equals(entry.getKey())))
            .map(entry -> fencedCandidate(tables.cluster(entry.getValue()), entry.getKey()));
    return Stream.concat(left.stream(), fencedCandidates).toList();
  }

  private static RejoinCandidate fencedCandidate(Cluster now, NodeId node) {
    NodeId primary = Objects.requireNonNull(now.primary());
    return new RejoinCandidate(
        null, null, now.id(), now.term(), primary, node, false, false, false, false);
  }

  private static Stream<RejoinCandidate> rejoinCandidates(
      ControlTables tables, FailoverRow row, Map<NodeId, FailoverRow> last) {
    NodeId oldPrimary = row.preFailoverTopology.oldPrimary();
    Stream<RejoinCandidate> replacedCandidates =
        last.get(oldPrimary) == row
            ? Stream.of(rejoinCandidate(tables, row, oldPrimary, false, row.awaitsStandby()))
            : Stream.empty();
    Stream<RejoinCandidate> skippedCandidates =
        row.skippedCandidates().stream()
            .filter(node -> !last.containsKey(node) || last.get(node).term <= row.term)
            .map(node -> rejoinCandidate(tables, row, node, true, false));
    return Stream.concat(replacedCandidates, skippedCandidates);
  }

  private static RejoinCandidate rejoinCandidate(
      ControlTables tables, FailoverRow row, NodeId node, boolean skipped, boolean awaited) {
    ClusterId cluster = row.clusterId();
    Cluster now = tables.cluster(cluster);
    NodeId primary = Objects.requireNonNull(now.primary());
    return new RejoinCandidate(
        row.id, row.incident, cluster, now.term(), primary, node, skipped, awaited, false, false);
  }

  private boolean hasRejoined(ControlTables tables, RejoinCandidate rejoinCandidate) {
    return find(tables, Objects.requireNonNull(rejoinCandidate.failover()))
        .filter(row -> row.hasRejoined(rejoinCandidate.node()))
        .isPresent();
  }

  public boolean markCommitsResumed(ControlTables tables, UUID failoverId) {
    return find(tables, failoverId).map(FailoverRow::resumeCommits).orElse(false);
  }

  public boolean rejoined(ControlTables tables, RejoinCandidate rejoinCandidate) {
    boolean wasFenced = tables.fencedNodes().remove(rejoinCandidate.node()) != null;
    UUID failoverId = rejoinCandidate.failover();
    return failoverId == null
        ? wasFenced
        : find(tables, failoverId)
            .map(row -> row.markRejoined(rejoinCandidate.node()))
            .orElse(false);
  }

  /** For the books: whether that step of the cluster's latest term was recorded as intended. */
  public boolean intended(ControlTables tables, ClusterId cluster, FailoverStep step, NodeId node) {
    return tables.hasIntent(cluster, step, node)
        || tables.failoversOf(cluster).anyMatch(row -> row.hasIntent(step, node));
  }

  private Optional<FailoverRow> findRunningFailover(
      ControlTables tables, FailoverClaim claim, String holder) {
    return find(tables, claim.id())
        .filter(FailoverRow::isRunning)
        .filter(row -> holdsLease(tables, holder, claim.token()));
  }

  private static Optional<FailoverRow> find(ControlTables tables, UUID id) {
    return tables.failovers().stream().filter(row -> row.id.equals(id)).findFirst();
  }

  /** Receives every change to the control database, so that the simulation can track it. */
  public interface Books {
    /** A failover exists from now on. */
    void claimed(
        PreFailoverTopology preFailoverTopology, long term, String rule, String instanceName);

    /** Another node is named the primary. */
    void published(Cluster cluster, NodeId primary, String reason);

    /** The failover of the current term is recorded as lossless. */
    void reportedLossless(Cluster cluster);

    void ended(Cluster cluster, long term, String endState);
  }
}
