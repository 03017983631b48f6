package org.failoverdashboard.monitoring.api.sql;

import java.util.List;

/**
 * SQL for what a server says where a session may have been told otherwise: {@code current_setting}
 * gives the session's value, after the settings of its role and database (PostgreSQL manual,
 * 20.1.3). Those that only a reload changes, such as {@code synchronous_standby_names}, are the
 * server's in every session.
 */
public final class ServerSettings {
  /** True in a session whose role or database has its own way about being read-only. */
  public static final String OVERRIDDEN = overridden("default_transaction_read_only");

  /**
   * Where the session has to look whether the server is read-only: {@code session} for its own
   * value, {@code files} for the configuration files, {@code nowhere} where those are not for it.
   */
  public static final String READ_ONLY_SOURCE = source(OVERRIDDEN);

  /** Where it has to look for the server's {@code synchronous_commit}, likewise. */
  public static final String COMMIT_SOURCE = source(overridden("synchronous_commit"));

  /** Stands for a {@code synchronous_commit} that is found nowhere. */
  public static final String UNREAD = "unread";

  /** How {@code synchronous_standby_names} begins on a server that this program has fenced. */
  private static final String FENCE = "\"failover-dashboard: nobody, ";

  /** Whether it is fenced by this program, which every session may see. */
  public static final String FENCED =
      "(current_setting('synchronous_standby_names') like '" + FENCE + "%')";

  /**
   * What roles and databases say of read-only and waiting, a row each: {@code owner} as {@code
   * ALTER} names it, the setting's {@code name} and {@code value}, and whether it is {@code off}.
   * Without those in whose name no session is or begins: what they say has no effect (PostgreSQL
   * manual, ALTER ROLE).
   */
  public static final String OF_OWNERS =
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
   * What the command that started the server says of read-only and waiting, a row each: {@code
   * name} and {@code setting}. It goes before the files and {@code ALTER SYSTEM}, and {@code ALTER
   * ROLE ALL} before it (PostgreSQL's guc.h, {@code GucSource}; manual, 19.1.4).
   */
  public static final String OF_COMMAND_LINE =
      """
      select name, setting from pg_settings
      where source = 'command line'
        and name in ('default_transaction_read_only', 'synchronous_commit')
        and name not in (select own.name from (%s) own where setrole = 0 and setdatabase = 0)\
      """
          .formatted(OF_OWNERS);

  /** {@code default_transaction_read_only}, by the command line and the files. */
  public static final String READ_ONLY =
      ofServer("default_transaction_read_only", "setting::bool", "false");

  private static final String COMMIT_LEVEL =
      "case when setting in ('true', 'yes', '1') then 'on'"
          + " when setting in ('false', 'no', '0') then 'off' else lower(setting) end";

  /** The normalized {@code synchronous_commit} from the command line or the configuration files. */
  public static final String COMMIT = ofServer("synchronous_commit", COMMIT_LEVEL, "'on'");

  /** {@link #READ_ONLY} for a session whose override hides the command line. Takes no locks. */
  public static final String READ_ONLY_IN_FILES =
      inFiles("default_transaction_read_only", "setting::bool", "false");

  /** {@link #COMMIT} for a session whose override hides the command line. Takes no locks. */
  public static final String COMMIT_IN_FILES = inFiles("synchronous_commit", COMMIT_LEVEL, "'on'");

  /** By the first superuser others sign in as well: it is the only one that every server has. */
  private static final String OURS_ALONE =
      "(select oid from pg_roles where rolname = session_user and oid <> 10)";

  /**
   * Whether a role or database writes although the server is read-only by default: so people are
   * kept from writing by mistake, and nobody from writing. The program's own role is none of these.
   */
  public static final String SOMEBODY_WRITES =
      """
      exists (select from (%s) own
              where name = 'default_transaction_read_only' and off and setrole not in %s)\
      """
          .formatted(OF_OWNERS, OURS_ALONE);

  /** Follows the owner of commits that wait until a standby has written them, not for its disk. */
  private static final String WRITTEN = " (remote_write)";

  /** Nobody writes for a fence, so that whoever waits for a standby's write is held there too. */
  private static final String WAITS_FOR_A_DISK =
      "in ('on', 'remote_apply', 'true', 'yes', '1', case when %s then 'remote_write' else 'on' end)"
          .formatted(FENCED);

  /**
   * Whose commits do not wait until a standby has them on its disk, whatever the server says: an
   * array of owners as {@code ALTER} names them. A subscription's worker has a setting of its own,
   * off by default (PostgreSQL manual, 19.5.1 and CREATE SUBSCRIPTION); before 14 not everybody may
   * read it. This program's own role keeps nothing there that could be lost.
   */
  public static String exempt(int versionNumber) {
    return """
    (select coalesce(array_agg(owner order by owner), '{}') from (
       select owner || case value when 'remote_write' then '%s' else '' end as owner
       from (%s) own
       where name = 'synchronous_commit' and value not %s and setrole not in %s
       union select format('SUBSCRIPTION %%I', subname) from pg_subscription
             where subenabled and %s) exempt)\
    """
        .formatted(
            WRITTEN,
            OF_OWNERS,
            WAITS_FOR_A_DISK,
            OURS_ALONE,
            versionNumber < 140_000 ? "true" : "lower(subsynccommit) not " + WAITS_FOR_A_DISK);
  }

  /** Those of them who are acknowledged also while no standby answers. */
  public static List<String> waitingForNobody(List<String> exempt) {
    return exempt.stream().filter(owner -> !owner.endsWith(WRITTEN)).toList();
  }

  /** An exempt owner's name as {@code ALTER} takes it. */
  public static String nameOf(String exempt) {
    return exempt.endsWith(WRITTEN)
        ? exempt.substring(0, exempt.length() - WRITTEN.length())
        : exempt;
  }

  private ServerSettings() {}

  /** Reads no shared catalog, because a failed primary can leave those locked on its standbys. */
  private static String overridden(String name) {
    return """
    exists (select from pg_show_all_settings()
            where name = '%s' and source in ('global', 'database', 'user', 'database user'))\
    """
        .formatted(name);
  }

  private static String source(String overridden) {
    return """
    case when not %s then 'session'
      when has_table_privilege('pg_file_settings', 'select')
        and has_function_privilege('pg_show_all_file_settings()', 'execute') then 'files'
      else 'nowhere' end\
    """
        .formatted(overridden);
  }

  /** Whether this value of {@code synchronous_standby_names} is a fence of this program's. */
  public static boolean isFence(String synchronousStandbyNames) {
    return synchronousStandbyNames.startsWith(FENCE);
  }

  private static String ofServer(String name, String value, String unset) {
    return "coalesce((select %s from (%s) started where name = '%s'), %s)"
        .formatted(value, OF_COMMAND_LINE, name, inFiles(name, value, unset));
  }

  /** The last entry in the configuration files takes precedence. */
  private static String inFiles(String name, String value, String unset) {
    return """
    coalesce((select %s from pg_show_all_file_settings() where name = '%s'
              order by seqno desc limit 1), %s)\
    """
        .formatted(value, name, unset);
  }
}
