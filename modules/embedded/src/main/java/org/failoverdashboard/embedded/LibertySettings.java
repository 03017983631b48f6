package org.failoverdashboard.embedded;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Startup settings of a Liberty server.
 *
 * @param home the Liberty installation
 * @param userDirectory contains {@code servers/failover}; read-only
 * @param outputDirectory for logs, the work area and the certificate
 * @param httpPort on the loopback address by default
 * @param httpsPort on all addresses by default
 * @param jvmOptions added to those in {@code jvm.options}
 */
public record LibertySettings(
    Path home,
    Path userDirectory,
    Path outputDirectory,
    int httpPort,
    int httpsPort,
    Map<String, String> environment,
    List<String> jvmOptions) {
  /** The server's name, and that of its directory. */
  static final String SERVER_NAME = "failover";

  public LibertySettings {
    environment = Map.copyOf(environment);
    jvmOptions = List.copyOf(jvmOptions);
  }

  /**
   * The server that the build laid out below the repository's {@code webapp/target}, and a release
   * has in {@code lib}.
   */
  public static LibertySettings ofBuild(
      Path repository, Path outputDirectory, int httpPort, int httpsPort) {
    Path releaseLib = repository.resolve("lib");
    Path artifactDirectory =
        Files.isDirectory(releaseLib.resolve("wlp"))
            ? releaseLib
            : repository.resolve("webapp/target");
    return new LibertySettings(
        artifactDirectory.resolve("wlp"),
        artifactDirectory.resolve("usr"),
        outputDirectory,
        httpPort,
        httpsPort,
        Map.of(),
        List.of());
  }

  /** Configuration and application. */
  Path serverDirectory() {
    return userDirectory.resolve("servers").resolve(SERVER_NAME);
  }

  /** Logs and work area. */
  Path serverOutput() {
    return outputDirectory.resolve(SERVER_NAME);
  }

  /** A copy with this environment. */
  public LibertySettings with(Map<String, String> values) {
    return new LibertySettings(
        home, userDirectory, outputDirectory, httpPort, httpsPort, values, jvmOptions);
  }

  /** Without the environment, which holds passwords. */
  @Override
  public String toString() {
    return "LibertySettings[" + outputDirectory + ", port " + httpPort + "]";
  }
}
