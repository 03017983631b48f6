package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.RegionLink;
import org.jspecify.annotations.Nullable;

/** Exports gauges for each measured pair of regions. */
@ApplicationScoped
class LinkMetrics {
  @Inject private ScopedMetricRegistries registries;
  @Inject private LinkHealth links;

  private volatile Map<List<String>, LinkStatistics> current = Map.of();

  @Produces
  PeriodicTask task() {
    return new PeriodicTask("export-link-metrics", Duration.ofSeconds(5), this::refresh);
  }

  private void refresh() {
    Map<List<String>, LinkStatistics> before = current;
    current =
        links.links().stream()
            .collect(Collectors.toMap(RegionLink::regions, RegionLink::statistics));
    before.keySet().stream()
        .filter(it -> !current.containsKey(it))
        .forEach(it -> registry(it).removeMatching((_, _) -> true));
    current.keySet().stream().filter(it -> !before.containsKey(it)).forEach(this::register);
  }

  private MetricRegistry registry(List<String> regions) {
    return registries.forScope("link:" + String.join(":", regions));
  }

  private void register(List<String> regions) {
    var gauges =
        Metrics.gauges(
            registry(regions),
            this,
            new Tag("region_a", regions.getFirst()),
            new Tag("region_b", regions.getLast()));
    gauges.add(
        "failover_link_degraded",
        "1 if the link is degraded or unreachable, otherwise 0",
        _ -> value(regions, it -> it.state().isFaulty() ? 1.0 : 0.0));
    gauges.add(
        "failover_link_round_trip_seconds",
        "Median round trip during the last 40 seconds",
        _ -> value(regions, LinkStatistics::roundTripMs) / 1e3);
    gauges.add(
        "failover_link_round_trip_p95_seconds",
        "95th percentile of the round trip during the last 40 seconds",
        _ -> value(regions, LinkStatistics::p95Ms) / 1e3);
    gauges.add(
        "failover_link_normal_round_trip_seconds",
        "Normal median round trip of the link",
        _ -> value(regions, LinkStatistics::normalMs) / 1e3);
    gauges.add(
        "failover_link_slow_ratio",
        "Share of slow probes during the last 40 seconds",
        _ -> value(regions, LinkStatistics::slowShare));
    gauges.add(
        "failover_link_failed_ratio",
        "Share of probes without a response during the last 40 seconds",
        _ -> value(regions, LinkStatistics::failedShare));
  }

  private double value(List<String> regions, Function<LinkStatistics, @Nullable Double> figure) {
    return Optional.ofNullable(current.get(regions)).map(figure).orElse(Double.NaN);
  }
}
