package org.failoverdashboard.monitoring.api.sql;

import java.util.List;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;

/**
 * SQL fragments that read server-wide settings and their role and database overrides. {@code
 * current_setting} alone returns the session's value after those overrides (PostgreSQL manual,
 * 20.1.3).
 */
public final class ServerSettingsSql {
  /** True if the session's role or database overrides the read-only default. */
  public static final String READ_ONLY_OVERRIDDEN_SQL =
      isOverriddenSql("default_transaction_read_only");

  /**
   * Where the session can read the server's read-only default: {@code session}, {@code files}, or
   * {@code nowhere} if it lacks the privileges.
   */
  public static final String READ_ONLY_SOURCE_SQL = sourceSql(READ_ONLY_OVERRIDDEN_SQL);

  /** The same for {@code synchronous_commit}. */
  public static final String COMMIT_SOURCE_SQL = sourceSql(isOverriddenSql("synchronous_commit"));

  /** The placeholder for an unreadable {@code synchronous_commit}. */
  public static final String UNREADABLE_VALUE = "unread";

  /** Whether the server is fenced. Needs no privileges. */
  public static final String IS_FENCED_SQL =
      "(current_setting('synchronous_standby_names') like '"
          + ManagedStandbyNames.FENCE_PREFIX
          + "%')";

  /**
   * Selects the role and database overrides of read-only mode and synchronous commit: {@code owner}
   * in {@code ALTER} syntax, {@code name}, {@code value} and {@code off}. Omits owners that cannot
   * have sessions.
   */
  public static final String OWNER_SETTINGS_SQL =
      """
      select s.setrole, s.setdatabase,
             case when s.setrole = 0 and s.setdatabase <> 0 then format('DATABASE %I', d.datname)
               else 'ROLE ' || coalesce(quote_ident(r.rolname), 'ALL')
                 || coalesce(' IN DATABASE ' || quote_ident(d.datname), '') end as owner,
             c.name, c.value,
             case c.name
               when 'default_transaction_read_only' then not c.value::bool
               when 'synchronous_commit'
                 then c.value in ('off', 'local', 'false', 'no', '0') end as off
      from pg_db_role_setting s
      cross join lateral (select split_part(one, '=', 1) as name,
                                 lower(substr(one, strpos(one, '=') + 1)) as value
                          from unnest(s.setconfig) one) c
      left join pg_roles r on r.oid = s.setrole
      left join pg_database d on d.oid = s.setdatabase
      where c.name in ('default_transaction_read_only', 'synchronous_commit')
        and coalesce(d.datallowconn, true)
        and (coalesce(r.rolcanlogin, true)
          or exists (select from pg_stat_activity where usesysid = s.setrole))\
      """;

  /**
   * Selects {@code name} and {@code setting} of those settings on the command line. They override
   * the files, and {@code ALTER ROLE ALL} overrides them (PostgreSQL's guc.h, {@code GucSource}).
   */
  public static final String COMMAND_LINE_SETTINGS_SQL =
      """
      select name, setting from pg_settings
      where source = 'command line'
        and name in ('default_transaction_read_only', 'synchronous_commit')
        and name not in (select own.name from (%s) own where setrole = 0 and setdatabase = 0)\
      """
          .formatted(OWNER_SETTINGS_SQL);

  /** {@code default_transaction_read_only}, by the command line and the files. */
  public static final String READ_ONLY_SQL =
      serverSettingSql("default_transaction_read_only", "setting::bool", "false");

  private static final String COMMIT_LEVEL_SQL =
      "case when setting in ('true', 'yes', '1') then 'on'"
          + " when setting in ('false', 'no', '0') then 'off' else lower(setting) end";

  /** The normalized {@code synchronous_commit} from the command line or the configuration files. */
  public static final String SYNCHRONOUS_COMMIT_SQL =
      serverSettingSql("synchronous_commit", COMMIT_LEVEL_SQL, "'on'");

  /** {@link #READ_ONLY_SQL} for a session whose override hides the command line. Takes no locks. */
  public static final String READ_ONLY_IN_FILES_SQL =
      fileSettingSql("default_transaction_read_only", "setting::bool", "false");

