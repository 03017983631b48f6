package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@code synchronized_standby_slots} of a server. Failover Dashboard ends its value with a
 * space, which distinguishes it from a user's. A marker name would make consumers wait for it.
 *
 * @param managedValue the value that Failover Dashboard has set; null if none
 * @param setByUser whether a user has set a list, or has emptied it with {@code ALTER SYSTEM}
 */
public record SynchronizedStandbySlots(@Nullable String managedValue, boolean setByUser) {
  public static final String SETTING = "synchronized_standby_slots";

  /** The list of a standby. No such slot exists, so consumers wait after a promotion. */
  public static final String PROMOTION_CHECK = "failover_dashboard_promotion_check";

  /** Before 17.7 and 18.1, a missing slot in the list makes reloads and parallel queries fail. */
  private static final String PRIVILEGE_SQL =
      """
      (current_setting('server_version_num')::int between 170007 and 179999
        or current_setting('server_version_num')::int >= 180001)
      and has_parameter_privilege('synchronized_standby_slots', 'alter system')\
      """;

  private static final String READ_SQL =
      """
      with files as materialized (select * from pg_file_settings),
      entries as (
        select distinct on (auto) auto, setting, auto and setting ~ ' $' as managed
        from (select *, sourcefile ~ '/postgresql[.]auto[.]conf$' as auto from files) entry
        where lower(name) = 'synchronized_standby_slots' order by auto, seqno desc)
      select (select setting from entries where managed),
             source = 'command line'
               or exists (select from entries where not managed and (auto or setting <> ''))
      from pg_settings
      where name = 'synchronized_standby_slots' and not exists (select from files where %s)
      """
          .formatted(FileSettingsSql.BLOCKS_RELOAD_CONDITION);

  /** Returns the managed value for these slots. */
  public static String format(Collection<String> slots) {
    return slots.stream().sorted().collect(Collectors.joining(", ", "", " "));
  }

  public static boolean isManaged(String value) {
    return value.endsWith(" ");
  }

  /** Returns empty if the version or the role does not allow a change, or a reload would fail. */
  public static Optional<SynchronizedStandbySlots> readIfChangeable(Connection server)
      throws SQLException {
    if (server.getMetaData().getDatabaseMajorVersion() < 17
        || !Sql.one(
            server,
            SlotSizeLimit.MAY_CHANGE_SQL.formatted(PRIVILEGE_SQL),
            row -> row.getBoolean(1))) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        Sql.first(
            server,
            READ_SQL,
            row -> new SynchronizedStandbySlots(row.getString(1), row.getBoolean(2))));
  }

  /** Removes the value if Failover Dashboard has set it. */
  public static void resetIfManaged(Connection server) throws SQLException {
    if (readIfChangeable(server).filter(it -> it.managedValue() != null).isPresent()) {
      AlterSystem.writeAndReload(server, SETTING, null);
    }
  }
}
