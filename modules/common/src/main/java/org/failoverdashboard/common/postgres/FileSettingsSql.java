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
  public static final String PARSE_ERROR_CONDITION =
      "(name is null and error is not null and error not like 'parameter %')";

  /** Matches an error that prevents a reload from applying any setting. */
  public static final String BLOCKS_RELOAD_CONDITION =
      "(" + PARSE_ERROR_CONDITION + " or error = 'unrecognized configuration parameter')";

  /** The file and line of the error. */
  public static final String LOCATION_SQL =
      "coalesce(sourcefile || ', line ' || sourceline, 'its configuration')";

  /**
   * Selects the errors in pg_hba.conf that a reload ignores but that prevent a start. A line that
   * can merely never match has an error too, but keeps its type.
   */
  public static final String HBA_ERRORS_SQL =
      """
      select format('line %s: %s', line_number, coalesce(error, 'it is invalid')) as error
      from pg_hba_file_rules where type is null
      union all select 'it has no entries' where not exists (select from pg_hba_file_rules)
      """;

  private FileSettingsSql() {}
}
