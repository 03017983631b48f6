package org.failoverdashboard.simulation.postgres;

import java.util.ArrayList;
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

  private final List<WalRecord> rows = new ArrayList<>();
  private int timeline = 1;

  int timeline() {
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

  void append(WalRecord walRecord) {
    rows.add(walRecord);
  }

  boolean containsAt(WalRecord walRecord, int index) {
    return index < rows.size() && rows.get(index) == walRecord;
  }

  /** The server left recovery: whatever follows is on another timeline. */
  void startNewTimeline() {
    timeline++;
  }

  /** As the file of the timeline's history has it: a line for each that was left. */
  String history() {
    StringBuilder historyLines = new StringBuilder();
    int before = 1;
    for (int index = 0; index < rows.size(); index++) {
      int rowTimeline = rows.get(index).timeline();
      if (rowTimeline != before) {
        historyLines.append("%d\t%s\tno recovery target specified\n".formatted(before, lsn(index)));
        before = rowTimeline;
      }
    }
    return historyLines.toString();
  }

  /** Loses its last rows. */
  void truncate(int rowCount) {
    rows.subList(Math.max(0, rows.size() - rowCount), rows.size()).clear();
  }

  /** True when everything here is there as well, so that it may be streamed from there. */
  boolean isPrefixOf(Wal other) {
    return rows.isEmpty()
        || (other.timeline >= timeline && other.containsAt(rows.getLast(), rows.size() - 1));
  }

  List<WalRecord> recordsFrom(int index) {
    return List.copyOf(rows.subList(Math.min(index, rows.size()), rows.size()));
  }

  /** Takes over what follows on what is here already. */
  void receive(int from, List<WalRecord> records) {
    for (int index = rows.size(); index - from < records.size() && index >= from; index++) {
      rows.add(records.get(index - from));
    }
    if (!rows.isEmpty()) {
      timeline = Math.max(timeline, rows.getLast().timeline());
    }
  }

  /** A new base backup. */
  void replaceBy(Wal other) {
    rows.clear();
    rows.addAll(other.rows);
    timeline = other.timeline;
  }
}
