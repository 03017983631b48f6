package org.failoverdashboard.monitoring.api.observations;

import java.util.Set;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * How far a standby's recovery has come, and what holds it up.
 *
 * <p>{@code pg_last_wal_receive_lsn()} is null until the standby has begun to stream in this life
 * of the server, and it begins only after it has replayed all WAL on its disk (PostgreSQL's
 * xlogrecovery.c, {@code WaitForWALToBecomeAvailable}; manual, 26.2.2). Until then it shows less
 * than it has flushed and confirmed.
 *
 * @param complete it has come to the end of the WAL on its disk in this life of the server: only
 *     then is its position the end of what it holds
 * @param held the end of the last record that it ever said it holds on its timeline
 * @param heldUpBy what would keep it in recovery after it was promoted, a clause; null when nothing
 *     is known to
 */
public record Recovery(boolean complete, Lsn held, @Nullable String heldUpBy) {
  /** What a process waits for, by {@code pg_stat_get_activity}. */
  public static final String WAITS_FOR = "coalesce(wait_event_type || '/' || wait_event, '')";

  /**
   * What its startup process waits for, as {@code type/event}; empty while it waits for nothing, or
   * for a command in versions before 15; null for whoever is no member of {@code pg_monitor}.
   */
  public static final String STARTUP =
      "(select %s from pg_stat_get_activity(null) where backend_type = 'startup')"
          .formatted(WAITS_FOR);

  /** The command that fetches WAL from the archive runs; said by versions from 15 on. */
  public static final String RESTORING = "IPC/RestoreCommand";

  /** The command runs that has to end before a promoted server takes writes; from 15 on. */
  private static final String ENDING = "IPC/RecoveryEndCommand";

  /**
   * It waits for sessions that stand in the way of what is to be replayed (PostgreSQL's standby.c);
   * a regular expression in SQL as well.
   */
  public static final String CONFLICT = "^(IPC/RecoveryConflict|Lock/|Buffer)";

  /** What then holds it up. */
  public static final String BY_SESSIONS = "sessions of clients hold its replay up";

  private static final String BY_DELAY = "its replay is delayed by ";

  private static final Pattern IN_CONFLICT = Pattern.compile(CONFLICT);

  /** Waits for more WAL than there is, in all versions from 13 on. */
  private static final Set<String> AT_THE_END =
      Set.of("RecoveryWalStream", "RecoveryRetrieveRetryInterval");

  /** In bytes, {@code XLOG_BLCKSZ}. */
  static final int PAGE = 8192;

  /** In bytes: what takes several seconds to replay. */
  private static final long MUCH = 256L << 20;

  /**
   * @param received {@code pg_last_wal_receive_lsn()}; null while it has received nothing
   * @param startup what {@link #STARTUP} answered; null where it was not asked
   * @param delay {@code recovery_min_apply_delay}, as {@code show} has it
   */
  public static Recovery of(
      @Nullable Lsn received, Lsn replayed, @Nullable String startup, @Nullable String delay) {
    String waitsFor = startup == null ? "" : startup;
    Lsn end = received == null ? replayed : received.max(replayed);
    boolean complete =
        received != null || AT_THE_END.contains(waitsFor.substring(waitsFor.indexOf('/') + 1));
    return new Recovery(
        complete,
        lastRecord(end, replayed),
        heldUpBy(waitsFor, delay, end.bytesAheadOf(replayed) > MUCH));
  }

  /**
   * The end of the last record that a standby is sure to have whole. WAL is sent up to the end of a
   * record, or to that of a page, where a record may go on (PostgreSQL's walsender.c, {@code
   * XLogSendPhysical}, and xlog.c, {@code XLogBackgroundFlush}): its begin is worth nothing, and is
   * forgotten when the server starts anew.
   */
  static Lsn lastRecord(Lsn flushed, Lsn replayed) {
    return flushed.bytes() % PAGE == 0 ? replayed : flushed.max(replayed);
  }

  private static @Nullable String heldUpBy(String waitsFor, @Nullable String delay, boolean much) {
    if (waitsFor.equals(RESTORING)) {
      return "its restore_command is running";
    }
    if (waitsFor.equals(ENDING)) {
      return "its recovery_end_command is running";
    }
    if (IN_CONFLICT.matcher(waitsFor).find()) {
      return BY_SESSIONS;
    }
    if (delay != null && !delay.equals("0")) {
      return BY_DELAY + delay + " (recovery_min_apply_delay)";
    }
    return much ? "it has more than " + (MUCH >> 20) + " MB of WAL to replay" : null;
  }

  /**
   * Whether what holds it up is {@code recovery_min_apply_delay}.
   *
   * @param heldUpBy as {@link #heldUpBy} has it
   */
  public static boolean isDelay(@Nullable String heldUpBy) {
    return heldUpBy != null && heldUpBy.startsWith(BY_DELAY);
  }

  /** Given that the server once held that much of the same timeline. */
  Recovery having(Lsn before) {
    return new Recovery(complete, held.max(before), heldUpBy);
  }
}
