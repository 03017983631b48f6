package org.failoverdashboard.failover.internal.clients;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.dependents.DependentRules;
import org.failoverdashboard.core.readiness.SessionSurvey;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.internal.clients.DependentStore.Versioned;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * Applies {@link DependentRules} to the load balancer polls and the readiness inspections. It runs
 * on the leader instance, and queries no node itself.
 */
@SingletonBean
public final class DependentTracker {

  /** Newer sightings alone are stored this rarely. */
  private static final Duration WRITE_INTERVAL = Duration.ofMinutes(10);

  /** The last inspection that was applied to a cluster, and its last write. */
  private record Progress(Instant inspectedAt, Instant writtenAt) {}

  private final DependentStore store;
  private final Inventory inventory;
  private final ReadinessMonitor readiness;
  private final LoadBalancerPolls polls;
  private final Time time;
  private Map<ClusterId, Progress> progress = Map.of();

  @Inject
  public DependentTracker(
      DependentStore store,
      Inventory inventory,
      ReadinessMonitor readiness,
      LoadBalancerPolls polls,
      Time time) {
    this.store = store;
    this.inventory = inventory;
    this.readiness = readiness;
    this.polls = polls;
    this.time = time;
  }

  public void track() throws SQLException {
    Map<ClusterId, Progress> nextProgress = new HashMap<>();
    Map<ClusterId, Versioned> writes = new HashMap<>();
    for (Cluster cluster : inventory.clusters()) {
      nextProgress.put(cluster.id(), track(cluster, writes));
    }
    if (!writes.isEmpty()) {
      store.write(writes);
    }
    progress = nextProgress;
  }

  private Progress track(Cluster cluster, Map<ClusterId, Versioned> writes) {
    Instant now = time.now();
    Progress last = progress.getOrDefault(cluster.id(), new Progress(Instant.EPOCH, now));
    Versioned before = store.get(cluster.id());
    ClusterDependents state =
        DependentRules.apply(
            DependentRules.enterTerm(before.state(), cluster.term(), now), polls.survey(cluster));
    SessionSurvey sessions =
        readiness
            .sessions(cluster.id())
            .filter(it -> it.term() == cluster.term() && !it.at().equals(last.inspectedAt()))
            .orElse(null);
    if (sessions != null) {
      state = DependentRules.apply(state, sessions);
    }
    Instant inspectedAt = sessions == null ? last.inspectedAt() : sessions.at();
    if (state.differsFrom(before.state())
        || (!state.entries().isEmpty() && now.isAfter(last.writtenAt().plus(WRITE_INTERVAL)))) {
      writes.put(cluster.id(), new Versioned(before.version() + 1, state));
      return new Progress(inspectedAt, now);
    }
    if (!state.entries().isEmpty()) {
      store.cache(cluster.id(), before.version(), new Versioned(before.version(), state));
    }
    return new Progress(inspectedAt, last.writtenAt());
  }
}
