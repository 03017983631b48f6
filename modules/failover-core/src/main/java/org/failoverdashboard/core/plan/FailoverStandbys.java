package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.domain.Candidates;
import org.failoverdashboard.core.domain.Losses;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.ConnectionString;
import org.jspecify.annotations.Nullable;

/**
 * The standbys of one failover attempt: detaches, promotes, repoints and reattaches them, and
 * tracks their WAL positions and errors.
 *
 * <p>Invariant: a server with another system identifier is never changed.
 */
final class FailoverStandbys {
  private record NodeStep(Step step, NodeId node) {}

  private final Claim claim;
  private final Servers servers;
  private final Ledger ledger;
  private final Together together;
  private final Mandate mandate;
  private final FailoverReport report;
  private final Patience patience;
  private final Map<NodeId, String> upstreams = new HashMap<>();
  private final Set<NodeId> mayBeCut = new HashSet<>();
  private final Map<NodeStep, String> errors = new ConcurrentHashMap<>();

  /** The system identifiers read during this attempt. */
  private final Map<NodeId, String> databases = new ConcurrentHashMap<>();

  private final Map<NodeId, Reading> readings = new ConcurrentHashMap<>();
  private final Set<NodeId> gone = new HashSet<>();
  private final Set<NodeId> followersOfTheGone = ConcurrentHashMap.newKeySet();
  private Together.@Nullable Pending<Servers.Upstream> asked;
  private int promotedTimeline;

  FailoverStandbys(
      Claim claim,
      Servers servers,
      Ledger ledger,
      Together together,
      Mandate mandate,
      FailoverReport report,
      Patience patience) {
    this.claim = claim;
    this.servers = servers;
    this.ledger = ledger;
    this.together = together;
    this.mandate = mandate;
    this.report = report;
    this.patience = patience;
    this.promotedTimeline = claim.electorate().timeline() + 1;
  }

  /** Uses upstreams that were queried while the claim was recorded, which saves a round trip. */
  void usePrefetched(Together.Pending<Servers.Upstream> prefetched) {
    asked = prefetched;
  }

  void resumeFrom(Progress progress) {
    upstreams.putAll(progress.upstreams());
    mayBeCut.addAll(progress.upstreams().keySet());
  }

  /** Excludes a node whose promotion failed. Its position still counts for the loss estimate. */
  void exclude(Node failed) {
    gone.add(failed.id());
  }

  boolean noneExcluded() {
    return gone.isEmpty();
  }

  @Nullable Reading position(Node standby) {
    return readings.get(standby.id());
  }

  void detachAll(Collection<Node> standbys) throws InterruptedException {
    readings.keySet().retainAll(gone);
    errors.clear();
    beginCut(standbys).await();
  }

  /**
   * Selects the standby to promote. A refusal includes the error of each standby that could not be
   * detached.
   *
   * @param primaryEnded whether the former primary's processes are known to have ended
   */
  Candidates.Choice selectCandidate(boolean primaryEnded) throws InterruptedException {
    Candidates.Choice choice = Candidates.choose(electorate(), readings.values(), gone);
    if (choice instanceof Candidates.Choice.Refuse refuse
        && primaryEnded
        && gone.isEmpty()
        && wouldHaveQuorum(refuse.candidates())) {
      pauseUndetached();
      choice = Candidates.choose(electorate(), readings.values(), gone);
    }
    if (choice instanceof Candidates.Choice.Refuse refuse) {
      return new Candidates.Choice.Refuse(
          refuse.rule(),
          refuse.reason() + errors(Step.CUT) + errorsOfSkippedStandbys(),
          refuse.candidates());
    }
    return choice;
  }

  /** Whether the best candidate could acknowledge commits with the working standbys alone. */
  private boolean wouldHaveQuorum(List<Candidate> candidates) {
    return candidates.stream()
        .filter(Candidate::eligible)
        .limit(1)
        .map(Candidate::node)
        .anyMatch(best ->
            Losses.acknowledgeable(
                electorate(),
                best,
                followersOf(best).stream().filter(this::canFollowSoon).toList()));
  }

