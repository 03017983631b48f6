package org.failoverdashboard.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.observer.DisabledSafeguard;
import org.failoverdashboard.simulation.observer.Policies;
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

  private static final Duration QUIET = Duration.ofSeconds(8);

  final SimulationRun simulationRun;
  final ClusterSpec spec;
  final List<DomainEvent> events = new ArrayList<>();

  private Stage(SimulationRun simulationRun, ClusterSpec spec) {
    this.simulationRun = simulationRun;
    this.spec = spec;
    simulationRun.listen(events::add);
    simulationRun.run(QUIET);
  }

  static Stage with(SynchronousNames synchronous, int observers) {
    return with(synchronous, observers, policy(1, 0));
  }

  static Stage with(SynchronousNames synchronous, int observers, Policy policy) {
    return with(ClusterSpec.of("orders", 3, synchronous, policy), observers);
  }

  static Stage with(ClusterSpec spec, int observers) {
    return with(List.of(spec), observers);
  }

  /** A stage on which a guard of the program is missing. */
  static Stage with(ClusterSpec spec, int observers, DisabledSafeguard disabledSafeguard) {
    return with(List.of(spec), observers, disabledSafeguard);
  }

  /** The first cluster is the one that is looked at. */
  static Stage with(List<ClusterSpec> specs, int observers) {
    return with(specs, observers, DisabledSafeguard.NONE);
  }

  static Stage with(List<ClusterSpec> specs, int observers, DisabledSafeguard disabledSafeguard) {
    Duration delay = Duration.ofMillis(1);
    SimulationRunSpec spec = new SimulationRunSpec(1, specs, observers, delay, Duration.ZERO);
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
  void darkness(int clusters) {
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

  void fault(int node, String what, Runnable fault) {
    simulationRun.fault("orders-" + node, what, fault);
  }

  /** It starts again after so many seconds. */
  void killed(int node, int seconds) {
    fault(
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

  /** The name of the node that is published. */
  String primary() {
    return simulationRun.published(spec).name();
  }

  long term() {
    return simulationRun.recorded(spec).term();
  }

  /** The rules and guards that were told as the reason why nothing is done. */
  List<String> blockedBy() {
    return events.stream()
        .filter(event -> event.type().equals("incident.blocked"))
        .map(event -> String.valueOf(event.payload().get("rule")))
        .distinct()
        .toList();
  }

  long told(String type) {
    return events.stream().filter(event -> event.type().equals(type)).count();
  }

  /** What the first observer makes of the cluster. */
  String diagnosis() {
    return simulationRun
        .machine(1)
        .observer()
        .sees(spec.cluster().id())
        .map(seen -> seen.diagnosis().kind().name())
        .orElse("");
  }

  /** Something happens before the n-th call to the outside that it makes from now on. */
  static void atCall(InstanceHost instanceHost, int calls, Runnable what) {
    SimulatedProcess process = instanceHost.process();
    int then = process.calls() + calls;
    process.beforeCall(() -> {
      if (process.calls() == then) {
        what.run();
      }
    });
  }

  InstanceHost leader() {
    return simulationRun.machines().stream()
        .filter(InstanceHost::leading)
        .findFirst()
        .orElseThrow();
  }

  List<String> observers() {
    return simulationRun.machines().stream().map(InstanceHost::host).toList();
  }

  /** What was acknowledged is there, at the end; shows everything with -Dsimulation.trace=true. */
  @Override
  public void close() {
    if (Boolean.getBoolean("simulation.trace")) {
      System.out.println(simulationRun.trace());
    }
    try (SimulationRun ending = simulationRun) {
      ending.complete();
    }
  }
}
