package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * What this observer knows of one node.
 *
 * @param latest the newest observation; null before the first
 * @param lastAnswer the newest in which the node answered; null when it never did
 * @param unusableSinceNanos when the node stopped being usable, by the monotonic clock: the begin
 *     of the first look that failed after the last answer; null while it answers
 * @param lastHeard the last message that reached it as a standby; null when none is known
 * @param lastStreamingNanos when it was last seen streaming as a standby, by the monotonic clock;
 *     null when it never was
 * @param writes what is known of the writes of a primary
 * @param rejectedNanos when it last answered with an error since it stopped being usable, by the
 *     monotonic clock: it was there then; null when it did not
 * @param history of the timeline it was last seen on; null when it is not known
 * @param rise how it came to take writes; null while it is a standby, or never answered
 * @param streamingSinceNanos since when it streamed from the same address whenever it was looked
 *     at, until {@code lastStreamingNanos}; null when it never did, or nobody knows
 * @param comeback its last one; null when it has answered ever since it was first seen
 */
public record NodeObservations(
    Node node,
    @Nullable Observation latest,
    @Nullable Observation lastAnswer,
    @Nullable Long unusableSinceNanos,
    @Nullable Heard lastHeard,
    @Nullable Long lastStreamingNanos,
    Writes writes,
    @Nullable TimelineHistory history,
    @Nullable Long rejectedNanos,
    @Nullable Rise rise,
    @Nullable Long streamingSinceNanos,
    @Nullable Comeback comeback) {

  /**
   * A server out of recovery, and what this observer saw of its way there.
   *
   * @param standby what it last said in recovery, should the same postmaster still run: as long as
   *     it does, nobody gave it other data; null when that is not known
   * @param wasStandby whether it was seen as a standby until then, however often it started since
   * @param sinceNanos when it was first seen out of recovery, by the monotonic clock
   * @param beside the published primary was seen taking writes since then
   * @param apart the published primary went on beside it: it was promoted for another purpose, as a
   *     restored backup or a copy to test with is, and lacks what that one wrote since
   */
  public record Rise(
      @Nullable ServerState standby,
      boolean wasStandby,
      long sinceNanos,
      boolean beside,
      boolean apart) {}

  /**
   * It answers again after a break.
   *
   * @param sinceNanos since when, by the monotonic clock
   * @param beforeNanos when it answered last before the first break of those that followed one
   *     another so soon that its standbys may not have come back in between
   */
  public record Comeback(long sinceNanos, long beforeNanos) {
    /** A standby whose receiver has ended tries again after 5 s, by default. */
    private static final Duration RECONNECTING = Duration.ofSeconds(10);

    /** Breaks that go on for longer are those of a bad link: its standbys had time enough. */
    private static final Duration LONGEST = Duration.ofSeconds(30);

    /** Whether its standbys may not have come back by then. */
    public boolean isRecent(long nanos) {
      return nanos - sinceNanos < RECONNECTING.toNanos();
    }
  }

  public static NodeObservations none(Node node) {
    return new NodeObservations(
        node, null, null, null, null, null, Writes.UNKNOWN, null, null, null, null, null);
  }

  /** True when the newest look shows that it takes writes. */
  public boolean takesWrites() {
    return current().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** The state of the server, only if its newest observation is an answer. */
  public Optional<ServerState> current() {
    return latest == null ? Optional.empty() : latest.answer();
  }

  /** The last state the server ever told. */
  public Optional<ServerState> lastKnown() {
    return lastAnswer == null ? Optional.empty() : lastAnswer.answer();
  }

  /** How the newest observation failed; empty when it is an answer or there is none. */
  public Optional<ProbeResult.Failed> failure() {
    return latest != null && latest.result() instanceof ProbeResult.Failed failed
        ? Optional.of(failed)
        : Optional.empty();
  }

  /** True when the newest look began at or after that moment and was answered. */
  public boolean answeredSince(long nanos) {
    return lastAnswer != null && lastAnswer == latest && lastAnswer.atNanos() - nanos >= 0;
  }

  /** True when the newest observation is so old that it should have been replaced long ago. */
  public boolean stale(Duration limit, long nowNanos) {
    return latest != null && nowNanos - latest.atNanos() > limit.toNanos();
  }

  public OptionalLong unusableSince() {
    return unusableSinceNanos == null ? OptionalLong.empty() : OptionalLong.of(unusableSinceNanos);
  }

  /** True when a message of the stream reached this standby at or after that moment. */
  public boolean heardSince(long nanos) {
    return lastHeard != null && lastHeard.atNanos() - nanos >= 0;
  }

  public NodeObservations after(Observation observation) {
    if (observation.result() instanceof ProbeResult.Answered answered) {
      ServerState state = answered.state();
      Observation kept =
          observation.answering(lastKnown().map(state::after).orElseGet(state::first));
      return new NodeObservations(
          node,
          kept,
          kept,
          null,
          heard(kept),
          streaming(kept),
          writes.after(kept, state),
          history,
          null,
          rise(kept, state),
          streamingSince(kept),
          comeback(kept));
    }
    long since = unusableSinceNanos == null ? observation.atNanos() : unusableSinceNanos;
    return new NodeObservations(
        node,
        observation,
        lastAnswer,
        since,
        lastHeard,
        lastStreamingNanos,
        Writes.UNKNOWN,
        history,
        rejected(observation),
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** As if the node had gone at that moment: what it said before is still known. */
  public NodeObservations lost(long atNanos) {
    return new NodeObservations(
        node,
        null,
        lastAnswer,
        atNanos,
        lastHeard,
        lastStreamingNanos,
        Writes.UNKNOWN,
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** With the newest answer out of date: the next one says how it is. */
  NodeObservations awaited() {
    return new NodeObservations(
        node,
        null,
        lastAnswer,
        null,
        lastHeard,
        lastStreamingNanos,
        Writes.UNKNOWN,
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** After the published primary was seen taking writes. */
  NodeObservations beside(Observation primary) {
    if (rise == null) {
      return this;
    }
    boolean beside = rise.beside() || primary.atNanos() - rise.sinceNanos() >= 0;
    boolean apart = rise.apart() || wasPromotedInTheLifeOf(primary);
    if (beside == rise.beside() && apart == rise.apart()) {
      return this;
    }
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
        new Rise(rise.standby(), rise.wasStandby(), rise.sinceNanos(), beside, apart),
        streamingSinceNanos,
        comeback);
  }

  /** An old primary that comes back was started after its successor's promotion. */
  private boolean wasPromotedInTheLifeOf(Observation primary) {
    return promotedAt().isPresent()
        && primary
            .answer()
            .filter(state -> lineage().orElseThrow().history().timeline() > state.timeline())
            .filter(state -> primary.here(state.startedAt()).isBefore(promotedAt().get()))
            .isPresent();
  }

  /**
   * When its present timeline began, by this observer's clock; empty for the first, and where its
   * history is not known.
   */
  Optional<Instant> promotedAt() {
    Instant since = lineage().map(way -> way.history().since()).orElse(null);
    return lastAnswer == null || since == null
        ? Optional.empty()
        : Optional.of(lastAnswer.here(since));
  }

  /** After the node's place in the inventory changed. */
  public NodeObservations with(Node changed) {
    return new NodeObservations(
        changed,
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

  private @Nullable Comeback comeback(Observation answer) {
    if (lastAnswer == null || unusableSinceNanos == null) {
      return comeback;
    }
    long before =
        comeback != null
                && comeback.isRecent(lastAnswer.atNanos())
                && lastAnswer.atNanos() - comeback.beforeNanos() < Comeback.LONGEST.toNanos()
            ? comeback.beforeNanos()
            : lastAnswer.atNanos();
    return new Comeback(answer.atNanos(), before);
  }

  private @Nullable Rise rise(Observation observation, ServerState state) {
    if (state.inRecovery()) {
      return null;
    }
    Optional<ServerState> before =
        lastKnown().filter(known -> known.startedAt().equals(state.startedAt()));
    if (rise == null) {
      ServerState standby = before.filter(ServerState::inRecovery).orElse(null);
      return new Rise(standby, standby != null, observation.atNanos(), false, false);
    }
    return before.isPresent()
        ? rise
        : new Rise(null, rise.wasStandby(), rise.sinceNanos(), rise.beside(), rise.apart());
  }

  private @Nullable Long rejected(Observation observation) {
    boolean alive =
        observation.result() instanceof ProbeResult.Failed failed
            && failed.kind().meaning() == FailureKind.Meaning.ALIVE;
    return alive ? Long.valueOf(observation.atNanos()) : rejectedNanos;
  }

  /** True when it answered with an error at or after that moment, and not at all since. */
  public boolean rejectedSince(long nanos) {
    return rejectedNanos != null && rejectedNanos - nanos >= 0;
  }

  private @Nullable Heard heard(Observation observation) {
    return Heard.in(observation, lastAnswer)
        .filter(heard -> !heardSince(heard.atNanos()))
        .orElse(lastHeard);
  }

  private @Nullable Long streaming(Observation observation) {
    return streamingReceiver(observation) == null
        ? lastStreamingNanos
        : Long.valueOf(observation.atNanos());
  }

  private @Nullable Long streamingSince(Observation observation) {
    ServerState.Receiver receiver = streamingReceiver(observation);
    if (receiver == null) {
      return streamingSinceNanos;
    }
    ServerState.Receiver before = latest == null ? null : streamingReceiver(latest);
    boolean still =
        before != null && before.from() != null && before.from().equals(receiver.from());
    return still ? streamingSinceNanos : Long.valueOf(observation.atNanos());
  }

  private static ServerState.@Nullable Receiver streamingReceiver(Observation observation) {
    return observation
        .answer()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .orElse(null);
  }

  /** True when it was streaming at that moment, from one and the same address. */
  public boolean streamedAt(long nanos) {
    return streamingSinceNanos != null && streamingSinceNanos - nanos <= 0 && streamedSince(nanos);
  }

  /** The furthest that it ever said it holds on its timeline; 0/0 of one that is no standby. */
  public Lsn held() {
    return lastKnown().map(ServerState::recovery).map(Recovery::held).orElse(Lsn.ZERO);
  }

  /**
   * The name under which its receiver reports to a primary; the inventory's where it does not tell.
   */
  public String receiverName() {
    return lastKnown().map(ServerState::receiverName).orElse(node.name());
  }

  /** True when it was seen streaming at or after that moment. */
  public boolean streamedSince(long nanos) {
    return lastStreamingNanos != null && lastStreamingNanos - nanos >= 0;
  }

  /** After somebody saw it stream from that address. */
  NodeObservations streams(HostPort from, long atNanos) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        new Heard(atNanos, from),
        atNanos,
        writes,
        history,
        rejectedNanos,
        rise,
        atNanos,
        comeback);
  }

  /** After another small write was tried on it. */
  NodeObservations checked(@Nullable WriteCheck check) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        lastHeard,
        lastStreamingNanos,
        writes.checked(check),
        history,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** After the history of its timeline was read. */
  NodeObservations told(TimelineHistory read) {
    return new NodeObservations(
        node,
        latest,
        lastAnswer,
        unusableSinceNanos,
        lastHeard,
        lastStreamingNanos,
        writes,
        read,
        rejectedNanos,
        rise,
        streamingSinceNanos,
        comeback);
  }

  /** The way it came to where it was last seen; empty while its history is not known. */
  public Optional<Lineage> lineage() {
    return lastKnown()
        .filter(state -> history != null && history.timeline() == state.timeline())
        .map(state -> new Lineage(Objects.requireNonNull(history), end(state)));
  }

  /**
   * A standby may hold the begin of a record that nobody else has whole: a timeline that was begun
   * before it is no other way, since PostgreSQL goes by what was replayed (xlogrecovery.c, {@code
   * rescanLatestTimeLine}).
   */
  private static Lsn end(ServerState state) {
    return state.inRecovery() && state.position().bytesAheadOf(state.replayed()) < Recovery.PAGE
        ? Recovery.lastRecord(state.position(), state.replayed())
        : state.position();
  }
}
