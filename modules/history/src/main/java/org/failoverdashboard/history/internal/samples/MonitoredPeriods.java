package org.failoverdashboard.history.internal.samples;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.domain.incidents.TimeRanges;
import org.failoverdashboard.history.domain.incidents.TimeRanges.Range;

/**
 * Records when instances take samples, and derives when each cluster was monitored. Reading the
 * samples themselves would be too slow for a large fleet.
 */
public final class MonitoredPeriods {
  /** Samples are taken every second, but a busy instance takes and writes them late. */
  private static final Duration MAX_GAP = Duration.ofSeconds(10);

  private static final String EXTEND_SQL =
      """
      update monitored_period set ended_at = greatest(ended_at, ?)
      where observer = ? and started_at <= ? and ended_at >= ?
      """;

  private static final String INSERT_PERIOD_SQL =
      """
      insert into monitored_period (observer, started_at, ended_at) values (?, ?, ?)
      on conflict do nothing
      """;

  private static final String INVENTORY_CHANGES_SQL =
      """
      select stream, at, type = 'inventory.cluster_created' as created from event
      where type in ('inventory.cluster_created', 'inventory.cluster_deleted') order by position
      """;

  private MonitoredPeriods() {}

  static void record(Connection connection, String instanceName, List<NodeSample> samples)
      throws SQLException {
    List<Range> periods = new ArrayList<>();
    for (Instant sampledAt : samples.stream().map(NodeSample::at).distinct().sorted().toList()) {
      boolean extendsLastPeriod =
          !periods.isEmpty() && !periods.getLast().to().plus(MAX_GAP).isBefore(sampledAt);
      periods.add(
          new Range(extendsLastPeriod ? periods.removeLast().from() : sampledAt, sampledAt));
    }
    for (Range period : periods) {
      Instant from = period.from();
      if (Sql.update(connection, EXTEND_SQL, period.to(), instanceName, from, from.minus(MAX_GAP))
          == 0) {
        Sql.update(connection, INSERT_PERIOD_SQL, instanceName, from, period.to());
      }
    }
  }

  /**
   * Returns, by cluster name, when the cluster was in the inventory and an instance was running.
   */
  public static Function<String, TimeRanges> read(DataSource database, Instant now)
      throws SQLException {
    TimeRanges uptime =
        new TimeRanges(
            Sql.list(
                database,
                "select started_at, ended_at from monitored_period",
                row -> {
                  Instant end = Sql.instant(row, "ended_at");
                  return new Range(
                      Sql.instant(row, "started_at"), end.plus(MAX_GAP).isAfter(now) ? now : end);
                }));
    Map<String, List<Range>> lifetimesByStream = readLifetimes(database);
    return cluster -> {
      List<Range> lifetime = lifetimesByStream.get(DomainEvent.clusterStream(cluster));
      return lifetime == null ? uptime : uptime.intersect(new TimeRanges(lifetime));
    };
  }

  /** A name can be reused, and retention may have deleted the event of its first creation. */
  private static Map<String, List<Range>> readLifetimes(DataSource database) throws SQLException {
    Map<String, List<Range>> lifetimesByStream = new HashMap<>();
    Sql.each(
        database,
        INVENTORY_CHANGES_SQL,
        row -> {
          List<Range> ranges =
              lifetimesByStream.computeIfAbsent(row.getString("stream"), _ -> new ArrayList<>());
          Instant changedAt = Sql.instant(row, "at");
          if (row.getBoolean("created")) {
            ranges.add(new Range(changedAt, Instant.MAX));
          } else {
            ranges.add(
                new Range(ranges.isEmpty() ? Instant.MIN : ranges.removeLast().from(), changedAt));
          }
        });
    return lifetimesByStream;
  }
}
