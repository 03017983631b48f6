package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.regions.api.edits.QueryCacheStats;

/** Exports metrics for the query cache and for pending and dropped events and samples. */
@ApplicationScoped
class HistoryMetrics {

  @Inject private MetricRegistry registry;
  @Inject private QueryCacheStats cacheStats;
  @Inject private EventBacklog eventBacklog;
  @Inject private SampleBacklog sampleBacklog;

  private record Total(Counter counter, LongSupplier counted) {
    void catchUp() {
      counter.inc(Math.max(0, counted.getAsLong() - counter.getCount()));
    }
  }

  void register(@Observes Startup startup) {
    var cache = Metrics.gauges(registry, cacheStats);
    cache.add("failover_query_cache_hits", "Queries served from the cache", QueryCacheStats::hits);
    cache.add(
        "failover_query_cache_misses", "Queries that missed the cache", QueryCacheStats::misses);
    cache.add(
        "failover_query_cache_entries", "Entries in the query cache", QueryCacheStats::entries);
    var events = Metrics.gauges(registry, eventBacklog);
    events.add(
        "failover_events_waiting",
        "Events waiting to be written to the control database",
        it -> it.status().waiting());
    events.add("failover_events_lost", "Events dropped since startup", it -> it.status().lost());
    var samples = Metrics.gauges(registry, sampleBacklog);
    samples.add(
        "failover_samples_waiting",
        "Samples waiting to be written to the control database",
        it -> it.status().waiting());
    samples.add("failover_samples_lost", "Samples dropped since startup", it -> it.status().lost());
  }

  /**
   * Periodically copies totals into MicroProfile counters, which can only be incremented. It runs
   * more often than Prometheus scrapes. A counter's name without {@code _total} must differ from
   * all gauge names, or Prometheus treats both as one family.
   */
  @Produces
  PeriodicTask task() {
    String queriesHelp = "Cacheable queries by cache result";
    List<Total> totals =
        List.of(
            total("failover_queries_total", queriesHelp, cacheStats::hits, new Tag("cache", "hit")),
            total(
                "failover_queries_total",
                queriesHelp,
                cacheStats::misses,
                new Tag("cache", "miss")),
            total(
                "failover_events_dropped_total",
                "Events dropped since startup",
                () -> eventBacklog.status().lost()),
            total(
                "failover_samples_dropped_total",
                "Samples dropped since startup",
                () -> sampleBacklog.status().lost()));
    return new PeriodicTask(
        "update-counters", Duration.ofSeconds(5), () -> totals.forEach(Total::catchUp));
  }

  private Total total(String name, String help, LongSupplier countSupplier, Tag... tags) {
    return new Total(registry.counter(Metrics.metadata(name, help), tags), countSupplier);
  }
}
