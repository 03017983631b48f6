package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Detects the operating system, architecture, host name and current user. */
public final class Platform {
  private static final int UID = readUid();

  private Platform() {}

  /** The user id of this JVM; 0 is root. */
  public static int uid() {
    return UID;
  }

  static int ownerOf(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:uid");
  }

  /**
   * Prevents root from creating files that a service user could not read.
   *
   * <p>The check is skipped without systemd (sd_booted(3)), for directories that root has used
   * before, and for unnamed owners or {@code nobody} (exports(5), {@code root_squash}).
   *
   * @throws EmbeddedServerException naming the user to run as
   */
  public static void refuseRoot(Path directory) {
    refuseRoot(directory, Files.isDirectory(Path.of("/run/systemd/system")));
  }

  static void refuseRoot(Path directory, boolean hasServices) {
    Path libertyDirectory = directory.resolve("liberty");
    try {
      if (!hasServices
          || uid() != 0
          || !Files.exists(directory)
          || ownerOf(directory) == 0
          || Files.exists(libertyDirectory) && ownerOf(libertyDirectory) == 0) {
        return;
      }
      String ownerName = Files.getOwner(directory).getName();
      if (!ownerName.matches("\\d+|nobody")) {
        throw new EmbeddedServerException(
            "%s belongs to the user %s, who could not read files created by root. Nothing was changed. Run: sudo -u %s ./failover ..."
                .formatted(directory, ownerName, ownerName));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot access " + directory, e);
    }
  }

  /** Reads the UID from a new file. Java exposes only user names, which a container may lack. */
  private static int readUid() {
    try {
      Path tempFile = Files.createTempFile("whoami", "");
      try {
        return ownerOf(tempFile);
      } finally {
        Files.delete(tempFile);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write a temporary file: " + e.getMessage(), e);
    }
  }

  /** Returns the host name, which is the default instance name. */
  public static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      throw new EmbeddedServerException(
          "Cannot determine the host name. Set FAILOVER_INSTANCE to a name for this instance.", e);
    }
  }

  /** {@code linux} or {@code darwin}. */
  static String os() {
    String osName = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    return osName.startsWith("mac") ? "darwin" : osName;
  }

  /** The artifact's word for this processor. */
  static String arch(String amd64, String arm64) {
    String arch = System.getProperty("os.arch");
    return switch (arch) {
      case "amd64", "x86_64" -> amd64;
      case "aarch64", "arm64" -> arm64;
      default -> arch;
    };
  }
}
