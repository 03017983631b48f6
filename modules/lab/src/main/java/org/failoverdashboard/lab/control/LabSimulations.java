package org.failoverdashboard.lab.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.control.LabCommands.Parameters;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.jspecify.annotations.Nullable;

/**
 * Injects link faults on request. Each fault expires automatically, and faults on the same link are
 * combined.
 */
final class LabSimulations implements AutoCloseable {
  private static final Duration MAX_DURATION = Duration.ofHours(1);
  private static final Duration UPDATE_INTERVAL = Duration.ofMillis(250);

  private final Lab lab;
  private final Time time;
  private final Map<String, Thread> threadsById = new ConcurrentHashMap<>();

  LabSimulations(Lab lab, Time time) {
    this.lab = lab;
    this.time = time;
  }

  /**
   * Begins with it, in place of one with the same id.
   *
   * @return a sentence
   * @throws LabException when a parameter is missing or wrong
   */
  String begin(Parameters parameters) {
    String simulationId = parameters.required("id");
    LabFault fault = LabFault.parse(parameters.required("fault"));
    Duration duration = Duration.ofMillis(parameters.requirePositive("for_ms"));
    if (duration.compareTo(MAX_DURATION) > 0) {
      throw new LabException(
          "A simulation lasts for at most " + MAX_DURATION.toMinutes() + " minutes.");
    }
    Duration lag =
        fault == LabFault.LAG
            ? Duration.ofMillis(parameters.requirePositive("lag_ms"))
            : Duration.ZERO;
    List<SimulatedLink> links = SimulatedLink.affectedLinks(lab, fault, parameters);
    end(simulationId);
    applyFault(simulationId, links, fault.linkFault(lag, Duration.ZERO));
    Thread thread =
        Thread.ofVirtual()
            .name("simulation " + simulationId)
            .unstarted(() -> runSimulation(simulationId, links, fault, lag, duration));
    threadsById.put(simulationId, thread);
    thread.start();
    return "The fault is active on " + links.size() + " links.";
  }

  /** Ends it; nothing happens when it has ended. */
  String end(String id) {
    Optional.ofNullable(threadsById.remove(id)).ifPresent(LabSimulations::stopThread);
    lab.clusters().forEach(cluster -> cluster.nodes().forEach(node -> removeFault(node, id)));
    return "The simulation has ended.";
  }

  @Override
  public void close() {
    List.copyOf(threadsById.keySet()).forEach(this::end);
  }

  private void runSimulation(
      String id, List<SimulatedLink> links, LabFault fault, Duration lag, Duration duration) {
    long startNanos = time.nanoTime();
    LinkFault previousFault = fault.linkFault(lag, Duration.ZERO);
    try {
      for (Duration elapsed = UPDATE_INTERVAL; elapsed.compareTo(duration) < 0; ) {
        time.sleep(UPDATE_INTERVAL);
        elapsed = Duration.ofNanos(time.nanoTime() - startNanos);
        LinkFault now = fault.linkFault(lag, elapsed);
        if (!now.equals(previousFault)) {
          applyFault(id, links, now);
          previousFault = now;
        }
      }
    } catch (InterruptedException interrupted) {
      return;
    }
    threadsById.remove(id, Thread.currentThread());
    links.forEach(link -> link.proxy().remove(id));
  }

  private static void applyFault(String id, List<SimulatedLink> links, LinkFault fault) {
    links.forEach(link -> link.proxy().add(id, link.peer(), fault));
  }

  /** Returns when its thread has changed its last link. */
  private static void stopThread(Thread thread) {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void removeFault(LabNode node, String id) {
    node.clientProxy().remove(id);
    node.replicationProxy().remove(id);
  }

  /**
   * A link that a simulation affects.
   *
   * @param peer the node that streams through the proxy; null for any
   */
  private record SimulatedLink(FaultProxy proxy, @Nullable String peer) {

    /**
     * Returns the links selected by {@code cluster} and {@code node}. These are its links to the
     * other nodes, and to instances if the fault affects them. {@code peer} selects only the link
     * between two nodes, and {@code outside} only the links that leave a region.
     *
     * @throws LabException if there is no such node
     */
    static List<SimulatedLink> affectedLinks(Lab lab, LabFault fault, Parameters parameters) {
      LabCluster cluster = lab.cluster(parameters.required("cluster"));
      LabNode node = cluster.node(parameters.required("node"));
      Optional<String> peerName = parameters.optional("peer");
      if (peerName.isPresent()) {
        return linksBetween(node, cluster.node(peerName.get()));
      }
      String region = parameters.optional("outside").orElse("");
      List<SimulatedLink> links = new ArrayList<>();
      for (LabNode otherNode : cluster.nodes()) {
        if (otherNode != node && !otherNode.region().equals(region)) {
          links.addAll(linksBetween(node, otherNode));
        }
      }
      if (fault.affectsClients()) {
        links.add(new SimulatedLink(node.clientProxy(), null));
      }
      return links;
    }

    private static List<SimulatedLink> linksBetween(LabNode node, LabNode otherNode) {
      return List.of(
          new SimulatedLink(node.replicationProxy(), otherNode.name()),
          new SimulatedLink(otherNode.replicationProxy(), node.name()));
    }
  }
}