  /**
   * Pauses the standbys that could not be detached, so that their positions are final and count
   * towards the quorum. A pause does not survive a restart of the standby. It is therefore a last
   * resort, and never used against a primary that may still be running.
   */
  private void pauseUndetached() throws InterruptedException {
    List<Node> undetached = electorate().standbys().stream().filter(this::detachFailed).toList();
    together
        .begin(
            undetached,
            node ->
                mandate.take(Step.CUT, node, () -> servers.pauseReplication(node, patience.cut())))
        .await()
        .forEach((node, reading) -> readings.put(node.id(), reading));
  }

  /** Selects a candidate other than the one that is stuck in recovery. */
  Candidates.Choice selectReplacementFor(Node stuck) {
    // A server starts its next timeline before recovery_end_command runs, but accepts no writes
    // until that command has ended (PostgreSQL's xlog.c, StartupXLOG).
    readings.computeIfPresent(
        stuck.id(), (_, reading) -> reading.onTimeline(electorate().timeline()));
    Set<NodeId> skipped = new HashSet<>(gone);
    skipped.add(stuck.id());
    return Candidates.choose(electorate(), readings.values(), skipped);
  }

  Servers.Promoted promote(Node chosen, Duration timeout)
      throws ServerException, InterruptedException {
    Servers.Promoted promoted = take(Step.PROMOTE, chosen, () -> servers.promote(chosen, timeout));
    promotedTimeline = promoted.timeline();
    return promoted;
  }

  void repoint(Node node, Node primary) throws ServerException, InterruptedException {
    String upstream = upstreams.getOrDefault(node.id(), "");
    take(
        Step.REPOINT,
        node,
        () -> {
          servers.follow(node, upstream, primary, electorate().timeline(), patience.follow());
          return node;
        });
  }

  /** A standby that only a previous leader instance has read is assumed to work. */
  boolean canFollowSoon(Node standby) {
    Reading reading = position(standby);
    return reading == null ? !detachFailed(standby) : reading.turnsSoon();
  }

  private boolean detachFailed(Node standby) {
    return errors.containsKey(new NodeStep(Step.CUT, standby.id()));
  }

  /** Returns the errors of a step as clauses to append to a message. */
  String errors(Step step) {
    return electorate().standbys().stream()
        .flatMap(node -> Stream.ofNullable(errors.get(new NodeStep(step, node.id()))))
        .map(error -> "; failed on standby " + error)
        .collect(Collectors.joining());
  }

  /** Queries the standbys that were left out again, to report why. */
  private String errorsOfSkippedStandbys() throws InterruptedException {
    List<Node> skipped =
        cuttable(electorate()).filter(node -> !mayBeCut.contains(node.id())).toList();
    return together.begin(skipped, this::whyNotCut).await().values().stream()
        .sorted()
        .map(error -> "; " + error)
        .collect(Collectors.joining());
  }

  /** Returns the standbys that are not in maintenance. */
  static Stream<Node> cuttable(Electorate electorate) {
    return electorate.standbys().stream().filter(node -> !node.maintenance());
  }

  /**
   * Records the upstream of each reachable standby with the intent to detach it, and returns those
   * standbys.
   */
  Collection<Node> intendCut() throws LedgerException, InterruptedException {
    List<Node> standbys = cuttable(electorate()).filter(node -> !gone.contains(node.id())).toList();
    Together.Pending<Servers.Upstream> answers =
        asked == null ? together.begin(standbys, servers::upstream) : asked;
    asked = null;
    Map<Node, Servers.Upstream> found = new LinkedHashMap<>(answers.await());
    found.keySet().retainAll(standbys);
    Map<Node, String> now = new LinkedHashMap<>();
    found.forEach((node, upstream) -> {
      databases.put(node.id(), upstream.database());
      if (isStranger(node)) {
        report.failed(Step.CUT, node, whyLeftAlone(node));
      } else {
        now.put(node, upstream.connection());
      }
    });
    for (Map.Entry<Node, String> each : now.entrySet()) {
      if (each.getValue().isEmpty()) {
        each.setValue(upstreamBefore(each.getKey()));
      }
    }
    mandate.intend(Map.of(Step.CUT, List.copyOf(now.keySet())), () -> ledger.intendCut(claim, now));
    now.forEach((node, upstream) -> upstreams.putIfAbsent(node.id(), upstream));
    return now.keySet();
  }

