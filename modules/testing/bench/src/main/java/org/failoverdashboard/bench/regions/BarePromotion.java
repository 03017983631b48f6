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
 * Measures the floor: the time that PostgreSQL needs on these links from a promotion to the first
 * synchronous commit. The commands reach both standbys without delay, and nothing is detected,
 * recorded or fenced.
 */
final class BarePromotion {
  private BarePromotion() {}

  /**
   * Returns the seconds for the loss of this region. It kills all processes, so it must run before
   * the deployment starts.
   */
  static double measure(int region, ReferenceDeployment deployment, CommandContext context) {
    List<Integer> survivors = ReferenceDeployment.otherRegions(region);
    deployment.run("create-cluster", region);
    try (ClusterClients clients = new ClusterClients(region, context);
        Connection primary = clients.connectAsSuperuser(region);
        Connection candidate = clients.connectAsSuperuser(survivors.getFirst());
        Connection follower = clients.connectAsSuperuser(survivors.getLast())) {
      for (Connection node : List.of(primary, candidate)) {
        AlterSystem.writeAndReload(node, "synchronous_standby_names", "ANY 1 (*)");
      }
      clients.start();
      deployment.await(
          "the standbys to stream", () -> clients.primaryRegion() != 0 && clients.hasTwoStandbys());
      deployment.await("a half-full WAL segment", clients::fillHalfOfSegment);
      String primaryConninfo = Sql.one(follower, "show primary_conninfo", row -> row.getString(1));
      // The follower stops first, so that it cannot be ahead of the candidate.
      AlterSystem.writeAndReload(follower, "primary_conninfo", "");
      context.pause(Duration.ofMillis(500));
      deployment.run("isolate", region);

      long start = context.time().nanoTime();
      AlterSystem.writeAndReload(candidate, "primary_conninfo", "");
      Sql.execute(candidate, "select pg_promote(false)");
      AlterSystem.writeAndReload(
          follower,
          "primary_conninfo",
          primaryConninfo.replace(
              ReferenceDeployment.host(region), ReferenceDeployment.host(survivors.getFirst())));
      deployment.await(
          "a commit after the bare promotion",
          () -> clients.firstCommitOutside(region, start).isPresent());
      return (clients.firstCommitOutside(region, start).orElseThrow().acknowledgedNanos() - start)
          / 1e9;
    } catch (SQLException failure) {
      throw new LauncherException("The bare promotion failed: " + failure.getMessage());
    } finally {
      ReferenceDeployment.REGIONS.forEach(survivor -> deployment.run("kill", survivor));
      deployment.run("reconnect", region);
    }
  }
}
