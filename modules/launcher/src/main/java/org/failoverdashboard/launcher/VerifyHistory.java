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
 * {@code ./failover verify-history}: whether anything of what was recorded was changed, and whether
 * the inventory is what it tells.
 */
final class VerifyHistory {
  private static final int LOOKS = 5;
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  private VerifyHistory() {}

  static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", "ends"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("It is ./failover verify-history [--data DIR] [--ends ENDS].");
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
                "--ends wants what an earlier verify-history printed as its ends: a position, a"
                    + " colon and 64 hexadecimal digits; not "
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
          "%,d events before those were let go by retention, as the stream \"retention\" tells"
              .formatted(now.retired()));
    }
    Broken first = now.first();
    if (first != null) {
      throw new LauncherException(broken(now, first));
    }
    if (known != null) {
      compare(known, walk(control, known.position()));
      console.say("The store ended at position " + known.position() + " as --ends says.");
    }
    if (Flyway.configure().dataSource(control.dataSource()).load().info().pending().length > 0) {
      console.say(
          "The tables are those of an earlier release: once this one was started, regions, clusters"
              + " and nodes are compared with their events as well.");
    } else {
      Difference difference = proof(control, environment).first();
      if (difference != null) {
        throw new LauncherException(different(difference));
      }
      console.say("Regions, clusters and nodes are what their events say.");
    }
    console.say("Every hash chain holds. Its ends, to keep elsewhere:\n" + now.ends());
  }

  private static String different(Difference first) {
    return """
    The inventory is not what its events say: its tables were changed past the program, or by a
    version of it that did not tell everything. The first difference:
      %s
      is %s
      and was told to be %s\
    """
        .formatted(
            first.path(),
            Objects.requireNonNullElse(first.stored(), "not there"),
            Objects.requireNonNullElse(first.told(), "not there"));
  }

  private static String broken(ChainReport report, Broken first) {
    return """
    The history was changed. The first broken event:
      position %d, stream %s, version %d
      %s
    Streams with a broken event: %d of %d. Each is sound before its broken event; nothing after it is proven.\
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
          Every chain holds, and --ends is too old to be compared with: of %,d streams retention has let go of the
          events with which they ended at position %d. Use ends that were printed since.\
          """
              .formatted(then.unknownEnds(), known.position()));
    }
    ChainEnds found = then.ends();
    if (!known.equals(found)) {
      throw new LauncherException(
          """
          The history was changed: every chain holds by itself, but at position %d the store ended otherwise than
          --ends says. Events at the end of a stream are gone, or a whole stream was written anew.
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

  /** What a failover changed is told a moment later, so a difference counts when it lasts. */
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
