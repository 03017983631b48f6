package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.core.plan.LedgerException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.ConnectionString;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the published primary with the servers: it adopts a new primary, fences a stray one,
 * and restores writes.
 */
public final class Corrections {
  /** The timeout for probing a node after a change. */
  private static final Duration TESTIMONY = Duration.ofMillis(400);

  /** How long a busy server may take to apply new settings. */
  private static final Duration TAKEN_UP = Duration.ofSeconds(5);

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(10);

  /**
   * A {@code synchronous_standby_names} value that does not identify which standby holds a commit.
   */
  private static final String ANYBODY = "ANY 1 (*)";

  /**
   * A switchover promotes its target within 45 s at worst ({@link Patience}). After this time, no
   * instance that can still reach the control database is in the middle of one.
   */
  private static final Duration ABANDONED = Duration.ofMinutes(1);

  /** A gap between two decisions that restarts the wait. It is far above the normal interval. */
  private static final Duration BREAK = Duration.ofSeconds(10);

  /**
   * A period in which the primary was quiesced and the control database unavailable.
   *
   * @param term the term of the switchover
   * @param untilNanos when this was last observed
   */
  private record Left(long term, long sinceNanos, long untilNanos) {
    Left until(long nanos) {
      return new Left(term, sinceNanos, nanos);
    }
  }

  private final Means means;
  private final Situation situation;
  private final SupervisedCluster state;
  private final RetryTimer retry;

  /** The operation whose previous setting was recorded. A retry would see the changed setting. */
  private @Nullable UUID toldAlone;

  private @Nullable Left left;

  Corrections(Means means, Situation situation, SupervisedCluster state) {
    this.means = means;
    this.situation = situation;
    this.state = state;
    this.retry = state.retry();
  }

  /** Publishes the node that accepts writes, and returns whether that succeeded. */
  public boolean adopt(Snapshot snapshot, Decision decision, long token) {
    if (!means.leadership().leading() || retry.tooSoon() || decision.subject() == null) {
      return false;
    }
    return adopt(snapshot, decision, Actor.rule(decision.rule()), token);
  }

  /**
   * Publishes the node that a user named, fences other writable nodes, and unfences the named node.
   * The operation completes even if fencing fails; the rules report that separately.
   *
   * @param fences false for a monitor-only cluster
   */
  void adopt(PlacedOrder ordered, Snapshot snapshot, Decision decision, boolean fences, long token)
      throws InterruptedException {
    ClusterObservations seen = snapshot.observations();
    NodeId primary = Objects.requireNonNull(decision.subject());
    if (retry.tooSoon() || !adopt(snapshot, decision, ordered.by(), token)) {
      return;
    }
    Cluster adopted = seen.cluster().in(seen.cluster().term() + 1, primary);
    for (NodeObservations other : seen.nodes()) {
      boolean fence = fences && other.takesWrites() && !other.node().maintenance();
      if (fence && !other.node().id().equals(primary)) {
        fence(adopted, other.node(), decision, token);
      }
    }
    try {
      boolean fenced =
          seen.node(primary)
              .flatMap(NodeObservations::current)
              .filter(WaitForNobody::fences)
              .isPresent();
      if (fences && fenced && writesNowhere(seen.cluster())) {
        means.servers().unfence(adopted.node(primary).orElseThrow());
      }
      means.records().answer(ordered, decision, token);
    } catch (ServerException | LedgerException error) {
      means.errors().failed("complete the adoption", error);
      // The operation stays pending, and is safe to repeat.
      retry.backOff();
    }
  }

  /** Returns whether no node accepts writes, so that unfencing creates no second writer. */
  private boolean writesNowhere(Cluster cluster) {
    return means.watches().cluster(cluster.id()).stream()
        .map(seen -> seen.observations().nodes())
        .anyMatch(nodes -> nodes.stream().noneMatch(NodeObservations::takesWrites));
  }

  private boolean adopt(Snapshot snapshot, Decision decision, Actor by, long token) {
    Cluster adopting = snapshot.observations().cluster();
    Node primary = adopting.node(Objects.requireNonNull(decision.subject())).orElseThrow();
    try {
      means.records().adopt(adopting, primary.id(), token);
      means
          .emitter()
          .write(
              adopting.name(),
              "cluster.primary_adopted",
              by,
              state.current(),
              decision.reason(),
              Map.of("rule", decision.rule(), "term", adopting.term() + 1, "node", primary.name()));
      return true;
    } catch (LedgerException error) {
      means.errors().failed("record the new primary", error);
      retry.backOff();
      return false;
    }
  }

