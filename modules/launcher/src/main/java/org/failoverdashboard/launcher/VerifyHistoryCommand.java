package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.history.api.events.HashChainCheckpoint;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.api.playback.InventoryVerification.Difference;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover verify-history}, which verifies the event hash chains and compares
 * the inventory with its events.
 */
@Command(name = "verify-history", description = "Check the event history for tampering.")
final class VerifyHistoryCommand implements LauncherCommand {
  private static final int MAX_RETRIES = 5;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  @Option(
      names = "--ends",
      paramLabel = "ENDS",
      description = "The checkpoint that an earlier run printed.")
  @Nullable String checkpoint;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    HashChainCheckpoint expected = checkpoint == null ? null : parseCheckpoint(checkpoint);
    Path dataDirectory = dataOption.resolve(commandContext);
    try (ControlDatabaseHandle control = commandContext.openControlDatabase(dataDirectory)) {
      verifyHistory(control.dataSource(), expected, commandContext);
    } catch (SQLException e) {
      throw new LauncherException(
          "The history cannot be read from the control database: " + e.getMessage(), e);
    }
  }

  private static HashChainCheckpoint parseCheckpoint(String text) {
    return HashChainCheckpoint.parse(text)
        .orElseThrow(() ->
            new LauncherException(
                "--ends must be a checkpoint printed by verify-history (a position, a"
                    + " colon and 64 hexadecimal digits), not "
                    + text));
  }

  private static void verifyHistory(
      DataSource database, @Nullable HashChainCheckpoint expected, CommandContext commandContext)
      throws SQLException {
    CliConsole console = commandContext.console();
    HashChainReport now = StandaloneHistory.verify(database, null);
    console.print(
        "%,d events in %,d streams, up to position %d"
            .formatted(now.events(), now.streams(), now.ends().position()));
    if (now.retired() > 0) {
      console.print(
          "%,d earlier events were deleted by retention, as recorded in the stream \"retention\""
              .formatted(now.retired()));
    }
    InvalidEvent firstInvalid = now.first();
    if (firstInvalid != null) {
      throw new LauncherException(describeBrokenChain(now, firstInvalid));
    }
    if (expected != null) {
      compareCheckpoint(expected, StandaloneHistory.verify(database, expected.position()));
      console.print("The history up to position " + expected.position() + " matches --ends.");
    }
    if (Flyway.configure().dataSource(database).load().info().pending().length > 0) {
      console.print(
          "The inventory was not compared with its events because the schema is from an"
              + " earlier release. Start this release, then run the command again.");
    } else {
      Difference difference = verifyInventory(database, commandContext).first();
      if (difference != null) {
        throw new LauncherException(describeDifference(difference));
      }
      console.print("Regions, clusters and nodes match their events.");
    }
    console.print(
        "Every hash chain is intact. Store this checkpoint elsewhere for use with --ends:\n"
            + now.ends());
  }

  private static String describeDifference(Difference first) {
    return """
    The inventory does not match its events. Its tables were changed directly, or by
    a version that did not record every change. The first difference:
      %s is %s but was recorded as %s\
    """
        .formatted(
            first.path(),
            Objects.requireNonNullElse(first.stored(), "absent"),
            Objects.requireNonNullElse(first.replayed(), "absent"));
  }

  private static String describeBrokenChain(HashChainReport report, InvalidEvent firstInvalid) {
    return """
    The history was changed. The first broken event:
      position %d, stream %s, version %d
      %s
    Streams with a broken event: %d of %d. Each is intact before its broken event; nothing after it is verified.\
    """
        .formatted(
            firstInvalid.position(),
            firstInvalid.stream(),
            firstInvalid.version(),
            firstInvalid.reason(),
            report.brokenStreams(),
            report.streams());
  }

  private static void compareCheckpoint(HashChainCheckpoint expected, HashChainReport report) {
    if (report.unknownEnds() > 0) {
      throw new LauncherException(
          """
          Every chain is intact, but --ends is too old to compare. For %,d streams, retention
          has deleted the last event up to position %d. Use a newer checkpoint.\
          """
              .formatted(report.unknownEnds(), expected.position()));
    }
    HashChainCheckpoint actualCheckpoint = report.ends();
    if (!expected.equals(actualCheckpoint)) {
      throw new LauncherException(
          """
          The history was changed: every chain is intact, but the checkpoint at position %d
          does not match --ends. Events were removed from the end of a stream, or a whole
          stream was rewritten.
            known %s
            found %s\
          """
              .formatted(expected.position(), expected, actualCheckpoint));
    }
  }

  /** Retries on a difference, because a failover records its event just after its change. */
  private static InventoryVerification verifyInventory(
      DataSource database, CommandContext commandContext) throws SQLException {
    InventoryVerification verification = StandaloneHistory.verifyInventory(database);
    for (int retry = 0; retry < MAX_RETRIES && !verification.consistent(); retry++) {
      commandContext.pause(RETRY_DELAY);
      verification = StandaloneHistory.verifyInventory(database);
    }
    return verification;
  }
}
