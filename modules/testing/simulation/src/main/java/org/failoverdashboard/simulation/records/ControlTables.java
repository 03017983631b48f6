package org.failoverdashboard.simulation.records;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** The contents of the simulated control database. */
public final class ControlTables {
  /** A vote older than this no longer counts. */
  private static final Duration FRESH = Duration.ofSeconds(2);

  private record Cast(InstanceVote vote, NodeId about, long at) {}

  /** What was ordered and not begun by then is not done any more. */
  private static final Duration EXPIRES = Duration.ofSeconds(20);

  private record Order(PendingOperation ordered, long expiresAt) {}

  /** An observer that has not said for so long that it runs is silent. */
  private static final Duration SILENT = Duration.ofSeconds(3);

  private record Present(String region, long at) {}

  /** Something to be done outside of a failover. */
  private record Correction(ClusterId cluster, FailoverStep step, NodeId node) {}

  private final LongSupplier clock;
  private long changes;
  private final LeaseRow lease = new LeaseRow();
  private final Map<ClusterId, ClusterRow> clusters = new LinkedHashMap<>();
  private final Map<ClusterId, Map<String, Cast>> votes = new LinkedHashMap<>();
  private final List<FailoverRow> failovers = new ArrayList<>();
  private final Map<ClusterId, RecordedIncident> incidents = new LinkedHashMap<>();
  private final List<Order> orders = new ArrayList<>();
  private final Set<Correction> corrections = new LinkedHashSet<>();

  /** Those that were fenced outside of a failover, and were not seen back since. */
  private final Map<NodeId, ClusterId> fenced = new LinkedHashMap<>();

  /** The term in which each lost standby was pointed to the primary last. */
  private final Map<NodeId, Long> pointed = new LinkedHashMap<>();

  private final Map<String, Present> observers = new LinkedHashMap<>();

  /**
   * @param clock of its own host, in ns; it may jump
   */
  public ControlTables(LongSupplier clock) {
    this.clock = clock;
  }

  long now() {
    return clock.getAsLong();
  }

  public void add(Cluster cluster) {
    clusters.put(cluster.id(), new ClusterRow(cluster));
  }

  public List<Cluster> clusters() {
    return clusters.values().stream().map(ClusterRow::cluster).toList();
  }

  public Cluster cluster(ClusterId id) {
    return Objects.requireNonNull(clusters.get(id)).cluster();
  }

  /** Grows whenever a cluster's row may have been changed. */
  public long changes() {
    return changes;
  }

  /** An operator changes something. */
  public void change(Cluster changed) {
    row(changed.id()).change(changed);
  }

  /** An operator requests something. */
  public void order(PendingOperation ordered) {
    orders.add(new Order(ordered, now() + EXPIRES.toNanos()));
  }

  /** Those that were not refused and have not expired. */
  List<PendingOperation> orders() {
    return orders.stream().filter(order -> order.expiresAt() > now()).map(Order::ordered).toList();
  }

  /** True for the first who says so. */
  boolean refused(PendingOperation ordered) {
    return orders.removeIf(order -> order.ordered().id().equals(ordered.id()));
  }

  /** To change it. */
  ClusterRow row(ClusterId id) {
    changes++;
    return Objects.requireNonNull(clusters.get(id));
  }

  List<FailoverRow> failovers() {
    return failovers;
  }

  public void forgetRunning() {
    failovers.removeIf(FailoverRow::running);
  }

  public long renewLease(String holder, Duration ttl) {
    return lease.renew(holder, ttl, now());
  }

  public boolean held(String holder, long token) {
    return lease.heldBy(holder, token, now());
  }

  void intend(ClusterId cluster, FailoverStep step, NodeId node) {
    corrections.add(new Correction(cluster, step, node));
    if (step == FailoverStep.FENCE) {
      fenced.put(node, cluster);
    }
  }

  void confirmFollow(NodeId standby, long term) {
    pointed.put(standby, term);
  }

  /** 0 where it never was. */
  long pointedIn(NodeId standby) {
    return pointed.getOrDefault(standby, 0L);
  }

  Map<NodeId, ClusterId> fenced() {
    return fenced;
  }

  boolean intends(ClusterId cluster, FailoverStep step, NodeId node) {
    // Whoever is pointed to the primary may get back what it had.
    FailoverStep recorded = step == FailoverStep.RESTORE ? FailoverStep.REPOINT : step;
    return corrections.contains(new Correction(cluster, recorded, node));
  }

  /** An observer says that it runs, and where; it is told who else has said so. */
  public List<SnapshotFactory.KnownInstance> runs(String observer, String region) {
    observers.put(observer, new Present(region, now()));
    return observers.entrySet().stream()
        .map(it ->
            new SnapshotFactory.KnownInstance(
                it.getKey(), it.getValue().region(), it.getValue().at() < now() - SILENT.toNanos()))
        .toList();
  }

  public boolean opened(RecordedIncident incident) {
    return incidents.putIfAbsent(incident.cluster(), incident) == null;
  }

  public boolean ended(UUID incident) {
    return incidents.values().removeIf(open -> open.id().equals(incident));
  }

  public List<RecordedIncident> incidents() {
    return List.copyOf(incidents.values());
  }

  /** Of which clusters another observer has lately lost the primary. */
  public Set<ClusterId> suspectedByOthersThan(String observer) {
    Set<ClusterId> suspected = new LinkedHashSet<>();
    votes.forEach((cluster, cast) -> {
      if (cast.values().stream().anyMatch(vote -> suspects(vote, observer))) {
        suspected.add(cluster);
      }
    });
    return suspected;
  }

  private boolean suspects(Cast cast, String observer) {
    return !cast.vote().observer().equals(observer)
        && cast.at() > now() - FRESH.toNanos()
        && cast.vote().diagnosis().primaryLost();
  }

  /** Votes about another node do not count. */
  public List<InstanceVote> castAndRead(
      ClusterId cluster, NodeId about, String observer, Diagnosis.Kind diagnosis) {
    Map<String, Cast> cast = votes.computeIfAbsent(cluster, key -> new LinkedHashMap<>());
    cast.put(observer + " " + about, new Cast(new InstanceVote(observer, diagnosis), about, now()));
    return cast.values().stream()
        .filter(vote -> vote.about().equals(about) && vote.at() > now() - FRESH.toNanos())
        .map(Cast::vote)
        .toList();
  }

  /** The row of leadership, judged by the control database's own clock. */
  private static final class LeaseRow {
    private String holder = "";
    private long token;
    private long expiresAt = Long.MIN_VALUE;

    /** The token of whoever may lead now; 0 when it is another. */
    long renew(String asking, Duration ttl, long now) {
      boolean held = expiresAt > now;
      if (held && !holder.equals(asking)) {
        return 0;
      }
      token = held ? token : token + 1;
      holder = asking;
      expiresAt = now + ttl.toNanos();
      return token;
    }

    boolean heldBy(String asking, long withToken, long now) {
      return holder.equals(asking) && token == withToken && expiresAt > now;
    }
  }

  /** A cluster as the control database has it. */
  static final class ClusterRow {
    private Cluster cluster;

    ClusterRow(Cluster cluster) {
      this.cluster = cluster;
    }

    Cluster cluster() {
      return cluster;
    }

    void change(Cluster changed) {
      cluster = changed;
    }

    void raiseTerm() {
      cluster = cluster.withTerm(cluster.term() + 1, cluster.primary());
    }

    void primary(@Nullable NodeId primary) {
      cluster = cluster.withTerm(cluster.term(), primary);
    }
  }
}
