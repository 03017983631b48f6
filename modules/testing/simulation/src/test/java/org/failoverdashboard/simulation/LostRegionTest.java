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
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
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
 * Tests region losses and faults that resemble them. Failures that a region loss explains are
 * failed over automatically. Otherwise the circuit breaker trips and no node is changed. After the
 * faults are cleared, every cluster must be healthy again.
 */
final class LostRegionTest {
  private static final int SMALL_FLEET_SIZE = 12;
  private static final int LARGE_FLEET_SIZE = 300;

  /** A fault, and whether it trips the circuit breaker. */
  enum Trouble {
    LOST(false, fleet -> fleet.failRegions(fleet.homeRegion)),

    /** The control database is there again after a while, from another region. */
    LOST_WITH_THE_RECORDS(
        false,
        fleet -> {
          fleet.stage.simulationRun.control().phase(SimulatedControlDatabase.Phase.DOWN);
          fleet.failRegions(fleet.homeRegion);
          fleet.stage.run(8);
          assertThat(fleet.hasNoFailover())
              .as("no node is promoted without the control database")
              .isTrue();
          fleet.stage.simulationRun.control().phase(SimulatedControlDatabase.Phase.UP);
        }),

    /** The region is isolated. Its primaries and its instance keep running. */
    CUT_OFF(false, fleet -> fleet.isolateHomeRegion(false)),

    FLAPPING(
        false,
        fleet -> {
          for (int attempt = 0; attempt < 2; attempt++) {
            fleet.failRegions(fleet.homeRegion);
            fleet.stage.run(7);
            fleet.clearFaults();
            fleet.stage.run(7);
          }
          fleet.failRegions(fleet.homeRegion);
        }),

    /** The inventory says that they may fail together. */
    WITH_ITS_NEIGHBOUR(
        false,
        fleet -> {
          fleet.stage.simulationRun.failureDomain(
              "atlantic", fleet.homeRegion, fleet.neighborRegion());
          fleet.failRegions(fleet.homeRegion, fleet.neighborRegion());
        }),

    /** The breaker trips, but the two remaining instances confirm lossless failovers. */
    TWO_AT_ONCE(true, fleet -> fleet.failRegions(fleet.homeRegion, fleet.neighborRegion())),

    /**
     * The control database is in the isolated region too, so the leader there reaches no other
     * region.
     */
    ALONE(true, fleet -> fleet.isolateHomeRegion(true)),

    /** Standbys in other regions keep streaming from its primaries. */
    UNSEEN(
        true,
        fleet ->
            fleet.stage.simulationRun.fault(
                "no instance reaches " + fleet.homeRegion,
                () ->
                    fleet
                        .servers(fleet.homeRegion)
                        .forEach(it ->
                            fleet.stage.simulationRun.isolate(
                                it.name(), fleet.stage.instanceNames()))));

    private final boolean tripsCircuitBreaker;
    private final Consumer<Fleet> scenario;

