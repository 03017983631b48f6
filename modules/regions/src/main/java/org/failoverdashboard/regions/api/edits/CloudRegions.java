package org.failoverdashboard.regions.api.edits;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Provides the names and coordinates of well-known cloud regions, such as {@code eu-central-1}.
 * Each table row holds a code, a place name, a latitude and a longitude, based on the providers'
 * public region lists.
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
        throw new IllegalStateException("The resource places.csv is missing");
      }
      return new String(table.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> region(line.split(",", -1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read places.csv", e);
    }
  }

  private static RegionForm region(String... row) {
    return new RegionForm(
        row[0], row[1], Double.valueOf(row[2]), Double.valueOf(row[3]), null, null);
  }
}
