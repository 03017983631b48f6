package org.failoverdashboard.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates and empties the demo's directory. */
final class DemoDirectory {
  private static final String MARKER_FILE = "created-by-demo";

  private DemoDirectory() {}

  static Path of(CommandContext context) {
    return resolve(context, "demo");
  }

  /** Returns the directory of the metrics password, which outlasts a run. */
  static Path ofMetrics(CommandContext context) {
    return resolve(context, "demo-metrics");
  }

  /**
   * Locks and empties the directory, and returns it.
   *
   * @throws LauncherException if it is among the user's files and the demo did not create it
   */
  static Path lockAndClear(CommandContext context) {
    Path directory = of(context);
    try {
      if (userDirectory(context).isPresent() && hasOtherContent(directory)) {
        throw new LauncherException(
            "The demo would empty %s, but did not create it. Move it, or set FAILOVER_DATA to another directory."
                .formatted(directory));
      }
      StateDirectory.lockAndClear(directory, "The demo");
      Files.writeString(
          directory.resolve(MARKER_FILE), "failover demo empties this directory at each start.\n");
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot use " + directory, e);
    }
  }

  private static boolean hasOtherContent(Path directory) throws IOException {
    if (!Files.exists(directory) || Files.exists(directory.resolve(MARKER_FILE))) {
      return false;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.findAny().isPresent();
    }
  }

  private static Path resolve(CommandContext context, String name) {
    return userDirectory(context)
        .map(data -> data.resolve(name))
        .orElseGet(() -> StateDirectory.of(context.repository(), name));
  }

  /**
   * Returns {@code FAILOVER_DATA} unless it is a release's default. That one may belong to the
   * service's user, or must stay absent until an upgrade moves the data there.
   */
  private static Optional<Path> userDirectory(CommandContext context) {
    return Optional.ofNullable(context.variables().get("FAILOVER_DATA"))
        .filter(value -> !value.isBlank())
        .map(value -> Path.of(value).toAbsolutePath().normalize())
        .filter(data -> !data.equals(context.repository().resolve("data")));
  }
}
