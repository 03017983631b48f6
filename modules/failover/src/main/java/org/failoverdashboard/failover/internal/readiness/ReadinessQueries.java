package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.archive.ArchiverState;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.readiness.ServerConfiguration;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.failover.internal.servers.JdbcReplicationSlots;
import org.failoverdashboard.failover.internal.servers.LogicalSlotSql;
import org.failoverdashboard.failover.internal.servers.ManagerDetectionSql;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/**
 * The read-only SQL queries behind the readiness checks. Each returns three text columns, defined
 * by its {@link Kind}.
 *
 * <p>Version-dependent columns are read through JSON, so they are null where they do not exist.
 */
final class ReadinessQueries {

  private static final Map<Kind, String> QUERIES_BY_KIND = new EnumMap<>(Kind.class);

  /**
   * The kinds that no operation depends on, with their inputs. Without any other kind, a check
   * could allow an unsafe operation, so the server counts as not inspected.
   */
  private static final Map<Kind, Input> OPTIONAL_KINDS =
      new EnumMap<>(
          Map.of(
              Kind.LOCALES,
              Input.COLLATIONS,
              Kind.ARCHIVE_FAILURE,
              Input.ARCHIVER,
              Kind.PGPOOL,
              Input.PGPOOL));

  /** The inputs that are missing or incomplete without a privilege. */
  private static final Map<String, Input> INPUTS_BY_PRIVILEGE =
      Map.of(
          "watch",
          Input.WAL_FILES,
          "read-settings",
          Input.RESTRICTED_SETTINGS,
          PrivilegeQueries.READ_SETTINGS_FILES,
          Input.SETTING_FILES,
          PrivilegeQueries.READ_ACCESS_RULES,
          Input.HBA_RULES,
          PrivilegeQueries.SET_SLOT_NAME,
          Input.ALTER_SYSTEM_TEST);

  private static final String RECOVERY_PROGRAMS_SQL =
      """
      select name, program
      from pg_settings, substring(setting from '^\\s*(/[^\\s"'';|&%]+)') program
      where name in ('restore_command', 'recovery_end_command') and pg_is_in_recovery()
        and setting !~ '[|;]' and program is not null
      """;

