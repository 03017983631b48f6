package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The {@code max_slot_wal_keep_size} of a server. Failover Dashboard sets it on standbys, so that
 * its slot copies are limited while no instance advances them. It writes the value in bytes, which
 * distinguishes it from a user's.
 *
 * @param managedBytes the value that Failover Dashboard has set; 0 if none
 * @param setByUser whether a user has set a limit, or has turned it off with {@code ALTER SYSTEM}
 */
public record SlotSizeLimit(long managedBytes, boolean setByUser) {
  public static final String SETTING = "max_slot_wal_keep_size";

  /** Before version 15, only a superuser can run {@code ALTER SYSTEM}. */
  static final String MAY_CHANGE_SQL =
      """
      select %s and has_table_privilege('pg_file_settings', 'select')
        and has_function_privilege('pg_show_all_file_settings()', 'execute')
        and current_setting('allow_alter_system', true) is distinct from 'off'
      """;

  private static final String READ_SQL =
      """
      with files as materialized (select * from pg_file_settings),
      entries as (
        select distinct on (auto) auto, setting, auto and setting ~ '^[0-9]{1,18}B$' as managed
        from (select *, sourcefile ~ '/postgresql[.]auto[.]conf$' as auto from files) entry
        where lower(name collate "C") = 'max_slot_wal_keep_size' order by auto, seqno desc)
      select coalesce((select rtrim(setting, 'B')::bigint from entries where managed), 0),
             source = 'command line'
               or exists (select from entries where not managed and (auto or setting <> '-1'))
      from pg_settings
      where name = 'max_slot_wal_keep_size' and not exists (select from files where %s)
      """
          .formatted(FileSettingsSql.BLOCKS_RELOAD_CONDITION);

  /** Returns empty if the role lacks a privilege, or the configuration cannot be reloaded. */
  public static Optional<SlotSizeLimit> readIfChangeable(Connection server) throws SQLException {
    String privilege =
        server.getMetaData().getDatabaseMajorVersion() >= 15
            ? "has_parameter_privilege('" + SETTING + "', 'alter system')"
            : "current_setting('is_superuser')::bool";
    if (!Sql.one(server, MAY_CHANGE_SQL.formatted(privilege), row -> row.getBoolean(1))) {
      return Optional.empty();
    }
    return Sql.list(server, READ_SQL, row -> new SlotSizeLimit(row.getLong(1), row.getBoolean(2)))
        .stream()
        .findFirst();
  }

  /** Sets the managed value, or removes it for 0. */
  public static void write(Connection server, long bytes) throws SQLException {
    AlterSystem.writeAndReload(server, SETTING, bytes == 0 ? null : bytes + "B");
  }

  /** Removes the value if Failover Dashboard has set it, and returns whether it was removed. */
  public static boolean resetIfManaged(Connection server) throws SQLException {
    boolean managed = readIfChangeable(server).filter(it -> it.managedBytes() > 0).isPresent();
    if (managed) {
      write(server, 0);
    }
    return managed;
  }
}
