package org.failoverdashboard.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.control.LabClient;
import org.failoverdashboard.lab.control.LabControlServer;
import org.failoverdashboard.lab.network.RegionLatency;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class DemoIT {
  private final Time time = new SystemTime();

  @TempDir private Path directory;

  @Test
  void demoCanBeControlledFromAnotherProcess() {
    assertThatThrownBy(() -> LabClient.in(directory))
        .hasMessageContaining("No lab is running here");
    LabCluster orders = LabCluster.start(DemoTopology.orders(directory), time);
    RegionLatency.apply(orders, DemoTopology.INSTANCE_REGION);
    try (Lab lab = new Lab(List.of(orders), time);
        LabControlServer control = LabControlServer.start(lab, directory, time)) {
      lab.startWriters(Duration.ofMillis(50), Duration.ofSeconds(2));
      LabClient client = LabClient.in(directory);
      assertThat(roles(client)).containsExactly("primary", "standby", "standby");

      client.kill("orders", "orders-us-east-1");
      assertThat(roles(client)).containsExactly("primary", "down", "standby");
      assertThat(client.rejoin("orders", "orders-us-east-1", "orders-eu-central-1"))
          .isEqualTo("orders-us-east-1 streams from orders-eu-central-1.");
      assertThat(client.rejoin("orders", "orders-us-east-1", "orders-eu-central-1"))
          .contains("already");
      assertThat(roles(client)).containsExactly("primary", "standby", "standby");
      assertThatThrownBy(() -> client.kill("orders", "nobody"))
          .hasMessageContainingAll("orders", "no node nobody");
      assertThatThrownBy(() -> client.command("dance", Map.of()))
          .hasMessage("Unknown lab command dance.");
    }
  }

  @Test
  void exportsItsInventory() {
    LabSpec spec = LabSpec.asynchronous("catalog", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time)) {
      String yaml = DemoTopology.yaml(DemoTopology.inventory(List.of(cluster)));
      assertThat(yaml)
          .contains("code: \"eu-west-1\"")
          .contains("failure_domain: \"america-virginia\"")
          .contains("max_loss_bytes: 16777216")
          .contains("name: \"catalog-eu-west-1\"")
          .contains("port: " + cluster.nodes().getFirst().address().port())
          .contains("replication_port: ")
          .doesNotContain("null");
    }
  }

  private static List<String> roles(LabClient client) {
    return client.status().clusters().getFirst().nodes().stream()
        .map(LabStatus.NodeStatus::role)
        .toList();
  }
}
