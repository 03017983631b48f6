package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;

/** Decides when a located fault is recorded and when it has ended. Times are monotonic. */
public final class DegradationTimer {
  /**
   * Lets every instance report once more, because the first report may suggest another location.
   */
  private static final Duration CONFIRMATION = Duration.ofSeconds(6);

  private static final Duration UNCERTAIN_CONFIRMATION = Duration.ofSeconds(25);
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  /** The last slow samples of a recovery leave the window within this time. */
  private static final Duration STILL_SLOW = Duration.ofSeconds(45);

  /** Measurements often resume, for example after a restart. */
  private static final Duration NOT_MEASURED = Duration.ofMinutes(2);

  /** After a start, the measurements need this long to show a fault again. */
  private static final Duration WARM_UP = Duration.ofSeconds(45);

  /** The records to add and to remove. */
  public record Changes(List<NetworkFault> begun, Map<FaultLocation, RecoveryStatus> ended) {}

  private record Absence(FaultLocation location, RecoveryStatus status) {}

  private final Map<FaultLocation, Long> presentSince = new HashMap<>();
  private final Map<Absence, Long> absentSince = new HashMap<>();
  private final long startNanos;

  public DegradationTimer(long startNanos) {
    this.startNanos = startNanos;
  }

  public Changes update(
      List<NetworkFault> faults, Map<FaultLocation, RecoveryStatus> recorded, long nowNanos) {
    Set<FaultLocation> present =
        faults.stream().map(NetworkFault::location).collect(Collectors.toSet());
    presentSince.keySet().retainAll(present);
    Set<Absence> absent =
        recorded.entrySet().stream()
            .filter(it -> !present.contains(it.getKey()))
            .map(it -> new Absence(it.getKey(), it.getValue()))
            .collect(Collectors.toSet());
    absentSince.keySet().retainAll(absent);
    return new Changes(
        faults.stream()
            .filter(it -> !recorded.containsKey(it.location()))
            .filter(it ->
                hasLasted(
                    presentSince,
                    it.location(),
                    it.certain() ? CONFIRMATION : UNCERTAIN_CONFIRMATION,
                    nowNanos))
            .filter(NetworkFault::ongoing)
            .toList(),
        absent.stream()
            .filter(it -> hasLasted(absentSince, it, endsAfter(it.status()), nowNanos))
            .filter(_ -> nowNanos - startNanos >= WARM_UP.toNanos())
            .collect(Collectors.toMap(Absence::location, Absence::status)));
  }

  private static Duration endsAfter(RecoveryStatus status) {
    return switch (status) {
      case RECOVERED, NOT_RESPONDING -> RECOVERY;
      case STILL_SLOW -> STILL_SLOW;
      case NOT_MEASURED -> NOT_MEASURED;
    };
  }

  private static <K> boolean hasLasted(
      Map<K, Long> since, K key, Duration duration, long nowNanos) {
    return nowNanos - since.computeIfAbsent(key, _ -> nowNanos) >= duration.toNanos();
  }
}
