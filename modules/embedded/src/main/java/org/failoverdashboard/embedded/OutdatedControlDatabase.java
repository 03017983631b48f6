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

/**
 * Manages an embedded control database from an older PostgreSQL major version during its upgrade.
 *
 * <p>A complete database is always in place, except between two renames. If the upgrade stops
 * there, the next start finishes the rename.
 */
public final class OutdatedControlDatabase {
  private static final String NEXT_DIRECTORY_NAME = "control.next";
  private static final String VERIFIED_FILE = "control.proved";
  private static final String BACKUP_FILE = "upgrade.backup";

  private final DashboardServerSettings settings;
  private final Path dataDirectory;
  private final Path binariesDirectory;

  private OutdatedControlDatabase(
      DashboardServerSettings settings, Path dataDirectory, Path binariesDirectory) {
    this.settings = settings;
    this.dataDirectory = dataDirectory;
    this.binariesDirectory = binariesDirectory;
  }

  /**
   * Finds an outdated database. Returns empty if its binaries are missing; the current server then
   * rejects the data with instructions.
   *
   * @param cache contains the binaries of earlier releases
   */
  public static Optional<OutdatedControlDatabase> find(
      DashboardServerSettings settings, BinaryCache cache) {
    if (!settings.usesEmbeddedDatabase()) {
      return Optional.empty();
    }
    Path dataDirectory = settings.directory().resolve("control");
    try {
      finishRename(dataDirectory);
      Path versionFile = dataDirectory.resolve("PG_VERSION");
      if (!Files.exists(versionFile)) {
        return Optional.empty();
      }
      int dataVersion = Integer.parseInt(Files.readString(versionFile).strip());
      int currentVersion =
          PostgresBinaries.fromCache(BinaryCache.of(ProcessUser.detect())).version();
      if (dataVersion <= currentVersion) {
        // To a release before the upgrade the copy is the way back.
        removeVerifiedCopies(dataDirectory);
      }
      return dataVersion < currentVersion
          ? PostgresBinaries.findCachedVersion(cache, dataVersion)
              .map(oldBinaries ->
                  new OutdatedControlDatabase(settings, dataDirectory, oldBinaries.home()))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot access " + dataDirectory, e);
    }
  }

  /** In its directory, and so gone with it. */
  public Path backup() {
    return dataDirectory.resolve(BACKUP_FILE);
  }

  /** Starts the database with the binaries of its own version. */
  public ControlDatabaseHandle open(Time time) throws IOException {
    refuseSecondCopy();
    BinaryCache.deleteTree(dataDirectory.resolveSibling(NEXT_DIRECTORY_NAME));
    DiskSpace.requireForCopy(dataDirectory, "Upgrading the control database");
    InstallationSecrets.requireForExistingDatabase(settings);
    InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
    PostgresSettings currentSettings = DashboardServer.database(settings, secrets, time).settings();
    // Whatever release made the tables: the owner reads all of them.
    return ControlDatabaseHandle.start(
        new PostgresServer(currentSettings.installedIn(binariesDirectory), time),
        ControlDatabaseRoles.OWNER_ROLE,
        secrets);
  }

  /** Creates the replacement database. */
  public StagedControlDatabase successor(Time time) {
    return StagedControlDatabase.begin(settings, time);
  }

  /** Marks the upgrade as successful, so that the next start deletes the old copy. */
  public static void confirmUpgrade(DashboardServerSettings settings) {
    Path dataDirectory = settings.directory().resolve("control");
    try {
      if (settings.usesEmbeddedDatabase() && !listUpgradeCopies(dataDirectory).isEmpty()) {
        Files.write(dataDirectory.resolveSibling(VERIFIED_FILE), listUpgradeCopies(dataDirectory));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list the copies of " + dataDirectory, e);
    }
  }

  /** Moves a complete database into place and keeps the previous one under its version number. */
  static void replace(Path dataDirectory, Path replacement) throws IOException {
    Path nextDirectory = dataDirectory.resolveSibling(NEXT_DIRECTORY_NAME);
    Files.move(replacement, nextDirectory, StandardCopyOption.ATOMIC_MOVE);
    if (Files.exists(dataDirectory)) {
      Files.move(dataDirectory, copyPath(dataDirectory), StandardCopyOption.ATOMIC_MOVE);
    }
    finishRename(dataDirectory);
  }

  static void finishRename(Path dataDirectory) throws IOException {
    Path nextDirectory = dataDirectory.resolveSibling(NEXT_DIRECTORY_NAME);
    if (Files.exists(nextDirectory) && !Files.exists(dataDirectory)) {
      Files.move(nextDirectory, dataDirectory, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private static void removeVerifiedCopies(Path dataDirectory) throws IOException {
    Path verifiedFile = dataDirectory.resolveSibling(VERIFIED_FILE);
    if (Files.exists(verifiedFile)) {
      List<String> listedCopies = Files.readAllLines(verifiedFile);
      for (String copyName : listCopyNames(dataDirectory)) {
        if (listedCopies.contains(copyName)) {
          BinaryCache.deleteTree(dataDirectory.resolveSibling(copyName));
        }
      }
      Files.delete(verifiedFile);
    }
  }

  /** Lists the copies made by upgrades. Manual copies contain no backup file. */
  private static List<String> listUpgradeCopies(Path dataDirectory) throws IOException {
    return listCopyNames(dataDirectory).stream()
        .filter(name -> Files.exists(dataDirectory.resolveSibling(name).resolve(BACKUP_FILE)))
        .toList();
  }

  private static List<String> listCopyNames(Path dataDirectory) throws IOException {
    try (Stream<Path> entries = Files.list(dataDirectory.toAbsolutePath().getParent())) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.matches("control\\.\\d\\d"))
          .toList();
    }
  }

  private static Path copyPath(Path dataDirectory) throws IOException {
    return dataDirectory.resolveSibling(
        "control." + Files.readString(dataDirectory.resolve("PG_VERSION")).strip());
  }

  private void refuseSecondCopy() throws IOException {
    Path copyDirectory = copyPath(dataDirectory);
    if (Files.exists(copyDirectory)) {
      throw new EmbeddedServerException(
          "%s remains from an earlier upgrade and will not be overwritten. Move it, or delete it if it is no longer needed."
              .formatted(copyDirectory));
    }
  }
}