  static {
    // Without this role, PostgreSQL hides the details of other users' sessions and raises no error.
    QUERIES_BY_KIND.put(
        Kind.UNVERIFIED,
        """
        select '{input}',
          'the role cannot see the sessions of other users', format('GRANT pg_read_all_stats TO %I', current_user)
        where not pg_has_role('pg_read_all_stats', 'usage')
        """
            .replace("{input}", Input.SESSIONS.name()));
    QUERIES_BY_KIND.put(
        Kind.RECOVERY_PROGRAM,
        """
        select name, concat_ws('; ',
          case when not pg_has_role('pg_read_server_files', 'usage')
            then 'GRANT pg_read_server_files TO ' || quote_ident(current_user) end,
          case when not has_function_privilege('pg_stat_file(text, boolean)', 'execute')
            then 'GRANT EXECUTE ON FUNCTION pg_stat_file(text, boolean) TO ' || quote_ident(current_user) end), ''
        from (%s) programs
        """
            .formatted(RECOVERY_PROGRAMS_SQL));
    QUERIES_BY_KIND.put(
        Kind.SERVER,
        """
        select case when pg_is_in_recovery() then 'standby' else 'primary' end,
          current_setting('server_version_num'), quote_ident(current_user)
        """);
    QUERIES_BY_KIND.put(
        Kind.SETTING,
        """
        select name,
          case when name = 'archive_command' and setting ~ '%s' then 'false'
            when name in ('restore_command', 'archive_command', 'archive_library')
            then (setting not in ('', '(disabled)'))::text else setting end, source
        from pg_settings where name in ('%s')
        """
            .formatted(
                ArchiverState.NO_OP_COMMAND_REGEX, String.join("', '", ServerInspection.SETTINGS)));
    QUERIES_BY_KIND.put(
        Kind.DATABASE,
        """
        select quote_ident(current_database()), pg_postmaster_start_time()::text,
          concat(pg_conf_load_time(), ' ', count(*))
        from pg_database where has_database_privilege(oid, 'connect')
        """);
    // It goes before ALTER SYSTEM: PostgreSQL manual, 19.1.4 "Parameter Interaction via the Shell".
    QUERIES_BY_KIND.put(
        Kind.COMMAND_LINE,
        """
        select name,
          case when name = 'default_transaction_read_only' and setting = 'on' then 'read-only' end,
          '' from pg_settings where source = 'command line' and (
          name in ('default_transaction_read_only', 'primary_conninfo', 'synchronous_standby_names')
          or name = 'synchronous_commit' and setting in ('off', 'local'))
        """);
    // Under frequent updates, replay waits briefly for every query, including this one.
    QUERIES_BY_KIND.put(
        Kind.REPLAY,
        """
        select wait_event,
          case when pg_is_in_recovery() and pg_is_wal_replay_paused() then 'paused' else '' end,
          case when coalesce(wait_event_type || '/' || wait_event, '') = '%s' then 'archive'
            when coalesce(wait_event_type || '/' || wait_event, '') !~ '%s' then ''
            when not exists (
                select from pg_stat_activity
                where backend_type = 'client backend' and pid <> pg_backend_pid()
                  and not (application_name = 'failover-dashboard' and usename = session_user)
                  and (xact_start < clock_timestamp() - interval '1 s' or state = 'disabled')) then ''
            when not current_setting('is_superuser')::bool and exists (
                select from pg_stat_activity join pg_roles on pg_roles.oid = usesysid and rolsuper
                where backend_type = 'client backend'
                  and (xact_start is not null or state = 'disabled')) and not %s then 'superuser'
            else 'sessions' end
        from pg_stat_activity where backend_type = 'startup'
        """
            .formatted(
                ReplayProgress.RESTORE_COMMAND_WAIT,
                ReplayProgress.CONFLICT_REGEX,
                PrivilegeQueries.CAN_UNBLOCK_REPLAY_SQL));
    QUERIES_BY_KIND.put(
        Kind.RECEIVER,
        "select %s, sender_host, sender_port::text from pg_stat_wal_receiver where status is distinct from 'connecting'"
            .formatted(Receiver.NAME));
    QUERIES_BY_KIND.put(
        Kind.SENDER, "select application_name, state, host(client_addr) from pg_stat_replication");
    // As Quiescing counts them.
    QUERIES_BY_KIND.put(
        Kind.SUPERUSER_SESSION,
        """
        select usename::text, application_name, pid::text
        from pg_stat_activity join pg_roles on pg_roles.oid = usesysid and rolsuper
        where backend_type = 'client backend' and pid <> pg_backend_pid()
          and not (usename = session_user and application_name = 'failover-dashboard')
          and not (application_name = 'failover-guard' and client_addr is null)
        """);
    QUERIES_BY_KIND.put(
        Kind.SLOT,
        """
        select slot_name::text, case when restart_lsn is null then 'keeps nothing' end,
          case when active and not temporary then 'used' end
        from pg_replication_slots where slot_type = 'physical'
        """);
    QUERIES_BY_KIND.put(
        Kind.SLOT_RETENTION,
        """
        select slot_name::text, pg_wal_lsn_diff(restart_lsn, '0/0')::bigint::text,
          extract(epoch from now() - (to_jsonb(s) ->> 'inactive_since')::timestamptz)::bigint::text
        from pg_replication_slots s where slot_type = 'physical' and restart_lsn is not null
        """);
    // The status is that of the last command: "|| false" or a pipe hides the one of ssh.
    QUERIES_BY_KIND.put(
        Kind.FATAL_COMMAND,
        """
        select name, '', '' from pg_settings
        where name in ('restore_command', 'recovery_end_command') and pg_is_in_recovery()
          and (setting ~ '\\m(ssh|scp|sftp)\\M[^|]*$'
            or setting ~ '\\mrsync\\M[^|]*\\w:[^|]*$'
            or setting ~ '\\mexit\\s+(12[6-9]|1[3-9]\\d|2\\d\\d)\\M')
        """);
    // The library's own version, whatever the locale; "C" and its like sort by bytes.
    QUERIES_BY_KIND.put(
        Kind.LOCALES,
        """
        (select pg_collation_actual_version(oid), 'glibc', '' from pg_collation
        where collprovider = 'c' and collcollate !~* '^(C|POSIX)([.]|$)'
          and exists (select from pg_database d where datcollate !~* '^(C|POSIX)([.]|$)'
            and coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') = 'c')
        limit 1)
        union all
        select pg_collation_actual_version(oid), 'ICU', '' from pg_collation
        where collname = 'und-x-icu'
          and exists (select from pg_database d where to_jsonb(d) ->> 'datlocprovider' = 'i')
        """);
    // What a standby copied from its primary is dropped there: slot.c, ReplicationSlotDrop.
    QUERIES_BY_KIND.put(
        Kind.LOST_SLOT,
        """
        select slot_name::text, coalesce(to_jsonb(s) ->> 'invalidation_reason', 'lost'), ''
        from pg_replication_slots s
        where %s
          and not (pg_is_in_recovery() and coalesce((to_jsonb(s) ->> 'synced')::bool, false))
        """
            .formatted(JdbcReplicationSlots.INVALIDATED_CONDITION));
    QUERIES_BY_KIND.put(
        Kind.XMIN_SLOT,
        """
        select slot_name::text, coalesce(xmin, catalog_xmin)::text, '' from pg_replication_slots
        where slot_type = 'physical' and not active and coalesce(xmin, catalog_xmin) is not null
        """);
    // Ready on a standby: PostgreSQL manual, 29.3 "Logical Replication Failover". The extension
    // pg_failover_slots, for versions before that, has a slot active there until it is (its README,
    // "How to check the standby is ready").
    QUERIES_BY_KIND.put(
        Kind.LOGICAL_SLOT,
        """
        select slot_name::text, database::text,
          case when not {invalidated}
            and (coalesce((to_jsonb(s) ->> 'synced')::bool, false)
              or (pg_is_in_recovery() and not active and exists (select from pg_settings
                  where name = 'shared_preload_libraries' and setting ~ '\\mpg_failover_slots\\M')))
            then 'ready' else '' end
        from pg_replication_slots s where slot_type = 'logical' and not temporary
        """
            .replace("{invalidated}", JdbcReplicationSlots.INVALIDATED_CONDITION));
    QUERIES_BY_KIND.put(
        Kind.SUBSCRIPTION,
        "select subname::text, datname::text, remedy from (%s) s"
            .formatted(FencingStandbyNames.ALL_SUBSCRIPTIONS_SQL));
    QUERIES_BY_KIND.put(
        Kind.UNHELD_ROLE,
        "select owner, remedy, '' from (%s) u".formatted(FencingStandbyNames.BYPASSING_OWNERS_SQL));
    QUERIES_BY_KIND.put(
        Kind.LOOSE_ROLE,
        "select owner, remedy, '' from (%s) l"
            .formatted(FencingStandbyNames.ASYNCHRONOUS_OWNERS_SQL));

    QUERIES_BY_KIND.put(
        Kind.POSITION,
        """
        select pg_wal_lsn_diff(greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()),
          '0/0')::bigint::text, '', ''
        where pg_is_in_recovery()
        """);
    QUERIES_BY_KIND.put(
        Kind.PREPARED,
        "select replace(gid, '''', ''''''), database::text, '' from pg_prepared_xacts");
    QUERIES_BY_KIND.put(
        Kind.PASSWORD_END,
        """
        select rolname::text, rolvaliduntil::date::text, '' from pg_roles
        where rolvaliduntil < now() + interval '30 days'
          and (rolname = session_user or rolname in (select usename from pg_stat_replication))
        """);
    QUERIES_BY_KIND.put(
        Kind.ARCHIVE_FAILURE,
        """
        select last_failed_wal, last_failed_time::timestamptz(0)::text, '' from pg_stat_archiver
        where last_failed_time > coalesce(last_archived_time, '-infinity')
          and current_setting('archive_mode') <> 'off'
          and (not pg_is_in_recovery() or current_setting('archive_mode') = 'always')
        """);
    QUERIES_BY_KIND.put(Kind.MANAGER, ManagerDetectionSql.MANAGERS_SQL);
    QUERIES_BY_KIND.put(
        Kind.PGPOOL,
        """
        select 'the extension ' || extname, '', '' from pg_extension
        where extname in ('pgpool_recovery', 'pgpool_adm')
        union all select 'the role pgpool', '', '' where to_regrole('pgpool') is not null
        """);
    QUERIES_BY_KIND.put(
        Kind.HOLD,
        "select hold, '', '' from (%s) holds".formatted(OwnershipMarkerWriter.MARKERS_SQL));
  }

