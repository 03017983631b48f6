package org.failoverdashboard.embedded;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Startup settings of an embedded PostgreSQL server.
 *
 * @param name shown in the process title and log
 * @param dataDirectory initialized if empty or missing
 * @param port on the loopback address
 * @param password the superuser's password
 * @param walSegmentMegabytes a power of two up to 1,024
 * @param parameters postgresql.conf settings; {@code ALTER SYSTEM} overrides them
 * @param user the operating system user
 * @param installed another PostgreSQL installation to use; null for the bundled one
 */
public record PostgresSettings(
    String name,
    Path dataDirectory,
    int port,
    String password,
    int walSegmentMegabytes,
    Map<String, String> parameters,
    ProcessUser user,
    @Nullable Path installed) {

  /** What initdb does by default. */
  private static final int WAL_SEGMENT_MEGABYTES = 16;

  /** Small and safe: 32 MB of shared buffers, every commit on the disk. */
  public static PostgresSettings of(String name, Path dataDirectory, int port, String password) {
    return new PostgresSettings(
        name,
        dataDirectory,
        port,
        password,
        WAL_SEGMENT_MEGABYTES,
        Map.of(),
        ProcessUser.detect(),
        null);
  }

  public PostgresSettings {
    parameters = Map.copyOf(parameters);
  }

  public Path log() {
    return dataDirectory.resolveSibling(dataDirectory.getFileName() + ".log");
  }

  public String superuser() {
    return "postgres";
  }

  /** A copy with more parameters; they replace those of the same name. */
  public PostgresSettings with(Map<String, String> extraParameters) {
    Map<String, String> merged = new LinkedHashMap<>(parameters);
    merged.putAll(extraParameters);
    return new PostgresSettings(
        name, dataDirectory, port, password, walSegmentMegabytes, merged, user, installed);
  }

  /** A copy with WAL segments of that size, in MiB. */
  public PostgresSettings walSegmentsOf(int megabytes) {
    return new PostgresSettings(
        name, dataDirectory, port, password, megabytes, parameters, user, installed);
  }

  /** A copy for a server that another user runs. */
  public PostgresSettings as(ProcessUser other) {
    return new PostgresSettings(
        name, dataDirectory, port, password, walSegmentMegabytes, parameters, other, installed);
  }

  /** A copy for the programs below that directory, as {@code /usr/lib/postgresql/15}. */
  public PostgresSettings installedIn(Path home) {
    return new PostgresSettings(
        name, dataDirectory, port, password, walSegmentMegabytes, parameters, user, home);
  }

  @Override
  public String toString() {
    return "PostgresSettings[" + name + ", " + dataDirectory + ", port " + port + "]";
  }
}
