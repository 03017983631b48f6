package org.failoverdashboard.failover.internal.readiness;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.failover.api.RunningInstance;

/** Finds the control primary's region, and a region where its loss would delay fewer failovers. */
public final class ControlPlacement {
  private ControlPlacement() {}

  /** Empty unless the instances near the control primary agree on one region. */
  public static Optional<String> detect(List<RunningInstance> instances) {
    List<String> regions =
        liveRegions(instances.stream().filter(RunningInstance::nearControlPrimary));
    return regions.size() == 1 ? Optional.of(regions.getFirst()) : Optional.empty();
  }

  /**
   * Returns the instance region with the fewest primaries, if it has fewer than the current one.
   */
  public static Optional<String> betterRegion(
      String current, List<RunningInstance> instances, List<String> primaryRegions) {
    return liveRegions(instances.stream()).stream()
        .min(Comparator.comparingInt(region -> Collections.frequency(primaryRegions, region)))
        .filter(region ->
            Collections.frequency(primaryRegions, region)
                < Collections.frequency(primaryRegions, current));
  }

  private static List<String> liveRegions(Stream<RunningInstance> instances) {
    return instances
        .filter(instance -> instance.age().compareTo(RunningInstance.HEARTBEAT_TIMEOUT) < 0)
        .flatMap(instance -> Stream.ofNullable(instance.region()))
        .distinct()
        .sorted()
        .toList();
  }
}
