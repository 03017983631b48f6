package org.failoverdashboard.simulation.control;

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
import java.util.stream.Stream;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** The contents of the simulated control database. */
public final class ControlTables {
  /** A vote older than this no longer counts. */
  private static final Duration MAX_VOTE_AGE = Duration.ofSeconds(2);

  private record Cast(InstanceVote vote, NodeId about, long at) {}

  /** What was ordered and not begun by then is not done any more. */
  private static final Duration OPERATION_EXPIRY = Duration.ofSeconds(20);

  private record Order(PendingOperation ordered, long expiresAt) {}

  /** An instance counts as unresponsive after this long without a heartbeat. */
  private static final Duration INSTANCE_TIMEOUT = Duration.ofSeconds(3);

  private record Present(String region, long at) {}

  /** Something to be done outside of a failover. */
  private record Correction(ClusterId cluster, FailoverStep step, NodeId node) {}

  private final LongSupplier clock;
  private long changeCount;
  private final LeaseRow lease = new LeaseRow();
  private final Map<ClusterId, Cluster> clusters = new LinkedHashMap<>();
  private final Map<ClusterId, Map<String, Cast>> votesByCluster = new LinkedHashMap<>();
  private final List<FailoverRow> failovers = new ArrayList<>();
  private final Map<ClusterId, RecordedIncident> incidents = new LinkedHashMap<>();
  private final List<Order> operations = new ArrayList<>();
  private final Set<Correction> corrections = new LinkedHashSet<>();

  /** Those that were fenced outside of a failover, and were not seen back since. */
  private final Map<NodeId, ClusterId> fencedNodes = new LinkedHashMap<>();

  /** The term in which each lost standby was pointed to the primary last. */
  private final Map<NodeId, Long> repointTerms = new LinkedHashMap<>();

  private final Map<String, Present> instances = new LinkedHashMap<>();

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
    clusters.put(cluster.id(), cluster);
  }

  public List<Cluster> clusters() {
    return List.copyOf(clusters.values());
  }

  public Cluster cluster(ClusterId id) {
    return Objects.requireNonNull(clusters.get(id));
  }

  /** Increases whenever a cluster's row changes. */
  public long changes() {
    return changeCount;
  }

  public void change(Cluster updatedCluster) {
    changeCount++;
    Objects.requireNonNull(clusters.replace(updatedCluster.id(), updatedCluster));
  }

  /** An operator requests something. */
  public void order(PendingOperation operation) {
    operations.add(new Order(operation, now() + OPERATION_EXPIRY.toNanos()));
  }

  /** Those that were not refused and have not expired. */
  List<PendingOperation> pendingOperations() {
    return operations.stream()
        .filter(entry -> entry.expiresAt() > now())
        .map(Order::ordered)
        .toList();
  }

  /** True for the first who says so. */
  boolean markRefused(PendingOperation operation) {
    return operations.removeIf(entry -> entry.ordered().id().equals(operation.id()));
  }

  List<FailoverRow> failovers() {
    return failovers;
  }

  Stream<FailoverRow> failoversOf(ClusterId cluster) {
    return failovers.stream().filter(row -> row.clusterId().equals(cluster));
  }

  public void forgetRunning() {
    failovers.removeIf(FailoverRow::isRunning);
  }

  public long renewLease(String leaseHolder, Duration ttl) {
    return lease.renew(leaseHolder, ttl, now());
  }

  public boolean held(String leaseHolder, long leaseToken) {
    return lease.isHeldBy(leaseHolder, leaseToken, now());
  }

  void recordIntent(ClusterId cluster, FailoverStep step, NodeId node) {
    corrections.add(new Correction(cluster, step, node));
    if (step == FailoverStep.FENCE) {
      fencedNodes.put(node, cluster);
    }
  }

  void confirmFollow(NodeId standby, long term) {
    repointTerms.put(standby, term);
  }

  /** 0 where it never was. */
  long repointTerm(NodeId standby) {
    return repointTerms.getOrDefault(standby, 0L);
  }

  Map<NodeId, ClusterId> fencedNodes() {
    return fencedNodes;
  }

  boolean hasIntent(ClusterId cluster, FailoverStep step, NodeId node) {
    // An intent to repoint a standby also permits restoring its previous upstream.
    FailoverStep recordedStep = step == FailoverStep.RESTORE ? FailoverStep.REPOINT : step;
    return corrections.contains(new Correction(cluster, recordedStep, node));
  }

  /** Records an instance's heartbeat and region, and returns all known instances. */
  public List<SnapshotFactory.KnownInstance> runs(String instanceName, String region) {
    instances.put(instanceName, new Present(region, now()));
    return instances.entrySet().stream()
        .map(it ->
            new SnapshotFactory.KnownInstance(
                it.getKey(),
                it.getValue().region(),
                it.getValue().at() < now() - INSTANCE_TIMEOUT.toNanos()))
        .toList();
  }

  public boolean opened(RecordedIncident incident) {
    return incidents.putIfAbsent(incident.cluster(), incident) == null;
  }

  public boolean ended(UUID incident) {
    return incidents.values().removeIf(openIncident -> openIncident.id().equals(incident));
  }

  public List<RecordedIncident> incidents() {
    return List.copyOf(incidents.values());
  }

  /** Returns the clusters whose primary another instance has recently suspected. */
  public Set<ClusterId> suspectedByOthersThan(String instanceName) {
    Set<ClusterId> suspectedClusters = new LinkedHashSet<>();
    votesByCluster.forEach((cluster, cast) -> {
      if (cast.values().stream().anyMatch(vote -> isSuspicionFromOther(vote, instanceName))) {
        suspectedClusters.add(cluster);
      }
    });
    return suspectedClusters;
  }

  private boolean isSuspicionFromOther(Cast cast, String instanceName) {
    return !cast.vote().instance().equals(instanceName)
        && cast.at() > now() - MAX_VOTE_AGE.toNanos()
        && cast.vote().diagnosis().primaryLost();
  }

  /** Votes about another node do not count. */
  public List<InstanceVote> castAndRead(
      ClusterId cluster, NodeId subjectNode, String instanceName, Diagnosis.Kind diagnosis) {
    Map<String, Cast> cast = votesByCluster.computeIfAbsent(cluster, key -> new LinkedHashMap<>());
    cast.put(
        instanceName + " " + subjectNode,
        new Cast(new InstanceVote(instanceName, diagnosis), subjectNode, now()));
    return cast.values().stream()
        .filter(
            vote -> vote.about().equals(subjectNode) && vote.at() > now() - MAX_VOTE_AGE.toNanos())
        .map(Cast::vote)
        .toList();
  }

  /** The row of leadership, judged by the control database's own clock. */
  private static final class LeaseRow {
    private String leaseHolder = "";
    private long leaseToken;
    private long expiresAt = Long.MIN_VALUE;

    /** Returns the requester's lease token, or 0 if another instance holds the lease. */
    long renew(String requester, Duration ttl, long now) {
      boolean leaseActive = expiresAt > now;
      if (leaseActive && !leaseHolder.equals(requester)) {
        return 0;
      }
      leaseToken = leaseActive ? leaseToken : leaseToken + 1;
      leaseHolder = requester;
      expiresAt = now + ttl.toNanos();
      return leaseToken;
    }

    boolean isHeldBy(String requester, long expectedToken, long now) {
      return leaseHolder.equals(requester) && leaseToken == expectedToken && expiresAt > now;
    }
  }
}
