package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;
import static org.failoverdashboard.bench.regions.ReferenceDeployment.host;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Measures the floors: the seconds that PostgreSQL alone needs on these links. Nothing is detected,
 * checked or recorded. A measurement kills all processes, so it must run before the deployment
 * starts.
 */
record BareOperations(ReferenceDeployment deployment, CommandContext context) {
  private static final Duration PREPARATION_TIME = Duration.ofSeconds(4);

  private interface Operation {
    double measure(
        ClusterClients clients, Connection primary, Connection target, Connection follower)
        throws SQLException;
  }

  /**
   * Returns the time from a promotion to the first synchronous commit after the loss of this
   * region. The commands reach both standbys without delay.
   */
  double promotion(int region) {
    int successor = ReferenceDeployment.otherRegions(region).getFirst();
    return measure(
        region,
        successor,
        (clients, _, target, follower) -> {
          String conninfo = conninfo(follower).replace(host(region), host(successor));
          // The follower stops first, so that it cannot be ahead of the target.
          AlterSystem.writeAndReload(follower, "primary_conninfo", "");
          context.pause(Duration.ofMillis(500));
          deployment.run("isolate", region);
          long start = context.time().nanoTime();
          AlterSystem.writeAndReload(target, "primary_conninfo", "");
          Sql.execute(target, "select pg_promote(false)");
          AlterSystem.writeAndReload(follower, "primary_conninfo", conninfo);
          return (clients.awaitCommitOutside(region, start) - start) / 1e9;
        });
  }

  /**
   * Returns the client's gap, without the preparation, in a switchover from region 2 to region 3
   * with a new WAL segment and the other standby attached in advance. Its three commands are
   * delayed as if sent from region 1.
   */
  double switchover(List<Integer> roundTripMillis) {
    Duration toPrimary = Duration.ofMillis(roundTripMillis.get(0)).dividedBy(2);
    Duration toTarget = Duration.ofMillis(roundTripMillis.get(1)).dividedBy(2);
    return measure(
        2,
        3,
        (clients, primary, target, follower) -> {
          Sql.execute(primary, "select pg_switch_wal()");
          context.pause(PREPARATION_TIME);
          AlterSystem.writeAndReload(
              follower, "primary_conninfo", conninfo(follower).replace(host(2), host(3)));
          context.pause(PREPARATION_TIME);

          long start = context.time().nanoTime();
          AlterSystem.writeAndReload(primary, "default_transaction_read_only", "on");
          Sql.execute(
              primary,
              "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'client'",
              "select pg_sleep(0.02)");
          String end =
              Sql.one(primary, "select pg_current_wal_flush_lsn()", row -> row.getString(1));
          context.pause(toPrimary.plus(toTarget));
          String received = "select pg_last_wal_receive_lsn() >= ?::pg_lsn";
          while (!Sql.one(target, received, row -> row.getBoolean(1), end)) {
            context.pause(Duration.ofMillis(2));
          }
          context.pause(toTarget.multipliedBy(2));
          Sql.execute(target, "select pg_promote(false)");
          clients.awaitCommitOutside(2, start);
          return ClusterClients.longestGapSeconds(clients.commits(), start);
        });
  }

  private double measure(int region, int successor, Operation operation) {
    int third =
        REGIONS.stream().filter(it -> it != region && it != successor).findAny().orElseThrow();
    deployment.run("create-cluster", region);
    try (ClusterClients clients = new ClusterClients(region, deployment, context.time());
        Connection primary = clients.connectAsSuperuser(region);
        Connection target = clients.connectAsSuperuser(successor);
        Connection follower = clients.connectAsSuperuser(third)) {
      for (Connection node : List.of(primary, target)) {
        AlterSystem.writeAndReload(node, "synchronous_standby_names", "ANY 1 (*)");
      }
      deployment.await("the standbys to stream", clients::hasTwoStandbys);
      clients.fillHalfOfSegment();
      return operation.measure(clients, primary, target, follower);
    } catch (SQLException failure) {
      throw new LauncherException("Cannot measure the floor: " + failure.getMessage(), failure);
    } finally {
      REGIONS.forEach(it -> deployment.run("kill", it));
      deployment.run("reconnect", region);
    }
  }

  private static String conninfo(Connection standby) throws SQLException {
    return Sql.one(standby, "show primary_conninfo", row -> row.getString(1));
  }
}
