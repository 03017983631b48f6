package org.failoverdashboard.regions.api.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries a server for all privileges that Failover Dashboard uses. docs/roles.sql grants them. */
public final class PrivilegeQueries {
  /** The first version with per-parameter privileges (PostgreSQL manual, E.19, "GRANT"). */
  private static final int PARAMETER_GRANTS_MIN_VERSION = 15;

  /**
   * Since version 17, ALTER SYSTEM can be disabled even for superusers (PostgreSQL manual, 19.1,
   * {@code allow_alter_system}). Kubernetes operators do this.
   */
  private static final String ALTER_SYSTEM_ALLOWED_SQL =
      "coalesce(current_setting('allow_alter_system', true), 'on')::bool";

  private static final String ALLOW_ALTER_SYSTEM_HINT =
      "allow_alter_system = on in postgresql.conf, then SELECT pg_reload_conf()";

  private static final String IS_SUPERUSER_SQL = "current_setting('is_superuser')::bool";

  /** The privilege to read {@code pg_file_settings}. */
  public static final String READ_SETTINGS_FILES = "read-settings-files";

  /** The privilege to read {@code pg_hba_file_rules}. */
  public static final String READ_ACCESS_RULES = "read-access-rules";

  /** The privilege to terminate superuser sessions, which only superusers have. */
  public static final String END_SUPERUSER_SESSIONS = "end-sessions-of-superusers";

  /** The privilege to change a {@code primary_conninfo} without logging its password. */
  public static final String MUTE_LOG = "set-log-min-messages";

  public static final String CAN_UNBLOCK_REPLAY_SQL = canCall("unblock_replay");

  /** The id prefix of privileges to change a parameter. */
  private static final String SET_PREFIX = "set-";

  /** The privilege to change {@code primary_slot_name}. */
  public static final String SET_SLOT_NAME = SET_PREFIX + "primary-slot-name";

  /**
   * @param condition true where the current user has it
   * @param grant with %s for the user
   */
  private record PrivilegeDefinition(
      String right, String condition, String neededFor, String grant) {}

  private static final List<PrivilegeDefinition> COMMON_PRIVILEGES =
      List.of(
          new PrivilegeDefinition(
              "watch",
              "pg_has_role('pg_monitor', 'usage')",
              "to read WAL positions, lag, WAL receiver status and settings",
              "GRANT pg_monitor TO %s"),
          new PrivilegeDefinition(
              "read-settings",
              "pg_has_role('pg_read_all_settings', 'usage')",
              "to save a standby's primary_conninfo before detaching it",
              "GRANT pg_read_all_settings TO %s"),
          new PrivilegeDefinition(
              READ_SETTINGS_FILES,
              "has_table_privilege('pg_file_settings', 'select')"
                  + " and has_function_privilege('pg_show_all_file_settings()', 'execute')",
              "to read ALTER SYSTEM settings before a promotion or switchover",
              "GRANT SELECT ON pg_file_settings TO %1$s;"
                  + " GRANT EXECUTE ON FUNCTION pg_show_all_file_settings() TO %1$s"),
          new PrivilegeDefinition(
              READ_ACCESS_RULES,
              "has_table_privilege('pg_hba_file_rules', 'select')"
                  + " and has_function_privilege('pg_hba_file_rules()', 'execute')",
              "to check that other nodes can stream from a promoted standby",
              "GRANT SELECT ON pg_hba_file_rules TO %1$s;"
                  + " GRANT EXECUTE ON FUNCTION pg_hba_file_rules() TO %1$s"),
          new PrivilegeDefinition(
              "promote",
              "has_function_privilege('pg_promote(boolean, integer)', 'execute')",
              "to promote a standby",
              "GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer) TO %s"),
          new PrivilegeDefinition(
              "reload",
              "has_function_privilege('pg_reload_conf()', 'execute')",
              "to reload the configuration",
              "GRANT EXECUTE ON FUNCTION pg_reload_conf() TO %s"),
          new PrivilegeDefinition(
              "end-sessions",
              "pg_has_role('pg_signal_backend', 'usage')",
              "to terminate sessions during a switchover and on a former primary",
              "GRANT pg_signal_backend TO %s"),
          new PrivilegeDefinition(
              END_SUPERUSER_SESSIONS,
              IS_SUPERUSER_SQL,
              "to switch over while a superuser is connected",
              "ALTER ROLE %s SUPERUSER"),
          new PrivilegeDefinition(
              "keep-slots",
              "(select rolsuper or rolreplication from pg_roles where rolname = current_user)",
              "to create and drop replication slots, and to stop former primaries from"
                  + " streaming to standbys",
              "ALTER ROLE %s REPLICATION"),
          new PrivilegeDefinition(
              "read-histories",
              "has_function_privilege('pg_read_file(text, bigint, bigint, boolean)', 'execute')"
                  + " or (select rolreplication from pg_roles where rolname = current_user)",
              "to find where the timelines of two servers diverged",
              "ALTER ROLE %s REPLICATION"));

