package org.failoverdashboard.monitoring.internal.redis;

import static org.failoverdashboard.monitoring.Servers.primary;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.Diagnoser;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;

/** A monitoring stub that serves the observations of one {@link Scene}. */
record WatchedScene(Scene scene) implements ClusterWatches {
  /** Records another probe of the primary and returns the view. */
  ClusterView view() {
    scene.answers("eu", primary("0/2000"));
    Cluster cluster = scene.seen().cluster();
    return new ClusterView(
        cluster.id(),
        cluster.name(),
        cluster.term(),
        cluster.primary(),
        Diagnoser.diagnose(scene.seen(), scene.nowNanos()),
        cluster.paused(),
        List.of(),
        List.of(),
        scene.now());
  }

  /** Returns the view's Redis key. */
  String key() {
    return SharedState.viewKey(scene.seen().cluster().id(), observer());
  }

  @Override
  public List<ClusterObserved> all() {
    return List.of(
        new ClusterObserved(scene.seen(), Diagnoser.diagnose(scene.seen(), scene.nowNanos())));
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return all().stream().findFirst();
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations seen) {
    return Diagnoser.diagnose(seen, scene.nowNanos());
  }

  @Override
  public void look(ClusterId cluster, Collection<Node> nodes, Duration timeout) {}

  @Override
  public void streams(ClusterId cluster, NodeId standby, HostPort from) {}

  @Override
  public String observer() {
    return "scene";
  }
}
