package org.failoverdashboard.regions.api.inventory;

import java.util.List;

/**
 * A geographic location that hosts nodes.
 *
 * @param code the identifier, such as {@code eu-west-1}
 * @param latitude degrees north, -90 to 90
 * @param longitude degrees east, -180 to 180
 * @param failureDomain shared by regions that can fail together
 * @param tags distinct, sorted labels for filtering
 * @param version for optimistic locking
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
