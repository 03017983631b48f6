package org.failoverdashboard.simulation.records;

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
import org.failoverdashboard.core.supervise.orders.PendingOperation;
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
 */
public final class ControlStatements {
  private final Books books;
  private final boolean tokensChecked;
  private final boolean termsCompared;

  /**
   * @param tokensChecked false only to show what happens then; so is {@code termsCompared}
   */
  public ControlStatements(Books books, boolean tokensChecked, boolean termsCompared) {
    this.books = books;
    this.tokensChecked = tokensChecked;
    this.termsCompared = termsCompared;
  }

  private boolean held(ControlTables tables, String holder, long token) {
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
    ControlTables.ClusterRow row = tables.row(preFailoverTopology.cluster().id());
    Cluster now = row.cluster();
    boolean next =
        !termsCompared
            || now.term() == preFailoverTopology.cluster().term() && !running(tables, now.id());
    boolean ours =
        next
            && !now.paused()
            && now.quorumRevision() <= preFailoverTopology.cluster().quorumRevision();
    if (!ours || !held(tables, holder, token)) {
      return false;
    }
    row.raiseTerm();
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

  /** What was ordered and nobody has begun. */
  public List<PendingOperation> waiting(ControlTables tables) {
    return tables.orders().stream()
        .filter(ordered -> find(tables, ordered.id()).isEmpty())
        .toList();
  }

  public boolean refuse(ControlTables tables, PendingOperation ordered, String holder, long token) {
    boolean ours = find(tables, ordered.id()).isEmpty() && held(tables, holder, token);
    return ours && tables.refused(ordered);
  }

  public boolean adopt(
      ControlTables tables, Cluster cluster, NodeId primary, String holder, long token) {
    ControlTables.ClusterRow row = tables.row(cluster.id());
    boolean ours =
        row.cluster().term() == cluster.term()
            && Objects.equals(row.cluster().primary(), cluster.primary())
            && !row.cluster().paused();
    if (running(tables, cluster.id()) || !ours || !held(tables, holder, token)) {
      return false;
    }
    row.raiseTerm();
    row.primary(primary);
    books.published(row.cluster(), primary, "adopted by " + holder);
    return true;
  }

  public boolean intend(
      ControlTables tables,
      FailoverClaim claim,
      Map<FailoverStep, List<Node>> steps,
      String holder) {
    FailoverRow row = running(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    steps.forEach((step, nodes) -> nodes.forEach(node -> row.intend(step, node.id(), null)));
    return true;
  }

  public boolean intendCut(
      ControlTables tables, FailoverClaim claim, Map<Node, String> upstreams, String holder) {
    FailoverRow row = running(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    upstreams.forEach((node, upstream) -> row.intend(FailoverStep.CUT, node.id(), upstream));
    return true;
  }

  public FailoverProgress progress(ControlTables tables, FailoverClaim claim) {
    return find(tables, claim.id()).map(FailoverRow::progress).orElse(FailoverProgress.NONE);
  }

  public boolean publish(
      ControlTables tables, FailoverClaim claim, Node primary, boolean nothingLost, String holder) {
    ControlTables.ClusterRow row = tables.row(claim.electorate().cluster().id());
    FailoverRow failover = running(tables, claim, holder).orElse(null);
    if (failover == null || row.cluster().term() != claim.term()) {
      return false;
    }
    failover.published(nothingLost);
    row.primary(primary.id());
    books.published(row.cluster(), primary.id(), "published by " + holder);
    return true;
  }

  public boolean end(ControlTables tables, FailoverClaim claim, String how, String holder) {
    FailoverRow row = running(tables, claim, holder).orElse(null);
    if (row == null) {
      return false;
    }
    row.end(how, tables.now());
    books.ended(claim.electorate().cluster(), claim.term(), how);
    return true;
  }

  public boolean awaitsStandby(ControlTables tables, FailoverClaim claim, String holder) {
    Optional<FailoverRow> row = running(tables, claim, holder);
    row.ifPresent(FailoverRow::awaitStandby);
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
            && held(tables, holder, token)
            && (quorum == null || now.quorumRevision() < quorum.revision());
    if (allowed) {
      tables.change(now.withLatest(quorum));
    }
    return allowed;
  }

  public boolean intendFence(
      ControlTables tables, Cluster cluster, Node stray, String holder, long token) {
    return correct(tables, cluster, FailoverStep.FENCE, stray, holder, token);
  }

  public boolean intendFollow(
      ControlTables tables, Cluster cluster, Node standby, String holder, long token) {
    return !running(tables, cluster.id())
        && correct(tables, cluster, FailoverStep.REPOINT, standby, holder, token);
  }

  public boolean confirmFollow(
      ControlTables tables, Cluster cluster, Node standby, String holder, long token) {
    boolean recorded = intendFollow(tables, cluster, standby, holder, token);
    if (recorded) {
      tables.confirmFollow(standby.id(), cluster.term());
    }
    return recorded;
  }

  private boolean correct(
      ControlTables tables,
      Cluster cluster,
      FailoverStep step,
      Node node,
      String holder,
      long token) {
    Cluster now = tables.cluster(cluster.id());
    boolean ours = now.term() == cluster.term() && !now.paused();
    if (!ours || node.id().equals(now.primary()) || !held(tables, holder, token)) {
      return false;
    }
    tables.intend(cluster.id(), step, node.id());
    return true;
  }

  /** Whether that primary was replaced while that standby was away, which nobody turned since. */
  public boolean missedReplacement(
      ControlTables tables, ClusterId cluster, NodeId replaced, NodeId standby) {
    List<FailoverRow> all =
        tables.failovers().stream()
            .filter(row -> row.preFailoverTopology.cluster().id().equals(cluster))
            .toList();
    long turned =
        all.stream()
            .filter(row ->
                row.intends(FailoverStep.REPOINT, standby)
                    || row.completed() && row.preFailoverTopology.oldPrimary().equals(standby))
            .mapToLong(row -> row.term)
            .reduce(tables.pointedIn(standby), Math::max);
    return all.stream()
        .filter(row -> row.completed() && row.preFailoverTopology.oldPrimary().equals(replaced))
        .anyMatch(row -> row.term > turned);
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
    return tables.failovers().stream()
        .filter(row -> row.preFailoverTopology.cluster().id().equals(cluster))
        .filter(row -> !row.passedOver().isEmpty())
        .map(row -> row.preFailoverTopology.timeline() + 1)
        .collect(Collectors.toSet());
  }

  public boolean undone(ControlTables tables, ClusterId cluster, long term) {
    return tables.failovers().stream()
        .filter(row -> row.preFailoverTopology.cluster().id().equals(cluster))
        .anyMatch(row -> row.term == term && row.abandoned());
  }

  public Set<Integer> timelinesLeftWhole(ControlTables tables, ClusterId cluster) {
    return tables.failovers().stream()
        .filter(row -> row.preFailoverTopology.cluster().id().equals(cluster))
        .filter(FailoverRow::completed)
        .collect(
            Collectors.groupingBy(
                row -> row.preFailoverTopology.timeline(),
                Collectors.reducing(true, FailoverRow::nothingLost, Boolean::logicalAnd)))
        .entrySet()
        .stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Whom each failover that has not ended is about to promote. */
  public Map<ClusterId, NodeId> promoting(ControlTables tables) {
    Map<ClusterId, NodeId> promoting = new LinkedHashMap<>();
    tables.failovers().stream()
        .filter(FailoverRow::running)
        .forEach(row ->
            row.progress()
                .promotingNode()
                .ifPresent(node -> promoting.put(row.preFailoverTopology.cluster().id(), node)));
    return promoting;
  }

  public Set<ClusterId> failingOver(ControlTables tables) {
    return tables.failovers().stream()
        .filter(FailoverRow::running)
        .map(row -> row.preFailoverTopology.cluster().id())
        .collect(Collectors.toSet());
  }

  /** Those that have begun and not ended, to be carried on under that token. */
  public List<FailoverClaim> running(ControlTables tables, long token) {
    return tables.failovers().stream()
        .filter(FailoverRow::running)
        .map(row ->
            new FailoverClaim(
                row.id, row.incident, row.term, electorate(tables, row), token, row.target))
        .toList();
  }

  /** With the cluster as it is now. */
  private static PreFailoverTopology electorate(ControlTables tables, FailoverRow row) {
    PreFailoverTopology then = row.preFailoverTopology;
    return new PreFailoverTopology(
        tables.cluster(then.cluster().id()),
        then.oldPrimary(),
        then.database(),
        then.position(),
        then.timeline(),
        then.waited(),
        then.mayLive(),
        then.order());
  }

  public Map<ClusterId, Duration> sinceLast(ControlTables tables) {
    Map<ClusterId, Long> last = new LinkedHashMap<>();
    tables.failovers().stream()
        .filter(row -> row.completed() && row.target == null)
        .forEach(
            row -> last.merge(row.preFailoverTopology.cluster().id(), row.endedAt(), Math::max));
    Map<ClusterId, Duration> since = new LinkedHashMap<>();
    last.forEach(
        (cluster, at) -> since.put(cluster, Duration.ofNanos(Math.max(0, tables.now() - at))));
    return since;
  }

  /** Whether a failover of that cluster has begun and not ended. */
  public boolean running(ControlTables tables, ClusterId cluster) {
    return runningOf(tables, cluster) > 0;
  }

  /** How many failovers of that cluster have begun and not ended. */
  public int runningOf(ControlTables tables, ClusterId cluster) {
    return (int)
        tables.failovers().stream()
            .filter(row -> row.running() && row.preFailoverTopology.cluster().id().equals(cluster))
            .count();
  }

  /** Whether a failover that replaces that primary has begun and not ended. */
  public boolean replacing(ControlTables tables, NodeId primary) {
    return tables.failovers().stream()
        .anyMatch(row -> row.running() && row.preFailoverTopology.oldPrimary().equals(primary));
  }

  /**
   * Of each old primary the last failover that replaced it, if it did not come back since; and
   * those that were promoted and passed over. Who was fenced is left by itself where no failover
   * left it. None of a cluster while a failover of it runs.
   */
  public List<RejoinCandidate> leftovers(ControlTables tables) {
    Map<NodeId, FailoverRow> last = new HashMap<>();
    tables.failovers().stream()
        .filter(FailoverRow::completed)
        .forEach(row -> last.put(row.preFailoverTopology.oldPrimary(), row));
    List<RejoinCandidate> left =
        tables.failovers().stream()
            .filter(FailoverRow::completed)
            .filter(row -> !running(tables, row.preFailoverTopology.cluster().id()))
            .flatMap(row -> leftovers(tables, row, last))
            .filter(rejoinCandidate -> !rejoinedAlready(tables, rejoinCandidate))
            .toList();
    Stream<RejoinCandidate> fenced =
        tables.fenced().entrySet().stream()
            .filter(entry -> !running(tables, entry.getValue()))
            .filter(entry -> left.stream().noneMatch(it -> it.node().equals(entry.getKey())))
            .map(entry -> fenced(tables.cluster(entry.getValue()), entry.getKey()));
    return Stream.concat(left.stream(), fenced).toList();
  }

  private static RejoinCandidate fenced(Cluster now, NodeId node) {
    NodeId primary = Objects.requireNonNull(now.primary());
    return new RejoinCandidate(null, null, now.id(), now.term(), primary, node, false, false);
  }

  private static Stream<RejoinCandidate> leftovers(
      ControlTables tables, FailoverRow row, Map<NodeId, FailoverRow> last) {
    NodeId old = row.preFailoverTopology.oldPrimary();
    Stream<RejoinCandidate> replaced =
        last.get(old) == row
            ? Stream.of(leftover(tables, row, old, false, row.awaitsStandby()))
            : Stream.empty();
    Stream<RejoinCandidate> passedOver =
        row.passedOver().stream()
            .filter(node -> !last.containsKey(node) || last.get(node).term <= row.term)
            .map(node -> leftover(tables, row, node, true, false));
    return Stream.concat(replaced, passedOver);
  }

  private static RejoinCandidate leftover(
      ControlTables tables, FailoverRow row, NodeId node, boolean passedOver, boolean awaited) {
    ClusterId cluster = row.preFailoverTopology.cluster().id();
    Cluster now = tables.cluster(cluster);
    NodeId primary = Objects.requireNonNull(now.primary());
    return new RejoinCandidate(
        row.id, row.incident, cluster, now.term(), primary, node, passedOver, awaited);
  }

  private boolean rejoinedAlready(ControlTables tables, RejoinCandidate rejoinCandidate) {
    return find(tables, Objects.requireNonNull(rejoinCandidate.failover()))
        .filter(row -> row.rejoined(rejoinCandidate.node()))
        .isPresent();
  }

  public boolean markCommitsResumed(ControlTables tables, UUID failover) {
    return find(tables, failover).map(FailoverRow::resumeCommits).orElse(false);
  }

  public boolean rejoined(ControlTables tables, RejoinCandidate rejoinCandidate) {
    boolean fenced = tables.fenced().remove(rejoinCandidate.node()) != null;
    UUID failover = rejoinCandidate.failover();
    return failover == null
        ? fenced
        : find(tables, failover).map(row -> row.rejoin(rejoinCandidate.node())).orElse(false);
  }

  /** For the books: whether that step of the cluster's latest term was recorded as intended. */
  public boolean intended(ControlTables tables, ClusterId cluster, FailoverStep step, NodeId node) {
    return tables.intends(cluster, step, node)
        || tables.failovers().stream()
            .filter(row -> row.preFailoverTopology.cluster().id().equals(cluster))
            .anyMatch(row -> row.intends(step, node));
  }

  private Optional<FailoverRow> running(ControlTables tables, FailoverClaim claim, String holder) {
    return find(tables, claim.id())
        .filter(FailoverRow::running)
        .filter(row -> held(tables, holder, claim.token()));
  }

  private static Optional<FailoverRow> find(ControlTables tables, UUID id) {
    return tables.failovers().stream().filter(row -> row.id.equals(id)).findFirst();
  }

  /** Who is told of every change of the records: the world, which keeps the books. */
  public interface Books {
    /** A failover exists from now on. */
    void claimed(PreFailoverTopology preFailoverTopology, long term, String rule, String observer);

    /** Another node is named the primary. */
    void published(Cluster cluster, NodeId primary, String why);

    void ended(Cluster cluster, long term, String how);
  }
}
