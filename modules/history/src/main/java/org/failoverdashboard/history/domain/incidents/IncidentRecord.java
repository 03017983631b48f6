package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.jspecify.annotations.Nullable;

/**
 * One instance's stored record of an outage, with the rules that choose among several such records.
 *
 * @param instance the instance that opened it
 * @param until its last phase; null while it is the cluster's open incident or running failover
 * @param requested whether it is a switchover
 * @param acted whether a failover was claimed or the primary changed
 * @param isolated whether its instance lost the control database, and no leader instance continued
 *     it
 * @param leaderSteps see {@link MergeEvents}
 */
public record IncidentRecord(
    UUID id,
    String stream,
    String instance,
    String primary,
    Instant from,
    @Nullable Instant until,
    boolean requested,
    boolean acted,
    boolean isolated,
    long leaderSteps) {
  /** The time in which another instance replaces an isolated leader. */
  private static final Duration TAKEOVER_TIME = Duration.ofSeconds(6);

  private static final Duration MAX_DETECTION_TIME = Duration.ofMinutes(1);

  private static final Comparator<IncidentRecord> BEST_LAST =
      Comparator.comparing(IncidentRecord::acted)
          .thenComparing(it -> it.until() == null)
          .thenComparing(it -> !it.isolated())
          .thenComparing(IncidentRecord::from, Comparator.reverseOrder())
          .thenComparing(IncidentRecord::id);

  /** Returns the best other record of the same outage, if it replaces this one. */
  public Optional<IncidentRecord> replacementAmong(List<IncidentRecord> records) {
    return records.stream()
        .filter(other -> mayBeMerged() && isSameOutage(other) && BEST_LAST.compare(other, this) > 0)
        .max(BEST_LAST);
  }

  /**
   * Whether another instance was the leader all along, and so would have recorded a real outage.
   */
  public boolean isOverruledBy(String leader, Instant leaderSince) {
    return mayBeMerged()
        && isolated
        && !leader.equals(instance)
        && leaderSince.isBefore(from.plus(TAKEOVER_TIME));
  }

  /**
   * Whether this is a brief pause from the time in which a degradation was not recognized yet.
   *
   * @param blocked whether commits stalled or a failover was refused; otherwise it was only a
   *     suspicion
   */
  public boolean isSymptomOfDegradation(Instant recognizedAt, boolean blocked) {
    return mayBeMerged()
        && until != null
        && from.isAfter(recognizedAt.minus(MAX_DETECTION_TIME))
        && (!blocked || until.isBefore(from.plus(Degradation.MAX_PAUSE)));
  }

  private boolean mayBeMerged() {
    return !acted && !requested && until != null;
  }

  private boolean isSameOutage(IncidentRecord other) {
    return stream.equals(other.stream)
        && !endedBefore(other)
        && !other.endedBefore(this)
        && (isolated
            || (!instance.equals(other.instance)
                && primary.equals(other.primary)
                && !other.requested));
  }

  private boolean endedBefore(IncidentRecord other) {
    return until != null && until.isBefore(other.from);
  }
}
