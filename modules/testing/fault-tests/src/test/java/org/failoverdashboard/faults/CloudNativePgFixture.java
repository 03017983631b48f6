package org.failoverdashboard.faults;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.failoverdashboard.failover.internal.kubernetes.CloudNativePgClient;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** A client for the resource {@code local/databases/east}. */
final class CloudNativePgFixture {
  private final Node standby =
      NodeFixtures.node(
          NodeFixtures.id("second"),
          "second",
          "eu",
          new HostPort("east-2.databases.invalid", 5432));
  private final Cluster cluster =
      new Cluster(
          new ClusterId(NodeFixtures.id("east")),
          "east",
          Policy.DEFAULT,
          List.of(standby),
          1,
          null,
          false,
          1);
  private final CloudNativePgClient client;

  CloudNativePgFixture(Path connectionsPath) {
    client =
        new CloudNativePgClient(
            new FixedInventory(cluster) {
              @Override
              public Optional<CloudNativePgRef> cloudNativePg(ClusterId id) {
                return CloudNativePgRef.parse("local/databases/east");
              }
            },
            Optional.of(connectionsPath.toString()),
            new SystemTime());
  }

  ManagerStatus status() throws InterruptedException {
    return client.status(cluster);
  }

  ReplicaTopology topology() throws InterruptedException {
    ManagerStatus status = status();
    return Objects.requireNonNull(status.topology(), status.silence());
  }

  ManagerResponse switchOver(ManagerStatus checkedStatus) throws InterruptedException {
    return client.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, checkedStatus, standby);
  }

  ManagerResponse patch(Map<String, @Nullable Object> patch) throws InterruptedException {
    return client.patchConfig(cluster, null, patch);
  }
}
