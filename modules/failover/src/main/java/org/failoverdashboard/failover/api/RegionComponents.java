package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Site;

/**
 * The Failover Dashboard components that are configured to be in a region.
 *
 * @param instances the instances in the region
 * @param instancesElsewhere how many run in other regions
 * @param instancesUnplaced how many have no configured region
 * @param controlDatabase whether it could not commit without the region
 * @param redis according to {@code FAILOVER_REDIS_REGION}
 */
public record RegionComponents(
    @JsonProperty("observers") List<LocatedInstance> instances,
    @JsonProperty("observers_elsewhere") int instancesElsewhere,
    @JsonProperty("observers_unplaced") int instancesUnplaced,
    boolean controlDatabase,
    boolean redis) {

  /**
   * An instance in the region.
   *
   * @param leads whether it is the leader instance
   */
  public record LocatedInstance(String name, boolean leads) {}

  public RegionComponents {
    instances = List.copyOf(instances);
  }

  /**
   * @param redisRegion the region of Redis, if configured
   */
  public static RegionComponents of(
      Site site,
      List<RunningInstance> instances,
      boolean controlDatabase,
      Optional<String> redisRegion) {
    List<RunningInstance> running =
        instances.stream()
            .filter(it -> it.age().compareTo(RunningInstance.HEARTBEAT_TIMEOUT) < 0)
            .toList();
    List<LocatedInstance> there =
        running.stream()
            .filter(it -> site.contains(it.region()))
            .map(it -> new LocatedInstance(it.name(), it.leads()))
            .toList();
    int withoutRegionCount = (int) running.stream().filter(it -> it.region() == null).count();
    return new RegionComponents(
        there,
        running.size() - there.size() - withoutRegionCount,
        withoutRegionCount,
        controlDatabase,
        redisRegion.filter(site::contains).isPresent());
  }
}
