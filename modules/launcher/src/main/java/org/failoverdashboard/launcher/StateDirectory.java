package org.failoverdashboard.launcher;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.Platform;
import org.failoverdashboard.embedded.ProcessUser;

/** Creates and locks state directories, so that only one process uses each at a time. */
public final class StateDirectory {
  /** Keeps the locks reachable, because garbage collection would release them. */
  private static final List<FileLock> HELD_LOCKS = new CopyOnWriteArrayList<>();

  private StateDirectory() {}

  /**
   * Returns a directory for temporary state. It is inside the repository unless that is read-only
   * or the servers run as another user; then it is in the system's temporary directory.
   */
  public static Path of(Path repository, String name) {
    Path directory = repository.resolve(".failover").resolve(name);
    if (!ProcessUser.detect().isDifferentUser() && Files.isWritable(repository)) {
      return directory;
    }
    String uniqueSuffix =
        Integer.toHexString((directory + System.getProperty("user.name")).hashCode());
    return Path.of(System.getProperty("java.io.tmpdir"), "failover-" + name + "-" + uniqueSuffix);
  }

  /** Locks and empties the directory. The lock file is outside it, so that it is not deleted. */
  public static void lockAndClear(Path directory, String processName) {
    lock(directory, directory.resolveSibling(directory.getFileName() + ".lock"), processName);
    try {
      BinaryCache.deleteTree(directory);
      createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot empty " + directory, e);
    }
  }

  /**
   * Locks the directory like {@link #lock(Path, String)}, but does not create it if a precondition
   * fails, because an upgrade may need to move data to that path.
   *
   * @param preconditionCheck checks the preconditions. An existing directory is locked first, so
   *     that a running instance is not reported as a port conflict
   */
  public static void lock(Path directory, String processName, Runnable preconditionCheck) {
    boolean directoryMissing = !Files.exists(directory);
    if (directoryMissing) {
      preconditionCheck.run();
    }
    lock(directory, processName);
    if (!directoryMissing) {
      preconditionCheck.run();
    }
  }

  /**
   * Locks the directory until this process exits.
   *
   * @throws LauncherException if another process holds the lock
   */
  public static void lock(Path directory, String processName) {
    Platform.refuseRoot(directory);
    lock(directory, directory.resolve("in-use.lock"), processName);
  }

  private static void lock(Path directory, Path lock, String processName) {
    try {
      createDirectory(directory);
      FileLock fileLock = new RandomAccessFile(lock.toFile(), "rw").getChannel().tryLock();
      if (fileLock == null) {
        throw new LauncherException(
            "%s is already running with %s. Stop it first (Ctrl-C in its terminal)."
                .formatted(processName, directory));
      }
      HELD_LOCKS.add(fileLock);
    } catch (IOException e) {
      String remedy =
          belongsToOtherUser(lock)
              ? "change its owner: sudo chown -R %s %s"
              : "create it: sudo install -d -o %s -m 700 %s";
      throw new LauncherException(
          "Cannot use %s: %s. Specify a directory that you own, or "
                  .formatted(directory, CliErrorFormatter.describeCause(e))
              + remedy.formatted(System.getProperty("user.name"), directory),
          e);
    }
  }

  /** Earlier releases could leave a root-owned lock file in this user's directory. */
  private static boolean belongsToOtherUser(Path lock) {
    return Files.exists(lock) && !Files.isWritable(lock);
  }

  private static void createDirectory(Path directory) throws IOException {
    Files.createDirectories(directory);
    boolean differentUser = ProcessUser.detect().isDifferentUser();
    Files.setPosixFilePermissions(
        directory, PosixFilePermissions.fromString(differentUser ? "rwx--x--x" : "rwx------"));
  }
}
