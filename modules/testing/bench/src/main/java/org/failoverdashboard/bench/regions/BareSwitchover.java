package org.failoverdashboard.bench.regions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Measures the floor: a switchover from region 2 to region 3 with a new WAL segment and the other
 * standby attached in advance. Its three commands are delayed as if sent from region 1. Nothing is
 * checked, recorded or stopped.
 */
record BareSwitchover(
    ReferenceDeployment deployment, CommandContext context, List<Integer> roundTripMillis) {
  private static final Duration PREPARATION_TIME = Duration.ofSeconds(4);

  /**
   * Returns the client's gap in seconds, without the preparation. It kills all processes, so it
   * must run before the deployment starts.
   */
  double measure() {
    Duration toPrimary = Duration.ofMillis(roundTripMillis.get(0)).dividedBy(2);
    Duration toTarget = Duration.ofMillis(roundTripMillis.get(1)).dividedBy(2);
    deployment.run("create-cluster", 2);
    try (ClusterClients clients = new ClusterClients(2, context);
        Connection primary = clients.connectAsSuperuser(2);
        Connection target = clients.connectAsSuperuser(3);
        Connection follower = clients.connectAsSuperuser(1)) {
      for (Connection node : List.of(primary, target)) {
        AlterSystem.writeAndReload(node, "synchronous_standby_names", "ANY 1 (*)");
      }
      clients.start();
      deployment.await(
          "the standbys to stream", () -> clients.primaryRegion() != 0 && clients.hasTwoStandbys());
      deployment.await("a half-full WAL segment", clients::fillHalfOfSegment);
      Sql.execute(primary, "select pg_switch_wal()");
      context.pause(PREPARATION_TIME);
      String conninfo = Sql.one(follower, "show primary_conninfo", row -> row.getString(1));
      AlterSystem.writeAndReload(
          follower,
          "primary_conninfo",
          conninfo.replace(ReferenceDeployment.host(2), ReferenceDeployment.host(3)));
      context.pause(PREPARATION_TIME);

      long start = context.time().nanoTime();
      AlterSystem.writeAndReload(primary, "default_transaction_read_only", "on");
      Sql.execute(
          primary,
          "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'client'",
          "select pg_sleep(0.02)");
      String end = Sql.one(primary, "select pg_current_wal_flush_lsn()", row -> row.getString(1));
      context.pause(toPrimary.plus(toTarget));
      while (!Sql.one(
          target, "select pg_last_wal_receive_lsn() >= ?::pg_lsn", row -> row.getBoolean(1), end)) {
        context.pause(Duration.ofMillis(2));
      }
      context.pause(toTarget.multipliedBy(2));
      Sql.execute(target, "select pg_promote(false)");
      deployment.await("a commit after the bare switchover", () -> clients.primaryRegion() == 3);
      return ClusterClients.longestGapSeconds(clients.commits(), start);
    } catch (SQLException failure) {
      throw new LauncherException("The bare switchover failed: " + failure.getMessage(), failure);
    } finally {
      ReferenceDeployment.REGIONS.forEach(region -> deployment.run("kill", region));
    }
  }
}
