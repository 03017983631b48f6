package org.failoverdashboard.monitoring.internal.redis;

import static org.failoverdashboard.monitoring.ServerStates.primary;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** A monitoring stub that serves the observations of one {@link ObservationScenario}. */
record StubMonitoringService(ObservationScenario scene) implements MonitoringService {
  /** Records another probe of the primary and returns the view. */
  ClusterView view() {
    scene.responds("eu", primary("0/2000"));
    return scene.view();
  }

  /** Returns the view's Redis key. */
  String viewKey() {
    return RedisKeyLayout.viewKey(scene.observations().cluster().id(), instanceName());
  }

  @Override
  public List<ClusterObserved> all() {
    return List.of(new ClusterObserved(scene.observations(), scene.diagnosis()));
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return all().stream().findFirst();
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return ClusterDiagnoser.diagnose(observations, scene.nowNanos());
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout) {}

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {}

  @Override
  public String instanceName() {
    return "scene";
  }
}