  /**
   * Restores writes on a quiesced primary. It probes first, because a rollback may already have
   * done so, and starts a new term, which invalidates steps of earlier terms.
   */
  void release(Snapshot snapshot, Decision decision, long token) throws InterruptedException {
    if (!means.leadership().leading()) {
      releaseUnrecorded(snapshot);
      return;
    }
    if (retry.tooSoon()) {
      return;
    }
    ClusterObservations seen = snapshot.observations();
    NodeObservations primary = seen.primary().orElseThrow();
    means.watches().look(seen.cluster().id(), List.of(primary.node()), TESTIMONY);
    OptionalLong term = termOfQuiescing(seen.cluster().id());
    if (term.isEmpty() || !adopt(snapshot, decision, token)) {
      return;
    }
    try {
      means.servers().release(primary.node(), term.getAsLong());
      retry.reset();
    } catch (ServerException error) {
      means.errors().failed("restore writes on the primary", error);
      retry.backOff();
    }
    means.watches().look(seen.cluster().id(), List.of(primary.node()), TESTIMONY);
  }

  /**
   * Restores writes after both the control database and the switchover's instance were lost. Every
   * standby must stream first, which proves that none is being promoted ({@link Servers#promote}).
   * Nothing is recorded: the next leader instance detects the rollback and ends the switchover.
   */
  private void releaseUnrecorded(Snapshot snapshot) throws InterruptedException {
    ClusterObservations seen = snapshot.observations();
    OptionalLong term = termOfQuiescing(seen.cluster().id());
    if (snapshot.circumstances().controlDatabaseUp() || term.isEmpty()) {
      left = null;
      return;
    }
    Left now = left(term.getAsLong());
    left = now;
    if (now.untilNanos() - now.sinceNanos() < ABANDONED.toNanos() || retry.tooSoon()) {
      return;
    }
    retry.backOff();
    Node primary = seen.primary().orElseThrow().node();
    List<Node> cut =
        seen.others().stream()
            .filter(standby -> !standby.node().maintenance() && isCut(standby, seen))
            .map(NodeObservations::node)
            .toList();
    means.together().begin(cut, standby -> attach(standby, primary)).await();
    if (cut.isEmpty() && everyStandbyStreams(seen.cluster())) {
      try {
        means.servers().release(primary, term.getAsLong());
        retry.reset();
      } catch (ServerException error) {
        means.errors().failed("restore writes on the primary", error);
        // The next decision retries.
      }
      means.watches().look(seen.cluster().id(), List.of(primary), TESTIMONY);
    }
    left = now.until(means.time().nanoTime());
  }

  /** Returns the uninterrupted period for which this switchover has left the primary quiesced. */
  private Left left(long term) {
    long now = means.time().nanoTime();
    Left before = left;
    return before != null && before.term() == term && now - before.untilNanos() < BREAK.toNanos()
        ? before.until(now)
        : new Left(term, now, now);
  }

  /** Also checks the system identifier, because the address may now belong to another cluster. */
  private static boolean isCut(NodeObservations standby, ClusterObservations seen) {
    Optional<String> database =
        seen.primary().flatMap(NodeObservations::lastKnown).map(ServerState::systemIdentifier);
    return standby.current().stream()
        .filter(state -> state.inRecovery() && !state.hasUpstream())
        .anyMatch(state -> database.equals(Optional.of(state.systemIdentifier())));
  }

  private Node attach(Node standby, Node primary) throws ServerException {
    try {
      String upstream = means.records().lastUpstream(standby);
      if (!upstream.isEmpty()) {
        String again = ConnectionString.leading(upstream, primary.replicationAddress());
        means.servers().restore(standby, again);
      }
      return standby;
    } catch (LedgerException unknown) {
      means.errors().failed("read a standby's last upstream", unknown);
      throw new ServerException(false, unknown.reason(), unknown);
    }
  }

  private boolean everyStandbyStreams(Cluster cluster) throws InterruptedException {
    long now = means.time().nanoTime();
    means.watches().look(cluster.id(), cluster.nodes(), TESTIMONY);
    return means.watches().cluster(cluster.id()).stream()
        .map(seen -> seen.observations().others())
        .anyMatch(standbys ->
            standbys.stream().allMatch(it -> it.answeredSince(now) && it.streamedSince(now)));
  }

