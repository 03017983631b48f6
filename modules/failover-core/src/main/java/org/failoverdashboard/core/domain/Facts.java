package org.failoverdashboard.core.domain;

import static java.util.Comparator.naturalOrder;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.api.CommitWait;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.Response;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * The values that the failover rules test, computed once per snapshot.
 *
 * @param electorate null if no primary is published
 * @param candidates as last observed; positions are read again after the standbys are detached
 * @param loss the possible data loss of promoting the first candidate; null if none is eligible
 */
public record Facts(
    Snapshot snapshot,
    @Nullable Electorate electorate,
    List<Candidate> candidates,
    @Nullable Loss loss,
    Guard.Vetoes guards,
    List<NodeObservations> writable) {
  static final String NOT_PROVED = "not-proved";
  static final String SEEN_BY_OTHERS = "seen-by-others";

  public static Facts of(Snapshot snapshot) {
    return of(snapshot, Guard.vetoes(snapshot));
  }

  /** Returns whether the best candidate may lack data and the policy would promote it anyway. */
  static boolean acceptsPossibleLoss(Snapshot snapshot) {
    Facts facts = of(snapshot, new Guard.Vetoes(List.of(), List.of()));
    Loss loss = facts.loss();
    return loss != null && !loss.isExcluded() && facts.lossRefused().isEmpty();
  }

  private static Facts of(Snapshot snapshot, Guard.Vetoes guards) {
    Electorate electorate = electorate(snapshot).orElse(null);
    List<NodeObservations> writable =
        snapshot.observations().nodes().stream()
            .filter(node -> takesWrites(snapshot, node))
            .toList();
    if (electorate == null) {
      return new Facts(snapshot, null, List.of(), null, guards, writable);
    }
    List<Reading> readings = readings(snapshot);
    List<Candidate> candidates = Candidates.of(electorate, readings);
    Loss loss =
        candidates.stream()
            .filter(Candidate::eligible)
            .findFirst()
            .map(best -> Losses.of(electorate, readings, best))
            .orElse(null);
    return new Facts(snapshot, electorate, candidates, loss, guards, writable);
  }

  /**
   * Returns the topology as of the primary's last observation; empty without a published primary.
   */
  public static Optional<Electorate> electorate(Snapshot snapshot) {
    return snapshot
        .observations()
        .primary()
        .map(primary ->
            primary
                .lastKnown()
                .filter(state -> !state.inRecovery())
                .map(state -> seen(snapshot, primary.node().id(), state))
                .orElseGet(() -> neverSeen(snapshot, primary.node().id())));
  }

  private static Electorate seen(Snapshot snapshot, NodeId primary, ServerState state) {
    return new Electorate(
        snapshot.observations().cluster(),
        primary,
        state.systemIdentifier(),
        state.position(),
        state.timeline(),
        waited(snapshot, state),
        mayLive(snapshot.observations(), snapshot.diagnosis()),
        snapshot.circumstances().order());
  }

  /** Returns the synchronous commit settings that a node in this state has as the primary. */
  static CommitWait waited(Snapshot snapshot, ServerState state) {
    return new CommitWait(
        state.synchronousStandbyNames(),
        state.waitsSince() == null ? state.synchronousCommit() : CommitWait.LATELY,
        state.senders().stream().map(ServerState.Sender::name).toList(),
        snapshot.observations().nodes().stream()
            .collect(Collectors.toMap(seen -> seen.node().id(), NodeObservations::receiverName)),
        state.exempt() == null ? List.of() : state.exempt());
  }

  private static Electorate neverSeen(Snapshot snapshot, NodeId primary) {
    List<Reading> readings = readings(snapshot);
    return new Electorate(
        snapshot.observations().cluster(),
        primary,
        database(snapshot),
        readings.stream().map(Reading::position).max(naturalOrder()).orElse(Lsn.ZERO),
        readings.stream().map(Reading::timeline).max(naturalOrder()).orElse(0),
        CommitWait.UNKNOWN,
        mayLive(snapshot.observations(), snapshot.diagnosis()),
        snapshot.circumstances().order());
  }

  /** Whether the primary may still be running. A host that does not respond proves nothing. */
  public static boolean mayLive(ClusterObservations seen, Diagnosis diagnosis) {
    return diagnosis.kind() != Diagnosis.Kind.PRIMARY_DEAD
        || seen.primary().filter(Facts::silent).isPresent();
  }

  /**
   * Whether the primary has been unavailable for the silence limit while every responding standby
   * is detached. A detached standby cannot serve as a witness.
   */
  public static boolean nobodyIsLeftToAsk(
      ClusterObservations seen, Diagnosis diagnosis, long nowNanos) {
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    boolean lost =
        seen.primary().stream()
            .flatMapToLong(primary -> primary.unusableSince().stream())
            .anyMatch(since -> nowNanos - since >= limit);
    List<ServerState> answering =
        seen.others().stream().flatMap(node -> node.current().stream()).toList();
    return lost
        && diagnosis.kind() == Diagnosis.Kind.PRIMARY_SUSPECTED
        && !answering.isEmpty()
        && answering.stream().allMatch(state -> state.inRecovery() && !state.hasUpstream());
  }

  private static boolean silent(NodeObservations primary) {
    return primary.latest() == null
        || primary
            .failure()
            .filter(failed -> failed.kind().meaning() != FailureKind.Meaning.DEAD_AT_ONCE)
            .isPresent();
  }

  Policy policy() {
    return cluster().policy();
  }

  Cluster cluster() {
    return snapshot.observations().cluster();
  }

  Circumstances circumstances() {
    return snapshot.circumstances();
  }

  Diagnosis.Kind diagnosis() {
    return snapshot.diagnosis().kind();
  }

  @Nullable Order order() {
    return circumstances().order();
  }

  List<Veto> vetoes() {
    return guards.standing();
  }

  /** Whether the cluster has the given diagnosis and no failover is required. */
  boolean merely(Diagnosis.Kind kind) {
    return diagnosis() == kind && !calledFor();
  }

  /** Whether a failover is required, regardless of guards. */
  boolean calledFor() {
    return switch (diagnosis()) {
      case PRIMARY_DEAD -> seenBy().isEmpty() || Order.lifted(order(), SEEN_BY_OTHERS);
      case WRITES_STALLED ->
          order() != null
              || (policy().onWritesStalled() == Response.FAIL_OVER
                  && !snapshot.observations().lackRoom());
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, PRIMARY_REJECTING, NO_PRIMARY ->
          Order.lifted(order(), NOT_PROVED);
      case HEALTHY, DEGRADED, COMMITS_STALLED, FOLLOWING, TWO_PRIMARIES, UNKNOWN -> false;
    };
  }

  /** Whether a failover whose record was lost left every standby detached. */
  boolean leftCut() {
    return merely(Diagnosis.Kind.PRIMARY_SUSPECTED)
        && !cluster().paused()
        && nobodyIsLeftToAsk(snapshot.observations(), snapshot.diagnosis(), snapshot.nowNanos());
  }

  /** Returns the standbys that may have been promoted: those unreachable or in maintenance. */
  List<String> outOfReach() {
    return snapshot.observations().others().stream()
        .filter(node -> node.current().isEmpty() || node.node().maintenance())
        .map(node -> node.node().name())
        .toList();
  }

  /** Returns the instances that can reach the primary. */
  List<String> seenBy() {
    return snapshot.votes().stream().filter(Vote::seesPrimary).map(Vote::observer).toList();
  }

  /** Returns the refusal caused by diverged timelines, if any. */
  Optional<Refusal> competingHistories() {
    return electorate == null
        ? Optional.empty()
        : CompetingHistories.competing(electorate, readings(snapshot), snapshot.observations());
  }

  /** Returns the refusal caused by possible data loss, if any. */
  Optional<Refusal> lossRefused() {
    return electorate == null || loss == null
        ? Optional.empty()
        : Losses.refused(loss, electorate, policy());
  }

  /** Returns the nodes other than the published primary that accept writes. */
  List<NodeObservations> strays() {
    return writable.stream().filter(node -> !published(node)).toList();
  }

  /** Whether the published primary accepts writes. */
  boolean primaryWrites() {
    return writable.stream().anyMatch(this::published);
  }

  /** Returns the writable node that has replaced the published primary, judging by server state. */
  Optional<NodeObservations> successor() {
    return Succession.of(snapshot.observations(), diagnosis(), snapshot.nowNanos())
        .filter(NodeObservations::takesWrites);
  }

  /**
   * Whether the published primary accepts writes while the node that replaced it is unresponsive.
   */
  boolean successorIsSilent() {
    return primaryWrites()
        && strays().isEmpty()
        && Succession.of(snapshot.observations(), diagnosis(), snapshot.nowNanos()).isPresent();
  }

  /** The timeline on which the published primary was last seen; 0 when it never was. */
  int publishedTimeline() {
    return snapshot
        .observations()
        .primary()
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::timeline)
        .orElse(0);
  }

  /** Returns the published primary's system identifier; empty if unknown. */
  String publishedDatabase() {
    return database(snapshot);
  }

  private boolean published(NodeObservations node) {
    return node.node().id().equals(cluster().primary());
  }

  /** A primary diagnosed as dead is not writable, even in a what-if snapshot where it responds. */
  private static boolean takesWrites(Snapshot snapshot, NodeObservations node) {
    boolean dead =
        snapshot.diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD
            && node.node().id().equals(snapshot.observations().cluster().primary());
    return node.takesWrites() && !dead;
  }

  /**
   * Returns the positions of the responding standbys that have the primary's system identifier. If
   * the primary was never observed, all standbys must have the same one.
   */
  private static List<Reading> readings(Snapshot snapshot) {
    String database = database(snapshot);
    return snapshot.observations().others().stream()
        .flatMap(node ->
            node
                .current()
                .filter(ServerState::inRecovery)
                .filter(state -> state.systemIdentifier().equals(database))
                .map(state -> reading(snapshot, node, state))
                .stream())
        .toList();
  }

  static Reading reading(Snapshot snapshot, NodeObservations node, ServerState state) {
    Recovery recovery = state.recovery();
    boolean complete = recovery == null || recovery.complete();
    return new Reading(
            node.node(),
            state.position(),
            state.timeline(),
            state.replayPaused(),
            complete ? Reading.Extent.WHOLE : Reading.Extent.REPLAYING,
            recovery == null ? null : recovery.heldUpBy())
        .ofOneThatHeld(snapshot.observations().heldBefore(node));
  }

  private static String database(Snapshot snapshot) {
    return snapshot
        .observations()
        .primary()
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::systemIdentifier)
        .orElseGet(() -> databaseOfAll(snapshot));
  }

  private static String databaseOfAll(Snapshot snapshot) {
    List<String> all =
        snapshot.observations().others().stream()
            .flatMap(node -> node.current().map(ServerState::systemIdentifier).stream())
            .distinct()
            .toList();
    return all.size() == 1 ? all.getFirst() : "";
  }
}
