package org.failoverdashboard.web.act;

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
import org.failoverdashboard.web.act.LostRegions.Loss;
import org.jspecify.annotations.Nullable;

/**
 * A region that is emptied, brought home, or was lost, with what its clusters went through.
 *
 * @param moved how many have arrived
 * @param left how many stay where they are, each with the reason
 * @param longestMs the longest time a cluster took no writes, in ms; null before the first
 * @param lastWritableMs from the order to the last cluster's first write, in ms; null before one
 * @param outages of each cluster that was moved or lost, in the order of the move
 */
public record MoveItem(
    RegionMove move,
    long moved,
    long left,
    @Nullable Long longestMs,
    @Nullable Long lastWritableMs,
    List<Outage> outages) {
  /**
   * What a cluster went through, in all tries together.
   *
   * @param rtoMs how long it took no writes at the longest, in ms, also where its switchover was
   *     undone; null before its first write, but so far where it was lost with its region
   * @param rpoBytes how many bytes of WAL may be lost; null before a promotion
   * @param lossExcluded whether it was proved that nothing acknowledged was lost; null as above
   * @param writableAt when it took writes again after the longest outage; null before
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
     * Of a cluster that was lost with its region, and that may still be out. Where this program
     * promoted nobody, others may have: what that lost is unknown.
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

    /** Somebody was promoted, and nobody lived to tell what that lost. */
    private boolean isUnjudged() {
      return writableAt != null && lossExcluded == null;
    }
  }

  public MoveItem {
    outages = List.copyOf(outages);
  }

  /**
   * @param incidents finds an incident by its id
   */
  static MoveItem of(RegionMove move, Function<UUID, Optional<Incident>> incidents) {
    return of(move, incidents, Outage::of);
  }

  static MoveItem of(Loss loss, Instant now) {
    Map<UUID, Incident> incidents =
        loss.incidents().stream().collect(Collectors.toMap(Incident::id, Function.identity()));
    return of(
        loss.move(),
        id -> Optional.ofNullable(incidents.get(id)),
        incident -> Outage.of(incident, now));
  }

  private static MoveItem of(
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
    return new MoveItem(
        move,
        count(move, State.MOVED),
        count(move, State.LEFT),
        greatest(each.stream().map(Outage::rtoMs)),
        last == null ? null : Duration.between(move.orderedAt(), last).toMillis(),
        tries.stream().flatMap(those -> together(those, outage).stream()).toList());
  }

  /** While one has the writers away nobody knows for how long: not as long as another had. */
  private static Optional<Outage> together(
      List<Incident> tries, Function<Incident, Outage> outage) {
    boolean away = tries.stream().anyMatch(MoveItem::hasWritersAway);
    return tries.stream()
        .map(outage)
        .reduce(Outage::and)
        .map(all ->
            away ? new Outage(all.cluster(), null, all.rpoBytes(), all.lossExcluded(), null) : all);
  }

  private static boolean hasWritersAway(Incident incident) {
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
