package org.failoverdashboard.monitoring.domain.links;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.jspecify.annotations.Nullable;

/**
 * The pooled paths from an instance to the nodes of one region, or the replication streams between
 * two regions. Instances exchange these as JSON.
 *
 * @param instance null for replication streams
 * @param from the instance's region, or null if it is unknown; for streams, one of their regions
 * @param sharedNodes the nodes that all paths have in common
 * @param outliers the few nodes whose probes are abnormal; the statistics omit them
 * @param delayed whether the measuring instance was starved of CPU or paused repeatedly
 */
public record Measurement(
    @Nullable String instance,
    @Nullable String from,
    String to,
    LinkStatistics statistics,
    List<FaultLocation> sharedNodes,
    List<Outlier> outliers,
    boolean delayed) {
  /** A node whose probes differ from those of its region. */
  public record Outlier(FaultLocation node, LinkStatistics statistics) {}

  LinkState state() {
    return statistics.state();
  }

  /** A delayed instance can still show that a path is healthy, but not that it is slow. */
  boolean isReliable() {
    return !delayed || !state().isAbnormal();
  }

  Optional<FaultLocation> link() {
    return from == null || from.equals(to)
        ? Optional.empty()
        : Optional.of(FaultLocation.link(from, to));
  }

  boolean touches(String region) {
    return region.equals(from) || region.equals(to);
  }

  /** Returns the locations at which a fault could affect all of these paths. */
  Set<FaultLocation> locations() {
    Set<FaultLocation> locations = new LinkedHashSet<>(sharedNodes);
    locations.add(FaultLocation.region(to));
    Optional.ofNullable(from).map(FaultLocation::region).ifPresent(locations::add);
    Optional.ofNullable(instance).map(FaultLocation::instance).ifPresent(locations::add);
    link().ifPresent(locations::add);
    return locations;
  }

  /** Whether a fault there would show here. Traffic within a region does not test its uplinks. */
  boolean tests(FaultLocation location) {
    return switch (location.scope()) {
      case REGION -> !to.equals(from) && touches(location.regions().getFirst());
      case LINK -> link().filter(location::equals).isPresent();
      case NODE ->
          instance != null
              && location.regions().contains(to)
              && outliers.stream().noneMatch(it -> it.node().equals(location));
      case INSTANCE -> location.name().equals(instance);
      case UNKNOWN -> false;
    };
  }
}
