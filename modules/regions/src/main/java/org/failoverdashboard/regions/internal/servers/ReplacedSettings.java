package org.failoverdashboard.regions.internal.servers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Stores the settings that were replaced when synchronous replication was enabled. */
record ReplacedSettings(DataSource control) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final TypeReference<Map<String, Map<String, @Nullable String>>> SERVERS_TYPE =
      new TypeReference<>() {};

  /** Keeps a server's first saved values, which are the original ones. */
  private static final String SAVE_SQL =
      """
      insert into replaced_settings (cluster_id, max_loss_bytes, servers) values (?, ?, ?::jsonb)
      on conflict (cluster_id) do update
        set servers = excluded.servers || replaced_settings.servers
      """;

  /**
   * @param maxLossBytes the policy's previous limit
   * @param servers the previous {@code ALTER SYSTEM} values by node and setting; null if unset
   */
  record Before(long maxLossBytes, Map<String, Map<String, @Nullable String>> servers) {}

  void save(ClusterId cluster, Before before) {
    String serversJson = JSON.valueToTree(before.servers()).toString();
    run(() -> Sql.update(control, SAVE_SQL, cluster.value(), before.maxLossBytes(), serversJson));
  }

  Optional<Before> find(ClusterId cluster) {
    String sql = "select max_loss_bytes, servers from replaced_settings where cluster_id = ?";
    Sql.RowMapper<Before> before = row -> new Before(row.getLong(1), fromJson(row.getString(2)));
    return run(() -> Sql.list(control, sql, before, cluster.value())).stream().findFirst();
  }

  /**
   * Records that no standby is guaranteed to hold the commits, before a managed list is removed.
   */
  void withdrawQuorum(ClusterId cluster) {
    String sql =
        "update cluster set quorum_revision = quorum_revision + 1, quorum_primary = null, quorum_standbys = '{}', quorum_settled = false where id = ?";
    run(() -> Sql.update(control, sql, cluster.value()));
  }

  void delete(ClusterId cluster) {
    String sql = "delete from replaced_settings where cluster_id = ?";
    run(() -> Sql.update(control, sql, cluster.value()));
  }

  private static <T> T run(SqlErrors.Query<T> query) {
    try {
      return query.run();
    } catch (SQLException failure) {
      throw new ControlDatabaseException(
          "The control database is unavailable: " + ExceptionCauses.rootMessage(failure), failure);
    }
  }

  private static Map<String, Map<String, @Nullable String>> fromJson(String column) {
    try {
      return JSON.readValue(column, SERVERS_TYPE);
    } catch (JsonProcessingException parseFailure) {
      throw new IllegalStateException("replaced_settings.servers cannot be read", parseFailure);
    }
  }
}
