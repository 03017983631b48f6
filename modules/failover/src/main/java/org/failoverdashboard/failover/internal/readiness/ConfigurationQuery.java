package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.SettingScope;
import org.failoverdashboard.core.readiness.ServerConfiguration;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.readiness.SettingValue;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.jspecify.annotations.Nullable;

/** Reads the server-wide value of each setting that the nodes of a cluster should share. */
final class ConfigurationQuery {
  /**
   * Where this session, its role or its database overrides a setting, only the files have the
   * server's value. They also have the custom settings. Unlike {@code setting}, {@code reset_val}
   * has the archive_command while archiving is off.
   */
  private static final String SETTINGS_SQL =
      """
      with files as (%s),
      settings as (
        select lower(name) as name, vartype, unit, context, source, reset_val, boot_val,
          source in ('global', 'database', 'user', 'database user', 'client', 'session') as overridden
        from pg_settings)
      select name, coalesce(vartype, ''), coalesce(unit, ''),
        coalesce(case when not overridden then reset_val else coalesce(files.setting, boot_val) end, ''),
        coalesce(boot_val, ''), overridden
      from settings full join files using (name)
      where context is null and name like '%%.%%'
        or context <> 'internal' and (source <> 'default' or reset_val is distinct from boot_val)
      """;

  private static final String FILES_SQL =
      """
      select distinct on (1) lower(name collate "C") as name, setting from pg_file_settings
      where error is null order by 1, seqno desc
      """;

  private static final String NO_FILES_SQL = "select '' as name, '' as setting where false";

  private ConfigurationQuery() {}

  /** Returns null if the role may not read all settings. */
  static @Nullable ServerConfiguration read(
      Connection connection, List<NodePrivilege> privileges, List<Fact> facts) throws SQLException {
    if (!ReadinessQueries.isGranted(privileges, "read-settings")) {
      return null;
    }
    boolean readsFiles =
        ReadinessQueries.isGranted(privileges, PrivilegeQueries.READ_SETTINGS_FILES)
            && facts.stream().noneMatch(it -> it.kind() == Kind.BROKEN_FILE);
    return query(connection, readsFiles);
  }

  private static ServerConfiguration query(Connection connection, boolean readsFiles)
      throws SQLException {
    Map<String, SettingValue> settings = new HashMap<>();
    Set<String> unknown = new HashSet<>();
    Sql.each(
        connection,
        SETTINGS_SQL.formatted(readsFiles ? FILES_SQL : NO_FILES_SQL),
        row -> {
          String name = row.getString(1).intern();
          if (row.getBoolean(6) && !readsFiles) {
            unknown.add(name);
          } else if (SettingScope.of(name) == SettingScope.CLUSTER) {
            settings.put(
                name,
                SettingValue.parse(
                    name, row.getString(2), row.getString(3), row.getString(4), row.getString(5)));
          }
        });
    return new ServerConfiguration(settings, unknown, readsFiles);
  }
}
