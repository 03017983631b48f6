package org.failoverdashboard.history.internal.incidents;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.DrillHistory;

/** Reads the event store, because a drill can be older than the incidents in memory. */
@SingletonBean
public final class JdbcDrillHistory implements DrillHistory {
  private static final String LAST_DRILLS_SQL =
      """
      select substr(stream, length('cluster:') + 1) as cluster, max(at) as at
      from event started
      where type in ('incident.suspected', 'incident.ordered')
        and payload ->> 'kind' in ('DRILL', 'SWITCHOVER')
        and exists (select from event
                    where incident = started.incident and type = 'incident.streaming_again')
      group by stream
      """;

  private final DataSource controlDatabase;

  @Inject
  public JdbcDrillHistory(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  @Override
  public Map<String, Instant> lastDrills() {
    try {
      return Sql.list(
              controlDatabase,
              LAST_DRILLS_SQL,
              row -> Map.entry(row.getString("cluster"), Sql.instant(row, "at")))
          .stream()
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }
}
