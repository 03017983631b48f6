package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Regions that are assumed to fail together.
 *
 * @param label such as "region eu-west-1", for messages
 * @param regionsWithNodes those of the regions whose loss the probes would show
 */
public record Site(String label, Set<String> regions, Set<String> regionsWithNodes) {
  public static Site ofRegion(String code) {
    return new Site("region " + code, Set.of(code), Set.of(code));
  }

  /** Includes regions without nodes, because an instance or a group member can run there. */
  public static Site ofDomain(String domain, List<Region> regions, List<Cluster> fleet) {
    Set<String> codes =
        regions.stream()
            .filter(it -> it.failureDomain().equals(domain))
            .map(Region::code)
            .collect(Collectors.toUnmodifiableSet());
    return new Site(
        "failure domain " + domain,
        codes,
        fleet.stream()
            .flatMap(it -> it.nodes().stream())
            .map(Node::region)
            .filter(codes::contains)
            .collect(Collectors.toUnmodifiableSet()));
  }

  public boolean contains(@Nullable String region) {
    return region != null && regions.contains(region);
  }

  public boolean holds(Node node) {
    return contains(node.region());
  }

  public boolean holdsPrimaryOf(Cluster cluster) {
    return cluster.nodes().stream().anyMatch(it -> it.id().equals(cluster.primary()) && holds(it));
  }
}
