package org.failoverdashboard.history.api.events;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying the hash chains of the event store.
 *
 * @param ends a checkpoint to store externally, with which a later check can detect a truncated or
 *     completely rewritten stream
 * @param retired the number of events deleted by retention
 * @param unknownEnds the number of streams whose end at the checkpoint was deleted by retention;
 *     checkpoints are comparable only if this is 0
 * @param first the earliest invalid event; null if all chains are intact
 */
public record HashChainReport(
    long events,
    int streams,
    long retired,
    int unknownEnds,
    HashChainCheckpoint ends,
    int brokenStreams,
    @Nullable InvalidEvent first) {

  /**
   * An event that was modified or that follows a gap.
   *
   * @param event null if a retention anchor is invalid
   * @param reason describes the mismatch
   */
  public record InvalidEvent(
      long position, String stream, long version, @Nullable UUID event, String reason) {}

  public boolean intact() {
    return brokenStreams == 0;
  }
}
