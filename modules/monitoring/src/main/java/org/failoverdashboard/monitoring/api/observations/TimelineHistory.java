package org.failoverdashboard.monitoring.api.observations;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A parsed timeline history file (PostgreSQL manual, 25.3.6).
 *
 * @param timeline the timeline that the file describes
 * @param ended its ancestors with their switch points, oldest first
 * @param since when the file was written, on the server's clock, which on a primary is its
 *     promotion; null for the first timeline or if unknown
 */
public record TimelineHistory(int timeline, List<Ended> ended, @Nullable Instant since) {

  /** An ancestor timeline and its switch point. */
  public record Ended(int timeline, Lsn at) {}

  public TimelineHistory {
    ended = List.copyOf(ended);
  }

  public TimelineHistory(int timeline, List<Ended> ended) {
    this(timeline, ended, null);
  }

  /** Returns a copy with the time at which the file was written. */
  public TimelineHistory since(@Nullable Instant startedAt) {
    return new TimelineHistory(timeline, ended, startedAt);
  }

  /** Returns the history of an earlier timeline, assuming that it is an ancestor. */
  TimelineHistory ancestorHistory(int earlierTimeline) {
    return new TimelineHistory(
        earlierTimeline,
        ended.stream().filter(before -> before.timeline() < earlierTimeline).toList());
  }

  /**
   * Parses a history file. Each line has a timeline, its switch point and a reason, separated by
   * tabs.
   *
   * @param text empty for the first timeline, which has no file
   */
  public static TimelineHistory parse(int timeline, String text) {
    List<Ended> ended = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] fields = line.strip().split("\\s+", 3);
      if (fields.length >= 2 && fields[0].matches("\\d+")) {
        ended.add(new Ended(Integer.parseInt(fields[0]), Lsn.parse(fields[1])));
      }
    }
    return new TimelineHistory(timeline, ended);
  }
}
