package org.failoverdashboard.history.api.moves;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.RegionFailureDetector.Loss;
import org.jspecify.annotations.Nullable;

/**
 * The report of a region evacuation, failback or failure, with each cluster's outage.
 *
 * @param moved how many clusters were moved
 * @param left how many were not
 * @param longestMs the longest write outage; null before the first
 * @param lastWritableMs from the request to the last cluster's first write; null before any
 * @param outages one per moved or failed cluster, in move order
 */
public record RegionMoveReport(
    RegionMove move,
    long moved,
    long left,
    @Nullable Long longestMs,
    @Nullable Long lastWritableMs,
    List<Outage> outages) {
  /**
   * One cluster's outage over all attempts.
   *
   * @param rtoMs the longest write outage, including rolled-back switchovers; before the first
   *     write it is null, or the time so far in a region failure
   * @param rpoBytes bytes of WAL that may be lost; null before a promotion
   * @param lossExcluded whether acknowledged commits are proven safe; null before a promotion
   * @param writableAt the end of the longest outage; null until then
   */
  public record Outage(
      String cluster,
      @Nullable Long rtoMs,
      @Nullable Long rpoBytes,
      @Nullable Boolean lossExcluded,
      @Nullable Instant writableAt) {
    static Outage of(Incident incident) {
      Instant quiesced = at(incident, IncidentPhase.QUIESCED);
      Instant ended = incident.endedAt();
      if (incident.state() == Incident.State.RESTORED && quiesced != null && ended != null) {
        // The same primary goes on with all it had.
        long rtoMs = Math.max(0, Duration.between(quiesced, ended).toMillis());
        return new Outage(incident.cluster(), rtoMs, 0L, true, ended);
      }
      return new Outage(
          incident.cluster(),
          incident.rtoMs(),
          incident.rpoBytes(),
          incident.lossExcluded(),
          at(incident, IncidentPhase.WRITABLE));
    }

    private static @Nullable Instant at(Incident incident, IncidentPhase phase) {
      return incident.reached(phase).orElse(null);
    }

    /**
     * Returns the possibly ongoing outage in a region failure. The loss of an external promotion is
     * unknown.
     */
    static Outage of(Incident incident, Instant now) {
      Outage told = of(incident);
      if (told.writableAt() != null || incident.state() == Incident.State.CLOSED) {
        return told;
      }
      Instant ended = incident.endedAt();
      Instant until = ended == null ? now : ended;
      return new Outage(
          told.cluster(),
          Math.max(0, Duration.between(incident.startedAt(), until).toMillis()),
          told.rpoBytes(),
          told.lossExcluded(),
          ended);
    }

    /** The same cluster was tried again, or was lost on the way as well. */
    private Outage and(Outage later) {
      Outage longest = rtoMs == null || later.rtoMs != null && later.rtoMs > rtoMs ? later : this;
      @Nullable Boolean excluded = excluded(later);
      return new Outage(
          cluster,
          longest.rtoMs,
          excluded == null ? null : greatest(Stream.of(this, later).map(Outage::rpoBytes)),
          excluded,
          longest.writableAt);
    }

    private @Nullable Boolean excluded(Outage later) {
      if (Boolean.FALSE.equals(lossExcluded) || Boolean.FALSE.equals(later.lossExcluded)) {
        return false;
      }
      if (isUnjudged() || later.isUnjudged()) {
        return null;
      }
      return lossExcluded == null ? later.lossExcluded : lossExcluded;
    }

    /** Returns whether a promotion happened without a recorded loss assessment. */
    private boolean isUnjudged() {
      return writableAt != null && lossExcluded == null;
    }
  }

  public RegionMoveReport {
    outages = List.copyOf(outages);
  }

  /**
   * @param incidents finds an incident by its id
   */
  public static RegionMoveReport of(RegionMove move, Function<UUID, Optional<Incident>> incidents) {
    return of(move, incidents, Outage::of);
  }

  public static RegionMoveReport of(Loss loss, Instant now) {
    Map<UUID, Incident> incidents =
        loss.incidents().stream().collect(Collectors.toMap(Incident::id, Function.identity()));
    return of(
        loss.move(),
        id -> Optional.ofNullable(incidents.get(id)),
        incident -> Outage.of(incident, now));
  }

  private static RegionMoveReport of(
      RegionMove move,
      Function<UUID, Optional<Incident>> incidents,
      Function<Incident, Outage> outage) {
    List<List<Incident>> tries =
        move.clusters().stream()
            .map(cluster ->
                cluster.incidents().stream().map(incidents).flatMap(Optional::stream).toList())
            .toList();
    List<Outage> each = tries.stream().flatMap(List::stream).map(outage).toList();
    Instant last = greatest(each.stream().map(Outage::writableAt));
    return new RegionMoveReport(
        move,
        count(move, State.MOVED),
        count(move, State.LEFT),
        greatest(each.stream().map(Outage::rtoMs)),
        last == null ? null : Duration.between(move.orderedAt(), last).toMillis(),
        tries.stream().flatMap(those -> together(those, outage).stream()).toList());
  }

  /** Merges the attempts. The duration is unknown while one of them still blocks writes. */
  private static Optional<Outage> together(
      List<Incident> tries, Function<Incident, Outage> outage) {
    boolean away = tries.stream().anyMatch(RegionMoveReport::blocksWrites);
    return tries.stream()
        .map(outage)
        .reduce(Outage::and)
        .map(all ->
            away ? new Outage(all.cluster(), null, all.rpoBytes(), all.lossExcluded(), null) : all);
  }

  private static boolean blocksWrites(Incident incident) {
    return incident.endedAt() == null
        && Outage.at(incident, IncidentPhase.QUIESCED) != null
        && Outage.at(incident, IncidentPhase.WRITABLE) == null;
  }

  private static <T extends Comparable<T>> @Nullable T greatest(Stream<@Nullable T> known) {
    return known.filter(Objects::nonNull).max(Comparator.naturalOrder()).orElse(null);
  }

  private static long count(RegionMove move, State state) {
    return move.clusters().stream().filter(cluster -> cluster.state() == state).count();
  }
}
