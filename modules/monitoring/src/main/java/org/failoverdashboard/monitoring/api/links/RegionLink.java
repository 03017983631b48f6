package org.failoverdashboard.monitoring.api.links;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The health of the link between two regions.
 *
 * @param regions the two region codes, sorted
 * @param instance the instance whose probes measured it; null for replication streams
 */
public record RegionLink(
    List<String> regions, @Nullable String instance, LinkStatistics statistics) {}
