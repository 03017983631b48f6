package org.failoverdashboard.bench.regions;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Writes to every node of one cluster at once, without asking which is the primary. A former
 * primary that still acknowledges commits is therefore detected, even in an isolated region.
 */
final class ClusterClients implements AutoCloseable {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

  /** An acknowledged commit. */
  record Commit(long id, int region, int timeline, long sentNanos, long acknowledgedNanos) {}

  private final int cluster;
  private final CommandContext context;
  private final AtomicLong lastRowId = new AtomicLong();
  private final ConcurrentLinkedDeque<Commit> commits = new ConcurrentLinkedDeque<>();
  private volatile boolean closed;

  ClusterClients(int cluster, CommandContext context) {
    this.cluster = cluster;
    this.context = context;
  }

  void start() {
    ReferenceDeployment.REGIONS.forEach(
        region -> Thread.ofPlatform().daemon().start(() -> writeContinuously(region)));
  }

  int clusterNumber() {
    return cluster;
  }

  List<Commit> commits() {
    return List.copyOf(commits);
  }

  /** The region of the latest commit; 0 before the first. */
  int primaryRegion() {
    return commits.isEmpty() ? 0 : commits.getLast().region();
  }

  Optional<Commit> firstCommitOutside(int region, long sinceNanos) {
    return commits.stream()
        .filter(commit -> commit.region() != region && commit.sentNanos() - sinceNanos > 0)
        .findFirst();
  }

  /**
   * Returns the longest time between two acknowledgements, of which the later follows the given
   * time.
   */
  static double longestGapSeconds(List<Commit> commits, long sinceNanos) {
    return commits.stream()
            .map(Commit::acknowledgedNanos)
            .sorted()
            .gather(Gatherers.windowSliding(2))
            .filter(pair -> pair.getLast() - sinceNanos > 0)
            .mapToLong(pair -> pair.getLast() - pair.getFirst())
            .max()
            .orElseThrow()
        / 1e9;
  }

  boolean hasTwoStandbys() {
    try (Connection connection = connectAsSuperuser(primaryRegion())) {
      return Sql.one(
              connection,
              "select count(distinct application_name) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum'",
              row -> row.getInt(1))
          == 2;
    } catch (SQLException unavailable) {
      return false;
    }
  }

  /**
   * Writes WAL up to the middle of a segment, the average position in production. A repointed
   * standby streams its segment again from the start.
   *
   * @return whether the standbys have caught up
   */
  boolean fillHalfOfSegment() {
    try (Connection connection = connectAsSuperuser(primaryRegion())) {
      Sql.execute(
          connection,
          """
          select pg_logical_emit_message(true, 'fill', repeat('x', ((24 << 20) - used) % (16 << 20)))
          from cast((pg_current_wal_insert_lsn() - '0/0') % (16 << 20) as int) used
          where used >> 20 <> 8
          """);
      return Sql.one(
          connection,
          "select bool_and(pg_current_wal_lsn() - replay_lsn < 65536) from pg_stat_replication",
          row -> row.getBoolean(1));
    } catch (SQLException unavailable) {
      return false;
    }
  }

  /** Counts the acknowledged rows that the primary lacks. */
  int lostRows() {
    Set<Long> missingIds =
        commits.stream().map(Commit::id).collect(Collectors.toCollection(HashSet::new));
    try (Connection connection = connectAsSuperuser(primaryRegion())) {
      Sql.each(connection, "select id from bench", row -> missingIds.remove(row.getLong(1)));
      return missingIds.size();
    } catch (SQLException failure) {
      throw new LauncherException(
          "Cannot read the rows of cluster" + cluster + ": " + failure.getMessage());
    }
  }

  /** Counts the commits that were sent to a node after its successor had acknowledged one. */
  static long secondWriterCommits(List<Commit> commits) {
    Map<Integer, Commit> firstCommitByTimeline = new HashMap<>();
    commits.forEach(commit -> firstCommitByTimeline.putIfAbsent(commit.timeline(), commit));
    return commits.stream()
        .filter(commit ->
            firstCommitByTimeline.values().stream()
                .anyMatch(first ->
                    first.region() != commit.region()
                        && first.timeline() >= commit.timeline()
                        && commit.sentNanos() - first.acknowledgedNanos() > 0))
        .count();
  }

  private void writeContinuously(int region) {
    while (!closed) {
      try (Connection connection = connect(region, "client")) {
        while (!closed) {
          if (!Sql.one(connection, "show transaction_read_only", row -> row.getBoolean(1))) {
            long rowId = lastRowId.incrementAndGet();
            long sentNanos = context.time().nanoTime();
            int timeline =
                Sql.one(
                    connection,
                    "insert into bench values (%d) returning left(pg_walfile_name(pg_current_wal_lsn()), 8)"
                        .formatted(rowId),
                    row -> Integer.parseInt(row.getString(1), 16));
            commits.add(new Commit(rowId, region, timeline, sentNanos, context.time().nanoTime()));
          }
          context.pause(WRITE_INTERVAL);
        }
      } catch (SQLException notAcknowledged) {
        context.pause(WRITE_INTERVAL);
      }
    }
  }

  Connection connectAsSuperuser(int region) throws SQLException {
    return connect(region, "postgres");
  }

  private Connection connect(int region, String user) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:620%d/postgres?connectTimeout=2&socketTimeout=15"
            .formatted(ReferenceDeployment.host(region), cluster),
        user,
        ReferenceDeployment.PASSWORD);
  }

  @Override
  public void close() {
    closed = true;
  }
}
