package org.failoverdashboard.simulation.postgres;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;

/**
 * A server's write-ahead log: rows, all on disk, and the timeline it is on.
 *
 * <p>Invariant: a row is only ever followed by rows, so that a log holding a row of another holds
 * all that the other holds before it.
 */
final class Wal {
  private static final long START_LSN = 0x3000000;
  private static final long ROW_BYTES = 0x80;

  /** A segment has 1 MB, so only a switch completes one within a run. */
  static final int SEGMENT_ROWS = 8192;

  private final List<WalRecord> rows = new ArrayList<>();
  private Timeline timeline = Timeline.FIRST;

  /** The timeline of the segment file that was last streamed into. */
  private int streamedTimeline;

  /** The row at which that file ends. */
  private int streamedRows;

  Timeline timeline() {
    return timeline;
  }

  int size() {
    return rows.size();
  }

  Lsn endLsn() {
    return lsn(rows.size());
  }

  static Lsn lsn(int size) {
    return new Lsn(START_LSN + size * ROW_BYTES);
  }

  /** Returns the number of whole rows before the position. */
  static int rows(Lsn position) {
    return (int) ((position.bytes() - START_LSN) / ROW_BYTES);
  }

  void append(WalRecord walRecord) {
    rows.add(walRecord);
  }

  boolean containsAt(WalRecord walRecord, int index) {
    return index < rows.size() && rows.get(index) == walRecord;
  }

  /** The server left recovery: whatever follows is on another timeline. */
  void startNewTimeline(int id) {
    timeline = new Timeline(id, timeline, rows.size());
    streamedTimeline = 0;
  }

  Timeline timelineBefore(int row) {
    return timeline.at(row - 1);
  }

  static int segmentStart(int row) {
    return row - row % SEGMENT_ROWS;
  }

  /** A switch record occupies the rest of its segment. */
  void appendSwitch(WalRecord switchRecord) {
    rows.addAll(Collections.nCopies(SEGMENT_ROWS - rows.size() % SEGMENT_ROWS, switchRecord));
  }

  /** Returns the row that follows so many records, or the end of the WAL. */
  int skipRecords(int from, int count) {
    int row = from;
    for (int i = 0; i < count && row < rows.size(); i++) {
      row = containsAt(rows.get(row), row + 1) ? segmentStart(row) + SEGMENT_ROWS : row + 1;
    }
    return Math.min(row, rows.size());
  }

  int fileTimeline() {
    return Math.max(timeline.id(), streamedTimeline);
  }

  void markStreamed(int timelineId, int endRow) {
    if (timelineId >= streamedTimeline) {
      streamedRows = timelineId == streamedTimeline ? Math.max(streamedRows, endRow) : endRow;
      streamedTimeline = timelineId;
    }
  }

  /** Recovery prefers the file of a newer timeline, even if the older one has more rows. */
  boolean hasHiddenRows() {
    return streamedTimeline > timeline.id() && streamedRows < rows.size();
  }

  void discardHiddenRows() {
    if (hasHiddenRows()) {
      rows.subList(streamedRows, rows.size()).clear();
      timeline = timelineBefore(rows.size());
    }
  }

  /** Loses its last rows. */
  void truncate(int rowCount) {
    rows.subList(Math.max(0, rows.size() - rowCount), rows.size()).clear();
    timeline = timelineBefore(rows.size());
    streamedTimeline = 0;
  }

  /** True when everything here is there as well, so that it may be streamed from there. */
  boolean isPrefixOf(Wal other) {
    return rows.isEmpty() || other.containsAt(rows.getLast(), rows.size() - 1);
  }

  List<WalRecord> records(int from, int to) {
    return List.copyOf(rows.subList(from, to));
  }

  /** Takes over what follows on what is here already. */
  void receive(int from, List<WalRecord> records) {
    for (int index = rows.size(); index - from < records.size() && index >= from; index++) {
      rows.add(records.get(index - from));
    }
    if (!rows.isEmpty()) {
      timeline = rows.getLast().timeline();
    }
  }

  /** A new base backup. */
  void replaceBy(Wal other) {
    rows.clear();
    rows.addAll(other.rows);
    timeline = other.timeline;
    streamedTimeline = 0;
  }
}
