package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.PatroniCluster.Member;
import org.failoverdashboard.core.domain.StandbyConfig;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.core.supervise.Means;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Alpha leads the main cluster, delta its standby cluster; the Patroni of both is played here. */
class ClusterSwitchoverRunTest implements Patroni {
  private static final ClusterId WEST = new ClusterId(new UUID(0, 2));
  private static final StandbyConfig BEFORE = new StandbyConfig("vip", "5432", "away");

  private static final String AIM =
      "west {standby_cluster={host=alpha, port=5432, primary_slot_name=null}}";
  private static final String DEMOTE =
      "main {standby_cluster={host=delta, port=5432, primary_slot_name=away}}";
  private static final String PROMOTE = "west {slots={away={type=physical}}, standby_cluster=null}";
  private static final String RELEASE = "main {slots={away=null}}";
  private static final String BACK = "main {standby_cluster=null}";
  private static final String AS_BEFORE =
      "west {standby_cluster={host=vip, port=5432, primary_slot_name=away}}";

  private final TestCluster west =
      new TestCluster()
          .joined("delta")
          .without("alpha", "beta", "gamma")
          .published("delta")
          .streams("delta", 1000, 1, "vip");
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final List<String> told = new ArrayList<>();
  private boolean received = true;
  private boolean paused;
  private boolean late;

  ClusterSwitchoverRunTest() {
    room.others.put(WEST, west);
  }

  @Override
  public boolean decides(ClusterId cluster) {
    return true;
  }

  @Override
  public PatroniCluster look(Cluster cluster) {
    boolean away = isWest(cluster);
    String leader = away ? "delta" : "alpha";
    String role = away ? "standby_leader" : "leader";
    return new PatroniCluster(
        paused && away, List.of(new Member(leader, role, "running", null, false)), null);
  }

  private static boolean isWest(Cluster cluster) {
    return cluster.node("delta").isPresent();
  }

  @Override
  public Answer order(
      Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target) {
    throw new AssertionError("it is told by its configuration");
  }

  @Override
  public Map<String, Object> config(Cluster cluster) {
    return isWest(cluster)
        ? Map.of(
            "standby_cluster", Map.of("host", "vip", "port", 5432, "primary_slot_name", "away"))
        : Map.of("slots", Map.of("away", Map.of("type", "physical")));
  }