  /**
   * Recovers the upstream of a standby that is already detached, for example by a failover whose
   * record was lost.
   */
  private String upstreamBefore(Node standby) throws LedgerException {
    String before = ledger.lastUpstream(standby);
    return electorate()
        .cluster()
        .node(electorate().oldPrimary())
        .filter(_ -> !before.isEmpty())
        .map(primary -> ConnectionString.leading(before, primary.replicationAddress()))
        .orElse(before);
  }

  /** Whether the node's address now serves a different cluster. */
  private boolean isStranger(Node node) {
    String database = databases.get(node.id());
    return database != null && !electorate().mayBeCopied(database);
  }

  private String whyLeftAlone(Node stranger) {
    return "%s has a different system identifier than %s and was skipped: correct its address"
        .formatted(stranger.name(), electorate().oldPrimaryName());
  }

  /** Runs a step after verifying the system identifier, and remembers its error. */
  private <T> T take(Step step, Node node, Mandate.Effect<T> effect)
      throws ServerException, InterruptedException {
    try {
      if (!databases.containsKey(node.id()) || isStranger(node)) {
        mandate.take(step, node, () -> requireCopy(node));
      }
      return mandate.take(step, node, effect);
    } catch (ServerException failed) {
      errors.put(new NodeStep(step, node.id()), failed.reason());
      throw failed;
    }
  }

  /** Queries a standby that {@link #intendCut} skipped, and returns the reason. */
  String whyNotCut(Node standby) {
    try {
      requireCopy(standby);
      return standby.name() + " did not respond";
    } catch (ServerException why) {
      return why.reason();
    }
  }

  private Node requireCopy(Node node) throws ServerException {
    databases.put(node.id(), servers.upstream(node).database());
    if (isStranger(node)) {
      throw new ServerException(false, whyLeftAlone(node));
    }
    return node;
  }

  /** Starts detaching the standbys, and stores their final positions. */
  Together.Pending<Reading> beginCut(Collection<Node> standbys) {
    standbys.forEach(node -> mayBeCut.add(node.id()));
    return together.begin(standbys, node -> take(Step.CUT, node, () -> cut(node)));
  }

  /** Detaches one standby and returns its final position. */
  Reading cutNow(Node standby) throws ServerException, InterruptedException {
    mayBeCut.add(standby.id());
    return mandate.take(Step.CUT, standby, () -> cut(standby));
  }

  private Reading cut(Node node) throws ServerException, InterruptedException {
    Reading cut = servers.cut(node, patience.cut());
    if (gone.stream().anyMatch(dead -> streamsFrom(cut, dead))) {
      throw new ServerException(
          false, "%s still receives WAL from %s".formatted(node.name(), cut.receivesFrom()));
    }
    boolean followedTheGone = !gone.isEmpty() && cut.timeline() == promotedTimeline;
    if (followedTheGone) {
      followersOfTheGone.add(node.id());
    }
    Reading reading = followedTheGone ? cut.onTimeline(electorate().timeline()) : cut;
    readings.put(node.id(), reading);
    return reading;
  }

  /** A standby that still streams from a failed candidate may confirm its commits. */
  private boolean streamsFrom(Reading standby, NodeId sender) {
    return electorate()
        .cluster()
        .node(sender)
        .filter(node -> node.replicationAddress().equals(standby.receivesFrom()))
        .isPresent();
  }

  List<Node> perhapsCut() {
    return electorate().standbys().stream()
        .filter(node -> mayBeCut.contains(node.id()) && !isStranger(node))
        .toList();
  }

  /** Returns the number of standbys that were reattached. */
  int restore(List<Node> cut) throws InterruptedException {
    return together
        .begin(cut, node -> take(Step.RESTORE, node, () -> restore(node)))
        .await()
        .size();
  }

  Node restore(Node node) throws ServerException {
    servers.restore(node, upstreams.getOrDefault(node.id(), ""));
    return node;
  }

  /**
   * Two promotions from one timeline produce the same timeline ID. A standby that followed the
   * first would mix both histories, so it stays detached.
   */
  List<Node> followersOf(Node chosen) {
    boolean knowsTheGone = followersOfTheGone.contains(chosen.id());
    return electorate().standbys().stream()
        .filter(node -> upstreams.containsKey(node.id()) && !isStranger(node))
        .filter(node -> !node.equals(chosen) && !gone.contains(node.id()))
        .filter(node -> knowsTheGone || !followersOfTheGone.contains(node.id()))
        .toList();
  }

  private Electorate electorate() {
    return claim.electorate();
  }
}
