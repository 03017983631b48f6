package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.events.ChainEnds;
import org.failoverdashboard.history.api.events.ChainReport;
import org.failoverdashboard.history.api.events.ChainReport.Broken;
import org.failoverdashboard.history.api.past.InventoryProof;
import org.failoverdashboard.history.api.past.InventoryProof.Difference;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code ./failover verify-history}, which verifies the event hash chains and compares
 * the inventory with its events.
 */
final class VerifyHistory {
  private static final int LOOKS = 5;
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  private VerifyHistory() {}

  static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", "ends"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("Usage: ./failover verify-history [--data DIR] [--ends ENDS]");
    }
    ChainEnds known = parsed.options().containsKey("ends") ? ends(parsed.option("ends", "")) : null;
    Path data = Start.dataDirectory(parsed, environment);
    try (ControlServer control =
        ControlServer.open(Start.settings(data, environment), environment.time())) {
      verify(control, known, environment);
    }
  }

  private static ChainEnds ends(String text) {
    return ChainEnds.parse(text)
        .orElseThrow(() ->
            new LauncherException(
                "--ends must be a checkpoint printed by verify-history (a position, a"
                    + " colon and 64 hexadecimal digits), not "
                    + text));
  }

  private static void verify(
      ControlServer control, @Nullable ChainEnds known, Environment environment) {
    Console console = environment.console();
    ChainReport now = walk(control, null);
    console.say(
        "%,d events in %,d streams, up to position %d"
            .formatted(now.events(), now.streams(), now.ends().position()));
    if (now.retired() > 0) {
      console.say(
          "%,d earlier events were deleted by retention, as recorded in the stream \"retention\""
              .formatted(now.retired()));
    }
    Broken first = now.first();
    if (first != null) {
      throw new LauncherException(broken(now, first));
    }
    if (known != null) {
      compare(known, walk(control, known.position()));
      console.say("The history up to position " + known.position() + " matches --ends.");
    }
    if (Flyway.configure().dataSource(control.dataSource()).load().info().pending().length > 0) {
      console.say(
          "The inventory was not compared with its events because the schema is from an"
              + " earlier release. Start this release, then run the command again.");
    } else {
      Difference difference = proof(control, environment).first();
      if (difference != null) {
        throw new LauncherException(different(difference));
      }
      console.say("Regions, clusters and nodes match their events.");
    }
    console.say(
        "Every hash chain is intact. Store this checkpoint elsewhere for use with --ends:\n"
            + now.ends());
  }

  private static String different(Difference first) {
    return """
    The inventory does not match its events. Its tables were changed directly, or by
    a version that did not record every change. The first difference:
      %s is %s but was recorded as %s\
    """
        .formatted(
            first.path(),
            Objects.requireNonNullElse(first.stored(), "absent"),
            Objects.requireNonNullElse(first.told(), "absent"));
  }

  private static String broken(ChainReport report, Broken first) {
    return """
    The history was changed. The first broken event:
      position %d, stream %s, version %d
      %s
    Streams with a broken event: %d of %d. Each is intact before its broken event; nothing after it is verified.\
    """
        .formatted(
            first.position(),
            first.stream(),
            first.version(),
            first.reason(),
            report.brokenStreams(),
            report.streams());
  }

  private static void compare(ChainEnds known, ChainReport then) {
    if (then.unknownEnds() > 0) {
      throw new LauncherException(
          """
          Every chain is intact, but --ends is too old to compare. For %,d streams, retention
          has deleted the last event up to position %d. Use a newer checkpoint.\
          """
              .formatted(then.unknownEnds(), known.position()));
    }
    ChainEnds found = then.ends();
    if (!known.equals(found)) {
      throw new LauncherException(
          """
          The history was changed: every chain is intact, but the checkpoint at position %d
          does not match --ends. Events were removed from the end of a stream, or a whole
          stream was rewritten.
            known %s
            found %s\
          """
              .formatted(known.position(), known, found));
    }
  }

  private static ChainReport walk(ControlServer control, @Nullable Long until) {
    try {
      return StandaloneHistory.verify(control.dataSource(), until);
    } catch (SQLException e) {
      throw unreadable(e);
    }
  }

  /** Retries on a difference, because a failover records its event just after its change. */
  private static InventoryProof proof(ControlServer control, Environment environment) {
    try {
      InventoryProof proof = StandaloneHistory.proveInventory(control.dataSource());
      for (int again = 0; again < LOOKS && !proof.holds(); again++) {
        environment.pause(BETWEEN_LOOKS);
        proof = StandaloneHistory.proveInventory(control.dataSource());
      }
      return proof;
    } catch (SQLException e) {
      throw unreadable(e);
    }
  }

  private static LauncherException unreadable(SQLException e) {
    return new LauncherException(
        "The history cannot be read from the control database: " + e.getMessage(), e);
  }
}
