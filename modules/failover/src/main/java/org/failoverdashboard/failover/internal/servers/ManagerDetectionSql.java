package org.failoverdashboard.failover.internal.servers;

/**
 * SQL that detects other failover managers. A match turns failover off, so each sign must be one
 * that neither an ordinary login nor a database owner can produce.
 */
public final class ManagerDetectionSql {
  /** Any session can have these names, so this alone is no proof. It reads no shared catalog. */
  static final String PATRONI_NAME_CONDITION =
      "application_name in ('Patroni', 'Patroni heartbeat', 'Patroni restapi')";

  /** A database owner can set the default name of every session there, including a superuser's. */
  private static final String OWN_NAME_CONDITION =
      """
      not exists (select from pg_db_role_setting where setdatabase = datid and setrole = 0
                  and 'application_name=' || application_name = any (setconfig))\
      """;

  /** Patroni always connects as a superuser. */
  static final String PATRONI_SESSION_SQL =
      """
      exists (select from pg_stat_activity
              where %s and usesysid in (select oid from pg_roles where rolsuper) and %s)\
      """
          .formatted(PATRONI_NAME_CONDITION, OWN_NAME_CONDITION);

  /**
   * Selects each manager's name, the evidence and its command-line tool.
   *
   * <p>Patroni passes settings on the command line, where they stay while it is stopped
   * (CMDLINE_OPTIONS in its postgresql/config.py). A takeover excuses that one server process by
   * its start time. repmgrd needs its library, and stays connected to the database repmgr or under
   * that name (its dbutils.c); its role need not be a superuser. stolon names all slots with one
   * prefix (its common.go). Physical slots need the REPLICATION attribute, and only a superuser can
   * store a custom setting for a role or database.
   */
  public static final String MANAGERS_SQL =
      """
      with slots as (select slot_name from pg_replication_slots where slot_type = 'physical' and not temporary),
      repmgr_roles as (select oid from pg_roles r where rolreplication or {mayPromote})
      select program, sign, command from (values
        ('Patroni', 'its sessions are there', 'patronictl', {patroni}),
        ('Patroni', 'it started the server', 'patronictl',
          (select count(*) = 4 from pg_settings where source = 'command line' and name in
            ('cluster_name', 'max_locks_per_transaction', 'max_worker_processes',
             'track_commit_timestamp'))
          and current_setting('failover_dashboard.adopted_start_time', true)
            is distinct from extract(epoch from pg_postmaster_start_time())::text),
        ('repmgrd', 'its library is loaded and its sessions are there', 'repmgr',
          exists (select from pg_settings
                  where name = 'shared_preload_libraries' and setting ~ '\\mrepmgr\\M')
          and exists (select from pg_stat_activity
                      where backend_type = 'client backend' and usesysid in (table repmgr_roles)
                        and application_name !~ '^failover-dashboard'
                        and (application_name = 'repmgr' and {ownName}
                          or datid in (select oid from pg_database
                                       where datname = 'repmgr' and datdba in (table repmgr_roles))))),
        ('stolon', 'its replication slots are there', 'stolonctl',
          exists (select from slots where slot_name like 'stolon\\_%')
          or current_setting('primary_slot_name', true) like 'stolon\\_%'),
        ('pg_auto_failover', 'its replication slots are there', 'pg_autoctl',
          exists (select from slots where slot_name like 'pgautofailover_standby_%')),
        ('CloudNativePG', 'it has the setting cnpg.config_sha256', 'kubectl cnpg',
          current_setting('cnpg.config_sha256', true) is not null)
      ) known(program, sign, command, there) where there
      """
          .replace("{mayPromote}", mayPromote("r.oid"))
          .replace("{patroni}", PATRONI_SESSION_SQL)
          .replace("{ownName}", OWN_NAME_CONDITION);

  private ManagerDetectionSql() {}

  /**
   * Returns the condition that the role with this OID may call pg_promote. The grant can be in any
   * database, because another manager may connect to a different one.
   */
  public static String mayPromote(String role) {
    return """
    (has_function_privilege({role}, 'pg_promote(boolean, integer)', 'execute')
      or exists (select from unnest(array(
          select refobjid from pg_shdepend
          where dbid = any (array(select oid from pg_database)) and classid = 'pg_proc'::regclass
            and objid = 'pg_promote(boolean, integer)'::regprocedure and deptype = 'a')) grantee
        where pg_has_role({role}, grantee, 'member')))\
    """
        .replace("{role}", role);
  }
}