  private static final List<PrivilegeDefinition> SETTING_PRIVILEGES =
      List.of(
          settingPrivilege(
              "primary_conninfo", "to detach standbys and point them to a new primary"),
          settingPrivilege(
              "primary_slot_name",
              "to let a standby stream when its replication slot cannot be created"),
          settingPrivilege("synchronous_standby_names", "to switch over without data loss"),
          settingPrivilege("default_transaction_read_only", "to make a former primary read-only"),
          settingPrivilege("wal_keep_size", "to retain the WAL that a rejoin needs"),
          settingPrivilege("max_slot_wal_keep_size", "to limit slot copies while no instance runs"),
          settingPrivilege("synchronous_commit", "to block commits on a fenced primary"),
          settingPrivilege(
              "wal_receiver_timeout",
              "to make standbys request a reply from an unresponsive primary"),
          new PrivilegeDefinition(
              MUTE_LOG,
              "has_parameter_privilege('log_min_messages', 'set')"
                  + " and has_parameter_privilege('log_min_messages', 'alter system')",
              "to keep a password in primary_conninfo out of the server log",
              "GRANT SET, ALTER SYSTEM ON PARAMETER log_min_messages TO %s"));

  private PrivilegeQueries() {}

  /**
   * Returns the condition that the user can call a function of roles.sql. A function of that name
   * that an ordinary user could have created must never run.
   */
  public static String canCall(String function) {
    return """
    coalesce((select bool_and(array[proowner, nspowner] <@ array(select oid from pg_roles where rolsuper)
        and has_schema_privilege(n.oid, 'usage') and has_function_privilege(p.oid, 'execute'))
      from pg_proc p join pg_namespace n on n.oid = pronamespace
      where nspname = 'failover_act' and proname = '%s'), false)\
    """
        .formatted(function);
  }

  private static PrivilegeDefinition settingPrivilege(String name, String purpose) {
    return new PrivilegeDefinition(
        SET_PREFIX + name.toLowerCase(Locale.ROOT).replace('_', '-'),
        "has_parameter_privilege('" + name + "', 'alter system')",
        purpose,
        "GRANT ALTER SYSTEM ON PARAMETER " + name + " TO %s");
  }

  /** Before version 15, only superusers can use ALTER SYSTEM. */
  private static PrivilegeDefinition asSuperuserPrivilege(PrivilegeDefinition setting) {
    return new PrivilegeDefinition(
        setting.right(), IS_SUPERUSER_SQL, setting.neededFor(), "ALTER ROLE %s SUPERUSER");
  }

  /** Checks all privileges in one round trip. */
  public static List<NodePrivilege> query(Connection connection) throws SQLException {
    boolean grantsSupported =
        connection.getMetaData().getDatabaseMajorVersion() >= PARAMETER_GRANTS_MIN_VERSION;
    List<PrivilegeDefinition> definitions =
        Stream.concat(
                COMMON_PRIVILEGES.stream(),
                SETTING_PRIVILEGES.stream()
                    .map(definition ->
                        grantsSupported ? definition : asSuperuserPrivilege(definition)))
            .toList();
    String sql =
        definitions.stream()
            .map(PrivilegeDefinition::condition)
            .collect(
                Collectors.joining(
                    ", ",
                    "select quote_ident(current_user), " + ALTER_SYSTEM_ALLOWED_SQL + ", ",
                    ""));
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet row = statement.executeQuery()) {
      row.next();
      List<NodePrivilege> privileges = new ArrayList<>();
      boolean alterSystemAllowed = row.getBoolean(2);
      for (PrivilegeDefinition definition : definitions) {
        boolean disabled = !alterSystemAllowed && definition.right().startsWith(SET_PREFIX);
        boolean hasPrivilege = row.getBoolean(privileges.size() + 3) && !disabled;
        String grantSql =
            disabled ? ALLOW_ALTER_SYSTEM_HINT : definition.grant().formatted(row.getString(1));
        privileges.add(
            new NodePrivilege(definition.right(), hasPrivilege, definition.neededFor(), grantSql));
      }
      return List.copyOf(privileges);
    }
  }
}
