package org.failoverdashboard.common.postgres;

/**
 * SQL fragments that detect blocking errors in {@code pg_file_settings}. An invalid value or a
 * pending restart does not count, because PostgreSQL skips only that line.
 */
public final class FileSettingsSql {
  /**
   * Matches a file that could not be parsed. PostgreSQL then stops before {@code
   * postgresql.auto.conf}, so the {@code ALTER SYSTEM} settings are unknown (guc.c, {@code
   * ProcessConfigFileInternal}).
   */
  public static final String PARSE_ERROR =
      "(name is null and error is not null and error not like 'parameter %')";

  /** Matches an error that prevents a reload from applying any setting. */
  public static final String BLOCKS_RELOAD =
      "(" + PARSE_ERROR + " or error = 'unrecognized configuration parameter')";

  /** The file and line of the error. */
  public static final String LOCATION =
      "coalesce(sourcefile || ', line ' || sourceline, 'its configuration')";

  private FileSettingsSql() {}
}
