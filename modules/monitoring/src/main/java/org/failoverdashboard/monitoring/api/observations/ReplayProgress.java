package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * The progress of WAL replay on a standby, and what is delaying it.
 *
 * <p>After a start, {@code pg_last_wal_receive_lsn()} is null until the standby has replayed all
 * local WAL and begun to stream (PostgreSQL's xlogrecovery.c, {@code WaitForWALToBecomeAvailable};
 * manual, 26.2.2). Until then it reports less WAL than it has flushed and confirmed.
 *
 * @param complete whether it has reached the end of its local WAL since it started
 * @param held the end of the last record that it has ever reported on its timeline
 * @param heldUpBy a clause that says what would delay its promotion; null if nothing is known
 * @param invalidWal whether it waits to fetch WAL again that it has received but could not replay
 * @param lastCommitAt {@code pg_last_xact_replay_timestamp()}, on the primary's clock; null if
 *     unknown
 * @param timelineProof null if the control file proves the standby's timeline
 */
public record ReplayProgress(
    boolean complete,
    Lsn held,
    @Nullable String heldUpBy,
    boolean invalidWal,
    @Nullable Instant lastCommitAt,
    @Nullable TimelineProof timelineProof) {
  /** SQL for a process's wait event in {@code pg_stat_get_activity}. */
  public static final String WAIT_EVENT_SQL = "coalesce(wait_event_type || '/' || wait_event, '')";

  /**
   * SQL for the startup process's wait event, as {@code type/event}. The value is empty if it is
   * not waiting, or waits for a command before version 15, and null without {@code pg_monitor}.
   */
  public static final String STARTUP_WAIT_SQL =
      "(select %s from pg_stat_get_activity(null) where backend_type = 'startup')"
          .formatted(WAIT_EVENT_SQL);

  /** The wait event of {@code restore_command}, since PostgreSQL 15. */
  public static final String RESTORE_COMMAND_WAIT = "IPC/RestoreCommand";

  /** The wait event of {@code recovery_end_command}, since PostgreSQL 15. */
  private static final String RECOVERY_END_WAIT = "IPC/RecoveryEndCommand";

  /**
   * Matches the wait events of recovery conflicts (PostgreSQL's standby.c), in Java and in SQL.
   * Version 19 renames the pin wait to {@code BufferCleanup}; its other buffer waits are brief
   * locks.
   */
  public static final String CONFLICT_REGEX =
      "^(IPC/RecoveryConflict|Lock/|BufferPin/|Buffer/BufferCleanup)";

  /**
   * The {@link #blockingReason} value for a recovery conflict. This text and {@link
   * #DELAY_REASON_PREFIX} are compared with stored snapshots, so they must not change.
   */
  public static final String BLOCKED_BY_SESSIONS = "sessions of clients hold its replay up";

  private static final String DELAY_REASON_PREFIX = "its replay is delayed by ";

  private static final Pattern DELAY_PATTERN =
      Pattern.compile(DELAY_REASON_PREFIX + "(\\d{1,10})([a-z]*)");
  private static final Pattern CONFLICT_PATTERN = Pattern.compile(CONFLICT_REGEX);

  /** The wait events of a standby that has replayed all available WAL, since PostgreSQL 13. */
  private static final Set<String> END_OF_WAL_WAITS =
      Set.of("RecoveryWalStream", "RecoveryRetrieveRetryInterval");

  /** In bytes, {@code XLOG_BLCKSZ}. */
  static final int WAL_PAGE_BYTES = 8192;

  /** A backlog, in bytes, that takes several seconds to replay. */
  private static final long LARGE_BACKLOG_BYTES = 256L << 20;

  /** Less unreplayed WAL than this, up to a page boundary, may be one incomplete record. */
  private static final long LARGE_RECORD_BYTES = 64L << 10;

  /** Creates the progress of a standby whose WAL is valid. */
  public ReplayProgress(boolean complete, Lsn held, @Nullable String heldUpBy) {
    this(complete, held, heldUpBy, false, null, null);
  }

  /**
   * @param received {@code pg_last_wal_receive_lsn()}; null if nothing was received yet
   * @param startupWait the value of {@link #STARTUP_WAIT_SQL}; null if it was not queried
   * @param delay {@code recovery_min_apply_delay}, as {@code SHOW} prints it
   */
  public static ReplayProgress of(
      @Nullable Lsn received, Lsn replayed, @Nullable String startupWait, @Nullable String delay) {
    String waitEvent = startupWait == null ? "" : startupWait;
    Lsn walEnd = received == null ? replayed : received.max(replayed);
    boolean localWalReplayed =
        received != null
            || END_OF_WAL_WAITS.contains(waitEvent.substring(waitEvent.indexOf('/') + 1));
    return new ReplayProgress(
        localWalReplayed,
        lastRecord(walEnd, replayed),
        blockingReason(waitEvent, delay, walEnd.bytesAheadOf(replayed) > LARGE_BACKLOG_BYTES),
        hasUnreplayedRecord(walEnd, replayed) && isRetryWait(waitEvent),
        null,
        null);
  }

  /** False if the WAL after the replay position may be only the first part of a record. */
  public static boolean hasUnreplayedRecord(Lsn walEnd, Lsn replayed) {
    return !lastRecord(walEnd, replayed).equals(replayed)
        || walEnd.bytesAheadOf(replayed) > LARGE_RECORD_BYTES;
  }

  /** Whether the startup process sleeps, because no source had further valid WAL. */
  public static boolean isRetryWait(@Nullable String startupWait) {
    return startupWait != null && startupWait.endsWith("/RecoveryRetrieveRetryInterval");
  }

  /**
   * Returns the end of the last record that a standby is certain to have in full. WAL is sent up to
   * a record or page boundary (PostgreSQL's walsender.c, {@code XLogSendPhysical}, and xlog.c,
   * {@code XLogBackgroundFlush}). A page boundary may split a record, whose first part is discarded
   * on restart.
   */
  public static Lsn lastRecord(Lsn flushed, Lsn replayed) {
    return flushed.bytes() % WAL_PAGE_BYTES == 0 ? replayed : flushed.max(replayed);
  }

  private static @Nullable String blockingReason(
      String waitEvent, @Nullable String delay, boolean largeBacklog) {
    if (waitEvent.equals(RESTORE_COMMAND_WAIT)) {
      return "its restore_command is running";
    }
    if (waitEvent.equals(RECOVERY_END_WAIT)) {
      return "its recovery_end_command is running";
    }
    if (isConflict(waitEvent)) {
      return BLOCKED_BY_SESSIONS;
    }
    if (delay != null && !delay.equals("0")) {
      return DELAY_REASON_PREFIX + delay + " (recovery_min_apply_delay)";
    }
    return largeBacklog
        ? "it has more than " + (LARGE_BACKLOG_BYTES >> 20) + " MB of WAL to replay"
        : null;
  }

  /**
   * Whether the cause of the delay is {@code recovery_min_apply_delay}.
   *
   * @param blockingReason a value of {@link #blockingReason}
   */
  public static boolean isDelay(@Nullable String blockingReason) {
    return blockingReason != null && blockingReason.startsWith(DELAY_REASON_PREFIX);
  }

  /**
   * Returns the {@code recovery_min_apply_delay} that a value of {@link #blockingReason} names, or
   * zero.
   */
  public static Duration applyDelay(@Nullable String blockingReason) {
    Matcher delayMatcher = DELAY_PATTERN.matcher(blockingReason == null ? "" : blockingReason);
    if (!delayMatcher.lookingAt()) {
      return Duration.ZERO;
    }
    long delayValue = Long.parseLong(delayMatcher.group(1));
    return switch (delayMatcher.group(2)) {
      case "d" -> Duration.ofDays(delayValue);
      case "h" -> Duration.ofHours(delayValue);
      case "min" -> Duration.ofMinutes(delayValue);
      case "s" -> Duration.ofSeconds(delayValue);
      default -> Duration.ofMillis(delayValue);
    };
  }

  /** Whether the startup process's wait event is a recovery conflict. */
  public static boolean isConflict(String waitEvent) {
    return CONFLICT_PATTERN.matcher(waitEvent).find();
  }

  /** Returns a copy that includes a position reached earlier on the same timeline. */
  ReplayProgress withEarlierPosition(Lsn before) {
    return new ReplayProgress(
        complete, held.max(before), heldUpBy, invalidWal, lastCommitAt, timelineProof);
  }

  public ReplayProgress withLastCommitAt(@Nullable Instant time) {
    return new ReplayProgress(complete, held, heldUpBy, invalidWal, time, timelineProof);
  }

  public ReplayProgress withTimelineProof(@Nullable TimelineProof proof) {
    return new ReplayProgress(complete, held, heldUpBy, invalidWal, lastCommitAt, proof);
  }
}
