package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Fills the primary's current WAL segment. A standby streams its segment again from the start when
 * it changes its upstream or timeline, which takes seconds on a long link.
 *
 * <p>{@code pg_switch_wal()} would send the rest of the segment at once, and commits would wait
 * behind it. This class sends pieces that grow while they arrive promptly, and gives up on a slow
 * link.
 *
 * @param standbys those that must receive each piece before the next
 */
record SegmentFiller(Node primary, List<Node> standbys, NodeOperations servers, Time time) {
  private static final long FIRST_PIECE_BYTES = 32 << 10;
  private static final long MAX_PIECE_BYTES = 2 << 20;

  /** Streaming this much again takes only a few round trips. */
  private static final long NEGLIGIBLE_BYTES = 64 << 10;

  private static final Duration MAX_DELAY = Duration.ofMillis(300);
  private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final long MAX_TOTAL_BYTES = 64 << 20;

  /**
   * @param reserve the bytes to leave free; 0 starts a new segment
   * @return false if the link is too slow, or the primary cannot write
   */
  boolean fill(NodeOperations.WalStatus wal, long reserve, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    Lsn position = wal.flushed();
    long used = position.bytes() % wal.segmentBytes();
    if (reserve == 0 && used <= NEGLIGIBLE_BYTES) {
      return true;
    }
    long goal = position.bytes() - used + wal.segmentBytes() - reserve;
    if (goal - position.bytes() > MAX_TOTAL_BYTES) {
      return false;
    }
    long piece = FIRST_PIECE_BYTES;
    Duration fastest = PIECE_TIMEOUT;
    WaitTimer timer = new WaitTimer(time);
    while (position.bytes() < goal) {
      if (piece < FIRST_PIECE_BYTES || timer.hasReached(TIMEOUT)) {
        return false;
      }
      check.run();
      try {
        // Clients write too, so the last pieces are smaller.
        position =
            servers.padWal(
                primary,
                Math.min(piece, Math.max(FIRST_PIECE_BYTES, (goal - position.bytes()) * 3 / 4)));
      } catch (NodeOperationException _) {
        return false;
      }
      Duration delay = Duration.ZERO;
      for (Node standby : standbys) {
        WalTransfer.Progress progress =
            new WalTransfer(standby, servers, time)
                .await(position, PIECE_TIMEOUT, PIECE_TIMEOUT, check);
        if (!progress.isComplete()) {
          return false;
        }
        delay = delay.plus(progress.elapsed());
      }
      fastest = delay.compareTo(fastest) < 0 ? delay : fastest;
      piece =
          delay.compareTo(fastest.plus(MAX_DELAY)) > 0
              ? piece / 2
              : Math.min(2 * piece, MAX_PIECE_BYTES);
    }
    return true;
  }
}
