package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that running the SQL suggested by a readiness finding resolves it. */
@Tag("failover")
@Tag("fault")
class RemediesIT {
  private static final String CLUSTER = "orders";

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();

  @Test
  void suggestedGrantsFixMissingPrivilegesOneByOne() throws SQLException {
    LabSpec spec = LabSpec.synchronous(CLUSTER, directory, "eu", "us", "ap");
    try (LabCluster cluster = LabCluster.start(spec, time);
        LabControlDatabase controlDatabase = new LabControlDatabase(directory)) {
      SqlClient primary = SqlClient.on(cluster.nodes().getFirst());
      LabNode nodeWithoutSlots = cluster.nodes().getLast();
      primary.execute(
          "create role newcomer login password 'n'",
          // With no right to act at all it is taken to be there for watching.
          "grant execute on function pg_promote to newcomer",
          "select pg_create_physical_replication_slot('us', true)");
      SqlClient.on(cluster.nodes().get(1))
          .execute("alter system set primary_slot_name = 'us'", "select pg_reload_conf()");
      SqlClient.on(nodeWithoutSlots).execute("alter system set max_replication_slots = 0");
      nodeWithoutSlots.server().restart();
      controlDatabase.declareCluster(CLUSTER, cluster.nodes(), Policies.withShortDelays());

      try (LabInstance labInstance =
          new LabInstance(settings(cluster, controlDatabase), time, event -> {}).start()) {
        for (String checkName : List.of("right-to-see", "right-to-promote", "right-to-fence")) {
          primary.execute(awaitRemedySql(labInstance, checkName));
          awaitFindingCleared(labInstance, checkName);
        }

        // An earlier remedy granted REPLICATION, which the slots need too.
        primary.execute("alter role newcomer noreplication");
        Eventually.holds(
            "the privilege is missing",
            () ->
                awaitRemedySql(labInstance, "slots-missing-synchronous").contains(" REPLICATION"));
        String right = awaitRemedySql(labInstance, "slots-missing-synchronous");
        primary.execute("grant alter system on parameter primary_slot_name to newcomer");
        assertThat(awaitRemedySql(labInstance, "slots-missing")).isEqualTo(right);
        primary.execute(right);
        Eventually.holds(
            "only room is missing",
            FaultLab.TIMEOUT,
            () -> !awaitRemedySql(labInstance, "slots-missing").equals(right));

        SqlClient.on(nodeWithoutSlots).execute(awaitRemedySql(labInstance, "slots-missing"));
        nodeWithoutSlots.server().restart();
        Eventually.holds(
            "the program has made the slot",
            FaultLab.TIMEOUT.multipliedBy(2),
            () ->
                SqlClient.on(nodeWithoutSlots)
                    .holds("select count(*) = 1 from pg_replication_slots where slot_name = 'us'"));
        awaitFindingCleared(labInstance, "slots-missing");
      }
    }
  }

  private static LabInstanceSettings settings(
      LabCluster cluster, LabControlDatabase controlDatabase) {
    return new LabInstanceSettings(
        "one",
        controlDatabase.server().address(),
        cluster.nodes().stream().collect(Collectors.toMap(LabNode::name, LabNode::address)),
        new Credentials("newcomer", "n", "postgres"));
  }

  private static String awaitRemedySql(LabInstance labInstance, String checkName) {
    Eventually.holds(checkName, FaultLab.TIMEOUT, () -> labInstance.finding(checkName).isPresent());
    return Objects.requireNonNull(labInstance.finding(checkName).orElseThrow().statement());
  }

  private static void awaitFindingCleared(LabInstance labInstance, String checkName) {
    Eventually.holds(
        "no more " + checkName, FaultLab.TIMEOUT, () -> labInstance.finding(checkName).isEmpty());
  }
}
