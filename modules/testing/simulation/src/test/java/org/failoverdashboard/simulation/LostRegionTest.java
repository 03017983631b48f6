package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.observer.DisabledSafeguard;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Regions that are lost, and what looks like it. Whatever a lost region explains is failed over by
 * itself; where nothing explains it the storm brake holds, and nobody is touched. Afterwards all is
 * mended, and every cluster is whole again.
 */
final class LostRegionTest {
  private static final int FEW = 12;
  private static final int MANY = 300;

  /** What happens, and whether the brake holds then. */
  enum Trouble {
    LOST(false, fleet -> fleet.lose(fleet.home)),

    /** The control database is there again after a while, from another region. */
    LOST_WITH_THE_RECORDS(
        false,
        fleet -> {
          fleet.stage.simulationRun.control().phase(SimulatedControlDatabase.Phase.DOWN);
          fleet.lose(fleet.home);
          fleet.stage.run(8);
          assertThat(fleet.untouched()).as("nobody is promoted without records").isTrue();
          fleet.stage.simulationRun.control().phase(SimulatedControlDatabase.Phase.UP);
        }),

    /** Its primaries live, and an observer with them. */
    CUT_OFF(false, fleet -> fleet.cutOff(false)),

    FLAPPING(
        false,
        fleet -> {
          for (int times = 0; times < 2; times++) {
            fleet.lose(fleet.home);
            fleet.stage.run(7);
            fleet.mend();
            fleet.stage.run(7);
          }
          fleet.lose(fleet.home);
        }),

    /** The inventory says that they may fail together. */
    WITH_ITS_NEIGHBOUR(
        false,
        fleet -> {
          fleet.stage.simulationRun.failureDomain("atlantic", fleet.home, fleet.neighbour());
          fleet.lose(fleet.home, fleet.neighbour());
        }),

    TWO_AT_ONCE(true, fleet -> fleet.lose(fleet.home, fleet.neighbour())),

    /** The control database stands there too: whoever leads there sees nobody else. */
    ALONE(true, fleet -> fleet.cutOff(true)),

    /** Standbys elsewhere go on hearing its primaries. */
    UNSEEN(
        true,
        fleet ->
            fleet.stage.simulationRun.fault(
                "no observer reaches " + fleet.home,
                () ->
                    fleet
                        .servers(fleet.home)
                        .forEach(it ->
                            fleet.stage.simulationRun.isolate(
                                it.name(), fleet.stage.observers()))));

    private final boolean breaker;
    private final Consumer<Fleet> happens;

