package org.failoverdashboard.bench.servers;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.launcher.LauncherException;

/** The server implementation selected by {@code --servers}. */
public enum ServerKind {
  /** Takes next to nothing of this machine, as a server on another one does. */
  STAND_IN,
  REAL;

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static ServerKind of(String text) {
    return Stream.of(values())
        .filter(kind -> kind.word().equals(text))
        .findFirst()
        .orElseThrow(
            () -> new LauncherException("--servers is stand-in or real, not " + text + "."));
  }

  /**
   * How many of them change by turns, one a second. A node that changes is told by about five
   * changes: of its cluster, as an event, as what this observer sees, and of the incident; so
   * twenty nodes a second come to a hundred.
   */
  public int count() {
    return switch (this) {
      case STAND_IN -> 50;
      case REAL -> 10;
    };
  }

  /** Those of groups of these sizes, in nodes; none runs yet. */
  public NodeServers servers(List<Integer> groupSizes, Path directory, Time time) {
    return switch (this) {
      case STAND_IN -> new FakePostgresServers(groupSizes, time);
      case REAL -> new RealServers(groupSizes, directory, time);
    };
  }
}
