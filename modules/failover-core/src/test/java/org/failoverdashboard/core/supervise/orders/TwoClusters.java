package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.Poolers;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Alpha leads the main cluster, delta its standby cluster; the Patroni of both is played here. */
abstract class TwoClusters implements ManagerClient {
  private static final ClusterId WEST = new ClusterId(new UUID(0, 2));
  private static final PatroniStandbyConfig BEFORE =
      new PatroniStandbyConfig("vip", "5432", "away");

  static final String AIM =
      "west {standby_cluster={host=alpha, port=5432, primary_slot_name=null}}";
  static final String DEMOTE =
      "main {standby_cluster={host=delta, port=5432, primary_slot_name=away}}";
  static final String DEMOTE_TO_BOTH =
      "main {standby_cluster={host=delta,epsilon, port=5432,5432, primary_slot_name=away}}";
  static final String PROMOTE = "west {slots={away={type=physical}}, standby_cluster=null}";
  static final String RELEASE = "main {slots={away=null}}";
  static final String BACK = "main {standby_cluster=null}";
  static final String AS_BEFORE =
      "west {standby_cluster={host=vip, port=5432, primary_slot_name=away}}";

  final TestCluster west =
      new TestCluster()
          .joined("delta")
          .without("alpha", "beta", "gamma")
          .published("delta")
          .streams("delta", 1000, 1, "vip");
  final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  final List<String> told = new ArrayList<>();
  boolean received = true;
  boolean paused;
  boolean late;
  String mainLeader = "alpha";
  boolean mainSilent;
  private boolean mainDemoted;
  final ScriptedClock time = new ScriptedClock(room);

  /** What is otherwise than usual once Patroni was told that. */
  final Map<String, Runnable> upon = new HashMap<>();

  /** What it does not take, and after how long it was told that each time. */
  final Map<String, List<Duration>> notTaken = new HashMap<>();

  private final NodeId alpha = room.seen.node("alpha").id();

  TwoClusters() {
    room.others.put(WEST, west);
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return true;
  }

  @Override
  public ManagerStatus status(Cluster cluster) {
    boolean away = isWest(cluster);
    String leader = away ? "delta" : mainLeader;
    String role = away || mainDemoted ? "standby_leader" : "leader";
    return new ManagerStatus(
        paused && away, List.of(new Member(leader, role, "running", null, false)), null);
  }

  private static boolean isWest(Cluster cluster) {
    return cluster.node("delta").isPresent();
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target) {
    throw new AssertionError("it is told by its configuration");
  }

  @Override
  public Map<String, Object> config(Cluster cluster) {
    if (mainSilent && !isWest(cluster)) {
      return Map.of();
    }
    return isWest(cluster)
        ? Map.of(
            "standby_cluster", Map.of("host", "vip", "port", 5432, "primary_slot_name", "away"))
        : Map.of("slots", Map.of("away", Map.of("type", "physical")));
  }

  /** As Patroni does what it is told, at once. */
  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, Object> config) {
    assertThat(first).isNotNull();
    String what = (isWest(cluster) ? "west " : "main ") + new TreeMap<>(config);
    List<Duration> inVain = notTaken.get(what);
    if (inVain != null) {
      inVain.add(time.waited());
      return new ManagerResponse(false, false, "no answer");
    }
    told.add(what);
    switch (what) {
      case AIM -> west.streams("delta", 1000, 1, "alpha");
      case DEMOTE, DEMOTE_TO_BOTH -> {
        mainDemoted = true;
        room.seen.receivesNothing("alpha", 1100);
        west.streams("delta", received ? 1100 : 1000, 1, "alpha");
      }
      case PROMOTE -> {
        west.writes("delta", 1100, 2);
        room.seen.published(null).streams("alpha", 1100, 2, "delta");
      }
      case BACK -> room.seen.writes("alpha", 1100, 2);
      default -> assertThat(what).isIn(RELEASE, AS_BEFORE);
    }
    upon.getOrDefault(what, () -> {}).run();
    boolean both =
        room.seen.observations().node(room.seen.node("alpha").id()).orElseThrow().acceptsWrites()
            && west.observations().nodes().getFirst().acceptsWrites();
    assertThat(both).as("both take writes").isFalse();
    return new ManagerResponse(true, true, "");
  }

  SupervisorContext context() {
    return new SupervisorContext(
        room,
        room.records,
        room.records,
        room.servers,
        room,
        room.emitter(),
        time,
        StepTimeouts.DEFAULT,
        this,
        Poolers.NONE,
        HookRunner.NONE,
        SlotHandover.Factory.NONE,
        Optional.empty(),
        SupervisorContext.ErrorListener.NONE);
  }

  void carryOut(@Nullable Step recorded) throws InterruptedException {
    Begun begun = recorded == null ? null : new Begun(recorded, new UUID(0, 8), alpha, BEFORE);
    ClusterSupervisor supervisor = room.supervisor(context());
    supervisor.submit(
        new PendingOperation(
            new UUID(0, 7),
            room.seen.cluster().id(),
            PendingOperation.Kind.SWITCHOVER,
            null,
            Set.of(),
            Actor.person("admin"),
            "why",
            false,
            new ClusterSwitchover(WEST, begun, late)));
    supervisor.evaluate();
    assertThat(room.servers.log).isEmpty();
  }

  Map<String, Object> payloadOf(String type) {
    assertThat(room.eventTypes()).containsOnlyOnce(type);
    return room.events.get(room.eventTypes().indexOf(type)).payload();
  }
}
