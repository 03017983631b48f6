package org.failoverdashboard.monitoring.api.observations;

import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that a standby replays the timeline that it reports. Its WAL position counts only
 * with that evidence.
 *
 * <p>SQL shows the timeline that a standby has requested. The control file shows the one that it
 * replays, but up to a restartpoint late. While they differ, the standby may be in two harmful
 * states (PostgreSQL's xlogrecovery.c, {@code XLogFileReadAnyTLI}):
 *
 * <ul>
 *   <li>It has replayed the old timeline past the fork, for example from an archive.
 *   <li>It has only the beginning of the new timeline's first segment. That file hides the complete
 *       one of the old timeline, so a promotion fails with a PANIC, and a restart finds less WAL.
 * </ul>
 *
 * @param recordedTimeline the timeline in its control file, or a later one that was proved earlier
 * @param replayed its replay position when the status was determined
 */
public record TimelineProof(Status status, int recordedTimeline, Lsn replayed) {
  /** Every WAL segment size is a multiple of this. */
  private static final long MIN_SEGMENT_BYTES = 1 << 20;

  /** What is known of the reported timeline. */
  public enum Status {
    /** Its stream has not reached the replay position. */
    REQUESTED,
    /** Its stream has reached the replay position, and nothing contradicts it. */
    STREAMED,
    /** Replay has advanced on its streamed WAL. */
    REPLAYED,
    /** Replay has stopped before the end of its streamed WAL. */
    UNREPLAYED,
    /** The standby is beyond its primary, or cannot replay the primary's WAL. */
    DIVERGED;

    /** Whether the standby's position counts as one on the reported timeline. */
    public boolean counts() {
      return this == STREAMED || this == REPLAYED;
    }
  }

  /**
   * Evaluates a single reading.
   *
   * @param streamStart {@code receive_start_lsn}; null without a WAL receiver
   * @return null if the control file proves the timeline
   */
  public static @Nullable TimelineProof of(
      int timeline,
      int recordedTimeline,
      @Nullable Lsn received,
      @Nullable Lsn streamStart,
      Lsn replayed,
      @Nullable String startupWait) {
    if (timeline <= Math.max(1, recordedTimeline)) {
      return null;
    }
    Status status = Status.REQUESTED;
    if (received != null
        && received.compareTo(replayed) >= 0
        && hasStreamed(received, streamStart)) {
      boolean stopped = !received.equals(replayed) && ReplayProgress.isRetryWait(startupWait);
      status = stopped ? Status.UNREPLAYED : Status.STREAMED;
    }
    return new TimelineProof(status, recordedTimeline, replayed);
  }

  /** A request alone sets the receive position to the start of a segment. */
  private static boolean hasStreamed(Lsn received, @Nullable Lsn streamStart) {
    return received.bytes() % MIN_SEGMENT_BYTES != 0
        || (streamStart != null && received.compareTo(streamStart) > 0);
  }

  /**
   * Combines a reading with the previous state of the same server.
   *
   * @param timeline the timeline that the reading reports
   * @param sameRun whether the server has kept running in between
   */
  public static @Nullable TimelineProof merge(
      ServerState before, boolean sameRun, int timeline, ReplayProgress reading) {
    TimelineProof current = reading.timelineProof();
    ReplayProgress earlierProgress = before.recovery();
    TimelineProof earlier = before.timelineProof();
    if (sameRun && current != null && before.provenTimeline() > current.recordedTimeline) {
      // The control file can be several timelines behind. An earlier proof covers those in between.
      if (timeline > before.provenTimeline()) {
        current = new TimelineProof(current.status, before.provenTimeline(), current.replayed);
      } else if (timeline < before.timeline()) {
        return current.with(Status.REPLAYED);
      }
    }
    if (earlierProgress == null || earlier == null || timeline != before.timeline()) {
      return current;
    }
    if (sameRun && earlier.status == Status.DIVERGED) {
      // When its stream breaks, a standby can sleep for wal_retrieve_retry_interval before it
      // replays valid WAL.
      return current != null
              && earlier.recordedTimeline < timeline
              && current.status == Status.STREAMED
              && current.replayed.compareTo(earlier.replayed) > 0
              && current.replayed.equals(reading.held())
          ? current.with(Status.REPLAYED)
          : earlier;
    }
    if (current == null) {
      return null;
    }
    if (sameRun) {
      boolean advanced =
          earlierProgress.complete()
              && current.status != Status.REQUESTED
              && current.replayed.compareTo(earlier.replayed) > 0;
      if (advanced || earlier.status == Status.REPLAYED) {
        return current.with(Status.REPLAYED);
      }
      if (earlier.status == Status.UNREPLAYED) {
        return current.with(reading.invalidWal() ? Status.DIVERGED : Status.UNREPLAYED);
      }
    }
    // A restart may bring other data, so later readings can still refute what it carries over.
    return current.status == Status.REQUESTED && earlier.status.counts()
        ? current.with(Status.STREAMED)
        : current;
  }

  public static Status statusOf(@Nullable TimelineProof proof) {
    return proof == null ? Status.REPLAYED : proof.status;
  }

  public TimelineProof with(Status newStatus) {
    return new TimelineProof(newStatus, recordedTimeline, replayed);
  }
}