  private static final String COMBINED_SQL = combine(_ -> true);
  private static final String REQUIRED_SQL = combine(kind -> !OPTIONAL_KINDS.containsKey(kind));

  private static final String FILE_SETTINGS_SQL =
      """
      with entries as materialized (select * from pg_file_settings)
      select 'BROKEN_FILE', %s, error, '' from entries where %s
      union all
      select 'WAL_KEEP_ENTRY', (array_agg(setting order by seqno desc))[1],
        substring(sourcefile from '/postgresql[.](auto)[.]conf$'), ''
      from entries where lower(name collate "C") = 'wal_keep_size' group by 3
      union all
      select 'MUTED_LOG', '', '', '' from entries where name = 'log_min_messages' and setting = '%s'
      """
          .formatted(
              FileSettingsSql.LOCATION_SQL,
              FileSettingsSql.BLOCKS_RELOAD_CONDITION,
              MutedReload.MUTED_LEVEL);

  private static final String OLDEST_WAL_SQL =
      """
      select 'OLDEST_WAL', (('x' || left(oldest, 8))::bit(32)::bigint * 4294967296
        + ('x' || right(oldest, 8))::bit(32)::bigint * pg_size_bytes(current_setting('wal_segment_size')))::text, '', ''
      from (select min(substr(name, 9) collate "C") as oldest from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$') files
      where not pg_is_in_recovery()
      """;

