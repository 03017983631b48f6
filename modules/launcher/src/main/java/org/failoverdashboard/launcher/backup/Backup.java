package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.history.api.past.InventoryProof;
import org.failoverdashboard.history.api.past.InventoryProof.Difference;
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Console;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.Start;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code ./failover backup}, which writes the control database to a file and verifies it
 * with a test restore.
 */
public final class Backup {
  private Backup() {}

  public static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", "verify"));
    if (parsed.words().size() != 1) {
      throw new LauncherException("Usage: ./failover backup FILE [--data DIR] [--verify on|off]");
    }
    Path file = Path.of(parsed.words().getFirst()).toAbsolutePath().normalize();
    Path directory = file.getParent();
    if (Files.isDirectory(file) || directory == null || !Files.isWritable(directory)) {
      throw new LauncherException(
          file + " cannot be written. Specify a file in an existing, writable directory.");
    }
    Path data = Start.dataDirectory(parsed, environment);
    Console console = environment.console();
    try (ControlServer control =
        ControlServer.open(Start.settings(data, environment), environment.time())) {
      Path untried = file.resolveSibling(file.getFileName() + ".untried");
      Manifest written =
          console.make("Writing " + untried, () -> taken(control, untried, environment));
      InventoryProof proof =
          parsed.isOn("verify", true)
              ? console.make(
                  "Restoring it to a scratch database", () -> tryOut(untried, environment))
              : null;
      name(untried, file);
      console.say(told(file, written, proof));
    }
  }

  private static Manifest taken(ControlServer control, Path file, Environment environment) {
    try {
      return new BackupWriter(control.dataSource()).write(file, environment.time().now());
    } catch (SQLException | IOException e) {
      throw new LauncherException("The backup cannot be written: " + e.getMessage(), e);
    }
  }

  /** Replaces an earlier backup only after the new one is complete. */
  private static void name(Path untried, Path file) {
    try {
      Files.move(
          untried, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new LauncherException(
          "The backup is in "
              + untried
              + " and cannot be renamed to "
              + file
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private static InventoryProof tryOut(Path file, Environment environment) {
    try (Archive archive = Archive.open(file)) {
      archive.verify();
      return ScratchServer.tryOut(archive, environment);
    }
  }

  /**
   * @param proof the result of the test restore; null if it was skipped
   */
  static String told(Path file, Manifest manifest, @Nullable InventoryProof proof) {
    String chain =
        manifest.chainHolds()
            ? "Every hash chain is intact"
            : "THE HISTORY WAS CHANGED before the backup. Run ./failover verify-history"
                + " to find the first broken event";
    return """
    %s contains %,d rows of %,d tables as of %s, including %,d events%s.
    %s. Store this checkpoint elsewhere:
    %s%s
    The backup does not contain the encryption key for stored passwords. Keep secrets.properties, or your own
    FAILOVER_SECRET_KEY, in another place.\
    """
        .formatted(
            file,
            manifest.rows(),
            manifest.tables().size(),
            manifest.takenAt(),
            manifest.events(),
            proof != null
                ? ". It was restored to a scratch database for verification"
                : ". It was NOT verified",
            chain,
            manifest.ends(),
            difference(proof));
  }

  /** Only a warning, because a new term's event is recorded just after the term is stored. */
  private static String difference(@Nullable InventoryProof proof) {
    Difference first = proof == null ? null : proof.first();
    return first == null
        ? ""
        : """

        THE INVENTORY DOES NOT MATCH ITS EVENTS: %s is %s but was recorded as %s. This can happen briefly during a failover. Run ./failover verify-history to check again.\
        """
            .formatted(
                first.path(),
                Objects.requireNonNullElse(first.stored(), "absent"),
                Objects.requireNonNullElse(first.told(), "absent"));
  }
}
