package org.failoverdashboard.bench.campaign;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * What the clients' records prove about the isolation of a primary.
 *
 * @param lostBytes from the fork to the last lost row
 * @param gapMillis from the old primary's last acknowledgment to the new one's first; negative if
 *     they overlap
 * @param resumeMillis from the isolation to the new primary's first acknowledgment
 */
record IsolationVerdict(
    int commits,
    int lostRows,
    long lostBytes,
    double gapMillis,
    double resumeMillis,
    List<String> failures) {

  /** No WAL record of the benchmark is larger: a split of an index page has four page images. */
  static final long MAX_RECORD_BYTES = 40 << 10;

  /**
   * The new primary after the failover.
   *
   * @param position where its history leaves the old primary's timeline
   * @param flushed the end of the WAL that it had received, which may be inside the next record.
   *     The limit counts from there
   */
  record Fork(long position, long flushed, Set<Long> storedIds) {}

  static IsolationVerdict of(
      List<Commit> commits, String oldPrimary, long isolatedNanos, Fork fork, long limitBytes) {
    Comparator<Commit> byTime = Comparator.comparingLong(Commit::acknowledgedNanos);
    Commit lastOld =
        commits.stream().filter(it -> it.node().equals(oldPrimary)).max(byTime).orElse(null);
    Commit firstNew =
        commits.stream().filter(it -> !it.node().equals(oldPrimary)).min(byTime).orElse(null);
    if (lastOld == null || firstNew == null) {
      return inconclusive(
          commits, lastOld == null ? oldPrimary + " acknowledged no commit" : "no failover");
    }
    List<Commit> lost = commits.stream().filter(it -> !fork.storedIds().contains(it.id())).toList();
    List<Commit> lostByOld = lost.stream().filter(it -> it.node().equals(oldPrimary)).toList();
    long lostBytes =
        lostByOld.stream().mapToLong(it -> it.position() - fork.position()).reduce(0, Math::max);
    long allowedBytes =
        limitBytes + Math.clamp(fork.flushed() - fork.position(), 0, MAX_RECORD_BYTES);
    double gapMillis = (firstNew.acknowledgedNanos() - lastOld.acknowledgedNanos()) / 1e6;

    List<String> failures = new ArrayList<>();
    if (lostBytes > allowedBytes) {
      failures.add(
          "%d bytes were lost, but the limit allows %d".formatted(lostBytes, allowedBytes));
    }
    if (lost.size() > lostByOld.size()) {
      failures.add("%d rows of a new primary were lost".formatted(lost.size() - lostByOld.size()));
    }
    if (gapMillis <= 0) {
      failures.add(
          "the primaries overlap: %s acknowledged a commit %.0f ms after the first of %s; it was sent %.0f ms after the isolation"
              .formatted(
                  oldPrimary,
                  -gapMillis,
                  firstNew.node(),
                  (lastOld.sentNanos() - isolatedNanos) / 1e6));
    }
    return new IsolationVerdict(
        commits.size(),
        lost.size(),
        lostBytes,
        gapMillis,
        (firstNew.acknowledgedNanos() - isolatedNanos) / 1e6,
        List.copyOf(failures));
  }

  static IsolationVerdict inconclusive(List<Commit> commits, String reason) {
    return new IsolationVerdict(
        commits.size(),
        0,
        0,
        Double.NaN,
        Double.NaN,
        List.of("the round proves nothing: " + reason));
  }
}
