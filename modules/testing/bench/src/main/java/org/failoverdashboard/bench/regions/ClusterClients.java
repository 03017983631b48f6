package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.regionNumber;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.failoverdashboard.launcher.LauncherException;

/** A {@link SplitBrainDetector} on one cluster of the deployment, and queries on its primary. */
final class ClusterClients implements AutoCloseable {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

  private final int cluster;
  private final ReferenceDeployment deployment;
  private final SplitBrainDetector writers;

  /** Starts to write. */
  ClusterClients(int cluster, ReferenceDeployment deployment, Time time) {
    this.cluster = cluster;
    this.deployment = deployment;
    Map<String, SqlClient.Source> nodes = new HashMap<>();
    ReferenceDeployment.REGIONS.forEach(
        region -> nodes.put("region" + region, () -> connect(region, "client")));
    this.writers = new SplitBrainDetector(nodes, WRITE_INTERVAL, time);
  }

  int clusterNumber() {
    return cluster;
  }

  List<Write> commits() {
    return writers.writes();
  }

  /** The region of the latest commit; 0 before the first. */
  int primaryRegion() {
    List<Write> commits = commits();
    return commits.isEmpty() ? 0 : regionNumber(commits.getLast().node());
  }

  /** Returns when another region acknowledged its first commit that was sent after this time. */
  long awaitCommitOutside(int region, long sinceNanos) {
    Predicate<Write> isOutside =
        commit -> regionNumber(commit.node()) != region && commit.sentNanos() - sinceNanos > 0;
    deployment.await(
        "cluster" + cluster + " to accept writes", () -> commits().stream().anyMatch(isOutside));
    return commits().stream().filter(isOutside).findFirst().orElseThrow().acknowledgedNanos();
  }

  /**
   * Returns the longest time between two acknowledgements, of which the later follows the given
   * time.
   */
  static double longestGapSeconds(List<Write> commits, long sinceNanos) {
    return commits.stream()
            .map(Write::acknowledgedNanos)
            .sorted()
            .gather(Gatherers.windowSliding(2))
            .filter(pair -> pair.getLast() - sinceNanos > 0)
            .mapToLong(pair -> pair.getLast() - pair.getFirst())
            .max()
            .orElseThrow()
        / 1e9;
  }

  boolean hasTwoStandbys() {
    if (primaryRegion() == 0) {
      return false;
    }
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
   * standby streams its segment again from the start. Returns when the standbys have caught up.
   */
  void fillHalfOfSegment() {
    deployment.await("a half-full WAL segment", this::tryToFillHalfOfSegment);
  }

  private boolean tryToFillHalfOfSegment() {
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

  /** Fails if the primary lacks an acknowledged row, or if two nodes acknowledged writes. */
  void verify() {
    int lost =
        writers.lostWritesOn(new SqlClient(() -> connectAsSuperuser(primaryRegion()))).size();
    long late = SplitBrainDetector.countSecondWriterCommits(commits());
    if (lost + late > 0) {
      throw new LauncherException(
          "cluster%d lost %d acknowledged rows, and a second writer acknowledged %d."
              .formatted(cluster, lost, late));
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
    writers.close();
  }
}
