package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.DashboardClient;

/** Patroni, etcd and Redis Sentinel, as in the reference deployment. */
final class PatroniControlPlane implements ControlPlane {
  private final ReferenceDeployment deployment;
  private final List<DashboardClient> clients = ReferenceDeployment.createClients(8008);

  PatroniControlPlane(ReferenceDeployment deployment) {
    this.deployment = deployment;
  }

  @Override
  public void create() {
    REGIONS.forEach(this::restart);
    REGIONS.forEach(region -> deployment.run("start-instance", region));
  }

  @Override
  public void restart(int region) {
    deployment.run("start-control-plane", region);
  }

  @Override
  public boolean hasTwoStandbys() {
    return members("quorum_standby").size() == 2;
  }

  @Override
  public boolean hasPrimary(int region) {
    return members("leader").contains(region);
  }

  /** Queries PostgreSQL, because Patroni names a leader before its promotion ends. */
  @Override
  public boolean acceptsWrites(int region) {
    try (Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://" + ReferenceDeployment.host(region) + "/postgres?loginTimeout=2",
            "postgres",
            ReferenceDeployment.PASSWORD)) {
      return Sql.one(connection, "select not pg_is_in_recovery()", row -> row.getBoolean(1));
    } catch (SQLException unavailable) {
      return false;
    }
  }

  @Override
  public void requestSwitchover(int region) {
    members("leader").stream()
        .filter(primary -> primary != region)
        .forEach(primary ->
            clients
                .get(primary - 1)
                .send(
                    "POST",
                    "/switchover",
                    "{\"leader\": \"control%d\", \"candidate\": \"control%d\"}"
                        .formatted(primary, region)));
  }

  @Override
  public int targetSeconds() {
    return 45;
  }

  private List<Integer> members(String role) {
    return clients
        .getFirst()
        .get("/cluster")
        .path("members")
        .valueStream()
        .filter(member -> member.path("role").asText().equals(role))
        .filter(member -> Set.of("running", "streaming").contains(member.path("state").asText()))
        .map(member -> ReferenceDeployment.regionNumber(member.path("name").asText()))
        .toList();
  }
}
