package org.failoverdashboard.regions.api.inventory;

import java.util.List;

/**
 * A place where servers stand.
 *
 * @param code the name used everywhere, such as {@code eu-west-1}
 * @param latitude degrees north, -90 to 90
 * @param longitude degrees east, -180 to 180
 * @param failureDomain regions with the same failure domain may fail together
 * @param tags short words to filter by, each once, sorted
 * @param version for optimistic locking; grows with every change
 */
public record Region(
    String code,
    String name,
    double latitude,
    double longitude,
    String failureDomain,
    List<String> tags,
    long version) {
  public Region {
    tags = List.copyOf(tags);
  }
}
