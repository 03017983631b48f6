package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.EmbeddedServerException.Reason;

/**
 * Manages an embedded control database from an older PostgreSQL major version during its upgrade.
 *
 * <p>A complete database is always in place, except between two renames. If the upgrade stops
 * there, the next start finishes the rename.
 */
public final class OutdatedControlDatabase {
  private static final String NEXT = "control.next";
  private static final String PROVED = "control.proved";
  private static final String BACKUP = "upgrade.backup";
  private static final long MEGABYTE = 1L << 20;

  /** What a new one takes while it is empty. */
  private static final long EMPTY = 250;

  private final DashboardServerSettings settings;
  private final Path place;
  private final Path programs;

  private OutdatedControlDatabase(DashboardServerSettings settings, Path place, Path programs) {
    this.settings = settings;
    this.place = place;
    this.programs = programs;
  }

  /**
   * Finds an outdated database. Returns empty if its binaries are missing; the current server then
   * rejects the data with instructions.
   *
   * @param cache contains the binaries of earlier releases
   */
  public static Optional<OutdatedControlDatabase> find(
      DashboardServerSettings settings, BinaryCache cache) {
    if (!settings.hasOwnDatabase()) {
      return Optional.empty();
    }
    Path place = settings.directory().resolve("control");
    try {
      finishRename(place);
      Path version = place.resolve("PG_VERSION");
      if (!Files.exists(version)) {
        return Optional.empty();
      }
      int wrote = Integer.parseInt(Files.readString(version).strip());
      int present = PostgresBinaries.in(BinaryCache.of(ProcessUser.detect())).version();
      if (wrote <= present) {
        // To a release before the upgrade the copy is the way back.
        removeProved(place);
      }
      return wrote < present
          ? PostgresBinaries.left(cache, wrote)
              .map(earlier -> new OutdatedControlDatabase(settings, place, earlier.home()))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot access " + place, e);
    }
  }

  /** In its directory, and so gone with it. */
  public Path backup() {
    return place.resolve(BACKUP);
  }

  /** Starts the database with the binaries of its own version. */
  public ControlDatabaseHandle open(Time time) throws IOException {
    refuseSecondCopy();
    BinaryCache.deleteTree(place.resolveSibling(NEXT));
    // The backup, what is made of it, and the WAL of that.
    DiskSpace.require(place, 3 * size() / MEGABYTE + EMPTY, "Upgrading the control database");
    InstallationSecrets.requireForExistingDatabase(settings);
    InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
    PostgresSettings present = DashboardServer.database(settings, secrets, time).settings();
    // Whatever release made the tables: the owner reads all of them.
    return ControlDatabaseHandle.start(
        new PostgresServer(present.installedIn(programs), time),
        ControlDatabaseRoles.OWNER,
        secrets);
  }

  /** Creates the replacement database. */
  public StagedControlDatabase successor(Time time) {
    return StagedControlDatabase.begin(settings, time);
  }

  /** Marks the upgrade as successful, so that the next start deletes the old copy. */
  public static void confirmUpgrade(DashboardServerSettings settings) {
    Path place = settings.directory().resolve("control");
    try {
      if (settings.hasOwnDatabase() && !copies(place).isEmpty()) {
        Files.write(place.resolveSibling(PROVED), copies(place));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list the copies of " + place, e);
    }
  }

  /** Moves a complete database into place and keeps the previous one under its version number. */
  static void replace(Path place, Path by) throws IOException {
    Path next = place.resolveSibling(NEXT);
    Files.move(by, next, StandardCopyOption.ATOMIC_MOVE);
    if (Files.exists(place)) {
      Files.move(place, copy(place), StandardCopyOption.ATOMIC_MOVE);
    }
    finishRename(place);
  }

  static void finishRename(Path place) throws IOException {
    Path next = place.resolveSibling(NEXT);
    if (Files.exists(next) && !Files.exists(place)) {
      Files.move(next, place, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private static void removeProved(Path place) throws IOException {
    Path proved = place.resolveSibling(PROVED);
    if (Files.exists(proved)) {
      List<String> named = Files.readAllLines(proved);
      for (String copy : names(place)) {
        if (named.contains(copy)) {
          BinaryCache.deleteTree(place.resolveSibling(copy));
        }
      }
      Files.delete(proved);
    }
  }

  /** Lists the copies made by upgrades. Manual copies contain no backup file. */
  private static List<String> copies(Path place) throws IOException {
    return names(place).stream()
        .filter(name -> Files.exists(place.resolveSibling(name).resolve(BACKUP)))
        .toList();
  }

  private static List<String> names(Path place) throws IOException {
    try (Stream<Path> all = Files.list(place.toAbsolutePath().getParent())) {
      return all.map(each -> each.getFileName().toString())
          .filter(name -> name.matches("control\\.\\d\\d"))
          .toList();
    }
  }

  private static Path copy(Path place) throws IOException {
    return place.resolveSibling("control." + Files.readString(place.resolve("PG_VERSION")).strip());
  }

  private void refuseSecondCopy() throws IOException {
    Path copy = copy(place);
    if (Files.exists(copy)) {
      throw new EmbeddedServerException(
          Reason.NOT_STARTED,
          "%s remains from an earlier upgrade and will not be overwritten. Move it, or delete it if it is no longer needed."
              .formatted(copy));
    }
  }

  private long size() throws IOException {
    try (Stream<Path> files = Files.walk(place)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
