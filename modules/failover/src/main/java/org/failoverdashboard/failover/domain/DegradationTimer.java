package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.NetworkFault;

/** Decides when a located fault is recorded and when it has ended. Times are monotonic. */
public final class DegradationTimer {
  /**
   * Lets every instance report once more, because the first report may suggest another location.
   */
  private static final Duration CONFIRMATION = Duration.ofSeconds(6);

  private static final Duration UNCERTAIN_CONFIRMATION = Duration.ofSeconds(25);
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  /** After a start, the measurements need this long to show a fault again. */
  private static final Duration WARM_UP = Duration.ofSeconds(45);

  /** The records to add and to remove. */
  public record Changes(List<NetworkFault> begun, Set<FaultLocation> ended) {}

  private final Map<FaultLocation, Long> presentSince = new HashMap<>();
  private final Map<FaultLocation, Long> absentSince = new HashMap<>();
  private final long startNanos;

  public DegradationTimer(long startNanos) {
    this.startNanos = startNanos;
  }

  public Changes update(List<NetworkFault> faults, Set<FaultLocation> recorded, long nowNanos) {
    Set<FaultLocation> present =
        faults.stream().map(NetworkFault::location).collect(Collectors.toSet());
    presentSince.keySet().retainAll(present);
    absentSince.keySet().removeIf(it -> present.contains(it) || !recorded.contains(it));
    return new Changes(
        faults.stream()
            .filter(it -> !recorded.contains(it.location()))
            .filter(it ->
                hasLasted(
                    presentSince,
                    it.location(),
                    it.certain() ? CONFIRMATION : UNCERTAIN_CONFIRMATION,
                    nowNanos))
            .filter(NetworkFault::ongoing)
            .toList(),
        recorded.stream()
            .filter(it -> !present.contains(it) && hasLasted(absentSince, it, RECOVERY, nowNanos))
            .filter(_ -> nowNanos - startNanos >= WARM_UP.toNanos())
            .collect(Collectors.toSet()));
  }

  private static boolean hasLasted(
      Map<FaultLocation, Long> since, FaultLocation location, Duration duration, long nowNanos) {
    return nowNanos - since.computeIfAbsent(location, _ -> nowNanos) >= duration.toNanos();
  }
}
