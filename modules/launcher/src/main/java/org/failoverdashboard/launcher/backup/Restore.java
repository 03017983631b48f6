package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.embedded.NewControlServer;
import org.failoverdashboard.embedded.ProgramSettings;
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Console;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.Start;
import org.failoverdashboard.launcher.StateDirectory;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.UuidV7;
import org.flywaydb.core.Flyway;

/** Implements {@code ./failover restore}, which restores a backup and pauses every cluster. */
public final class Restore {
  private Restore() {}

  public static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data"));
    if (parsed.words().size() != 1) {
      throw new LauncherException("Usage: ./failover restore FILE [--data DIR]");
    }
    Path file = Path.of(parsed.words().getFirst()).toAbsolutePath().normalize();
    Path data = Start.dataDirectory(parsed, environment);
    Console console = environment.console();
    try (Archive archive = Archive.open(file)) {
      console.step("Verifying " + file, archive::verify);
      StateDirectory.take(data, "Failover Dashboard");
      ProgramSettings settings = Start.settings(data, environment);
      try (NewControlServer control = NewControlServer.open(settings, environment.time())) {
        console.step("Restoring", () -> restore(archive, control, environment));
      }
      console.say(told(archive.manifest()));
    }
  }

  private static void restore(Archive archive, NewControlServer control, Environment environment) {
    try {
      Ids ids = new UuidV7(environment.time(), new SecureRandom());
      RestorePause pause = new RestorePause(archive.manifest(), ids, environment.time());
      new Loader(archive, control.dataSource()).load(pause);
      // New events need the current schema.
      Flyway.configure().dataSource(control.dataSource()).load().migrate();
      pause.tell(control.dataSource());
      control.grantDailyWork();
      control.keep();
    } catch (SQLException | IOException e) {
      throw new LauncherException("The backup cannot be restored: " + e.getMessage(), e);
    }
  }

  private static String told(Manifest manifest) {
    return """
    Restored as of %s: %,d rows, including %,d events. The history matches the backup.
    Every cluster is paused because its primary and term may be out of date. Check each
    cluster, then resume it. Do not run the original installation at the same time.\
    """
        .formatted(manifest.takenAt(), manifest.rows(), manifest.events());
  }
}
