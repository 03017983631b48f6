package org.failoverdashboard.simulation.postgres;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;

/**
 * Models {@code synchronous_standby_names} (PostgreSQL manual, 19.6.2) independently of the
 * production parser.
 *
 * @param count the number of standbys that a commit waits for
 * @param any true for ANY, false for FIRST
 * @param names in priority order
 */
public record SynchronousNames(int count, boolean any, List<String> names) {
  public static final SynchronousNames NONE = new SynchronousNames(0, false, List.of());

  /** No standby is ever named so: no commit is acknowledged. */
  static SynchronousNames blockingAllCommits(String owner) {
    return any(1, List.of("\"failover-dashboard: nobody, " + owner + "\""));
  }

  public SynchronousNames {
    names = List.copyOf(names);
  }

  public static SynchronousNames any(int count, List<String> names) {
    return new SynchronousNames(count, true, names);
  }

  public static SynchronousNames first(int count, List<String> names) {
    return new SynchronousNames(count, false, names);
  }

  /** As in {@code postgresql.conf}. */
  public String setting() {
    if (names.contains(ManagedStandbyNames.MARKER)) {
      return "ANY " + count + " (\"" + String.join("\", \"", names) + "\")";
    }
    if (!names.isEmpty() && names.getFirst().startsWith("\"")) {
      return names.getFirst();
    }
    return count == 0
        ? ""
        : (any ? "ANY " : "FIRST ") + count + " (" + String.join(", ", names) + ")";
  }

  /**
   * How many rows are held by as many standbys as a commit waits for.
   *
   * @param flushedByStandby of each standby that streams now: how many rows it holds
   * @param gateRows the rows that each counting lease gate has confirmed
   */
  int replicatedRows(Map<String, Integer> flushedByStandby, List<Integer> gateRows) {
    List<Integer> listedPositions =
        Stream.concat(
                names.stream().map(flushedByStandby::get).filter(Objects::nonNull),
                gateRows.stream())
            .toList();
    if (listedPositions.size() < count) {
      return 0;
    }
    Stream<Integer> quorumPositions =
        any
            ? listedPositions.stream().sorted(Comparator.reverseOrder()).limit(count)
            : listedPositions.stream().limit(count);
    return quorumPositions.min(Comparator.naturalOrder()).orElse(0);
  }

  /** Parses an empty or managed setting. */
  public static SynchronousNames managed(String setting) {
    return setting.isEmpty()
        ? NONE
        : any(
            setting.startsWith("ANY 2") ? 2 : 1,
            Pattern.compile("\"([^\"]+)\"")
                .matcher(setting)
                .results()
                .map(it -> it.group(1))
                .toList());
  }
}
