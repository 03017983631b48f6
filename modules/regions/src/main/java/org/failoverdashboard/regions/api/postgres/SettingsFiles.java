package org.failoverdashboard.regions.api.postgres;

/**
 * SQL about the mistakes that {@code pg_file_settings} tells of. A parameter that only a restart
 * changes, and a wrong value, are none: such a line alone is passed over.
 */
public final class SettingsFiles {
  /**
   * Whether a row says that a file could not be read to its end. PostgreSQL gives up before it
   * comes to {@code postgresql.auto.conf} then, and shows none of its lines: nobody knows what
   * {@code ALTER SYSTEM} wrote, nor what it would write over (PostgreSQL's guc.c, {@code
   * ProcessConfigFileInternal}).
   */
  public static final String UNREAD =
      "(name is null and error is not null and error not like 'parameter %')";

  /** Whether a row says why no reload changes any setting. */
  public static final String HOLDS_ALL_UP =
      "(" + UNREAD + " or error = 'unrecognized configuration parameter')";

  /** Where such a row's mistake is. */
  public static final String PLACE =
      "coalesce(sourcefile || ', line ' || sourceline, 'its configuration')";

  private SettingsFiles() {}
}