  /**
   * Lets the primary acknowledge commits without a standby. It first sets and observes {@link
   * #ANYBODY}, so that a failover at that moment is not considered lossless.
   *
   * <p>The previous setting is recorded first, because a user must restore it later.
   */
  void commitAlone(PlacedOrder ordered, Snapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    ClusterObservations seen = snapshot.observations();
    Node primary = seen.primary().orElseThrow().node();
    String before =
        seen.primary()
            .flatMap(NodeObservations::current)
            .map(ServerState::synchronousStandbyNames)
            .orElse("");
    if (!ordered.id().equals(toldAlone)) {
      toldAlone = ordered.id();
      means
          .emitter()
          .write(
              seen.cluster().name(),
              "cluster.commits_alone",
              ordered.by(),
              state.current(),
              "%s: %s; the previous synchronous_standby_names was %s"
                  .formatted(ordered.reason(), decision.reason(), before),
              Map.of("node", primary.name(), "instead_of", before));
    }
    try {
      if (!before.equals(ANYBODY)) {
        await(seen.cluster(), primary, before, ANYBODY);
      }
      await(seen.cluster(), primary, ANYBODY, "");
      means.records().answer(ordered, decision, token);
    } catch (ServerException | LedgerException error) {
      means.errors().failed("disable synchronous replication", error);
      // The operation stays pending. Do not back off: the primary may have just failed, and
      // that would delay its failover.
    }
  }

  /**
   * Changes {@code synchronous_standby_names} and waits until a probe shows it. It stops if the
   * primary fails, because this thread must run the failover.
   */
  private void await(Cluster cluster, Node primary, String before, String names)
      throws ServerException, InterruptedException {
    means.servers().await(primary, before, names);
    long begun = means.time().nanoTime();
    while (true) {
      String seen = published(cluster.id()).map(ServerState::synchronousStandbyNames).orElse(null);
      if (names.equals(seen)) {
        return;
      }
      if (seen == null || means.time().nanoTime() - begun >= TAKEN_UP.toNanos()) {
        throw new ServerException(false, primary.name() + " did not apply its new settings");
      }
      means.watches().look(cluster.id(), List.of(primary), TESTIMONY);
      means.time().sleep(BETWEEN_LOOKS);
    }
  }

  /**
   * Returns whether the primary is quiesced for a switchover that this installation rolled back.
   */
  boolean undone(ClusterId cluster) {
    OptionalLong term = termOfQuiescing(cluster);
    try {
      return term.isPresent() && means.records().undone(cluster, term.getAsLong());
    } catch (LedgerException error) {
      means.errors().failed("read the result of a switchover", error);
      return false;
    }
  }

  /** Returns the term of the switchover that quiesced the primary, if any. */
  private OptionalLong termOfQuiescing(ClusterId cluster) {
    return published(cluster).filter(ServerState::readOnly).stream()
        .flatMapToLong(state -> WaitForNobody.termOf(state.synchronousStandbyNames()).stream())
        .findFirst();
  }

  /** Returns the published primary's current state. */
  private Optional<ServerState> published(ClusterId cluster) {
    return means
        .watches()
        .cluster(cluster)
        .flatMap(seen -> seen.observations().primary())
        .flatMap(NodeObservations::current);
  }

  /** Fences an old primary that came back. */
  void fence(Snapshot snapshot, Decision decision, long token) throws InterruptedException {
    Cluster cluster = snapshot.observations().cluster();
    Node stray = cluster.node(Objects.requireNonNull(decision.subject())).orElseThrow();
    boolean handsOff = cluster.paused() || stray.maintenance();
    if (!means.leadership().leading() || retry.tooSoon() || handsOff) {
      return;
    }
    fence(cluster, stray, decision, token);
  }

  private void fence(Cluster cluster, Node stray, Decision decision, long token)
      throws InterruptedException {
    try {
      intendFence(cluster, stray, token);
      Servers.Retired retired = means.servers().retire(stray);
      situation.fenced(stray.id());
      retry.reset();
      means
          .emitter()
          .write(
              cluster.name(),
              "cluster.stray_primary_fenced",
              Actor.rule(decision.rule()),
              null,
              decision.reason() + ": fenced, " + retired.words(),
              Map.of(
                  "node",
                  stray.name(),
                  "rule",
                  decision.rule(),
                  "sessions",
                  retired.sessions(),
                  "closed",
                  retired.closed(),
                  "open",
                  retired.open()));
    } catch (ServerException notFenced) {
      situation.notFenced(stray.id(), notFenced.reason());
    } catch (LedgerException error) {
      means.errors().failed("record a fencing step", error);
      retry.backOff();
    }
    means.watches().look(cluster.id(), List.of(stray), TESTIMONY);
  }

  /** Records the intent, and throws if it is already too old to act on. */
  private void intendFence(Cluster cluster, Node stray, long token) throws LedgerException {
    long before = means.time().nanoTime();
    means.records().intendFence(cluster, stray, token);
    if (means.time().nanoTime() - before >= means.patience().intent().toNanos()) {
      throw new LedgerException(
          UNAVAILABLE, "the control database responded too slowly to act safely");
    }
  }
}
