package org.failoverdashboard.monitoring.api.sql;

/** SQL fragments that read the timeline of a standby without a WAL receiver. */
public final class StandbyTimelineSql {
  /** The timeline in the control file, which is at least that of the last restartpoint. */
  public static final String CONTROL_FILE_TIMELINE_SQL =
      "(select min_recovery_end_timeline from pg_control_recovery())";

  /**
   * The highest timeline among the WAL file names; null on timeline 1. Files without a history file
   * come from an incomplete promotion and are ignored. Preallocated files use the timeline being
   * replayed (xlog.c, {@code CreateRestartPoint}). Requires {@code pg_monitor}.
   */
  public static final String WAL_FILE_TIMELINE_SQL =
      """
      (with wal as materialized (select name from pg_ls_waldir())
       select ('x' || substr(name, 1, 8))::bit(32)::int from wal
       where name ~ '^[0-9A-F]{24}$'
         and substr(name, 1, 8) || '.history' in (select name from wal)
       order by 1 desc limit 1)\
      """;

  private StandbyTimelineSql() {}
}