  /** A command that hangs, or that crashes the archiver, leaves no failure in pg_stat_archiver. */
  private static final String ARCHIVE_DELAY_SQL =
      """
      select 'ARCHIVE_DELAY', left(name, -length('.ready')), modification::text, ''
      from pg_stat_archiver, (select * from pg_ls_archive_statusdir() where name like '%.ready'
        order by modification, name limit 1) oldest
      where current_setting('archive_mode') <> 'off'
        and (not pg_is_in_recovery() or current_setting('archive_mode') = 'always')
        and (modification < now() - interval '10 minutes'
          or greatest(modification, last_archived_time) < now() - interval '1 minute')
      """;

  /**
   * Debian keeps pg_hba.conf outside the data directory, and by default it allows only local
   * replication.
   */
  private static final String ACCESS_RULES_SQL =
      """
      select 'NO_REPLICATION_ENTRY', '', '', '' where not exists (select from pg_hba_file_rules
        where type like 'host%' and 'replication' = any (database) and auth_method <> 'reject'
          and address !~ '^(127[.]|::1$|localhost$|samehost$)')
      union all
      select 'HBA_ERROR', error, '', '' from ({errors}) errors
      """
          .replace("{errors}", FileSettingsSql.HBA_ERRORS_SQL);

  private static final String MISSING_PROGRAM_SQL =
      """
      select 'MISSING_PROGRAM', name, program, '' from (%s) programs
      where name = '{setting}' and (pg_stat_file(program, true)).size is null
      """
          .formatted(RECOVERY_PROGRAMS_SQL);

