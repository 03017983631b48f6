package org.failoverdashboard.embedded;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches unpacked server binaries. Each version is unpacked into a temporary directory and then
 * renamed, so concurrent processes never see a partial copy.
 */
public final class BinaryCache {
  private static final String NAME = "failover-dashboard";

  private final Path cacheDirectory;

  /** A cache in a directory that the caller names; it is made when missing. */
  public BinaryCache(Path cacheDirectory) {
    this.cacheDirectory = cacheDirectory;
  }

  /**
   * The cache of this user: {@code ~/.cache/failover-dashboard}, or one below the directory for
   * temporary files where the home cannot be written or the server could not read it.
   */
  public static BinaryCache of(ProcessUser user) {
    Path userCache = Path.of(System.getProperty("user.home"), ".cache", NAME);
    if (!user.isDifferentUser() && isUsable(userCache)) {
      return new BinaryCache(userCache);
    }
    Path tempCache = Path.of(System.getProperty("java.io.tmpdir"), NAME + "-" + Platform.uid());
    return new BinaryCache(tempCache);
  }

  /** Writes what the resource holds into an empty directory. */
  @FunctionalInterface
  interface Unpacker {
    void unpack(InputStream resource, Path target) throws IOException;
  }

  /**
   * The directory with the unpacked resource.
   *
   * @throws EmbeddedServerException when it cannot be unpacked
   */
  Path unpackIfMissing(String resource, Unpacker unpacker) {
    URL url = BinaryCache.class.getClassLoader().getResource(resource);
    if (url == null) {
      throw new EmbeddedServerException(
          "No server binary was found for this platform (expected %s). Linux and macOS on amd64 or arm64 are supported. On those platforms, build and run Failover Dashboard as the same user, so that its libraries are readable."
              .formatted(resource));
    }
    try {
      createOwnDirectory();
      Path targetDirectory = cacheDirectory.resolve(resource + "-" + resourceVersion(url));
      return Files.isDirectory(targetDirectory)
          ? targetDirectory
          : unpack(url, targetDirectory, unpacker);
    } catch (IOException e) {
      throw unpackFailure(resource, e);
    }
  }

  /** The directories with what releases unpacked of resources of that name. */
  List<Path> findUnpacked(String resource) throws IOException {
    if (!Files.isDirectory(cacheDirectory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(cacheDirectory)) {
      return entries.filter(entry -> entry.getFileName().toString().startsWith(resource)).toList();
    }
  }

  private Path unpack(URL url, Path targetDirectory, Unpacker unpacker) throws IOException {
    Path stagingDirectory = Files.createTempDirectory(cacheDirectory, "unpacking-");
    try (InputStream in = new BufferedInputStream(url.openStream(), 1 << 16)) {
      Files.setPosixFilePermissions(stagingDirectory, PosixFilePermissions.fromString("rwxr-xr-x"));
      unpacker.unpack(in, stagingDirectory);
      return moveDirectory(stagingDirectory, targetDirectory);
    } finally {
      deleteTree(stagingDirectory);
    }
  }

  private static Path moveDirectory(Path from, Path to) throws IOException {
    try {
      return Files.move(from, to);
    } catch (IOException e) {
      if (Files.isDirectory(to)) {
        return to; // another process was faster
      }
      throw e;
    }
  }

  /** A directory that others could have filled before us is not to be run programs from. */
  private void createOwnDirectory() throws IOException {
    if (!Files.isDirectory(cacheDirectory)) {
      Files.createDirectories(cacheDirectory);
      Files.setPosixFilePermissions(cacheDirectory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    if (Platform.ownerOf(cacheDirectory) != Platform.uid()) {
      throw new IOException(
          "it belongs to "
              + Files.getOwner(cacheDirectory)
              + ", not to the current user. Remove it and try again.");
    }
  }

  private static String resourceVersion(URL url) throws IOException {
    if (url.openConnection() instanceof JarURLConnection jar) {
      return Long.toHexString(jar.getJarEntry().getCrc());
    }
    return Long.toHexString(url.openConnection().getContentLengthLong());
  }

  /** Without an entry in the list of users, Java's home is no path at all. */
  private static boolean isUsable(Path path) {
    if (!path.isAbsolute()) {
      return false;
    }
    try {
      Files.createDirectories(path);
      return Files.isWritable(path);
    } catch (IOException e) {
      return false;
    }
  }

  private EmbeddedServerException unpackFailure(String resource, IOException e) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("No space left")) {
      return new EmbeddedServerException(
          "The disk that holds " + cacheDirectory + " is full: free 100 MB and try again.", e);
    }
    return new EmbeddedServerException(
        "Cannot unpack " + resource + " into " + cacheDirectory + ": " + message, e);
  }

  /** Deletes the path with everything below it, where it exists. */
  public static void deleteTree(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    Files.walkFileTree(
        path,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException e)
              throws IOException {
            Files.deleteIfExists(dir);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