  /**
   * {@link #SYNCHRONOUS_COMMIT_SQL} for a session whose override hides the command line. Takes no
   * locks.
   */
  public static final String COMMIT_IN_FILES_SQL =
      fileSettingSql("synchronous_commit", COMMIT_LEVEL_SQL, "'on'");

  /** The monitoring role, unless it is the bootstrap superuser, which other clients also use. */
  private static final String MONITORING_ROLE_SQL =
      "(select oid from pg_roles where rolname = session_user and oid <> 10)";

  /**
   * Whether a database, or a role other than the monitoring role, overrides a read-only default.
   */
  public static final String HAS_READ_WRITE_OVERRIDE =
      """
      exists (select from (%s) own
              where name = 'default_transaction_read_only' and off and setrole not in %s)\
      """
          .formatted(OWNER_SETTINGS_SQL, MONITORING_ROLE_SQL);

  /** The suffix for an owner whose commits wait for a standby's write but not its flush. */
  private static final String REMOTE_WRITE_SUFFIX = " (remote_write)";

  /** On a fenced server, {@code remote_write} commits block too. */
  private static final String WAITS_FOR_FLUSH_SQL =
      "in ('on', 'remote_apply', 'true', 'yes', '1', case when %s then 'remote_write' else 'on' end)"
          .formatted(IS_FENCED_SQL);

  /**
   * Returns SQL for the array of roles, databases and subscriptions whose commits do not wait for a
   * standby's flush, except the monitoring role. Subscriptions default to off, and before version
   * 14 only a superuser can read their setting.
   */
  public static String exempt(int versionNumber, boolean superuser) {
    return """
    (select coalesce(array_agg(owner order by owner), '{}') from (
       select owner || case value when 'remote_write' then '%s' else '' end as owner
       from (%s) own
       where name = 'synchronous_commit' and value not %s and setrole not in %s
       union select format('SUBSCRIPTION %%I', subname) from pg_subscription
             where subenabled and %s) exempt)\
    """
        .formatted(
            REMOTE_WRITE_SUFFIX,
            OWNER_SETTINGS_SQL,
            WAITS_FOR_FLUSH_SQL,
            MONITORING_ROLE_SQL,
            versionNumber < 140_000 && !superuser
                ? "true"
                : "lower(subsynccommit) not " + WAITS_FOR_FLUSH_SQL);
  }

  /** Returns the exempt owners whose commits are acknowledged without any standby. */
  public static List<String> asynchronousOwners(List<String> exemptOwners) {
    return exemptOwners.stream().filter(owner -> !owner.endsWith(REMOTE_WRITE_SUFFIX)).toList();
  }

  /** An exempt owner's name as {@code ALTER} takes it. */
  public static String nameOf(String exemptOwner) {
    return exemptOwner.endsWith(REMOTE_WRITE_SUFFIX)
        ? exemptOwner.substring(0, exemptOwner.length() - REMOTE_WRITE_SUFFIX.length())
        : exemptOwner;
  }

  private ServerSettingsSql() {}

  /** Reads no shared catalog, because a failed primary can leave those locked on its standbys. */
  private static String isOverriddenSql(String name) {
    return """
    exists (select from pg_show_all_settings()
            where name = '%s' and source in ('global', 'database', 'user', 'database user', 'session'))\
    """
        .formatted(name);
  }

  private static String sourceSql(String overriddenSql) {
    return """
    case when not %s then 'session'
      when has_table_privilege('pg_file_settings', 'select')
        and has_function_privilege('pg_show_all_file_settings()', 'execute') then 'files'
      else 'nowhere' end\
    """
        .formatted(overriddenSql);
  }

  private static String serverSettingSql(String name, String value, String defaultValue) {
    return "coalesce((select %s from (%s) started where name = '%s'), %s)"
        .formatted(
            value, COMMAND_LINE_SETTINGS_SQL, name, fileSettingSql(name, value, defaultValue));
  }

  /** The last entry in the configuration files takes precedence. */
  private static String fileSettingSql(String name, String value, String defaultValue) {
    return """
    coalesce((select %s from pg_show_all_file_settings() where name = '%s'
              order by seqno desc limit 1), %s)\
    """
        .formatted(value, name, defaultValue);
  }
}
