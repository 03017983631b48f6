package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.SimulationRun;
import org.failoverdashboard.simulation.world.SimulationRunSpec;

/**
 * A world for one scenario: the cluster {@code orders} of three nodes, of which {@code orders-1} is
 * the primary, quiet for so long that everybody knows everything.
 */
final class Stage implements AutoCloseable {
  static final List<String> NODES = List.of("orders-1", "orders-2", "orders-3");
  static final SynchronousNames ANY_1 = SynchronousNames.any(1, NODES);
  static final SynchronousNames ASYNCHRONOUS = SynchronousNames.NONE;

  private static final Duration WARM_UP_DURATION = Duration.ofSeconds(8);
  private static final Duration NETWORK_DELAY = Duration.ofMillis(1);
  private static final Duration CONDITION_TIMEOUT = Duration.ofSeconds(15);

  final SimulationRun simulationRun;
  final ClusterSpec spec;
  final List<DomainEvent> events = new ArrayList<>();

  private Stage(SimulationRun simulationRun, ClusterSpec spec) {
    this.simulationRun = simulationRun;
    this.spec = spec;
    simulationRun.listen(events::add);
    simulationRun.run(WARM_UP_DURATION);
  }

  static Stage create(SynchronousNames synchronous, int instanceCount) {
    return create(synchronous, instanceCount, policy(1, 0));
  }

  static Stage create(SynchronousNames synchronous, int instanceCount, Policy policy) {
    return create(ClusterSpec.of("orders", 3, synchronous, policy), instanceCount);
  }

  static Stage create(ClusterSpec spec, int instanceCount) {
    return create(List.of(spec), instanceCount);
  }

  /** A stage on which a guard of the program is missing. */
  static Stage create(ClusterSpec spec, int instanceCount, DisabledSafeguard disabledSafeguard) {
    return create(List.of(spec), instanceCount, disabledSafeguard);
  }

  /**
   * @param setUp runs before the warm-up
   */
  static Stage create(
      ClusterSpec spec,
      int instanceCount,
      DisabledSafeguard disabledSafeguard,
      Consumer<SimulationRun> setUp) {
    SimulationRun run =
        new SimulationRun(
            new SimulationRunSpec(1, List.of(spec), instanceCount, NETWORK_DELAY, Duration.ZERO),
            disabledSafeguard);
    setUp.accept(run);
    return new Stage(run, spec);
  }

  /** The first cluster is the one that is looked at. */
  static Stage create(List<ClusterSpec> specs, int instanceCount) {
    return create(specs, instanceCount, DisabledSafeguard.NONE);
  }

  static Stage create(
      List<ClusterSpec> specs, int instanceCount, DisabledSafeguard disabledSafeguard) {
    SimulationRunSpec spec =
        new SimulationRunSpec(1, specs, instanceCount, NETWORK_DELAY, Duration.ZERO);
    return new Stage(new SimulationRun(spec, disabledSafeguard), specs.getFirst());
  }

  /** So many clusters of three nodes, the first of which is {@code orders}. */
  static List<ClusterSpec> fleet(int clusters) {
    return IntStream.rangeClosed(1, clusters)
        .mapToObj(i -> i == 1 ? "orders" : "cluster-" + i)
        .map(name ->
            ClusterSpec.of(
                name,
                3,
                SynchronousNames.any(1, List.of(name + "-1", name + "-2", name + "-3")),
                policy(1, 0)))
        .toList();
  }

  /** The primaries of that many clusters of the fleet lose power at once. */
  void powerOffPrimaries(int clusters) {
    fleet(clusters)
        .forEach(cluster -> {
          String primary = cluster.cluster().name() + "-1";
          simulationRun.fault(primary, "without power:", simulationRun.server(primary)::powerOff);
        });
  }

  static Policy policy(int observersRequired, long maxLossBytes) {
    return Policies.of(observersRequired, maxLossBytes, Duration.ofSeconds(60));
  }

  SimulatedServer server(int number) {
    return simulationRun.server("orders-" + number);
  }

  void injectFault(int node, String description, Runnable fault) {
    simulationRun.fault("orders-" + node, description, fault);
  }

  /** It starts again after so many seconds. */
  void killAndRestart(int node, int seconds) {
    injectFault(
        node,
        "killed:",
        () -> {
          server(node).kill();
          server(node).start(Duration.ofSeconds(seconds));
        });
  }

  void run(int seconds) {
    simulationRun.run(Duration.ofSeconds(seconds));
  }

  void runMillis(int millis) {
    simulationRun.run(Duration.ofMillis(millis));
  }

  /**
   * Runs until the condition holds. The steps are shorter than the network delay, so the response
   * to the request that made it true has not arrived yet.
   */
  void runUntil(String description, BooleanSupplier condition) {
    long deadline = simulationRun.scheduler().now() + CONDITION_TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (simulationRun.scheduler().now() >= deadline) {
        throw new AssertionError(
            "Timed out waiting until " + description + "\n" + simulationRun.trace());
      }
      simulationRun.run(NETWORK_DELAY.dividedBy(2));
    }
  }

  /** Whether the control database records a failover or switchover as running. */
  boolean isFailingOver() {
    return simulationRun.isFailingOver(primary());
  }

  /** The name of the node that is published. */
  String primary() {
    return simulationRun.published(spec).name();
  }

  /** Whether the published primary accepts writes. */
  boolean isWritable() {
    return simulationRun.published(spec).takesWrites();
  }

  void assertNoFailover() {
    assertThat(primary()).isEqualTo("orders-1");
    assertThat(term()).isEqualTo(1);
  }

  long term() {
    return simulationRun.recorded(spec).term();
  }

  /** Returns the rules and guards that were reported as blocking a failover. */
  List<String> blockedBy() {
    return events.stream()
        .filter(event -> event.type().equals("incident.blocked"))
        .map(event -> String.valueOf(event.payload().get("rule")))
        .distinct()
        .toList();
  }

  long countEvents(String type) {
    return events.stream().filter(event -> event.type().equals(type)).count();
  }

  /** Returns the first instance's diagnosis of the cluster. */
  String diagnosis() {
    return simulationRun
        .machine(1)
        .instance()
        .sees(spec.cluster().id())
        .map(observed -> observed.diagnosis().kind().name())
        .orElse("");
  }

  /** Something happens before the n-th call to the outside that it makes from now on. */
  static void runAtCall(InstanceHost instanceHost, int callCount, Runnable action) {
    SimulatedProcess process = instanceHost.process();
    int targetCall = process.calls() + callCount;
    process.beforeCall(() -> {
      if (process.calls() == targetCall) {
        action.run();
      }
    });
  }

  InstanceHost leader() {
    return simulationRun.machines().stream()
        .filter(InstanceHost::leading)
        .findFirst()
        .orElseThrow();
  }

  List<String> instanceNames() {
    return simulationRun.machines().stream().map(InstanceHost::host).toList();
  }

  /** What was acknowledged is there, at the end; shows everything with -Dsimulation.trace=true. */
  @Override
  public void close() {
    if (Boolean.getBoolean("simulation.trace")) {
      System.out.println(simulationRun.trace());
    }
    try (SimulationRun finishedRun = simulationRun) {
      finishedRun.complete();
    }
  }
}
