package org.failoverdashboard.failover.internal.hooks;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Shares the command failures of each cluster's latest operation between instances. */
final class HookFailureStore {

  private static final String UPDATE_SQL =
      """
      update failover
      set hook_failures = jsonb_strip_nulls(
            coalesce(hook_failures, '{}') || jsonb_build_object(?::text, ?::text))
      where id = ? and state = 'RUNNING'
      """;

  /** The minute before a retry leaves an operator time to request a manual failover. */
  private static final String SELECT_SQL =
      """
      select cluster.id, failure.key, failure.value, blocked
      from cluster
        join failover on failover.cluster_id = cluster.id and failover.term = cluster.term,
        jsonb_each_text(hook_failures) failure,
        lateral (select state = 'ABANDONED' and failure.key <> 'AFTER_FAILURE' as blocked) effect
      where not (blocked and target is not null)
        and clock_timestamp() - ended_at between interval '0'
            and case when blocked then interval '1 minute' else interval '1 hour' end
      order by failure.key
      """;

  /**
   * @param blocked whether the failure ended a failover that is now waiting for its retry
   */
  record Failure(ClusterId cluster, String hook, String message, boolean blocked) {}

  private final DataSource dataSource;
  private volatile Map<ClusterId, List<Failure>> recentFailures = Map.of();

  HookFailureStore(DataSource dataSource) {
    this.dataSource = dataSource;
  }

  /**
   * @param error null clears the failure of an earlier attempt
   */
  void write(UUID failoverId, Hook hook, @Nullable String error) throws SQLException {
    Sql.update(dataSource, UPDATE_SQL, hook.name(), error, failoverId);
  }

  void refresh() throws SQLException {
    recentFailures =
        Sql.list(
                dataSource,
                SELECT_SQL,
                row ->
                    new Failure(
                        new ClusterId(row.getObject(1, UUID.class)),
                        row.getString(2),
                        row.getString(3),
                        row.getBoolean(4)))
            .stream()
            .collect(Collectors.groupingBy(Failure::cluster));
  }

  List<Failure> recentFailures(ClusterId cluster) {
    return recentFailures.getOrDefault(cluster, List.of());
  }
}