  private ReadinessQueries() {}

  private static String combine(Predicate<Kind> kinds) {
    return QUERIES_BY_KIND.entrySet().stream()
        .filter(query -> kinds.test(query.getKey()))
        .map(query ->
            "select '%s', * from (%s) as q%d(a, b, c)"
                .formatted(query.getKey(), query.getValue(), query.getKey().ordinal()))
        .collect(Collectors.joining(" union all "));
  }

  static ServerInspection collectFacts(Connection connection, Node node) throws SQLException {
    try {
      return inspect(connection, node);
    } catch (SQLException failure) {
      if (!MissingGrants.INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
        throw failure;
      }
      return new ServerInspection(
          node,
          new ServerInspection.Refusal(
              MissingGrants.INSUFFICIENT_PRIVILEGE, Sql.errorSummary(failure)),
          List.of(),
          List.of(unverified(connection, Input.SERVER, REQUIRED_SQL, failure)));
    }
  }

  private static ServerInspection inspect(Connection connection, Node node) throws SQLException {
    List<Fact> facts = collectCatalogFacts(connection);
    checkUpstream(connection, facts);
    List<NodePrivilege> privileges = PrivilegeQueries.query(connection);
    for (NodePrivilege privilege : privileges) {
      Input input = INPUTS_BY_PRIVILEGE.get(privilege.right());
      // Another check reports a privilege that no statement can grant.
      if (input != null
          && !privilege.given()
          && !privilege.grant().startsWith("allow_alter_system")) {
        facts.add(Fact.unverified(input, "the role lacks a privilege", privilege.grant()));
      }
    }
    if (isGranted(privileges, PrivilegeQueries.READ_SETTINGS_FILES)) {
      collectFacts(connection, FILE_SETTINGS_SQL, facts);
    }
    if (isGranted(privileges, "watch")) {
      collectOptional(
          connection, Input.WAL_FILES, OLDEST_WAL_SQL + " union all " + ARCHIVE_DELAY_SQL, facts);
    }
    if (isGranted(privileges, PrivilegeQueries.READ_ACCESS_RULES)) {
      collectOptional(connection, Input.HBA_RULES, ACCESS_RULES_SQL, facts);
    }
    checkRecoveryPrograms(connection, facts);
    ClientAccess access = ClientAccessQueries.read(connection, privileges, facts);
    ServerConfiguration configuration = null;
    try {
      configuration = ConfigurationQuery.read(connection, privileges, facts);
    } catch (SQLException failure) {
      facts.add(unverified(connection, Input.ALL_SETTINGS, "", failure));
    }
    // Since version 19, a logical slot raises the effective level above wal_level = replica.
    boolean logicalDecoding =
        facts.stream()
            .anyMatch(it ->
                it.kind() == Kind.SETTING
                    && List.of("wal_level", "effective_wal_level").contains(it.name())
                    && it.value().equals("logical"));
    return new ServerInspection(
        node,
        null,
        privileges,
        facts,
        logicalDecoding ? LogicalSlotSql.read(connection) : LogicalSlotState.NONE,
        configuration,
        access);
  }

  /** Takes one round trip, unless a query fails. */
  private static List<Fact> collectCatalogFacts(Connection connection) throws SQLException {
    List<Fact> facts = new ArrayList<>();
    try {
      collectFacts(connection, COMBINED_SQL, facts);
    } catch (SQLException failure) {
      if (AlterSystemCheck.isInterrupted(failure)) {
        throw failure;
      }
      collectFacts(connection, REQUIRED_SQL, facts);
      for (Map.Entry<Kind, Input> optional : OPTIONAL_KINDS.entrySet()) {
        collectOptional(connection, optional.getValue(), combine(optional.getKey()::equals), facts);
      }
    }
    return facts;
  }

