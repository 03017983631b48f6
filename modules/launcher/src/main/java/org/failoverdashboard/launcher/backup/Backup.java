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
 * {@code ./failover backup FILE}: the control database as one file, tried out before it is said.
 */
public final class Backup {
  private Backup() {}

  public static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", "verify"));
    if (parsed.words().size() != 1) {
      throw new LauncherException("It is ./failover backup FILE [--data DIR] [--verify on|off].");
    }
    Path file = Path.of(parsed.words().getFirst()).toAbsolutePath().normalize();
    Path directory = file.getParent();
    if (Files.isDirectory(file) || directory == null || !Files.isWritable(directory)) {
      throw new LauncherException(
          file + " cannot be written: name a file in a directory that exists.");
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

  /** An earlier backup of that name is good until this one is known to be. */
  private static void name(Path untried, Path file) {
    try {
      Files.move(
          untried, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new LauncherException(
          "The backup is in " + untried + " and cannot be called " + file + ": " + e.getMessage(),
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
   * @param proof of what was restored; null when it was not tried out
   */
  static String told(Path file, Manifest manifest, @Nullable InventoryProof proof) {
    String chain =
        manifest.chainHolds()
            ? "Every hash chain holds"
            : "ITS HISTORY WAS CHANGED before the backup; ./failover verify-history names the first"
                + " broken event";
    return """
    %s holds %,d rows of %,d tables as of %s, among them %,d events%s.
    %s. Its ends, to keep elsewhere:
    %s%s
    It does not hold the key that stored passwords are encrypted with: keep secrets.properties, or your own
    FAILOVER_SECRET_KEY, in another place.\
    """
        .formatted(
            file,
            manifest.rows(),
            manifest.tables().size(),
            manifest.takenAt(),
            manifest.events(),
            proof != null
                ? ", and was restored to a scratch database to prove it"
                : "; it was NOT tried out",
            chain,
            manifest.ends(),
            difference(proof));
  }

  /** No reason to refuse it: a term is told some milliseconds after it is stored. */
  private static String difference(@Nullable InventoryProof proof) {
    Difference first = proof == null ? null : proof.first();
    return first == null
        ? ""
        : """

        ITS INVENTORY IS NOT WHAT ITS EVENTS SAY: %s is %s and was told to be %s. While a cluster fails over that is
        so for a moment; ./failover verify-history tells whether it lasts.\
        """
            .formatted(
                first.path(),
                Objects.requireNonNullElse(first.stored(), "not there"),
                Objects.requireNonNullElse(first.told(), "not there"));
  }
}
