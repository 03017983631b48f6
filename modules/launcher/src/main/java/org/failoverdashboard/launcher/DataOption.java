package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --data} option. */
public final class DataOption {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      order = 90,
      description =
          "The data directory (FAILOVER_DATA). Default: data in a release, ~/.failover-dashboard in a checkout.")
  @Nullable Path directory;

  /** Returns the absolute path of the data directory. */
  public Path resolve(CommandContext commandContext) {
    return Objects.requireNonNullElse(directory, configured(commandContext.variables()))
        .toAbsolutePath()
        .normalize();
  }

  static Path configured(Map<String, String> variables) {
    String homeDirectory = variables.getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of(
        variables.getOrDefault(
            "FAILOVER_DATA", Path.of(homeDirectory, ".failover-dashboard").toString()));
  }
}
