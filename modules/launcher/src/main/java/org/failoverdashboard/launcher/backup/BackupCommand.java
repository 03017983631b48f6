package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.Platform;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.api.playback.InventoryVerification.Difference;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.DataOption;
import org.failoverdashboard.launcher.LauncherCommand;
import org.failoverdashboard.launcher.LauncherException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code ./failover backup}, which writes the control database to a file and verifies it
 * with a test restore.
 */
@Command(name = "backup", description = "Back up the control database.")
public final class BackupCommand implements LauncherCommand {
  @Parameters(paramLabel = "FILE", description = "The backup file.")
  Path backup = Path.of("");

  @Option(
      names = "--verify",
      paramLabel = "on|off",
      description = "Verify it with a test restore. Default: on.")
  OnOff verify = OnOff.ON;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    Path backupFile = backup.toAbsolutePath().normalize();
    Path directory = backupFile.getParent();
    if (Files.isDirectory(backupFile) || directory == null || !Files.isWritable(directory)) {
      throw new LauncherException(
          backupFile + " cannot be written. Specify a file in an existing, writable directory.");
    }
    Path dataDirectory = dataOption.resolve(commandContext);
    CliConsole console = commandContext.console();
    try (ControlDatabaseHandle control = commandContext.openControlDatabase(dataDirectory)) {
      Path unverifiedFile = backupFile.resolveSibling(backupFile.getFileName() + ".untried");
      BackupManifest manifest =
          console.stepWithResult(
              "Writing " + unverifiedFile, () -> write(control, unverifiedFile, commandContext));
      InventoryVerification verification =
          verify == OnOff.ON
              ? console.stepWithResult(
                  "Restoring it to a scratch database",
                  () -> verify(unverifiedFile, commandContext))
              : null;
      renameBackup(unverifiedFile, backupFile);
      console.print(summary(backupFile, manifest, verification));
      if (verification != null) {
        record(control, backupFile, commandContext);
      }
    }
  }

  private static BackupManifest write(
      ControlDatabaseHandle control, Path backupFile, CommandContext commandContext) {
    try {
      return new BackupWriter(control.dataSource()).write(backupFile, commandContext.time().now());
    } catch (SQLException | IOException e) {
      throw new LauncherException("The backup cannot be written: " + e.getMessage(), e);
    }
  }

  /** Lets {@code failover check} verify the schedule. The backup is valid without this event. */
  private static void record(ControlDatabaseHandle control, Path file, CommandContext context) {
    Time time = context.time();
    DomainEvent event =
        new DomainEvent(
            new UuidV7(time, new SecureRandom()).next(),
            EventLog.BACKUP_STREAM,
            "system.backup_verified",
            time.now(),
            Actor.user("./failover backup"),
            null,
            "A backup was written to %s on %s, and verified".formatted(file, Platform.hostName()),
            Map.of("file", file.toString()));
    try {
      new StandaloneHistory(control.dataSource(), "backup", time).append(List.of(event));
    } catch (SQLException e) {
      context
          .console()
          .print(
              "WARNING: The backup is complete, but the history does not list it: "
                  + Sql.errorSummary(e));
    }
  }

  /** Replaces an earlier backup only after the new one is complete. */
  private static void renameBackup(Path unverifiedFile, Path backupFile) {
    try {
      Files.move(
          unverifiedFile,
          backupFile,
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new LauncherException(
          "The backup is in %s and cannot be renamed to %s: %s"
              .formatted(unverifiedFile, backupFile, e.getMessage()),
          e);
    }
  }

  private static InventoryVerification verify(Path backupFile, CommandContext commandContext) {
    try (BackupArchive archive = BackupArchive.open(backupFile)) {
      archive.verify();
      return BackupVerifier.verify(archive, commandContext);
    }
  }

  /**
   * @param verification the result of the test restore; null if it was skipped
   */
  static String summary(
      Path backupFile, BackupManifest manifest, @Nullable InventoryVerification verification) {
    String chainStatus =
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
            backupFile,
            manifest.rowCount(),
            manifest.tables().size(),
            manifest.takenAt(),
            manifest.events(),
            verification != null
                ? ". It was restored to a scratch database for verification"
                : ". It was NOT verified",
            chainStatus,
            manifest.ends(),
            describeDifference(verification));
  }

  /** Only a warning, because a new term's event is recorded just after the term is stored. */
  private static String describeDifference(@Nullable InventoryVerification verification) {
    Difference firstDifference = verification == null ? null : verification.first();
    return firstDifference == null
        ? ""
        : """

        THE INVENTORY DOES NOT MATCH ITS EVENTS: %s is %s but was recorded as %s. This can happen briefly during a failover. Run ./failover verify-history to check again.\
        """
            .formatted(
                firstDifference.path(),
                Objects.requireNonNullElse(firstDifference.stored(), "absent"),
                Objects.requireNonNullElse(firstDifference.replayed(), "absent"));
  }
}
