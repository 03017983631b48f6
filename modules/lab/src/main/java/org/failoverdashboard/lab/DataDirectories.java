package org.failoverdashboard.lab;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.BinaryCache;

/** Copies PostgreSQL data directories. */
public final class DataDirectories {
  private static final String SLOTS_DIRECTORY = "pg_replslot";

  /** Directories whose files are omitted, as in pg_basebackup. */
  private static final Set<String> DIRECTORIES_COPIED_EMPTY =
      Set.of(
          "pg_wal",
          SLOTS_DIRECTORY,
          "pg_dynshmem",
          "pg_notify",
          "pg_serial",
          "pg_snapshots",
          "pg_stat_tmp",
          "pg_subtrans");

  private static final Set<String> EXCLUDED_FILES =
      Set.of("postmaster.pid", "postmaster.opts", "standby.signal", "backup_label");

  /** Copied last, so that it is never older than a page that says it is older. */
  private static final Path CONTROL_FILE = Path.of("global", "pg_control");

  private DataDirectories() {}

  /** Copies the directory of a stopped server. */
  public static void copyStopped(Path from, Path to) throws IOException {
    copy(from, to, Set.of());
  }

  /** Copies the directory of a running server in backup mode, without its WAL. */
  static void copyRunning(Path from, Path to) throws IOException {
    copy(from, to, DIRECTORIES_COPIED_EMPTY);
  }

  /**
   * Empties the directory and keeps it: its inode is how PostgreSQL finds, and removes, the shared
   * memory of a killed server.
   */
  public static void clear(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : (Iterable<Path>) entries::iterator) {
        BinaryCache.deleteTree(entry);
      }
    }
  }

  private static void copy(Path from, Path to, Set<String> emptiedDirectories) throws IOException {
    Files.createDirectories(to);
    Files.setPosixFilePermissions(to, PosixFilePermissions.fromString("rwx------"));
    Files.walkFileTree(from, new Copier(from, to, emptiedDirectories));
    Files.copy(
        from.resolve(CONTROL_FILE),
        to.resolve(CONTROL_FILE),
        StandardCopyOption.COPY_ATTRIBUTES,
        StandardCopyOption.REPLACE_EXISTING);
  }

  private static final class Copier extends SimpleFileVisitor<Path> {
    private final Path from;
    private final Path to;
    private final Set<String> emptiedDirectories;

    Copier(Path from, Path to, Set<String> emptiedDirectories) {
      this.from = from;
      this.to = to;
      this.emptiedDirectories = emptiedDirectories;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
        throws IOException {
      Files.createDirectories(targetPath(directory));
      // PostgreSQL does not start if a slot has a directory but no state file.
      return emptiedDirectories.contains(SLOTS_DIRECTORY)
              && directory.equals(from.resolve(SLOTS_DIRECTORY))
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Path relativePath = from.relativize(file);
      if (!isExcluded(relativePath)) {
        copyIfExists(file);
      }
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
      if (e instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw e;
    }

    /** A running server may delete a file during the copy. Its WAL records the deletion. */
    private void copyIfExists(Path file) throws IOException {
      try {
        Files.copy(file, targetPath(file), StandardCopyOption.COPY_ATTRIBUTES);
      } catch (NoSuchFileException e) {
        if (Files.exists(file)) {
          throw e;
        }
      }
    }

    private boolean isExcluded(Path relativePath) {
      String fileName = relativePath.getFileName().toString();
      return relativePath.equals(CONTROL_FILE)
          || EXCLUDED_FILES.contains(fileName)
          || fileName.startsWith("pgsql_tmp")
          || emptiedDirectories.contains(relativePath.getName(0).toString());
    }

    private Path targetPath(Path file) {
      return to.resolve(from.relativize(file).toString());
    }
  }
}
