package org.failoverdashboard.regions.api.edits;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Where the regions of large clouds lie, by their codes: nobody has to look up the coordinates of
 * {@code eu-central-1}. Each line of the table is a code, the name of the place, its latitude and
 * longitude, as the clouds' public lists of regions and any atlas have them.
 */
public final class CloudRegions {
  private static final List<RegionForm> ALL = read();

  private CloudRegions() {}

  public static List<RegionForm> all() {
    return ALL;
  }

  public static Optional<RegionForm> of(String code) {
    return ALL.stream().filter(place -> code.equals(place.code())).findFirst();
  }

  private static List<RegionForm> read() {
    try (InputStream table = CloudRegions.class.getResourceAsStream("places.csv")) {
      if (table == null) {
        throw new IllegalStateException("The program lacks its table of places");
      }
      return new String(table.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> region(line.split(",", -1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the table of places", e);
    }
  }

  private static RegionForm region(String... row) {
    return new RegionForm(
        row[0], row[1], Double.valueOf(row[2]), Double.valueOf(row[3]), null, null);
  }
}
