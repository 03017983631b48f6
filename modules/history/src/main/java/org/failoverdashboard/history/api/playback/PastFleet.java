package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.inventory.Region;

/**
 * The state of all clusters and regions at a past time.
 *
 * @param clusters sorted by name
 * @param regions sorted by code
 * @param incidents newest first, each in its state at that time
 * @param events newest first
 */
public record PastFleet(
    Instant at,
    List<PastCluster> clusters,
    List<Region> regions,
    List<Incident> incidents,
    List<DomainEvent> events) {
  public PastFleet {
    clusters = List.copyOf(clusters);
    regions = List.copyOf(regions);
    incidents = List.copyOf(incidents);
    events = List.copyOf(events);
  }
}
