package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Selects the operating system user for a server process, because PostgreSQL refuses to run as
 * root.
 */
public sealed interface ProcessUser {
  /** What stands before the server's command. */
  List<String> prefix();

  /** Gives everything under the path to the user of the server. */
  default void chown(Path path) {}

  /** Whether the server can read only what everybody can. */
  default boolean isDifferentUser() {
    return false;
  }

  /** Whether the server can reach something in this directory, which may still be missing. */
  default boolean canEnter(Path directory) {
    if (!isDifferentUser()) {
      return true;
    }
    for (Path path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
      if (Files.exists(path) && !isWorldTraversable(path)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWorldTraversable(Path directory) {
    try {
      return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE);
    } catch (IOException e) {
      return false;
    }
  }

  /** As the user of this JVM. */
  record CurrentOsUser() implements ProcessUser {
    @Override
    public List<String> prefix() {
      return List.of();
    }
  }

  /** Runs in a user namespace without ID mapping. Files remain owned by root. */
  record UserNamespace() implements ProcessUser {
    @Override
    public List<String> prefix() {
      return List.of("unshare", "-U");
    }
  }

  /** Drops root privileges, for hosts that forbid user namespaces. */
  record UnprivilegedUser(int uid, int gid) implements ProcessUser {
    /** The user {@code nobody} of every Linux. */
    public static final UnprivilegedUser OVERFLOW_USER = new UnprivilegedUser(65_534, 65_534);

    @Override
    public List<String> prefix() {
      return List.of("setpriv", "--reuid=" + uid, "--regid=" + gid, "--clear-groups");
    }

    @Override
    public void chown(Path path) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : (Iterable<Path>) files::iterator) {
          Files.setAttribute(file, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
          Files.setAttribute(file, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot change the owner of " + path + " to uid " + uid, e);
      }
    }

    @Override
    public boolean isDifferentUser() {
      return true;
    }
  }

  /** The way that this machine allows; asked once. */
  static ProcessUser detect() {
    return Detected.USER;
  }

  /** Holds the answer. */
  final class Detected {
    private static final ProcessUser USER = detectUser();

    private Detected() {}

    private static ProcessUser detectUser() {
      if (Platform.uid() != 0) {
        return new CurrentOsUser();
      }
      return namespaceWorks() ? new UserNamespace() : UnprivilegedUser.OVERFLOW_USER;
    }

    private static boolean namespaceWorks() {
      try {
        Process unshare =
            new ProcessBuilder("unshare", "-U", "true")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return unshare.waitFor(5, TimeUnit.SECONDS) && unshare.exitValue() == 0;
      } catch (IOException e) {
        return false;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }
}