  private static void checkRecoveryPrograms(Connection connection, List<Fact> facts)
      throws SQLException {
    List<Fact> programs = facts.stream().filter(it -> it.kind() == Kind.RECOVERY_PROGRAM).toList();
    for (Fact program : programs) {
      Input input =
          program.name().equals("restore_command") ? Input.RESTORE_PROGRAM : Input.END_PROGRAM;
      if (program.value().isEmpty()) {
        collectOptional(
            connection, input, MISSING_PROGRAM_SQL.replace("{setting}", program.name()), facts);
      } else {
        facts.add(
            Fact.unverified(
                input,
                "testing the program's path needs access to all of the server's files",
                program.value()));
      }
    }
  }

  /** Adds the query's facts, or the reason why the input could not be read. */
  private static void collectOptional(
      Connection connection, Input input, String sql, List<Fact> facts) throws SQLException {
    try {
      collectFacts(connection, sql, facts);
    } catch (SQLException failure) {
      facts.add(unverified(connection, input, sql, failure));
    }
  }

  /** Explains why the input could not be read. Rethrows the loss of the connection. */
  static Fact unverified(Connection connection, Input input, String sql, SQLException failure)
      throws SQLException {
    if (AlterSystemCheck.isInterrupted(failure)) {
      throw failure;
    }
    String error = Sql.errorSummary(failure);
    return MissingGrants.INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())
        ? Fact.unverified(input, error, MissingGrants.find(connection, sql, failure))
        : Fact.failedQuery(input, error);
  }

  static boolean isGranted(List<NodePrivilege> privileges, String right) {
    return privileges.stream().anyMatch(it -> it.right().equals(right) && it.given());
  }

  private static void collectFacts(Connection connection, String sql, List<Fact> facts)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      while (row.next()) {
        facts.add(
            new Fact(
                Kind.valueOf(row.getString(1)),
                textOrEmpty(row, 2),
                textOrEmpty(row, 3),
                textOrEmpty(row, 4)));
      }
    }
  }

  private static String textOrEmpty(ResultSet row, int column) throws SQLException {
    String text = row.getString(column);
    return text == null ? "" : text;
  }

  /** There may be a password in {@code primary_conninfo}: only what is wrong with it is kept. */
  private static void checkUpstream(Connection connection, List<Fact> facts) throws SQLException {
    Predicate<Fact> isUpstream =
        fact -> fact.kind() == Kind.SETTING && fact.name().equals("primary_conninfo");
    List<Fact> upstreamFacts = facts.stream().filter(isUpstream).toList();
    facts.removeAll(upstreamFacts);
    for (Fact upstreamFact : upstreamFacts) {
      try {
        ConnectionString conninfo = ConnectionString.parse(upstreamFact.value());
        if (conninfo.hasPassword()) {
          String keyword = conninfo.value("password").isPresent() ? "password" : "sslpassword";
          facts.add(new Fact(Kind.CONNINFO_PASSWORD, keyword, "", ""));
        }
        if (conninfo.checksCertificate()) {
          facts.add(new Fact(Kind.CHECKS_CERTIFICATE, "", "", ""));
        }
        if (conninfo.checksHost()) {
          facts.add(new Fact(Kind.CHECKS_HOST, "", "", ""));
        }
        facts.addAll(PasswordFile.readMatchingLines(connection, conninfo));
      } catch (SQLException failure) {
        // Reading the file needs PL/pgSQL. The host checks test the same logins, or report that
        // they could not.
        if (!MissingGrants.INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
          throw failure;
        }
      } catch (IllegalArgumentException parseError) {
        facts.add(
            new Fact(Kind.UNREADABLE_UPSTREAM, String.valueOf(parseError.getMessage()), "", ""));
      }
    }
  }
}
