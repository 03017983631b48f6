package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.failover.api.MaintenanceJob.CopyProgress;
import org.failoverdashboard.failover.api.NodeVersion;
import org.failoverdashboard.failover.api.NodeVersion.PendingSetting;
import org.failoverdashboard.failover.domain.RestartOrder.Limit;
import org.failoverdashboard.failover.internal.servers.DataSize;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Queries versions, pending settings and backup progress. It opens its own connections, so that it
 * cannot delay a failover.
 */
@SingletonBean
public record NodeInspector(NodeConnections connections, ParallelExecutor executor) {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  private static final String FILE_SETTINGS_SQL =
      "select lower(name collate \"C\"), setting, error, %s, %s from pg_file_settings order by seqno"
          .formatted(FileSettingsSql.LOCATION_SQL, FileSettingsSql.BLOCKS_RELOAD_CONDITION);

  /** The text settings of extensions can contain passwords. */
  private static final String SETTINGS_SQL =
      """
      select lower(name) as name, current_setting(name) as value, pending_restart, source = 'command line' as fixed,
             concat(boot_val, ' x ' || unit) as standard, name like '%.%' and vartype = 'string' as hidden
      from pg_settings where context = 'postmaster' order by 1
      """;

  private static final String BACKUP_PROGRESS_SQL =
      """
      select phase, backup_streamed, backup_total from pg_stat_progress_basebackup join pg_stat_activity using (pid)
      where backend_start > clock_timestamp() - ? * interval '1 ms'
      order by application_name <> 'rejoin.sh', backend_start limit 1
      """;

  record Inspection(NodeVersion version, List<Limit> limits) {
    static Inspection failedInspection(Node node, String error) {
      return new Inspection(new NodeVersion(node.name(), null, null, List.of(), error), List.of());
    }
  }

  /** The last value of each setting in the configuration files, and the errors by setting name. */
  private record FileSettings(
      boolean readable, Map<String, String> values, Map<String, String> errors) {}

  @Inject
  public NodeInspector {}

  /** Returns a result for every node, by name in inventory order. */
  Map<String, Inspection> inspect(ClusterObservations observations) {
    List<Node> respondingNodes =
        observations.nodes().stream()
            .filter(it -> it.current().isPresent())
            .map(NodeObservations::node)
            .toList();
    Map<String, Inspection> inspectionsByNode = new LinkedHashMap<>();
    observations
        .cluster()
        .nodes()
        .forEach(node ->
            inspectionsByNode.put(
                node.name(), Inspection.failedInspection(node, "The node is unavailable.")));
    try {
      executor
          .begin(respondingNodes, this::inspectNode)
          .await()
          .forEach((node, result) -> inspectionsByNode.put(node.name(), result));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return inspectionsByNode;
  }

  private Inspection inspectNode(Node node) {
    try {
      return connections.withNewConnection(
          node, QUERY_TIMEOUT, connection -> readInspection(connection, node.name()));
    } catch (SQLException error) {
      return Inspection.failedInspection(
          node, "The settings cannot be read: " + Sql.errorSummary(error));
    }
  }

  private static Inspection readInspection(Connection connection, String node) throws SQLException {
    // Reading the files first also sets pending_restart, in this session, for changes that were not
    // reloaded.
    FileSettings files = readFileSettings(connection);
    List<PendingSetting> pending = new ArrayList<>();
    List<Limit> limits = new ArrayList<>();
    Sql.each(
        connection,
        SETTINGS_SQL,
        row -> {
          String settingName = row.getString("name");
          String value = row.getString("value");
          String next = value;
          if (row.getBoolean("pending_restart")) {
            files.errors().remove(settingName); // The view reports a pending restart as an error.
            if (!row.getBoolean("fixed")) {
              next =
                  files.readable()
                      ? files.values().getOrDefault(settingName, row.getString("standard"))
                      : null;
              pending.add(
                  row.getBoolean("hidden")
                      ? new PendingSetting(settingName, "(hidden)", "(hidden)")
                      : new PendingSetting(settingName, value, next));
            }
          }
          if (MaintenanceRules.LIMIT_SETTINGS.contains(settingName)) {
            if (next != null && next.matches("\\d{1,10}")) {
              limits.add(new Limit(node, settingName, Long.parseLong(value), Long.parseLong(next)));
            } else {
              files
                  .errors()
                  .put(
                      settingName,
                      "The new value of "
                          + settingName
                          + " is unknown. Use a decimal number, and allow the monitoring role to read pg_file_settings.");
            }
          }
        });
    Optional<String> hbaError = hbaError(connection);
    String error = files.errors().values().stream().findFirst().or(() -> hbaError).orElse(null);
    return Sql.one(
        connection,
        "select split_part(current_setting('server_version'), ' ', 1), pg_postmaster_start_time() as started",
        row ->
            new Inspection(
                new NodeVersion(
                    node, row.getString(1), Sql.instant(row, "started"), pending, error),
                limits));
  }

  /** The readiness checks report a missing privilege. An unreadable file has the same SQLSTATE. */
  private static Optional<String> hbaError(Connection connection) throws SQLException {
    if (!Sql.one(
        connection,
        "select has_table_privilege('pg_hba_file_rules', 'select') and has_function_privilege('pg_hba_file_rules()', 'execute')",
        row -> row.getBoolean(1))) {
      return Optional.empty();
    }
    return Sql.list(connection, FileSettingsSql.HBA_ERRORS_SQL, row -> row.getString(1)).stream()
        .findFirst()
        .map(
            "PostgreSQL would not start because of an error in pg_hba.conf (%s). Correct the file."
                ::formatted);
  }

  private static FileSettings readFileSettings(Connection connection) throws SQLException {
    Map<String, String> valuesBySetting = new HashMap<>();
    Map<String, String> errorsBySetting = new TreeMap<>();
    try {
      Sql.each(
          connection,
          FILE_SETTINGS_SQL,
          row -> {
            String settingName = Objects.requireNonNullElse(row.getString(1), "");
            valuesBySetting.put(settingName, row.getString(2));
            if (row.getBoolean(5) || (!settingName.isEmpty() && row.getString(3) != null)) {
              errorsBySetting.put(
                  settingName,
                  "PostgreSQL may not start because of an error in %s: %s. Correct the file."
                      .formatted(row.getString(4), row.getString(3)));
            }
          });
      return new FileSettings(true, valuesBySetting, errorsBySetting);
    } catch (SQLException error) {
      if (!INSUFFICIENT_PRIVILEGE.equals(error.getSQLState())) {
        throw error;
      }
      return new FileSettings(false, valuesBySetting, errorsBySetting);
    }
  }

  /** Returns the size of a full copy of the primary, if it can be read. */
  Optional<Long> dataSize(Node primary) {
    return DataSize.read(connections, primary);
  }

  /** Returns the progress of a base backup that started on the primary within the given time. */
  Optional<CopyProgress> copyProgress(Node primary, Duration maxAge) {
    try {
      return connections
          .withNewConnection(
              primary,
              QUERY_TIMEOUT,
              connection ->
                  Sql.list(
                      connection,
                      BACKUP_PROGRESS_SQL,
                      row ->
                          new CopyProgress(
                              row.getString(1), row.getLong(2), row.getObject(3, Long.class)),
                      maxAge.toMillis()))
          .stream()
          .findFirst();
    } catch (SQLException failure) {
      // Progress is only informative, and the command reports its own errors.
      return Optional.empty();
    }
  }
}
