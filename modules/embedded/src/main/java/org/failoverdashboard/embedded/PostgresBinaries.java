package org.failoverdashboard.embedded;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;
import org.failoverdashboard.jdbc.PasswordProtection;

/**
 * Locates the PostgreSQL binaries: the bundled ones, unless the settings name another installation.
 *
 * @param home contains bin, lib and share
 */
record PostgresBinaries(Path home) {

  static PostgresBinaries of(PostgresSettings settings) {
    Path installDirectory = settings.installed();
    return installDirectory == null
        ? fromCache(BinaryCache.of(settings.user()))
        : new PostgresBinaries(installDirectory);
  }

  /** The present ones; unpacked there if they are missing. */
  static PostgresBinaries fromCache(BinaryCache cache) {
    return new PostgresBinaries(cache.unpackIfMissing(resourceName(), PostgresBinaries::untar));
  }

  /** Those of that major version that an earlier release unpacked there, if they are left. */
  static Optional<PostgresBinaries> findCachedVersion(BinaryCache cache, int version)
      throws IOException {
    for (Path homeDirectory : cache.findUnpacked(resourceName())) {
      PostgresBinaries binaries = new PostgresBinaries(homeDirectory);
      if (binaries.version() == version) {
        return Optional.of(binaries);
      }
    }
    return Optional.empty();
  }

  private static String resourceName() {
    return "postgres-" + Platform.os() + "-" + Platform.arch("x86_64", "arm_64") + ".txz";
  }

  /** The major version, from the first line of what initdb reads; 0 where that is gone. */
  int version() throws IOException {
    Path catalogFile = home.resolve("share/postgresql/postgres.bki");
    if (!Files.exists(catalogFile)) {
      return 0;
    }
    try (BufferedReader catalog = Files.newBufferedReader(catalogFile)) {
      return Integer.parseInt(String.valueOf(catalog.readLine()).replace("# PostgreSQL ", ""));
    }
  }

  /** Starts one of the programs as the server's user; what it prints goes into the server's log. */
  ChildProcess start(String program, List<String> arguments, PostgresSettings settings)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("bin").resolve(program).toString());
    command.addAll(arguments);
    // An inherited password would override a standby's password file.
    return ChildProcess.start(
        settings.user(),
        command,
        Map.of("LC_ALL", "C", "PGPASSWORD", "", "PGREQUIREAUTH", PasswordProtection.NO_CLEAR_TEXT),
        Path.of("/"),
        settings.log());
  }

  private static void untar(InputStream archive, Path target) throws IOException {
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new XZCompressorInputStream(archive))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        extractEntry(tar, entry, target);
      }
    }
  }

  private static void extractEntry(TarArchiveInputStream tar, TarArchiveEntry entry, Path target)
      throws IOException {
    Path file = target.resolve(entry.getName()).normalize();
    if (!file.startsWith(target)) {
      throw new IOException("entry outside of the archive: " + entry.getName());
    }
    Files.createDirectories(entry.isDirectory() ? file : file.getParent());
    if (entry.isSymbolicLink()) {
      Files.createSymbolicLink(file, Path.of(entry.getLinkName()));
    } else if (entry.isFile()) {
      Files.copy(tar, file);
      boolean executable = (entry.getMode() & 0100) != 0;
      Files.setPosixFilePermissions(
          file, PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
    }
  }
}
