package org.failoverdashboard.history.api.incidents;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;

/**
 * An incident, from the first suspected failure or operator request until every standby streams
 * again. It stays open after that end while it awaits protection or a loss review.
 *
 * @param startedAt when the primary became unusable or the switchover began
 * @param endedAt null while running
 * @param oldPrimary null if there was no primary
 * @param newPrimary null before a promotion
 * @param rtoMs write downtime, from the first suspicion or the blocking of writes to the first
 *     acknowledged write; null until then
 * @param rpoBytes WAL bytes that may have been lost; null before a promotion or if unknown
 * @param phases in chronological order
 * @param lossExcluded whether it was proved that no acknowledged commit was lost; null before a
 *     promotion or if not recorded
 * @param actsAt when a blocked failover will start automatically, if it will
 * @param holder the assignee, if any
 * @param region the region of the failed primary, if recorded
 * @param awaitingProtection whether the primary changed and the cluster is not protected again yet
 * @param lossUnreviewed whether acknowledged commits may be lost and no user has reviewed that
 * @param lossReview null until a user has reviewed the loss
 * @param clientOutageMs from the start of the write downtime until the address that applications
 *     use led to the primary; null if it was not measured
 * @param expectedOutageMs the write downtime that the plan of a switchover predicted; otherwise
 *     null
 * @param merged null unless this record is only evidence, which lists and statistics omit
 * @param degradation null unless this is a network fault, whose {@code cluster} is empty
 * @param replayWait null unless the failover has waited for WAL replay
 * @param lossUnverified whether a loss is not yet ruled out, because the former primary may have
 *     kept running and its WAL is still to be inspected
 * @param lostTransactions the least number that the former primary's WAL shows as lost; 0 if that
 *     WAL has ruled out a loss, and otherwise null
 * @param planned whether it is a switchover, which includes a drill without a simulated failure
 * @param falseAlarm whether the primary was shown to have kept running, so that there was no outage
 * @param cause null unless the primary's failure was confirmed or a failover was started
 * @param lossLimitBytes the most acknowledged WAL that the lease gate let the failover lose; null
 *     if no gate bounded the loss
 */
public record Incident(
    UUID id,
    String cluster,
    Kind kind,
    State state,
    Instant startedAt,
    @Nullable Instant endedAt,
    @Nullable String oldPrimary,
    @Nullable String newPrimary,
    @Nullable Long rtoMs,
    @Nullable Long rpoBytes,
    List<Phase> phases,
    @Nullable Boolean lossExcluded,
    @Nullable Instant actsAt,
    @Nullable Assignee holder,
    @Nullable String region,
    boolean awaitingProtection,
    boolean lossUnreviewed,
    @Nullable LossReview lossReview,
    @Nullable Long clientOutageMs,
    @Nullable Long expectedOutageMs,
    @Nullable Merge merged,
    @Nullable Degradation degradation,
    @Nullable ReplayWait replayWait,
    boolean lossUnverified,
    @Nullable Long lostTransactions,
    boolean planned,
    boolean falseAlarm,
    @Nullable FailureCause cause,
    @Nullable Long lossLimitBytes) {

  /** Creates an incident without the optional details. */
  public Incident(
      UUID id,
      String cluster,
      Kind kind,
      State state,
      Instant startedAt,
      @Nullable Instant endedAt,
      @Nullable String oldPrimary,
      @Nullable String newPrimary,
      @Nullable Long rtoMs,
      @Nullable Long rpoBytes,
      List<Phase> phases) {
    this(
        id,
        cluster,
        kind,
        state,
        startedAt,
        endedAt,
        oldPrimary,
        newPrimary,
        rtoMs,
        rpoBytes,
        phases,
        null,
        null,
        null,
        null,
        false,
        false,
        null,
        null,
        null,
        null,
        null,
        null,
        false,
        null,
        isPlanned(kind, phases),
        false,
        null,
        null);
  }

  /** A drill is either a switchover or a simulated failure. */
  public static boolean isPlanned(Kind kind, List<Phase> phases) {
    return kind == Kind.SWITCHOVER
        || (kind == Kind.DRILL
            && phases.stream().anyMatch(it -> it.phase() == IncidentPhase.REQUESTED));
  }

  /**
   * How the primary failed.
   *
   * @param failure the result of its last probe; null if it responded, or if that is not recorded
   * @param shutDown whether it was shut down normally
   * @param automatic whether a failover started without an operator
   */
  public record FailureCause(@Nullable FailureKind failure, boolean shutDown, boolean automatic) {}

  /** The user who acknowledged the incident. */
  public record Assignee(Actor by, Instant since) {}

  /** A user's conclusion about the incident's data loss. */
  public record LossReview(Actor by, Instant at, String note) {}

  /**
   * Why an instance's record is not an incident of its own.
   *
   * @param into the incident of the same outage; null if the leader instance recorded none
   */
  public record Merge(@Nullable UUID into, Instant at, String reason) {}

  public enum Kind {
    /** The primary was lost. */
    FAILOVER,
    /** The primary responded, but writes stalled. */
    STALL,
    /** A user requested a change of primary. */
    SWITCHOVER,
    /** A deliberate failover test. */
    DRILL,
    /** A region, a link or a node was slow. */
    DEGRADATION
  }

  public enum State {
    RUNNING,
    /** Ended well: every reachable standby streams from the new primary. */
    RESOLVED,
    /** The primary recovered by itself. */
    RECOVERED,
    /** Waits for an operator. */
    BLOCKED,
    /** A switchover was rolled back, and the primary accepts writes again. */
    RESTORED,
    /** Its cluster was deleted, it was merged, or a degradation ended without a recovery. */
    CLOSED
  }

  /**
   * A phase that was reached.
   *
   * @param elapsedMs since the incident began, by a monotonic clock
   */
  public record Phase(IncidentPhase phase, Instant at, double elapsedMs, String reason) {}

  public Incident {
    phases = List.copyOf(phases);
  }

  /** Returns the stream of its events. */
  public String stream() {
    return degradation == null
        ? DomainEvent.clusterStream(cluster)
        : DomainEvent.regionStream(degradation.location().regions().getFirst());
  }

  /** When it first came to that phase; empty until then. */
  public Optional<Instant> reached(IncidentPhase phase) {
    return phases.stream().filter(it -> it.phase() == phase).map(Phase::at).findFirst();
  }

  /** Returns the remaining WAL and time, while the failover waits for replay. */
  public Optional<String> replayProgress(Instant now) {
    return Optional.ofNullable(replayWait)
        .filter(it -> it.continuesAt(now))
        .map(ReplayWait::reason);
  }

  /** Returns whether the incident is running, or awaits protection or a loss review. */
  public boolean open() {
    return endedAt == null || awaitingProtection || lossUnreviewed;
  }
}
