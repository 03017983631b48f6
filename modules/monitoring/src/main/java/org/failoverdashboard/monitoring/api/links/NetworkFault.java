package org.failoverdashboard.monitoring.api.links;

import java.util.List;

/**
 * A degradation that the current measurements show.
 *
 * @param clusters the names of the affected clusters, sorted
 * @param certain false if another location would explain the measurements equally well
 * @param ongoing false if only the older measurements of the window show it
 */
public record NetworkFault(
    Degradation degradation, List<String> clusters, boolean certain, boolean ongoing) {
  public FaultLocation location() {
    return degradation.location();
  }
}
