package org.failoverdashboard.failover.internal.servers;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.SlotRules;
import org.failoverdashboard.failover.domain.SlotServer;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Maintains the replication slots of each cluster according to {@link SlotRules}. It runs while the
 * primary accepts writes and the cluster is not paused, including while commits wait for a standby
 * that may lack its slot.
 *
 * <p>It also stores each standby's upstream, which a detach erases.
 */
public final class SlotKeeper {
  private static final Logger LOG = System.getLogger(SlotKeeper.class.getName());

  /** Stores the last known value of one setting per node. */
  public interface Notes {
    Map<NodeId, String> read() throws SQLException;

    void note(NodeId node, String said) throws SQLException;
  }

  /** A slot for which a warning was emitted. */
  private record Warned(NodeId on, String slot) {}

  private final SlotAccess slots;
  private final Notes names;
  private final Notes upstreams;
  private final ClusterWatches watches;
  private final Leadership leadership;
  private final Together together;
  private final Preflight preflight;
  private final EventEmitter emitter;
  private final Set<Warned> warned = ConcurrentHashMap.newKeySet();

  /**
   * @param names each node's slot name
   * @param upstreams each node's {@code primary_conninfo}
   */
  public SlotKeeper(
      SlotAccess slots,
      Notes names,
      Notes upstreams,
      ClusterWatches watches,
      Leadership leadership,
      Together together,
      Preflight preflight,
      EventEmitter emitter) {
    this.slots = slots;
    this.names = names;
    this.upstreams = upstreams;
    this.watches = watches;
    this.leadership = leadership;
    this.together = together;
    this.preflight = preflight;
    this.emitter = emitter;
  }

  /** Reconciles the slots of all reachable servers. Runs about every 30 seconds. */
  public void tend() throws SQLException {
    // Every instance caches these, in case the control database fails together with the
    // leader.
    Map<NodeId, String> feeding = upstreams.read();
    if (!leadership.leading()) {
      return;
    }
    Map<NodeId, String> known = names.read();
    try {
      for (ClusterObserved seen : watches.all()) {
        if (takesWrites(seen) && mayBeTouched(seen.observations().cluster())) {
          tend(seen.observations().cluster(), known, feeding);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean mayBeTouched(Cluster cluster) {
    return !cluster.paused() && !preflight.lately(cluster.id()).watchedOnly();
  }

  private static boolean takesWrites(ClusterObserved seen) {
    return switch (seen.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED -> true;
      // WAL that a slot keeps too long may be what fills the disk, or fills the next one.
      case WRITES_STALLED -> seen.observations().lackRoom();
      case PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          false;
    };
  }

  private void tend(Cluster cluster, Map<NodeId, String> known, Map<NodeId, String> feeding)
      throws SQLException, InterruptedException {
    List<Node> answering =
        watches.cluster(cluster.id()).stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.current().isPresent())
            .map(node -> node.node())
            .toList();
    Collection<SlotServer> servers = together.begin(answering, slots::read).await().values();
    noted(servers, SlotServer::upstream, feeding, upstreams);
    Map<NodeId, String> all = noted(servers, SlotServer::ownSlot, known, names);
    List<SlotTask> tasks = SlotRules.tasks(cluster, List.copyOf(servers), all);
    forgetSettled(servers, tasks);
    for (SlotTask task : tasks) {
      carryOut(cluster, task);
    }
  }

  /** Always compares with the stored value, because the control database may have been restored. */
  private static Map<NodeId, String> noted(
      Collection<SlotServer> servers,
      Function<SlotServer, String> said,
      Map<NodeId, String> known,
      Notes notes)
      throws SQLException {
    Map<NodeId, String> all = new HashMap<>(known);
    for (SlotServer server : servers) {
      NodeId node = server.node().id();
      String now = said.apply(server);
      if (!now.isEmpty() && !now.equals(known.get(node))) {
        notes.note(node, now);
        all.put(node, now);
      }
    }
    return all;
  }

  /** Forgets resolved warnings, so that a recurrence is reported. */
  private void forgetSettled(Collection<SlotServer> servers, List<SlotTask> tasks) {
    List<NodeId> asked = servers.stream().map(server -> server.node().id()).toList();
    List<Warned> still = new ArrayList<>();
    for (SlotTask task : tasks) {
      if (task instanceof SlotTask.Warn) {
        still.add(new Warned(task.on().id(), task.slot()));
      }
    }
    warned.removeIf(before -> asked.contains(before.on()) && !still.contains(before));
  }

  /** Skips the task if this instance has lost leadership. */
  private void carryOut(Cluster cluster, SlotTask task) {
    if (!leadership.leading()) {
      return;
    }
    try {
      if (slots.carryOut(task)) {
        tell(cluster, task);
      }
    } catch (ServerException later) {
      LOG.log(Level.WARNING, "slot {0} of {1}: {2}", task.slot(), task.on().name(), later.reason());
    }
  }

  private void tell(Cluster cluster, SlotTask task) {
    switch (task) {
      case SlotTask.Create create -> {
        String reason =
            "%s now retains WAL in case %s has to stream from it"
                .formatted(create.on().name(), create.reader().name());
        write(cluster, "node.slot_created", task, reason);
      }
      case SlotTask.Renew renew ->
          write(cluster, "node.slot_created", task, "recreated because " + renew.reason());
      case SlotTask.Drop drop -> write(cluster, "node.slot_dropped", task, drop.reason());
      case SlotTask.Warn warn -> {
        if (warned.add(new Warned(warn.on().id(), warn.slot()))) {
          write(cluster, "node.slot_keeps_much", task, warn.reason());
        }
      }
      case SlotTask.Advance _ -> {}
    }
  }

  private void write(Cluster cluster, String type, SlotTask task, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.observer(watches.observer()),
        null,
        "slot " + task.slot() + " of " + task.on().name() + ": " + reason,
        Map.of("node", task.on().name(), "slot", task.slot()));
  }

  /** The replication slots of servers. */
  interface SlotAccess {
    SlotServer read(Node node) throws ServerException;

    /** Returns whether there was something to do. */
    boolean carryOut(SlotTask task) throws ServerException;
  }
}