  /** As Patroni does what it is told, at once. */
  @Override
  public Answer change(Cluster cluster, @Nullable Node first, Map<String, Object> config) {
    assertThat(first).isNotNull();
    String what = (isWest(cluster) ? "west " : "main ") + new TreeMap<>(config);
    told.add(what);
    switch (what) {
      case AIM -> west.streams("delta", 1000, 1, "alpha");
      case DEMOTE -> {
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
    boolean both =
        room.seen.observations().node(room.seen.node("alpha").id()).orElseThrow().takesWrites()
            && west.observations().nodes().getFirst().takesWrites();
    assertThat(both).as("both take writes").isFalse();
    return new Answer(true, true, "");
  }

  private void carryOut(@Nullable Step recorded) throws InterruptedException {
    Means means =
        new Means(
            room,
            room.records,
            room.records,
            room.servers,
            room,
            room.emitter(),
            room,
            Patience.DEFAULT,
            this);
    Begun begun =
        recorded == null
            ? null
            : new Begun(recorded, new UUID(0, 8), room.seen.node("alpha").id(), BEFORE);
    ClusterSupervisor supervisor = room.supervisor(means);
    supervisor.carryOut(
        new PlacedOrder(
            new UUID(0, 7),
            room.seen.cluster().id(),
            PlacedOrder.Kind.SWITCHOVER,
            null,
            Set.of(),
            Actor.person("admin"),
            "why",
            false,
            new ClusterSwitchover(WEST, begun, late)));
    supervisor.consider();
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void theMainClusterIsDemotedBeforeTheOtherOneIsPromoted() throws InterruptedException {
    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(room.records.log)
        .containsSubsequence(
            "intend AIMED", "intend DEMOTED", "intend PROMOTED", "carry out cluster-switchover");
    assertThat(room.records.open).isEmpty();
    assertThat(room.toldTypes())
        .containsExactly(
            "incident.ordered",
            "incident.quiesced",
            "incident.writable",
            "incident.streaming_again");
  }

  @Test
  void whatTheOtherOneDoesNotReceiveIsNotGivenUp() throws InterruptedException {
    received = false;

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, BACK, AS_BEFORE);
    assertThat(room.records.log).contains("intend BACK", "refuse cluster-switchover");
    assertThat(room.told.getLast().type()).isEqualTo("incident.restored");
    assertThat(room.told.getLast().reason()).contains("did not have all that was acknowledged");
  }

  /** Whoever recorded the step died before Patroni was told. */
  @ParameterizedTest
  @EnumSource(Step.class)
  void whoeverLeadsNextGoesOnWithTheRecordedStep(Step recorded) throws InterruptedException {
    if (recorded != Step.AIMED) {
      west.streams("delta", 1000, 1, "alpha");
    }
    if (recorded == Step.PROMOTED || recorded == Step.BACK) {
      room.seen.receivesNothing("alpha", 1000);
    }

    carryOut(recorded);

    List<String> all = List.of(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(told)
        .isEqualTo(
            recorded == Step.BACK
                ? List.of(BACK, AS_BEFORE)
                : all.subList(recorded.ordinal(), all.size()));
    assertThat(room.records.log.getFirst()).isEqualTo("intend " + recorded);
    assertThat(room.records.open).isEmpty();
  }

  /** Every observer was away over the weekend, and nobody expects it any more. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED"})
  void whatWasBegunLongAgoIsUndone(Step recorded) throws InterruptedException {
    late = true;
    room.seen.receivesNothing("alpha", 1000);

    carryOut(recorded);

    assertThat(told).containsExactly(BACK, AS_BEFORE);
  }

  /** Somebody made it the main cluster again meanwhile. */
  @Test
  void nobodyIsPromotedBesideAPrimary() throws InterruptedException {
    carryOut(Step.PROMOTED);

    assertThat(told).isEmpty();
    assertThat(room.records.log).contains("refuse cluster-switchover");
    assertThat(room.toldTypes()).contains("incident.blocked");
  }

  /** The region was away with the main cluster, and people helped themselves. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED", "BACK"})
  void whomPeoplePromotedMeanwhileKeepsTheWrites(Step recorded) throws InterruptedException {
    room.seen.refuses("alpha");
    west.writes("delta", 1200, 2);

    carryOut(recorded);

    assertThat(told).isEmpty();
    assertThat(room.toldTypes()).contains("incident.blocked");
  }

  /** A paused Patroni promotes nobody, and after that record there is no way back. */
  @Test
  void noClusterIsPromotedWhosePatroniIsPaused() throws InterruptedException {
    paused = true;
    west.streams("delta", 1000, 1, "alpha");

    carryOut(Step.DEMOTED);

    assertThat(told).containsExactly(DEMOTE, BACK, AS_BEFORE);
  }

  @Test
  void whoDoesNotLeadAnyMoreTellsPatroniNothing() throws InterruptedException {
    room.records.afterRecord = () -> room.records.leads = 2;

    carryOut(null);

    assertThat(told).isEmpty();
  }

  /** This observer stood still between the record and the request. */
  @Test
  void whatWasRecordedTooLongAgoIsRecordedAgain() throws InterruptedException {
    Map<Integer, Runnable> once =
        new HashMap<>(Map.of(2, () -> room.passes(Patience.DEFAULT.intent())));
    room.records.afterRecord =
        () -> {
          Runnable now = once.remove(room.records.log.size());
          if (now != null) {
            now.run();
          }
        };

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(room.records.log).startsWith("intend AIMED", "intend AIMED", "intend AIMED");
  }
}
