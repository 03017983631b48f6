package org.failoverdashboard.group.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.group.domain.Heartbeat;
import org.jspecify.annotations.Nullable;

/** Reads where the monitored primaries are, so that the control primary can avoid their regions. */
public final class PlacementQuery {
  private static final String PRIMARIES_SQL =
      "select region_code, count(*) from cluster join node on node.id = primary_node group by 1";
  private static final String AVOIDED_SQL =
      """
      select unnest(regions) from region_move where kind = 'EVACUATE' and opened_at is null
      union select unnest(regions) from degradation where scope = 'REGION'
      """;
  private static final String BUSY_SQL =
      """
      select exists (select from failover where state = 'RUNNING')
          or exists (select from operation where ended_at is null and expires_at > now())
          or exists (select from region_move where ended_at is null and not held)
      """;

  private PlacementQuery() {}

  /** Returns null if the database has no tables. */
  public static Heartbeat.@Nullable Placement read(DataSource database) throws SQLException {
    try (Connection connection = database.getConnection()) {
      if (Sql.one(
          connection, "select to_regclass('degradation') is null", row -> row.getBoolean(1))) {
        return null;
      }
      Map<String, Integer> primaries = new HashMap<>();
      Sql.each(connection, PRIMARIES_SQL, row -> primaries.put(row.getString(1), row.getInt(2)));
      return new Heartbeat.Placement(
          primaries,
          Set.copyOf(Sql.list(connection, AVOIDED_SQL, row -> row.getString(1))),
          Sql.one(connection, BUSY_SQL, row -> row.getBoolean(1)));
    }
  }
}