    Trouble(boolean breaker, Consumer<Fleet> happens) {
      this.breaker = breaker;
      this.happens = happens;
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void ofAFewClustersTheRightOnesAreFailedOver(Trouble trouble) {
    run(FEW, "eu", trouble);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void ofManyAsWell(Trouble trouble) {
    run(MANY, "eu", trouble);
  }

  /** An observer stands in some. */
  @ParameterizedTest
  @ValueSource(strings = {"us", "ap", "sa", "af", "oc"})
  @Tag("long")
  void eachRegionMayBeLost(String region) {
    run(MANY, region, Trouble.LOST);
  }

  /** The other two observers stand there. Who is alone with the records is tried in eu. */
  @ParameterizedTest
  @MethodSource
  @Tag("long")
  void otherObserversMayBeInTroubleWithTheirRegion(String region, Trouble trouble) {
    run(FEW, region, trouble);
  }

  private static Stream<Arguments> otherObserversMayBeInTroubleWithTheirRegion() {
    return Stream.of("us", "ap")
        .flatMap(region ->
            EnumSet.complementOf(EnumSet.of(Trouble.LOST, Trouble.ALONE)).stream()
                .map(trouble -> Arguments.of(region, trouble)));
  }

  private static void run(int clusters, String region, Trouble trouble) {
    try (Fleet fleet = new Fleet(clusters, region, DisabledSafeguard.NONE)) {
      trouble.happens.accept(fleet);
      if (trouble.breaker) {
        fleet.stage.run(8);
        assertThat(fleet.untouched()).isTrue();
        assertThat(fleet.stage.told("fleet.storm_brake_engaged")).isPositive();
      } else {
        fleet.within(30, "every cluster is served elsewhere", fleet::servedElsewhere);
        assertThat(fleet.stage.told("fleet.storm_brake_engaged")).isZero();
      }
      fleet.mend();
      fleet.within(
          60, "all is whole", () -> FinalState.of(fleet.stage.simulationRun) == FinalState.HEALTHY);
    }
  }

  @Test
  void withoutTheBrakeWhoeverIsAloneWouldActBlindly() {
    try (Fleet fleet = new Fleet(FEW, "eu", DisabledSafeguard.STORM_IGNORED)) {
      Trouble.ALONE.happens.accept(fleet);
      fleet.stage.run(12);
      assertThat(fleet.untouched()).isFalse();
    }
  }

  /** Clusters over six regions, half of their primaries in one; observers stand in three. */
  private static final class Fleet implements AutoCloseable {
    private static final List<String> REGIONS = List.of("eu", "us", "ap", "sa", "af", "oc");
    private static final int OBSERVERS = 3;

    private final String home;
    private final List<ClusterSpec> clusters;
    private final Stage stage;

    Fleet(int count, String home, DisabledSafeguard disabledSafeguard) {
      this.home = home;
      this.clusters = IntStream.range(0, count).mapToObj(this::cluster).toList();
      this.stage = Stage.with(clusters, OBSERVERS, disabledSafeguard);
      for (int i = 0; i < OBSERVERS; i++) {
        stage.simulationRun.place(stage.simulationRun.machines().get(i), REGIONS.get(i));
      }
      stage.run(2);
    }

    /** All observers have to agree, and commits wait for both standbys: any has everything. */
    private ClusterSpec cluster(int number) {
      String name = "cluster-" + number;
      List<String> nodes = IntStream.rangeClosed(1, 3).mapToObj(n -> name + "-" + n).toList();
      int turn = number / 2;
      int first = number % 2 == 0 ? REGIONS.indexOf(home) : turn;
      int apart = turn % 4;
      return ClusterSpec.of(name, 3, SynchronousNames.any(2, nodes), policy(OBSERVERS, 0))
          .over(region(first), region(first + 1 + apart), region(first + 2 + apart));
    }

    private static String region(int number) {
      return REGIONS.get(number % REGIONS.size());
    }

    private String neighbour() {
      return region(REGIONS.indexOf(home) + 3);
    }

    private List<SimulatedServer> servers(String... regions) {
      return clusters.stream()
          .flatMap(spec -> spec.cluster().nodes().stream())
          .filter(node -> Set.of(regions).contains(node.region()))
          .map(Node::name)
          .map(stage.simulationRun::server)
          .toList();
    }

    private List<InstanceHost> observers(String... regions) {
      return stage.simulationRun.machines().stream()
          .filter(instanceHost -> Set.of(regions).contains(stage.simulationRun.place(instanceHost)))
          .toList();
    }

    void lose(String... regions) {
      stage.simulationRun.fault(
          String.join(" and ", regions) + " lost",
          () -> {
            servers(regions).forEach(SimulatedServer::powerOff);
            observers(regions).forEach(InstanceHost::crash);
          });
    }

    /** Everything there lives, and reaches nobody elsewhere. */
    void cutOff(boolean withTheRecords) {
      List<String> inside =
          new ArrayList<>(servers(home).stream().map(SimulatedServer::name).toList());
      List<String> watching = observers(home).stream().map(InstanceHost::host).toList();
      List<String> others = new ArrayList<>(stage.observers());
      others.removeAll(watching);
      stage.simulationRun.fault(
          home + " cut off",
          () -> {
            (withTheRecords ? others : watching)
                .forEach(
                    host -> stage.simulationRun.cut(host, SimulatedControlDatabase.HOST, true));
            for (String node : inside) {
              stage.simulationRun.isolate(node, others);
            }
            for (ClusterSpec cluster : clusters) {
              for (String node : cluster.names()) {
                if (!inside.contains(node)) {
                  stage.simulationRun.isolate(node, watching);
                  stage.simulationRun.isolate(
                      node, cluster.names().stream().filter(inside::contains).toList());
                }
              }
            }
          });
    }

    void mend() {
      stage.simulationRun.network().healAll();
      servers(REGIONS.toArray(String[]::new))
          .forEach(server -> server.start(Duration.ofSeconds(1)));
      stage.simulationRun.machines().forEach(InstanceHost::start);
    }

    boolean untouched() {
      return clusters.stream().allMatch(spec -> stage.simulationRun.recorded(spec).term() == 1);
    }

    boolean servedElsewhere() {
      List<SimulatedServer> lost = servers(home);
      return clusters.stream()
          .map(stage.simulationRun::published)
          .allMatch(primary -> primary.takesWrites() && !lost.contains(primary));
    }

    void within(int seconds, String what, BooleanSupplier happened) {
      for (int second = 0; second < seconds && !happened.getAsBoolean(); second++) {
        stage.run(1);
      }
      assertThat(happened.getAsBoolean()).as("after %d s %s", seconds, what).isTrue();
    }

    @Override
    public void close() {
      stage.close();
    }
  }
}
