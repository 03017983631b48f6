package org.failoverdashboard.regions.api.edits;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.text.Resources;

/**
 * Provides the names and coordinates of well-known cloud regions, such as {@code eu-central-1}.
 * Each table row holds a code, a place name, a latitude and a longitude, based on the providers'
 * public region lists.
 */
public final class CloudRegions {
  private static final List<RegionForm> ALL_REGIONS = loadRegions();

  private CloudRegions() {}

  public static List<RegionForm> all() {
    return ALL_REGIONS;
  }

  public static Optional<RegionForm> of(String code) {
    return ALL_REGIONS.stream().filter(region -> code.equals(region.code())).findFirst();
  }

  private static List<RegionForm> loadRegions() {
    return Resources.text(CloudRegions.class, "places.csv")
        .lines()
        .map(line -> parseRegion(line.split(",", -1)))
        .toList();
  }

  private static RegionForm parseRegion(String... row) {
    return new RegionForm(
        row[0], row[1], Double.valueOf(row[2]), Double.valueOf(row[3]), null, null);
  }
}
