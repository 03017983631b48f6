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

/** Brings records and servers together where they differ about who is the primary. */
public final class Corrections {
  /** How long to wait for what a fenced node says of itself. */
  private static final Duration TESTIMONY = Duration.ofMillis(400);

  /** A server takes its settings up at once; one that is busy may need a moment. */
  private static final Duration TAKEN_UP = Duration.ofSeconds(5);

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(10);

  /** A value of {@code synchronous_standby_names} by which nobody can tell who holds a commit. */
  private static final String ANYBODY = "ANY 1 (*)";

  /**
   * A switchover goes on for 45 s at most until its target was told to leave recovery, were each
   * step as slow as it may be ({@code Switchover}, {@link Patience}). So whoever has the control
   * database, and is merely out of sight with it, is not in the middle of one after this time.
   */
  private static final Duration ABANDONED = Duration.ofMinutes(1);

  /** Far more than passes between two considerations, also while servers are asked in vain. */
  private static final Duration BREAK = Duration.ofSeconds(10);

  /**
   * A primary without writers while nobody could record anything.
   *
   * @param term of the switchover that took them
   * @param untilNanos when that was seen last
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

  /** The order of which it was told for whom commits waited: a second try finds that changed. */
  private @Nullable UUID toldAlone;

  private @Nullable Left left;

  Corrections(Means means, Situation situation, SupervisedCluster state) {
    this.means = means;
    this.situation = situation;
    this.state = state;
    this.retry = state.retry();
  }

  /** Publishes the node that takes writes; false when that was not done. */
  public boolean adopt(Snapshot snapshot, Decision decision, long token) {
    if (!means.leadership().leading() || retry.tooSoon() || decision.subject() == null) {
      return false;
    }
    return adopt(snapshot, decision, Actor.rule(decision.rule()), token);
  }

  /**
   * Publishes the node that a person named, and fences whoever takes writes beside it. One that a
   * switchover left without writers gets them back, though another was promoted meanwhile and is
   * silent. It is told as done once all was tried: whoever cannot be fenced is told by the rules.
   *
   * @param fences false where somebody else acts on the servers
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
      // It stays recorded as waiting, and to do the same again does no harm.
      retry.backOff();
    }
  }

  /** One that could not be fenced still takes writes: the rules say so, and nobody else is let. */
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
   * Gives the primary its writers back. It is named once more before, in a term of its own: what is
   * done for any earlier one is recorded no more. Whoever undid the switchover may have given them
   * back since the primary was seen without: so it is looked at first.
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
   * Gives a primary its writers back where the control database was lost with whoever led the
   * switchover. First each standby has to stream: nobody promotes one that has an upstream ({@link
   * Servers#promote}), and one that was told to leave recovery before does not connect again. No
   * record is made: whoever leads when the database is back finds the switchover undone, and ends
   * it.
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
        // It is tried again.
      }
      means.watches().look(seen.cluster().id(), List.of(primary), TESTIMONY);
    }
    left = now.until(means.time().nanoTime());
  }

  /** Since when that switchover has left the primary so, without a break. */
  private Left left(long term) {
    long now = means.time().nanoTime();
    Left before = left;
    return before != null && before.term() == term && now - before.untilNanos() < BREAK.toNanos()
        ? before.until(now)
        : new Left(term, now, now);
  }

  /** A copy of the primary: at its address may be another cluster's server by now. */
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
   * Lets a primary confirm commits that no standby holds. Any receiver is let count first, until
   * that is seen: were the primary lost in that very moment, nobody would take what a standby holds
   * for all that was confirmed.
   *
   * <p>For whom commits wait is told before it is changed: it has to be set again by a person, and
   * nobody could read it any more when a step fails.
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
              "%s: %s; until now they wait for %s"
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
      // It stays recorded as waiting, and comes again when orders are read. No hesitation: the
      // primary may have just died, and its failover would wait for that.
    }
  }

  /**
   * Changes for whom commits wait, and returns once that was seen. A primary that answers no more
   * is not waited for: this thread is the one that would replace it.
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
        throw new ServerException(false, primary.name() + " does not take up its new settings");
      }
      means.watches().look(cluster.id(), List.of(primary), TESTIMONY);
      means.time().sleep(BETWEEN_LOOKS);
    }
  }

  /** Whether it is quiesced for a switchover that this installation has undone. */
  boolean undone(ClusterId cluster) {
    OptionalLong term = termOfQuiescing(cluster);
    try {
      return term.isPresent() && means.records().undone(cluster, term.getAsLong());
    } catch (LedgerException error) {
      means.errors().failed("read the result of a switchover", error);
      return false;
    }
  }

  /** Empty when the primary takes writes, or is quiesced by nobody we know. */
  private OptionalLong termOfQuiescing(ClusterId cluster) {
    return published(cluster).filter(ServerState::readOnly).stream()
        .flatMapToLong(state -> WaitForNobody.termOf(state.synchronousStandbyNames()).stream())
        .findFirst();
  }

  /** What the published primary said last. */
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

  /** Whoever was paused between the record and the effect records again, and may not any more. */
  private void intendFence(Cluster cluster, Node stray, long token) throws LedgerException {
    long before = means.time().nanoTime();
    means.records().intendFence(cluster, stray, token);
    if (means.time().nanoTime() - before >= means.patience().intent().toNanos()) {
      throw new LedgerException(UNAVAILABLE, "the control database is too slow to act by");
    }
  }
}
