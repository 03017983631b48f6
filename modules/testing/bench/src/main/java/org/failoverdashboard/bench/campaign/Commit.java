package org.failoverdashboard.bench.campaign;

/**
 * A client's record of an acknowledged commit. The times are monotonic.
 *
 * @param position the WAL insert position after its row, so at most that of its commit record
 */
record Commit(long id, String node, long sentNanos, long acknowledgedNanos, long position) {
  long latencyNanos() {
    return acknowledgedNanos - sentNanos;
  }
}
