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
    static Outage fromIncident(Incident incident) {
      Instant quiescedAt = incident.reached(IncidentPhase.QUIESCED).orElse(null);
      Instant endedAt = incident.endedAt();
      if (incident.state() == Incident.State.RESTORED && quiescedAt != null && endedAt != null) {
        // The same primary goes on with all it had.
        long rtoMs = Math.max(0, Duration.between(quiescedAt, endedAt).toMillis());
        return new Outage(incident.cluster(), rtoMs, 0L, true, endedAt);
      }
      return new Outage(
          incident.cluster(),
          incident.rtoMs(),
          incident.rpoBytes(),
          incident.lossExcluded(),
          incident.reached(IncidentPhase.WRITABLE).orElse(null));
    }

    /**
     * Returns the possibly ongoing outage in a region failure. The loss of an external promotion is
     * unknown.
     */
    static Outage fromIncident(Incident incident, Instant now) {
      Outage outage = fromIncident(incident);
      if (outage.writableAt() != null || incident.state() == Incident.State.CLOSED) {
        return outage;
      }
      Instant endedAt = incident.endedAt();
      Instant outageEnd = endedAt == null ? now : endedAt;
      return new Outage(
          outage.cluster(),
          Math.max(0, Duration.between(incident.startedAt(), outageEnd).toMillis()),
          outage.rpoBytes(),
          outage.lossExcluded(),
          endedAt);
    }

    /** The same cluster was tried again, or was lost on the way as well. */
    private Outage merge(Outage laterOutage) {
      Outage longestOutage =
          rtoMs == null || laterOutage.rtoMs != null && laterOutage.rtoMs > rtoMs
              ? laterOutage
              : this;
      @Nullable Boolean mergedLossExcluded = mergeLossExcluded(laterOutage);
      return new Outage(
          cluster,
          longestOutage.rtoMs,
          mergedLossExcluded == null
              ? null
              : maxOrNull(Stream.of(this, laterOutage).map(Outage::rpoBytes)),
          mergedLossExcluded,
          longestOutage.writableAt);
    }

    private @Nullable Boolean mergeLossExcluded(Outage laterOutage) {
      if (Boolean.FALSE.equals(lossExcluded) || Boolean.FALSE.equals(laterOutage.lossExcluded)) {
        return false;
      }
      if (isUnjudged() || laterOutage.isUnjudged()) {
        return null;
      }
      return lossExcluded == null ? laterOutage.lossExcluded : lossExcluded;
    }

    /** Whether a promotion has no loss assessment. The OpenAPI document has published this name. */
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
    return fromIncident(move, incidents, Outage::fromIncident);
  }

  public static RegionMoveReport of(Loss loss, Instant now) {
    Map<UUID, Incident> incidentsById =
        loss.incidents().stream().collect(Collectors.toMap(Incident::id, Function.identity()));
    return fromIncident(
        loss.move(),
        id -> Optional.ofNullable(incidentsById.get(id)),
        incident -> Outage.fromIncident(incident, now));
  }

  private static RegionMoveReport fromIncident(
      RegionMove move,
      Function<UUID, Optional<Incident>> incidents,
      Function<Incident, Outage> outage) {
    List<List<Incident>> attemptsPerCluster =
        move.clusters().stream()
            .map(cluster ->
                cluster.incidents().stream().map(incidents).flatMap(Optional::stream).toList())
            .toList();
    List<Outage> outages = attemptsPerCluster.stream().flatMap(List::stream).map(outage).toList();
    Instant last = maxOrNull(outages.stream().map(Outage::writableAt));
    return new RegionMoveReport(
        move,
        countClusters(move, State.MOVED),
        countClusters(move, State.NOT_MOVED),
        maxOrNull(outages.stream().map(Outage::rtoMs)),
        last == null ? null : Duration.between(move.requestedAt(), last).toMillis(),
        attemptsPerCluster.stream()
            .flatMap(clusterAttempts -> mergeAttempts(clusterAttempts, outage).stream())
            .toList());
  }

  /** Merges the attempts. The duration is unknown while one of them still blocks writes. */
  private static Optional<Outage> mergeAttempts(
      List<Incident> attempts, Function<Incident, Outage> outage) {
    boolean writesBlocked = attempts.stream().anyMatch(RegionMoveReport::blocksWrites);
    return attempts.stream()
        .map(outage)
        .reduce(Outage::merge)
        .map(merged ->
            writesBlocked
                ? new Outage(merged.cluster(), null, merged.rpoBytes(), merged.lossExcluded(), null)
                : merged);
  }

  private static boolean blocksWrites(Incident incident) {
    return incident.endedAt() == null
        && incident.reached(IncidentPhase.QUIESCED).isPresent()
        && incident.reached(IncidentPhase.WRITABLE).isEmpty();
  }

  private static <T extends Comparable<T>> @Nullable T maxOrNull(Stream<@Nullable T> values) {
    return values.filter(Objects::nonNull).max(Comparator.naturalOrder()).orElse(null);
  }

  private static long countClusters(RegionMove move, State state) {
    return move.clusters().stream().filter(cluster -> cluster.state() == state).count();
  }
}
