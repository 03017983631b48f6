package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Node;

/** The hosts of a simulated cluster by region. The control database is outside all of them. */
public record Sites(SimulationRun run, ClusterSpec cluster) {
  private static final Duration LOCAL_DELAY = Duration.ofNanos(200_000);

  /** Puts the instances in these regions, and makes the links inside each region short. */
  public void placeInstances(List<String> regions) {
    for (int i = 0; i < run.machines().size(); i++) {
      run.place(run.machines().get(i), regions.get(i));
    }
    for (Node node : cluster.cluster().nodes()) {
      hostsIn(node.region()).forEach(host -> run.network().delay(node.name(), host, LOCAL_DELAY));
    }
  }

  /**
   * Cuts the published primary's region off, and returns the action that reconnects it.
   *
   * @param instancesKeepLinks whether its instances still reach the servers of other regions, and
   *     so renew a lease until those are detached
   */
  public Runnable isolatePrimary(boolean instancesKeepLinks) {
    String primary = run.published(cluster).name();
    List<String> inside = hostsIn(cluster.cluster().node(primary).orElseThrow().region());
    List<String> outside =
        run.othersThan(primary).stream().filter(it -> !inside.contains(it)).toList();
    List<String> nodes = cluster.names();
    run.fault(
        "the region of " + primary + " is isolated" + (instancesKeepLinks ? " in part" : ""),
        () ->
            inside.forEach(host ->
                run.isolate(
                    host,
                    outside.stream()
                        .filter(it ->
                            !instancesKeepLinks || nodes.contains(host) || !nodes.contains(it))
                        .toList())));
    return () -> inside.forEach(host -> outside.forEach(other -> run.heal(host, other)));
  }

  private List<String> hostsIn(String region) {
    return Stream.concat(
            cluster.cluster().nodes().stream()
                .filter(it -> it.region().equals(region))
                .map(Node::name),
            run.machines().stream()
                .filter(it -> run.place(it).equals(region))
                .map(InstanceHost::host))
        .toList();
  }
}
