package org.failoverdashboard.core.supervise.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Alpha leads the main cluster, delta its standby cluster; the Patroni of both is played here. */
abstract class TwoClusters implements ManagerClient {
  private static final ClusterId WEST = new ClusterId(new UUID(0, 2));
  private static final PatroniStandbyConfig ORIGINAL_CONFIG =
      new PatroniStandbyConfig("vip", "5432", "away");

  static final String REPOINT_PATCH =
      "west {standby_cluster={host=alpha, port=5432, primary_slot_name=null}}";
  static final String DEMOTE_PATCH =
      "main {standby_cluster={host=delta, port=5432, primary_slot_name=away}}";
  static final String DEMOTE_TWO_HOSTS_PATCH =
      "main {standby_cluster={host=delta,epsilon, port=5432,5432, primary_slot_name=away}}";
  static final String PROMOTE_PATCH = "west {slots={away={type=physical}}, standby_cluster=null}";
  static final String RELEASE_SLOT_PATCH = "main {slots={away=null}}";
  static final String RESTORE_MAIN_PATCH = "main {standby_cluster=null}";
  static final String RESTORE_CONFIG_PATCH =
      "west {standby_cluster={host=vip, port=5432, primary_slot_name=away}}";

  final TestCluster west =
      new TestCluster()
          .withNode("delta")
          .withoutNodes("alpha", "beta", "gamma")
          .withPrimary("delta")
          .streams("delta", 1000, 1, "vip");
  final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  final List<String> patches = new ArrayList<>();
  boolean walReceived = true;
  boolean paused;
  boolean overdue;
  String mainLeader = "alpha";
  boolean mainUnresponsive;
  private boolean mainDemoted;
  final ScriptedClock time = new ScriptedClock(fixture);

  /** Actions that run when Patroni receives the given patch. */
  final Map<String, Runnable> patchActions = new HashMap<>();

  /** The patches that Patroni rejects, each with the elapsed time of every attempt. */
  final Map<String, List<Duration>> rejectedPatches = new HashMap<>();

  private final NodeId alpha = fixture.testCluster.node("alpha").id();

  TwoClusters() {
    fixture.otherClusters.put(WEST, west);
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return true;
  }

  @Override
  public ManagerStatus status(Cluster cluster) {
    boolean inWest = isWest(cluster);
    String leader = inWest ? "delta" : mainLeader;
    String role = inWest || mainDemoted ? "standby_leader" : "leader";
    return new ManagerStatus(
        paused && inWest, List.of(new Member(leader, role, "running", null, false)), null);
  }

  private static boolean isWest(Cluster cluster) {
    return cluster.node("delta").isPresent();
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus knownStatus,
      @Nullable Node target) {
    throw new AssertionError("this manager is controlled through its configuration");
  }

  @Override
  public Map<String, Object> config(Cluster cluster) {
    if (mainUnresponsive && !isWest(cluster)) {
      return Map.of();
    }
    return isWest(cluster)
        ? Map.of(
            "standby_cluster", Map.of("host", "vip", "port", 5432, "primary_slot_name", "away"))
        : Map.of("slots", Map.of("away", Map.of("type", "physical")));
  }

  /** Applies the patch and simulates its effect in Patroni immediately. */
  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, Object> config) {
    assertThat(first).isNotNull();
    String patch = (isWest(cluster) ? "west " : "main ") + new TreeMap<>(config);
    List<Duration> rejectionTimes = rejectedPatches.get(patch);
    if (rejectionTimes != null) {
      rejectionTimes.add(time.elapsed());
      return new ManagerResponse(false, false, "no answer");
    }
    patches.add(patch);
    switch (patch) {
      case REPOINT_PATCH -> west.streams("delta", 1000, 1, "alpha");
      case DEMOTE_PATCH, DEMOTE_TWO_HOSTS_PATCH -> {
        mainDemoted = true;
        fixture.testCluster.receivesNothing("alpha", 1100);
        west.streams("delta", walReceived ? 1100 : 1000, 1, "alpha");
      }
      case PROMOTE_PATCH -> {
        west.writes("delta", 1100, 2);
        fixture.testCluster.withPrimary(null).streams("alpha", 1100, 2, "delta");
      }
      case RESTORE_MAIN_PATCH -> fixture.testCluster.writes("alpha", 1100, 2);
      default -> assertThat(patch).isIn(RELEASE_SLOT_PATCH, RESTORE_CONFIG_PATCH);
    }
    patchActions.getOrDefault(patch, () -> {}).run();
    boolean bothWritable =
        fixture
                .testCluster
                .observations()
                .node(fixture.testCluster.node("alpha").id())
                .orElseThrow()
                .acceptsWrites()
            && west.observations().nodes().getFirst().acceptsWrites();
    assertThat(bothWritable).as("both take writes").isFalse();
    return new ManagerResponse(true, true, "");
  }

  SupervisorContext context() {
    return fixture.supervisorContext(fixture, time, this);
  }

  void execute(@Nullable Step recordedStep) throws InterruptedException {
    Begun begun =
        recordedStep == null
            ? null
            : new Begun(recordedStep, new UUID(0, 8), alpha, ORIGINAL_CONFIG);
    ClusterSupervisor supervisor = fixture.supervisor(context());
    supervisor.submit(
        new PendingOperation(
            new UUID(0, 7),
            fixture.testCluster.cluster().id(),
            PendingOperation.Kind.SWITCHOVER,
            null,
            Set.of(),
            Actor.user("admin"),
            "why",
            false,
            new ClusterSwitchover(WEST, begun, overdue),
            null));
    supervisor.evaluate();
    assertThat(fixture.servers.log).isEmpty();
  }

  Map<String, Object> payloadOf(String type) {
    return fixture.singleEvent(type).payload();
  }
}
