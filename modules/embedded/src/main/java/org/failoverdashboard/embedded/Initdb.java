package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/**
 * Runs initdb in a temporary directory and renames it, so that a crash never leaves a partial data
 * directory.
 */
record Initdb(PostgresSettings settings) {
  private static final Duration INITDB_TIMEOUT = Duration.ofSeconds(120);

  /**
   * Makes it.
   *
   * @throws EmbeddedServerException when it cannot be made
   */
  void run() {
    requireAccessibleParent();
    Path data = settings.dataDirectory();
    Path stagingDirectory = data.resolveSibling(data.getFileName() + ".new");
    try {
      BinaryCache.deleteTree(stagingDirectory);
      createDirectory(stagingDirectory);
      runInitdb(stagingDirectory);
      Files.move(stagingDirectory, data, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw PostgresFailures.translate("Cannot create the data directory " + data, settings, e);
    }
  }

  /** Has everything put on the disk that it made without waiting for that. */
  void sync() {
    Path data = settings.dataDirectory();
    try {
      runAndWait(List.of("--sync-only", "--pgdata=" + data.toAbsolutePath()));
    } catch (IOException e) {
      throw PostgresFailures.translate("Cannot flush " + data + " to disk", settings, e);
    }
  }

  private void createDirectory(Path path) throws IOException {
    Files.createDirectories(path);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    settings.user().chown(path);
  }

  private void runInitdb(Path data) throws IOException {
    Path passwordFile = Files.createTempFile("initdb", ".password");
    try {
      Files.writeString(passwordFile, settings.password());
      settings.user().chown(passwordFile);
      runAndWait(initdbArguments(data, passwordFile));
    } finally {
      Files.deleteIfExists(passwordFile);
    }
  }

  private void runAndWait(List<String> arguments) throws IOException {
    ChildProcess initdb = PostgresBinaries.of(settings).start("initdb", arguments, settings);
    if (!initdb.awaitExit(INITDB_TIMEOUT) || initdb.exitCode() != 0) {
      initdb.killTree();
      throw new IOException("initdb failed:\n" + initdb.logTail());
    }
  }

  private List<String> initdbArguments(Path data, Path passwordFile) {
    return List.of(
        "--pgdata=" + data.toAbsolutePath(),
        "--username=" + settings.superuser(),
        "--pwfile=" + passwordFile,
        "--auth=scram-sha-256",
        "--encoding=UTF8",
        "--no-locale",
        "--wal-segsize=" + settings.walSegmentMegabytes(),
        "--data-checksums",
        "--no-sync",
        "--no-instructions");
  }

  private void requireAccessibleParent() {
    Path parentDirectory = settings.dataDirectory().toAbsolutePath().getParent();
    if (parentDirectory != null && !settings.user().canEnter(parentDirectory)) {
      throw new EmbeddedServerException(
          "PostgreSQL cannot run as root, and other users cannot access %s. Choose a directory that all users can access, or run this command as a normal user."
              .formatted(parentDirectory));
    }
  }
}
