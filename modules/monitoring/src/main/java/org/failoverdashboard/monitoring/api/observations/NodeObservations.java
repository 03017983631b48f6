package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * This instance's accumulated observations of one node. Times are on the monotonic clock.
 *
 * @param latest the latest observation; null before the first
 * @param lastAnswer the latest successful observation; null if there is none
 * @param unusableSinceNanos the start of the first failed probe since the last response; null while
 *     it responds
 * @param lastHeard the last replication message that it received; null if unknown
 * @param lastStreamingNanos when it was last seen streaming; null if never
 * @param writes the write status of a primary
 * @param rejectedNanos when it last returned an error during this outage, which shows that it was
 *     running; null if it has not
 * @param history the history of its last observed timeline; null if unknown
 * @param rise how it left recovery; null if it is a standby or has never responded
 * @param streamingSinceNanos since when every probe up to {@code lastStreamingNanos} found it
 *     streaming from the same address; null if unknown
 * @param comeback its last return from an outage; null if it has had none
 */
public record NodeObservations(
    Node node,
    @Nullable Observation latest,
    @Nullable Observation lastAnswer,
    @Nullable Long unusableSinceNanos,
    @Nullable LastWalMessage lastHeard,
    @Nullable Long lastStreamingNanos,
    WriteStatus writes,
    @Nullable TimelineHistory history,
    @Nullable Long rejectedNanos,
    @Nullable ObservedPromotion rise,
    @Nullable Long streamingSinceNanos,
    @Nullable OutageEnd comeback) {

  /**
   * What this instance observed of a server's promotion.
   *
   * @param standby its last state in recovery, provided that it has not restarted, so that its data
   *     cannot have been replaced; otherwise null
   * @param wasStandby whether it was observed as a standby until the promotion, regardless of later
   *     restarts
   * @param sinceNanos when it was first seen out of recovery, on the monotonic clock
   * @param beside whether the published primary has been seen accepting writes since
   * @param apart whether the published primary kept running through the promotion, as with a
   *     restored backup or a test copy, which lacks the primary's later writes
   */
  public record ObservedPromotion(
      @Nullable ServerState standby,
      boolean wasStandby,
      long sinceNanos,
      boolean beside,
      boolean apart) {}

  /**
   * A node's return from an outage.
   *
   * @param sinceNanos when it responded again, on the monotonic clock
   * @param beforeNanos its last response before a series of outages too close together for its
   *     standbys to reconnect
   */
  public record OutageEnd(long sinceNanos, long beforeNanos) {
    /** Allows for a standby's reconnect interval, which is 5 s by default. */
    private static final Duration RECONNECT_WINDOW = Duration.ofSeconds(10);

    /** A longer series of outages indicates a bad link; the standbys had time to reconnect. */
    private static final Duration MAX_OUTAGE_SERIES = Duration.ofSeconds(30);

    /** Whether its standbys may not have reconnected by the given time. */
    public boolean isRecent(long nanos) {
      return nanos - sinceNanos < RECONNECT_WINDOW.toNanos();
    }
  }

  public static NodeObservations none(Node node) {
    return new NodeObservations(
        node, null, null, null, null, null, WriteStatus.UNKNOWN, null, null, null, null, null);
  }

  /** Whether the latest probe shows that the node accepts writes. */
  public boolean acceptsWrites() {
    return current().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** Whether the latest probe shows a standby that streams WAL which continues its own. */
  public boolean replicates() {
    return current().filter(ServerState::replicates).isPresent();
  }

  /** Returns the server's state if the latest probe succeeded. */
  public Optional<ServerState> current() {
    return latest == null ? Optional.empty() : latest.answer();
  }

  /** Returns the state from the last successful probe. */
  public Optional<ServerState> lastKnown() {
    return lastAnswer == null ? Optional.empty() : lastAnswer.answer();
  }

  /** Returns the failure of the latest probe, if it failed. */
  public Optional<ProbeResult.Failed> failure() {
    return latest != null && latest.result() instanceof ProbeResult.Failed failed
        ? Optional.of(failed)
        : Optional.empty();
  }

  /** Whether the latest probe succeeded and started at or after the given time. */
  public boolean respondedSince(long nanos) {
    return lastAnswer != null && lastAnswer == latest && lastAnswer.atNanos() - nanos >= 0;
  }

  /** Whether the latest observation is older than the limit. */
  public boolean stale(Duration limit, long nowNanos) {
    return latest != null && nowNanos - latest.atNanos() > limit.toNanos();
  }

  public OptionalLong unusableSince() {
    return unusableSinceNanos == null ? OptionalLong.empty() : OptionalLong.of(unusableSinceNanos);
  }

  /** Whether this standby received a replication message at or after the given time. */
  public boolean receivedMessageSince(long nanos) {
    return lastHeard != null && lastHeard.atNanos() - nanos >= 0;
  }

  public NodeObservations after(Observation observation) {
    if (observation.result() instanceof ProbeResult.Answered answered) {
      ServerState state = answered.state();
      Observation mergedObservation =
          observation.withState(
              lastKnown().map(state::mergeWithPrevious).orElseGet(state::asFirstState));
      return new NodeObservations(
          node,
          mergedObservation,
          mergedObservation,
          null,
          nextLastMessage(mergedObservation),
          nextLastStreamingNanos(mergedObservation),
          writes.afterProbe(mergedObservation, lastKnown().orElse(state), state),
          history,
          null,
          detectPromotion(mergedObservation, state),
          nextStreamingSinceNanos(mergedObservation),
          nextOutageEnd(mergedObservation));
    }
    long sinceNanos = unusableSinceNanos == null ? observation.atNanos() : unusableSinceNanos;
    return withoutResponse(observation, sinceNanos, nextRejectedNanos(observation));
  }

  /** Returns a copy in which the node failed at the given time. Its last state is kept. */
  public NodeObservations lost(long atNanos) {
    return withoutResponse(null, atNanos, rejectedNanos);
  }

  /** Returns a copy whose current state is unknown until the next probe. */
  NodeObservations awaitingProbe() {
    return withoutResponse(null, null, rejectedNanos);
  }

  private NodeObservations withoutResponse(
      @Nullable Observation latest,
      @Nullable Long unusableSinceNanos,
      @Nullable Long rejectedNanos) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        lastHeard,
        lastStreamingNanos,
        WriteStatus.UNKNOWN,
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** Returns a copy that records that the published primary was seen accepting writes. */
  NodeObservations withWritablePrimary(Observation primary) {
    if (rise == null) {
      return this;
    }
    boolean hasConcurrentWrites = rise.beside() || primary.atNanos() - rise.sinceNanos() >= 0;
    boolean independent = rise.apart() || wasPromotedWhileRunning(primary);
    if (hasConcurrentWrites == rise.beside() && independent == rise.apart()) {
      return this;
    }
    ObservedPromotion promotion =
        new ObservedPromotion(
            rise.standby(), rise.wasStandby(), rise.sinceNanos(), hasConcurrentWrites, independent);
    return copyWith(node, writes, history, promotion);
  }

  /** False for a returning former primary, which started after its successor was promoted. */
  private boolean wasPromotedWhileRunning(Observation primary) {
    return promotedAt().isPresent()
        && primary
            .answer()
            .filter(state -> lineage().orElseThrow().history().timeline() > state.timeline())
            .filter(state -> primary.toLocalClock(state.startedAt()).isBefore(promotedAt().get()))
            .isPresent();
  }

  /**
   * Returns when the current timeline began, on this instance's clock; empty for the first timeline
   * or an unknown history.
   */
  public Optional<Instant> promotedAt() {
    Instant timelineStart = lineage().map(walLineage -> walLineage.history().since()).orElse(null);
    return lastAnswer == null || timelineStart == null
        ? Optional.empty()
        : Optional.of(lastAnswer.toLocalClock(timelineStart));
  }

  /** Returns a copy with a changed inventory entry. */
  public NodeObservations with(Node newNode) {
    return copyWith(newNode, writes, history, rise);
  }

  private @Nullable OutageEnd nextOutageEnd(Observation response) {
    if (lastAnswer == null || unusableSinceNanos == null) {
      return comeback;
    }
    long seriesStartNanos =
        comeback != null
                && comeback.isRecent(lastAnswer.atNanos())
                && lastAnswer.atNanos() - comeback.beforeNanos()
                    < OutageEnd.MAX_OUTAGE_SERIES.toNanos()
            ? comeback.beforeNanos()
            : lastAnswer.atNanos();
    return new OutageEnd(response.atNanos(), seriesStartNanos);
  }

  private @Nullable ObservedPromotion detectPromotion(Observation observation, ServerState state) {
    if (state.inRecovery()) {
      return null;
    }
    Optional<ServerState> previousState =
        lastKnown().filter(lastState -> lastState.startedAt().equals(state.startedAt()));
    if (rise == null) {
      ServerState standby = previousState.filter(ServerState::inRecovery).orElse(null);
      return new ObservedPromotion(standby, standby != null, observation.atNanos(), false, false);
    }
    return previousState.isPresent()
        ? rise
        : new ObservedPromotion(
            null, rise.wasStandby(), rise.sinceNanos(), rise.beside(), rise.apart());
  }

  private @Nullable Long nextRejectedNanos(Observation observation) {
    boolean serverAlive =
        observation.result() instanceof ProbeResult.Failed failed
            && failed.kind().meaning() == FailureKind.Meaning.ALIVE;
    return serverAlive ? Long.valueOf(observation.atNanos()) : rejectedNanos;
  }

  /** Whether it returned an error at or after the given time, with no successful probe since. */
  public boolean rejectedSince(long nanos) {
    return rejectedNanos != null && rejectedNanos - nanos >= 0;
  }

  private @Nullable LastWalMessage nextLastMessage(Observation observation) {
    return LastWalMessage.extractFrom(observation, lastAnswer)
        .filter(lastWalMessage -> !receivedMessageSince(lastWalMessage.atNanos()))
        .orElse(lastHeard);
  }

  private @Nullable Long nextLastStreamingNanos(Observation observation) {
    return streamingReceiver(observation) == null
        ? lastStreamingNanos
        : Long.valueOf(observation.atNanos());
  }

  private @Nullable Long nextStreamingSinceNanos(Observation observation) {
    ServerState.Receiver receiver = streamingReceiver(observation);
    if (receiver == null) {
      return streamingSinceNanos;
    }
    ServerState.Receiver before = latest == null ? null : streamingReceiver(latest);
    boolean sameUpstream =
        before != null && before.from() != null && before.from().equals(receiver.from());
    return sameUpstream ? streamingSinceNanos : Long.valueOf(observation.atNanos());
  }

  private static ServerState.@Nullable Receiver streamingReceiver(Observation observation) {
    return observation
        .answer()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .orElse(null);
  }

  /** Whether its last uninterrupted period of streaming includes the given time. */
  public boolean streamedAt(long nanos) {
    return streamingSinceNanos != null && streamingSinceNanos - nanos <= 0 && streamedSince(nanos);
  }

  /**
   * Returns the highest position that it has reported on its timeline; 0/0 unless it is a standby.
   */
  public Lsn highestPosition() {
    return lastKnown().map(ServerState::recovery).map(ReplayProgress::held).orElse(Lsn.ZERO);
  }

  /** Returns its {@code application_name}, or its inventory name if that is unknown. */
  public String receiverName() {
    return lastKnown().map(ServerState::receiverName).orElse(node.name());
  }

  /** True when it was seen streaming at or after that moment. */
  public boolean streamedSince(long nanos) {
    return lastStreamingNanos != null && lastStreamingNanos - nanos >= 0;
  }

  /** Returns a copy in which the node is known to stream from the given address. */
  NodeObservations withStreaming(HostPort from, long atNanos) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        new LastWalMessage(atNanos, from),
        atNanos,
        writes,
        history,
        rejectedNanos,
        rise,
        atNanos,
        comeback);
  }

  /** Returns a copy with the result of a test write. */
  NodeObservations withWriteCheck(@Nullable WriteCheck check) {
    return withWriteStatus(writes.withCheck(check));
  }

  NodeObservations withWriteStatus(WriteStatus newStatus) {
    return copyWith(node, newStatus, history, rise);
  }

  NodeObservations withTimelineProof(TimelineProof proof) {
    if (lastAnswer == null) {
      return this;
    }
    Observation answer = lastAnswer.withState(lastKnown().orElseThrow().withTimelineProof(proof));
    return new NodeObservations(
        node,
        current().isPresent() ? answer : latest,
        answer,
        unusableSinceNanos,
        lastHeard,
        lastStreamingNanos,
        writes,
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** Returns a copy with the given timeline history. */
  NodeObservations withHistory(TimelineHistory newHistory) {
    return copyWith(node, writes, newHistory, rise);
  }

  private NodeObservations copyWith(
      Node node,
      WriteStatus writes,
      @Nullable TimelineHistory history,
      @Nullable ObservedPromotion rise) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        lastHeard,
        lastStreamingNanos,
        writes,
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** Returns its lineage as last observed; empty while its timeline history is unknown. */
  public Optional<WalLineage> lineage() {
    return lastKnown()
        .filter(state -> history != null && history.timeline() == state.timeline())
        .map(state -> lineage(Objects.requireNonNull(history), state));
  }

  private static WalLineage lineage(TimelineHistory history, ServerState state) {
    return state.hasDiverged()
        ? new WalLineage(history.ancestorHistory(state.provenTimeline()), state.replayed())
        : new WalLineage(history, walEnd(state));
  }

  /**
   * Ignores a partial last record. A timeline that starts before it is no divergence, because
   * PostgreSQL compares the replay position (xlogrecovery.c, {@code rescanLatestTimeLine}).
   */
  private static Lsn walEnd(ServerState state) {
    return state.inRecovery()
            && state.position().bytesAheadOf(state.replayed()) < ReplayProgress.WAL_PAGE_BYTES
        ? ReplayProgress.lastRecord(state.position(), state.replayed())
        : state.position();
  }
}
