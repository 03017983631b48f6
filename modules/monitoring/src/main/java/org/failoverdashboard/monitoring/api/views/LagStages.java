package org.failoverdashboard.monitoring.api.views;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * A standby's lag, divided by the stage at which the WAL is waiting.
 *
 * @param sendBytes not yet sent; without a WAL sender on the primary, all WAL not yet received
 * @param writeBytes sent, but not yet written by the standby
 * @param flushBytes written, but not yet flushed
 * @param replayBytes flushed, but not yet replayed
 */
public record LagStages(long sendBytes, long writeBytes, long flushBytes, long replayBytes) {

  /**
   * The two servers are probed at different times, so each stage uses the later of their reports.
   *
   * @param end the primary's position
   * @param received the standby's own flush position
   */
  public static LagStages of(
      Lsn end, ServerState.@Nullable Sender sender, Lsn received, Lsn replayed) {
    long unreplayed = end.bytesAheadOf(replayed);
    long unflushed = Math.min(unreplayed, end.bytesAheadOf(received));
    if (sender == null) {
      return new LagStages(unflushed, 0, 0, unreplayed - unflushed);
    }
    unreplayed = Math.min(unreplayed, end.bytesAheadOf(sender.replayed()));
    unflushed = Math.min(Math.min(unreplayed, unflushed), end.bytesAheadOf(sender.flushed()));
    long unwritten = Math.min(unflushed, end.bytesAheadOf(sender.written()));
    long unsent = Math.min(unwritten, end.bytesAheadOf(sender.sent()));
    return new LagStages(unsent, unwritten - unsent, unflushed - unwritten, unreplayed - unflushed);
  }

  public long total() {
    return sendBytes + writeBytes + flushBytes + replayBytes;
  }
}
