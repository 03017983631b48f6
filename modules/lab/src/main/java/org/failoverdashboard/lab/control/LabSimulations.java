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
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final Duration STEP = Duration.ofMillis(250);

  private final Lab lab;
  private final Time time;
  private final Map<String, Thread> running = new ConcurrentHashMap<>();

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
    String id = parameters.required("id");
    LabFault fault = LabFault.of(parameters.required("fault"));
    Duration lasting = Duration.ofMillis(parameters.positive("for_ms"));
    if (lasting.compareTo(LONGEST) > 0) {
      throw new LabException("A simulation lasts for at most " + LONGEST.toMinutes() + " minutes.");
    }
    Duration lag =
        fault == LabFault.LAG ? Duration.ofMillis(parameters.positive("lag_ms")) : Duration.ZERO;
    List<SimulatedLink> links = SimulatedLink.meant(lab, fault, parameters);
    end(id);
    apply(id, links, fault.link(lag, Duration.ZERO));
    Thread thread =
        Thread.ofVirtual()
            .name("simulation " + id)
            .unstarted(() -> last(id, links, fault, lag, lasting));
    running.put(id, thread);
    thread.start();
    return "The fault is active on " + links.size() + " links.";
  }

  /** Ends it; nothing happens when it has ended. */
  String end(String id) {
    Optional.ofNullable(running.remove(id)).ifPresent(LabSimulations::stop);
    lab.clusters().forEach(cluster -> cluster.nodes().forEach(node -> remove(node, id)));
    return "The simulation has ended.";
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::end);
  }

  private void last(
      String id, List<SimulatedLink> links, LabFault fault, Duration lag, Duration lasting) {
    long began = time.nanoTime();
    LinkFault before = fault.link(lag, Duration.ZERO);
    try {
      for (Duration lasted = STEP; lasted.compareTo(lasting) < 0; ) {
        time.sleep(STEP);
        lasted = Duration.ofNanos(time.nanoTime() - began);
        LinkFault now = fault.link(lag, lasted);
        if (!now.equals(before)) {
          apply(id, links, now);
          before = now;
        }
      }
    } catch (InterruptedException ended) {
      return;
    }
    running.remove(id, Thread.currentThread());
    links.forEach(link -> link.remove(id));
  }

  private static void apply(String id, List<SimulatedLink> links, LinkFault fault) {
    links.forEach(link -> link.apply(id, fault));
  }

  /** Returns when its thread has changed its last link. */
  private static void stop(Thread thread) {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void remove(LabNode node, String id) {
    node.clientProxy().remove(id);
    node.replicationProxy().remove(id);
  }

  /**
   * A link that a simulation concerns.
   *
   * @param peer the node that streams through the proxy; null for whoever does
   */
  private record SimulatedLink(FaultProxy proxy, @Nullable String peer) {
    void apply(String id, LinkFault fault) {
      proxy.add(id, peer, fault);
    }

    void remove(String id) {
      proxy.remove(id);
    }

    /**
     * All that is meant by {@code cluster} and {@code node}: its links to the other nodes, and
     * those to observers where the fault reaches them; narrowed by {@code peer} to the link between
     * two nodes, or by {@code outside} to those that leave a region.
     *
     * @throws LabException when there is no such node
     */
    static List<SimulatedLink> meant(Lab lab, LabFault fault, Parameters parameters) {
      LabCluster cluster = lab.cluster(parameters.required("cluster"));
      LabNode node = cluster.node(parameters.required("node"));
      Optional<String> peer = parameters.optional("peer");
      if (peer.isPresent()) {
        return between(node, cluster.node(peer.get()));
      }
      String region = parameters.optional("outside").orElse("");
      List<SimulatedLink> links = new ArrayList<>();
      for (LabNode other : cluster.nodes()) {
        if (other != node && !other.region().equals(region)) {
          links.addAll(between(node, other));
        }
      }
      if (fault.reachesClients()) {
        links.add(new SimulatedLink(node.clientProxy(), null));
      }
      return links;
    }

    private static List<SimulatedLink> between(LabNode one, LabNode other) {
      return List.of(
          new SimulatedLink(one.replicationProxy(), other.name()),
          new SimulatedLink(other.replicationProxy(), one.name()));
    }
  }
}
