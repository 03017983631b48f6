package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * The Failover Dashboard components that are configured to be in a region.
 *
 * @param observers the instances in the region
 * @param observersElsewhere how many run in other regions
 * @param observersUnplaced how many have no configured region
 * @param controlDatabase whether it could not commit without the region
 * @param redis according to {@code FAILOVER_REDIS_REGION}
 */
public record RegionComponents(
    @JsonProperty("observers") List<ObserverThere> observers,
    @JsonProperty("observers_elsewhere") int observersElsewhere,
    @JsonProperty("observers_unplaced") int observersUnplaced,
    boolean controlDatabase,
    boolean redis) {

  /**
   * An instance in the region.
   *
   * @param leads whether it is the leader instance
   */
  public record ObserverThere(String name, boolean leads) {}

  public RegionComponents {
    observers = List.copyOf(observers);
  }

  /**
   * @param redisRegion the region of Redis, if configured
   */
  public static RegionComponents of(
      String region,
      List<RunningInstance> instances,
      boolean controlDatabase,
      Optional<String> redisRegion) {
    List<RunningInstance> running =
        instances.stream()
            .filter(it -> it.age().compareTo(RunningInstance.HEARTBEAT_TIMEOUT) < 0)
            .toList();
    List<ObserverThere> there =
        running.stream()
            .filter(it -> region.equals(it.region()))
            .map(it -> new ObserverThere(it.name(), it.leads()))
            .toList();
    int withoutRegionCount = (int) running.stream().filter(it -> it.region() == null).count();
    return new RegionComponents(
        there,
        running.size() - there.size() - withoutRegionCount,
        withoutRegionCount,
        controlDatabase,
        redisRegion.filter(region::equals).isPresent());
  }
}
