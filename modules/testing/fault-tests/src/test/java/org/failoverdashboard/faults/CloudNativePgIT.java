package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Forwards each kind of switchover to a simulated operator that runs real PostgreSQL servers. */
@Timeout(480)
@Tag("managers")
@Tag("fault")
final class CloudNativePgIT {
  private static final Actor ANN = Actor.user("ann");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();

  @Test
  void supportsEvacuationScheduledSwitchoverAndCrossClusterHandover() throws IOException {
    try (StandInKubernetes kubernetes = new StandInKubernetes(directory);
        StandInOperator operator = new StandInOperator(directory, kubernetes);
        LabControlDatabase control = new LabControlDatabase(directory.resolve("control"));
        LabInstance instance = startInstance(control, operator)) {
      operator.start();
      operator.sqlClient("east-1").execute("create table written as select 1");
      instance.start();

      awaitPossible(instance, request("east", "east-2"));
      assertThat(kubernetes.patches).isEmpty();
      UUID scheduleId =
          instance
              .scheduler()
              .schedule(
                  new SwitchoverScheduler.Request(
                      "east", "east-2", time.now().plusSeconds(600), TIMEOUT, "a new kernel"),
                  ANN,
                  Set.of("ann"),
                  null,
                  null);
      control.execute("update appointment set begins_at = now() where id = ?", scheduleId);
      Eventually.holds(
          "the scheduled switchover ends",
          TIMEOUT,
          () ->
              !control.queryTexts("select id from operation where ended_at is not null").isEmpty());
      assertThat(
              control.queryText("select ended_as || ' ' || rule || ' ' || outcome from operation"))
          .startsWith("COMPLETED cloudnativepg CloudNativePG");
      assertThat(control.publishedPrimary("east")).isEqualTo("east-2");
      operator.sqlClient("east-2").execute("insert into written values (2)");

      awaitPossible(instance, request("east", "east-1"));
      UUID moveId =
          instance
              .moveService()
              .begin(
                  new RegionMoveService.Request(
                      RegionMove.Kind.EVACUATE, "east-2", false, "a planned outage", false),
                  ANN,
                  Set.of("ann"),
                  null);
      Eventually.holds(
          "the evacuation ends",
          TIMEOUT,
          () ->
              instance.moveService().move(moveId).orElseThrow().state()
                  == RegionMove.Progress.DONE);
      assertThat(control.publishedPrimary("east")).isEqualTo("east-1");

      awaitPossible(instance, request("east", "west"));
      kubernetes.forbidden.add("west");
      assertThat(execute(instance, request("east", "west"), Operation.State.REFUSED))
          .contains("cannot patch west");
      assertThat(kubernetes.patches).as("east was not demoted").hasSize(2);
      kubernetes.forbidden.clear();

      for (String from : List.of("east", "west")) {
        String to = from.equals("east") ? "west" : "east";
        awaitPossible(instance, request(from, to));
        operator.sqlClient(from + "-1").execute("insert into written values (3)");
        execute(instance, request(from, to), Operation.State.COMPLETED);
        assertThat(control.queryTexts("select name from cluster where primary_node is not null"))
            .containsExactly(to);
        assertThat(operator.sqlClient(from + "-1").holds("select pg_is_in_recovery()")).isTrue();
      }
      assertThat(operator.sqlClient("east-1").number("select count(*) from written")).isEqualTo(4);
      assertThat(control.queryTexts("select id from failover")).as("native operations").isEmpty();
    }
  }

  private static Request request(String cluster, String target) {
    return new Request(cluster, Operation.Kind.SWITCHOVER, target, List.of(), "maintenance");
  }

  private static void awaitPossible(LabInstance instance, Request request) {
    Eventually.holds(
        request + " is possible",
        TIMEOUT,
        () ->
            instance.seesCluster("east")
                && instance.seesCluster("west")
                && instance.operationService().dryRun(request, ANN).outcome()
                    == DecisionOutcome.SWITCH_OVER);
  }

  private static String execute(LabInstance instance, Request request, Operation.State expected) {
    UUID id = instance.operationService().submit(request, ANN, null);
    Eventually.holds(request + " ends", TIMEOUT, () -> instance.operation(id).endedAt() != null);
    Operation operation = instance.operation(id);
    assertThat(operation.state()).as(operation.outcome()).isEqualTo(expected);
    return String.valueOf(operation.outcome());
  }

  /** Each pod is in a region of the same name. */
  private LabInstance startInstance(LabControlDatabase control, StandInOperator operator) {
    for (String cluster : List.of("east", "west")) {
      control.execute(
          "insert into cluster (id, name, policy, term, cloudnativepg) values (?, ?, ?::jsonb, 1, ?)",
          NodeFixtures.id(cluster),
          cluster,
          "{\"probe_interval_ms\": 200, \"silence_limit_ms\": 20000}",
          "local/databases/" + cluster);
    }
    Map<String, HostPort> nodes = new HashMap<>();
    for (String pod : StandInOperator.PODS) {
      HostPort address = operator.pod(pod).address();
      nodes.put(pod, address);
      control.execute("insert into region values (?, ?, 0, 0, ?)", pod, pod, pod);
      control.execute(
          """
          insert into node (id, cluster_id, name, region_code, host, port, replication_host,
                            replication_port, promotion, db_user, db_name, password_reference)
          values (?, ?, ?, ?, '127.0.0.1', ?, '127.0.0.1', ?, 'ALLOWED', 'postgres', 'postgres', 'env:UNUSED')
          """,
          NodeFixtures.id(pod),
          NodeFixtures.id(pod.substring(0, pod.indexOf('-'))),
          pod,
          pod,
          address.port(),
          address.port());
    }
    return new LabInstance(
        new LabInstanceSettings(
            "one",
            control.server().address(),
            nodes,
            new Credentials("postgres", StandInOperator.PASSWORD, "postgres"),
            Optional.empty(),
            Optional.empty(),
            Map.of("FAILOVER_KUBERNETES_DIRECTORY", directory.toString())),
        time,
        _ -> {});
  }
}
