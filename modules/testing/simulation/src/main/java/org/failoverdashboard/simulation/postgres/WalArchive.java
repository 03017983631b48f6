package org.failoverdashboard.simulation.postgres;

import java.util.HashMap;
import java.util.Map;

/** The completed segments and history files that the servers of one cluster have archived. */
public final class WalArchive {
  private record Segment(int timeline, int startRow) {}

  /** Each copy includes the earlier WAL, to check that a segment continues a standby's WAL. */
  private final Map<Segment, Wal> segments = new HashMap<>();

  private Timeline newestTimeline = Timeline.FIRST;

  Timeline newestTimeline() {
    return newestTimeline;
  }

  void addHistory(Timeline timeline) {
    newestTimeline = newestTimeline.newest(timeline);
  }

  void addLastSegment(Wal wal) {
    Wal copy = new Wal();
    copy.replaceBy(wal);
    segments.putIfAbsent(new Segment(wal.timeline().id(), Wal.segmentStart(wal.size() - 1)), copy);
  }

  /**
   * Restores the segment in which the WAL ends, and returns whether that added rows. If the target
   * timeline has no file for it yet, recovery takes an ancestor's, and reads it past the fork
   * (xlogrecovery.c, {@code XLogFileReadAnyTLI}).
   */
  boolean restoreNextSegment(Wal wal, Timeline target) {
    int start = Wal.segmentStart(wal.size());
    for (Timeline timeline = target.at(start + Wal.SEGMENT_ROWS - 1);
        timeline != null && timeline.id() >= wal.fileTimeline();
        timeline = timeline.parent()) {
      Wal archived = segments.get(new Segment(timeline.id(), start));
      if (archived != null) {
        boolean valid = wal.isPrefixOf(archived);
        if (valid) {
          wal.replaceBy(archived);
        }
        return valid;
      }
    }
    return false;
  }
}
