package org.failoverdashboard.monitoring.domain.links;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.RegionLink;

/** The combined measurements of all instances. */
public record NetworkMeasurements(List<Measurement> all) {
  static final Comparator<LinkStatistics> WORST_LAST =
      Comparator.comparing(LinkStatistics::state).thenComparing(LinkStatistics::badShare);

  /**
   * Every instance reads the same streams, so the report with the most samples is used. Streams
   * depend on the load and on disks, and count only for a link that no probe crosses.
   */
  public static NetworkMeasurements of(List<Measurement> reported) {
    List<Measurement> combined =
        new ArrayList<>(reported.stream().filter(it -> it.instance() != null).toList());
    Set<FaultLocation> covered =
        new HashSet<>(combined.stream().flatMap(it -> it.link().stream()).toList());
    for (Measurement streams :
        reported.stream()
            .filter(it -> it.instance() == null)
            .sorted(Comparator.comparingInt(it -> -it.statistics().samples()))
            .toList()) {
      if (streams.link().filter(covered::add).isPresent()) {
        combined.add(streams);
      }
    }
    return new NetworkMeasurements(combined);
  }

  /** Probes cross a link in both directions, so any instance that finds it healthy is right. */
  public List<RegionLink> links() {
    Map<List<String>, RegionLink> best = new TreeMap<>(Comparator.comparing(Object::toString));
    for (Measurement measurement : all) {
      measurement
          .link()
          .ifPresent(link ->
              best.merge(
                  link.regions(),
                  new RegionLink(link.regions(), measurement.instance(), measurement.statistics()),
                  BinaryOperator.minBy(Comparator.comparing(RegionLink::statistics, WORST_LAST))));
    }
    return List.copyOf(best.values());
  }

  /** See {@link org.failoverdashboard.monitoring.api.links.LinkHealth#isHealthyDestination}. */
  public boolean isHealthyDestination(FaultLocation node, String degradedRegion) {
    String region = node.regions().getFirst();
    List<Measurement> relevant =
        all.stream().filter(it -> it.touches(region) && !it.touches(degradedRegion)).toList();
    return relevant.stream().anyMatch(it -> it.tests(node))
        && relevant.stream()
            .allMatch(it ->
                it.state() == LinkState.HEALTHY
                    && it.outliers().stream().noneMatch(outlier -> outlier.node().equals(node)));
  }
}
