package org.failoverdashboard.failover.internal.readiness;

import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** Collects what the readiness checks need to know about this installation. */
@SingletonBean
public final class DeploymentInspector {
  private final Inventory inventory;
  private final InstanceRegistry instances;
  private final RejoinCommand rejoin;
  private final PeerViews peers;
  private final Optional<String> rejoinTemplate;
  private final Optional<String> configuredRegion;

  @Inject
  DeploymentInspector(
      Inventory inventory,
      InstanceRegistry instances,
      RejoinCommand rejoin,
      PeerViews peers,
      @Setting.Value(Setting.REJOIN_COMMAND) Optional<String> rejoinTemplate,
      @Setting.Value(Setting.DB_REGION) Optional<String> configuredRegion) {
    this.inventory = inventory;
    this.instances = instances;
    this.rejoin = rejoin;
    this.peers = peers;
    this.rejoinTemplate = rejoinTemplate;
    this.configuredRegion = configuredRegion;
  }

  public DeploymentFacts facts(InstallationLayout layout) {
    List<RunningInstance> running = instances.all();
    Optional<String> controlRegion = configuredRegion.or(() -> ControlPlacement.detect(running));
    return new DeploymentFacts(
            rejoinTemplate.isPresent(),
            rejoinTemplate.filter(RejoinCommand::usesApplicationName).isPresent(),
            rejoin.callsScript(),
            controlRegion.orElse(null),
            controlRegion
                .flatMap(region -> ControlPlacement.betterRegion(region, running, primaryRegions()))
                .orElse(null))
        .withInstances(
            layout, peers.all().stream().filter(it -> !it.unusable().isEmpty()).toList());
  }

  private List<String> primaryRegions() {
    return inventory.clusters().stream()
        .flatMap(cluster -> Optional.ofNullable(cluster.primary()).flatMap(cluster::node).stream())
        .map(Node::region)
        .toList();
  }
}
