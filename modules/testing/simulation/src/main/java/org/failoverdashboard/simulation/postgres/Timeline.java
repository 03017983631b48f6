package org.failoverdashboard.simulation.postgres;

import org.jspecify.annotations.Nullable;

/**
 * A timeline with its history.
 *
 * @param forkRow the number of rows that it shares with its parent
 */
record Timeline(int id, @Nullable Timeline parent, int forkRow) {
  static final Timeline FIRST = new Timeline(1, null, 0);

  /** Returns the timeline of this history on which the row is written. */
  Timeline at(int row) {
    return parent == null || row >= forkRow ? this : parent.at(row);
  }

  /** Returns the row at which this history leaves a timeline; -1 if it was never on it. */
  int endOf(int timelineId) {
    if (timelineId == id) {
      return Integer.MAX_VALUE;
    }
    return parent == null ? -1 : Math.min(forkRow, parent.endOf(timelineId));
  }

  Timeline newest(Timeline other) {
    return other.id > id ? other : this;
  }

  String historyFile() {
    return parent == null
        ? ""
        : parent.historyFile()
            + "%d\t%s\tno recovery target specified\n".formatted(parent.id, Wal.lsn(forkRow));
  }
}
