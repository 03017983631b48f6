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

/**
 * The combined measurements of all instances.
 *
 * @param streams as this instance reads them from the primaries
 */
public record NetworkMeasurements(List<Measurement> all, List<StreamThroughput> streams) {
  static final Comparator<LinkStatistics> WORST_LAST =
      Comparator.comparing(LinkStatistics::state).thenComparing(LinkStatistics::badShare);

  /**
   * Every instance reads the same streams, so the report with the most samples is used. Streams
   * depend on the load and on disks, and count only for a link that no probe crosses.
   */
  public static NetworkMeasurements of(
      List<Measurement> reported, List<StreamThroughput> throughputs) {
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
    return new NetworkMeasurements(combined, throughputs);
  }

  /** Probes cross a link in both directions, so any instance that finds it healthy is right. */
  public List<RegionLink> links() {
    Map<List<String>, RegionLink> best = new TreeMap<>(Comparator.comparing(Object::toString));
    Set<FaultLocation> congested = new HashSet<>();
    for (StreamThroughput stream : streams) {
      if (stream.state() == LinkState.DEGRADED
          && !congested.contains(stream.link())
          && mayLimit(stream.link(), stream)) {
        congested.add(stream.link());
      }
    }
    for (Measurement measurement : all) {
      if (measurement.instance() != null
          && measurement.state() != LinkState.UNREACHABLE
          && !measurement.isReliable()) {
        continue;
      }
      measurement
          .link()
          .ifPresent(link ->
              best.merge(
                  link.regions(),
                  new RegionLink(
                      link.regions(),
                      measurement.instance(),
                      congested.contains(link)
                          ? degraded(measurement.statistics())
                          : measurement.statistics()),
                  BinaryOperator.minBy(Comparator.comparing(RegionLink::statistics, WORST_LAST))));
    }
    return List.copyOf(best.values());
  }

  private static LinkStatistics degraded(LinkStatistics it) {
    return it.state().isFaulty()
        ? it
        : new LinkStatistics(
            LinkState.DEGRADED,
            it.ongoing(),
            it.samples(),
            it.roundTripMs(),
            it.p95Ms(),
            it.normalMs(),
            it.slowShare(),
            it.failedShare());
  }

  /**
   * Whether the location can be a stream's bottleneck. TCP shares a bottleneck about evenly, so
   * streams that deliver more without queuing speak against it. Idle streams prove nothing.
   */
  boolean mayLimit(FaultLocation location, StreamThroughput limited) {
    List<StreamThroughput> sharing =
        streams.stream().filter(it -> it.sharesBandwidth(limited, location)).toList();
    long faster =
        sharing.stream()
            .filter(it ->
                it.state() == LinkState.HEALTHY
                    && !it.ongoing()
                    && it.deliveredRate() > limited.deliveredRate())
            .count();
    return faster < sharing.stream().filter(it -> it.state().isAbnormal()).count();
  }

  /**
   * Whether the node and its region are measured as healthy, apart from the links to one region.
   */
  boolean isHealthyDestination(FaultLocation node, String degradedRegion) {
    String region = node.regions().getFirst();
    List<Measurement> relevant =
        all.stream()
            .filter(it -> it.isReliable() && it.touches(region) && !it.touches(degradedRegion))
            .toList();
    return relevant.stream().anyMatch(it -> it.tests(node))
        && streams.stream()
            .noneMatch(it ->
                it.state().isAbnormal()
                    && it.from().equals(region)
                    && !it.to().equals(degradedRegion))
        && relevant.stream()
            .allMatch(it ->
                it.state() == LinkState.HEALTHY
                    && it.outliers().stream().noneMatch(outlier -> outlier.node().equals(node)));
  }
}
