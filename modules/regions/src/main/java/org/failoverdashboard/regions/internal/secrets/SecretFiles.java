package org.failoverdashboard.regions.internal.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.jspecify.annotations.Nullable;

/**
 * Restricts password files to one configured directory. Otherwise a user who can add a node could
 * send the first line of any readable file to their own server.
 */
public final class SecretFiles {
  private final @Nullable Path directory;

  /**
   * @param directory empty for no files at all
   */
  public SecretFiles(Optional<Path> directory) {
    this.directory = directory.map(path -> path.toAbsolutePath().normalize()).orElse(null);
  }

  /** Returns why a path is forbidden, if it is, without accessing the file system. */
  Optional<String> rejectionReason(String path) {
    if (directory == null) {
      return Optional.of(
          "must be env:NAME, because file references require FAILOVER_SECRETS_DIRECTORY"
              + " to be set");
    }
    Path requestedPath = Path.of(path);
    boolean insideDirectory =
        requestedPath.equals(requestedPath.normalize()) && isBelow(requestedPath, directory);
    return insideDirectory ? Optional.empty() : Optional.of(outsideDirectoryMessage(directory));
  }

  /**
   * Resolves a file's real path. Symbolic links, which Kubernetes uses, must stay inside the
   * directory.
   *
   * @throws IOException if the file does not exist
   * @throws MissingSecretException if the path is forbidden
   */
  Path resolve(String path) throws IOException {
    Path rootDirectory = directory;
    Optional<String> rejection = rejectionReason(path);
    if (rootDirectory == null || rejection.isPresent()) {
      throw new MissingSecretException("the reference file:" + path + " " + rejection.orElse(""));
    }
    Path realPath = Path.of(path).toRealPath();
    if (!isBelow(realPath, rootDirectory.toRealPath())) {
      throw new MissingSecretException(
          "the file "
              + path
              + " links to a file outside the secrets directory; it "
              + outsideDirectoryMessage(rootDirectory));
    }
    return realPath;
  }

  private static boolean isBelow(Path file, Path directory) {
    return file.startsWith(directory) && !file.equals(directory);
  }

  private static String outsideDirectoryMessage(Path directory) {
    return "must be below " + directory + " (FAILOVER_SECRETS_DIRECTORY), with no .. in its path";
  }
}
