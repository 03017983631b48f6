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
    this.directory = directory.map(each -> each.toAbsolutePath().normalize()).orElse(null);
  }

  /** Returns why a path is forbidden, if it is, without accessing the file system. */
  Optional<String> refusal(String path) {
    if (directory == null) {
      return Optional.of(
          "must be env:NAME, because file references require FAILOVER_SECRETS_DIRECTORY"
              + " to be set");
    }
    Path wanted = Path.of(path);
    boolean below = wanted.equals(wanted.normalize()) && isBelow(wanted, directory);
    return below ? Optional.empty() : Optional.of(outside(directory));
  }

  /**
   * Resolves a file's real path. Symbolic links, which Kubernetes uses, must stay inside the
   * directory.
   *
   * @throws IOException if the file does not exist
   * @throws MissingSecretException if the path is forbidden
   */
  Path find(String path) throws IOException {
    Path root = directory;
    Optional<String> refused = refusal(path);
    if (root == null || refused.isPresent()) {
      throw new MissingSecretException("the reference file:" + path + " " + refused.orElse(""));
    }
    Path found = Path.of(path).toRealPath();
    if (!isBelow(found, root.toRealPath())) {
      throw new MissingSecretException(
          "the file "
              + path
              + " links to a file outside the secrets directory; it "
              + outside(root));
    }
    return found;
  }

  private static boolean isBelow(Path file, Path directory) {
    return file.startsWith(directory) && !file.equals(directory);
  }

  private static String outside(Path directory) {
    return "must be below " + directory + " (FAILOVER_SECRETS_DIRECTORY), with no .. in its path";
  }
}
