package org.failoverdashboard.history.api.incidents;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * An incident: from the first suspicion, or an order, until every standby streams again.
 *
 * @param kind what brought it about
 * @param startedAt when the primary stopped being usable, or the switchover began
 * @param endedAt null while it runs
 * @param oldPrimary the node's name; null when there was none
 * @param newPrimary the node's name; null before a promotion
 * @param rtoMs how long nobody could write, in ms: from the first suspicion, or from the moment in
 *     which a switchover took the writers away, to the first acknowledged write; null before it
 * @param rpoBytes how many bytes of WAL the promoted standby may have lost; null before a
 *     promotion, and where nobody knows: none are known to be missing, and some may be
 * @param phases in the order in which they happened
 * @param lossExcluded whether it was proved that nothing acknowledged was lost; null before a
 *     promotion, and where nobody lived to tell it
 * @param actsAt when the program fails over by itself though it is blocked now; null where it does
 *     not
 * @param holder who has taken it upon them; null while nobody has
 * @param region the code of the region where the lost primary stood; null where that was not
 *     recorded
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
    @Nullable Holder holder,
    @Nullable String region) {

  /** Of which no more is known than its phases. */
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
        null);
  }

  /** Who has an incident in hand, so that the others can go on sleeping. */
  public record Holder(Actor by, Instant since) {}

  public enum Kind {
    /** The primary was lost. */
    FAILOVER,
    /** The primary answered, and writes did not come through. */
    STALL,
    /** A person had the primary changed. */
    SWITCHOVER,
    /** It was brought about on purpose, to see how it goes. */
    DRILL
  }

  public enum State {
    RUNNING,
    /** Ended well: every reachable standby streams from the new primary. */
    RESOLVED,
    /** The primary came back by itself. */
    RECOVERED,
    /** Waits for an operator. */
    BLOCKED,
    /** A switchover was given up; the primary takes writes as before. */
    RESTORED,
    /** Its cluster was deleted before it ended. */
    CLOSED
  }

  /**
   * A phase that was reached.
   *
   * @param elapsedMs since the incident began, by a monotonic clock
   * @param reason a sentence for people
   */
  public record Phase(IncidentPhase phase, Instant at, double elapsedMs, String reason) {}

  public Incident {
    phases = List.copyOf(phases);
  }

  /** When it first came to that phase; empty until then. */
  public Optional<Instant> reached(IncidentPhase phase) {
    return phases.stream().filter(it -> it.phase() == phase).map(Phase::at).findFirst();
  }
}