    Trouble(boolean tripsCircuitBreaker, Consumer<Fleet> scenario) {
      this.tripsCircuitBreaker = tripsCircuitBreaker;
      this.scenario = scenario;
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void regionFaultFailsOverOnlyAffectedClustersInSmallFleet(Trouble trouble) {
    run(SMALL_FLEET_SIZE, "eu", trouble);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("large-fleets")
  void regionFaultFailsOverOnlyAffectedClustersInLargeFleet(Trouble trouble) {
    run(LARGE_FLEET_SIZE, "eu", trouble);
  }

  /** Some of these regions also host an instance. */
  @ParameterizedTest
  @ValueSource(strings = {"us", "ap", "sa", "af", "oc"})
  @Tag("large-fleets")
  void fleetSurvivesLossOfAnyRegion(String region) {
    run(LARGE_FLEET_SIZE, region, Trouble.LOST);
  }

  /**
   * These regions host the other two instances. Isolation together with the control database is
   * tested in eu.
   */
  @ParameterizedTest
  @MethodSource("regionalFaults")
  @Tag("large-fleets")
  void fleetSurvivesFaultsInRegionsOfOtherInstances(String region, Trouble trouble) {
    run(SMALL_FLEET_SIZE, region, trouble);
  }

  private static Stream<Arguments> regionalFaults() {
    return Stream.of("us", "ap")
        .flatMap(region ->
            EnumSet.complementOf(EnumSet.of(Trouble.LOST, Trouble.ALONE)).stream()
                .map(trouble -> Arguments.of(region, trouble)));
  }

  private static void run(int clusters, String region, Trouble trouble) {
    try (Fleet fleet = new Fleet(clusters, region, DisabledSafeguard.NONE)) {
      trouble.scenario.accept(fleet);
      if (trouble.tripsCircuitBreaker) {
        fleet.stage.run(8);
        if (trouble == Trouble.TWO_AT_ONCE) {
          // The other region had no instance, so its clusters still need all three votes.
          fleet.assertWithin(30, "no primary is left in " + region, fleet::hasLeftHomeRegion);
        } else {
          assertThat(fleet.hasNoFailover()).isTrue();
        }
        assertThat(fleet.stage.countEvents("fleet.storm_brake_engaged")).isPositive();
      } else {
        fleet.assertWithin(
            30, "every cluster is served elsewhere", fleet::areAllPrimariesElsewhere);
        assertThat(fleet.stage.countEvents("fleet.storm_brake_engaged")).isZero();
      }
      fleet.clearFaults();
      fleet.assertWithin(
          60, "all is whole", () -> FinalState.of(fleet.stage.simulationRun) == FinalState.HEALTHY);
    }
  }

  @Test
  void isolatedInstanceFailsOverWithoutCircuitBreaker() {
    try (Fleet fleet =
        new Fleet(SMALL_FLEET_SIZE, "eu", DisabledSafeguard.CIRCUIT_BREAKER_IGNORED)) {
      Trouble.ALONE.scenario.accept(fleet);
      fleet.stage.run(12);
      assertThat(fleet.hasNoFailover()).isFalse();
    }
  }

  /**
   * Clusters in six regions, with half of the primaries in one region. Three regions host an
   * instance.
   */
  private static final class Fleet implements AutoCloseable {
    private static final List<String> REGIONS = List.of("eu", "us", "ap", "sa", "af", "oc");
    private static final int INSTANCE_COUNT = 3;

    private final String homeRegion;
    private final List<ClusterSpec> clusters;
    private final Stage stage;

    Fleet(int count, String homeRegion, DisabledSafeguard disabledSafeguard) {
      this.homeRegion = homeRegion;
      this.clusters = IntStream.range(0, count).mapToObj(this::cluster).toList();
      this.stage = Stage.create(clusters, INSTANCE_COUNT, disabledSafeguard);
      for (int i = 0; i < INSTANCE_COUNT; i++) {
        stage.simulationRun.place(stage.simulationRun.machines().get(i), REGIONS.get(i));
      }
      stage.run(2);
    }

    /**
     * All instances must agree. Commits wait for both standbys, so either one holds all of them.
     */
    private ClusterSpec cluster(int number) {
      String name = "cluster-" + number;
      List<String> nodeNames = IntStream.rangeClosed(1, 3).mapToObj(n -> name + "-" + n).toList();
      int turn = number / 2;
      int first = number % 2 == 0 ? REGIONS.indexOf(homeRegion) : turn;
      int regionOffset = turn % 4;
      return ClusterSpec.of(name, 3, SynchronousNames.any(2, nodeNames), policy(INSTANCE_COUNT, 0))
          .over(region(first), region(first + 1 + regionOffset), region(first + 2 + regionOffset));
    }

    private static String region(int number) {
      return REGIONS.get(number % REGIONS.size());
    }

    private String neighborRegion() {
      return region(REGIONS.indexOf(homeRegion) + 3);
    }

    private List<SimulatedServer> servers(String... regions) {
      return clusters.stream()
          .flatMap(spec -> spec.cluster().nodes().stream())
          .filter(node -> Set.of(regions).contains(node.region()))
          .map(Node::name)
          .map(stage.simulationRun::server)
          .toList();
    }

    private List<InstanceHost> instances(String... regions) {
      return stage.simulationRun.machines().stream()
          .filter(instanceHost -> Set.of(regions).contains(stage.simulationRun.place(instanceHost)))
          .toList();
    }

    void failRegions(String... regions) {
      stage.simulationRun.fault(
          String.join(" and ", regions) + " lost",
          () -> {
            servers(regions).forEach(SimulatedServer::powerOff);
            instances(regions).forEach(InstanceHost::crash);
          });
    }

    /** Isolates the home region. Its hosts keep running but reach no other region. */
    void isolateHomeRegion(boolean includeControlDatabase) {
      List<String> isolatedHosts =
          new ArrayList<>(servers(homeRegion).stream().map(SimulatedServer::name).toList());
      List<String> localInstances = instances(homeRegion).stream().map(InstanceHost::host).toList();
      List<String> otherHosts = new ArrayList<>(stage.instanceNames());
      otherHosts.removeAll(localInstances);
      stage.simulationRun.fault(
          homeRegion + " cut off",
          () -> {
            (includeControlDatabase ? otherHosts : localInstances)
                .forEach(
                    host -> stage.simulationRun.cut(host, SimulatedControlDatabase.HOST, true));
            for (String node : isolatedHosts) {
              stage.simulationRun.isolate(node, otherHosts);
            }
            for (ClusterSpec cluster : clusters) {
              for (String node : cluster.names()) {
                if (!isolatedHosts.contains(node)) {
                  stage.simulationRun.isolate(node, localInstances);
                  stage.simulationRun.isolate(
                      node, cluster.names().stream().filter(isolatedHosts::contains).toList());
                }
              }
            }
          });
    }

    void clearFaults() {
      stage.simulationRun.network().healAll();
      servers(REGIONS.toArray(String[]::new))
          .forEach(server -> server.start(Duration.ofSeconds(1)));
      stage.simulationRun.machines().forEach(InstanceHost::start);
    }

    boolean hasNoFailover() {
      return clusters.stream().allMatch(spec -> stage.simulationRun.recorded(spec).term() == 1);
    }

    boolean hasLeftHomeRegion() {
      List<SimulatedServer> lostServers = servers(homeRegion);
      return clusters.stream().map(stage.simulationRun::published).noneMatch(lostServers::contains);
    }

    boolean areAllPrimariesElsewhere() {
      List<SimulatedServer> lostServers = servers(homeRegion);
      return clusters.stream()
          .map(stage.simulationRun::published)
          .allMatch(primary -> primary.takesWrites() && !lostServers.contains(primary));
    }

    void assertWithin(int seconds, String description, BooleanSupplier condition) {
      for (int second = 0; second < seconds && !condition.getAsBoolean(); second++) {
        stage.run(1);
      }
      assertThat(condition.getAsBoolean()).as("after %d s %s", seconds, description).isTrue();
    }

    @Override
    public void close() {
      stage.close();
    }
  }
}
