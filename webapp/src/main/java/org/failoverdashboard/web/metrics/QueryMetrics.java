package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.function.ToDoubleFunction;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.failoverdashboard.regions.api.edits.QueryCacheStats;

/** Exports the hits, misses and size of the query cache. */
@ApplicationScoped
public class QueryMetrics {
  @Inject private MetricRegistry registry;
  @Inject private QueryCacheStats cacheStats;

  void register(@Observes @Initialized(ApplicationScoped.class) Object start) {
    registerGauge(
        "failover_query_cache_hits", "Queries served from the cache", QueryCacheStats::hits);
    registerGauge(
        "failover_query_cache_misses", "Queries that missed the cache", QueryCacheStats::misses);
    registerGauge(
        "failover_query_cache_entries", "Entries in the query cache", QueryCacheStats::entries);
  }

  private void registerGauge(String name, String help, ToDoubleFunction<QueryCacheStats> value) {
    registry.gauge(
        Metadata.builder().withName(name).withDescription(help).build(),
        cacheStats,
        value::applyAsDouble);
  }
}
