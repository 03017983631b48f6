package org.failoverdashboard.monitoring.internal.links;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.LinkSample;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.links.RegionLink;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.domain.links.EvacuationAdvisor;
import org.failoverdashboard.monitoring.domain.links.FaultDescriber;
import org.failoverdashboard.monitoring.domain.links.FaultLocator;
import org.failoverdashboard.monitoring.domain.links.InstancePauses;
import org.failoverdashboard.monitoring.domain.links.LinkSampler;
import org.failoverdashboard.monitoring.domain.links.Measurement;
import org.failoverdashboard.monitoring.domain.links.NetworkMeasurements;
import org.failoverdashboard.monitoring.domain.links.RecoveryCheck;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Measures the network from this instance's probes, and exchanges the results with the other
 * instances.
 */
@SingletonBean
final class LinkMonitor implements LinkHealth {
  private static final Duration MAX_REPORT_AGE = LinkSampler.INTERVAL.multipliedBy(3);

  private record PeerReports(List<Measurement> measurements, long readNanos) {}

  private final LinkSampler sampler;
  private final LinkStore store;
  private final MonitoringService monitoring;
  private final LiveClusterViews views;
  private final Time time;
  private volatile LinkSampler.Report own = LinkSampler.Report.EMPTY;
  private volatile PeerReports peers = new PeerReports(List.of(), 0);
  private volatile boolean restored;

  @Inject
  LinkMonitor(
      MonitoringService monitoring,
      LiveClusterViews views,
      DataSource database,
      @Setting.Value(Setting.INSTANCE_REGION) Optional<String> region,
      Time time) {
    this.sampler = new LinkSampler(monitoring.instanceName(), region.orElse(null));
    this.store = new LinkStore(database, monitoring.instanceName());
    this.monitoring = monitoring;
    this.views = views;
    this.time = time;
  }

  void onObserved(@Observes ClusterObserved observed) {
    sampler.observe(observed.observations());
  }

  /** Measuring has its own task, so that it continues while the control database is unreachable. */
  @Produces
  List<PeriodicTask> tasks(ControlDatabase database) {
    return List.of(
        // Runs on a virtual thread, so that it waits for the same carriers as the probes.
        new PeriodicTask(
                "measure-pauses", InstancePauses.TICK, () -> sampler.pauses().tick(time.nanoTime()))
            .triggeredBy(PeriodicTask.Trigger.VIRTUAL_THREAD),
        new PeriodicTask("measure-links", LinkSampler.INTERVAL, this::measure),
        new PeriodicTask("share-link-measurements", LinkSampler.INTERVAL, this::share)
            .when(database::migrated),
        new PeriodicTask("record-link-history", Duration.ofSeconds(30), this::recordHistory)
            .when(() -> restored));
  }

  private void measure() {
    Map<NodeId, LagCause> lagCauses = new HashMap<>();
    views.clusters().stream()
        .flatMap(it -> it.nodes().stream())
        .forEach(node ->
            Optional.ofNullable(node.lagAnalysis())
                .ifPresent(it -> lagCauses.put(node.id(), it.cause())));
    own = sampler.closeInterval(clusters(), lagCauses, time.nanoTime());
  }

  private List<ClusterObservations> clusters() {
    return monitoring.all().stream().map(ClusterObserved::observations).toList();
  }

  private EvacuationAdvisor advisor() {
    return new EvacuationAdvisor(network(), own.commits());
  }

  private void share() throws SQLException, IOException {
    if (!restored) {
      sampler.restore(store.loadBaselines());
      restored = true;
    }
    long startNanos = time.nanoTime();
    peers = new PeerReports(store.exchange(own.measurements(), MAX_REPORT_AGE), startNanos);
  }

  private void recordHistory() throws SQLException, IOException {
    store.addSamples(links());
    store.saveBaselines(own.baselines());
    store.deleteBefore(time.now().minus(HISTORY_RETENTION));
  }

  private NetworkMeasurements network() {
    PeerReports reports = peers;
    List<Measurement> all = new ArrayList<>(own.measurements());
    if (time.nanoTime() - reports.readNanos() < MAX_REPORT_AGE.toNanos()) {
      all.addAll(reports.measurements());
    }
    return NetworkMeasurements.of(all, own.streams());
  }

  @Override
  public List<RegionLink> links() {
    return network().links();
  }

  @Override
  public Map<List<String>, List<LinkSample>> history(Instant from, Duration step) {
    return SqlErrors.unchecked(() -> store.history(from, step));
  }

  @Override
  public List<NetworkFault> faults(Set<FaultLocation> reported) {
    List<FaultLocator.LocatedFault> faults = FaultLocator.locate(network(), reported);
    if (faults.isEmpty()) {
      return List.of();
    }
    FaultDescriber describer = new FaultDescriber(clusters(), advisor());
    return faults.stream().map(describer::describe).toList();
  }

  @Override
  public RecoveryStatus recoveryStatus(FaultLocation location) {
    return new RecoveryCheck(network(), clusters()).statusOf(location);
  }

  @Override
  public boolean isHealthyDestination(FaultLocation node, String degradedRegion) {
    EvacuationAdvisor advisor = advisor();
    return clusters().stream().anyMatch(it -> advisor.recommends(it, node, degradedRegion));
  }

  @Override
  public Optional<Duration> commitLatency(ClusterId cluster) {
    return Optional.ofNullable(own.commits().get(cluster))
        .map(it -> Duration.ofMillis(Math.round(it.p75Ms())));
  }
}
