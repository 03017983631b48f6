package org.failoverdashboard.web;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;

/** How tests set the built program up, and get at it. */
public final class Programs {
  public static final Path REPOSITORY =
      Path.of(System.getProperty("failover.repository", "..")).toAbsolutePath().normalize();

  private Programs() {}

  /** Returns settings with free ports that discard the data of an earlier start. */
  public static DashboardServerSettings freshSettings(
      Path directory, Map<String, String> environment) {
    return DashboardServerSettings.onFreePorts(REPOSITORY, directory, environment);
  }

  /** Returns settings with free ports that keep the data in the directory. */
  public static DashboardServerSettings settingsKeepingData(
      Path directory, Map<String, String> environment) {
    PortAllocator ports = PortAllocator.shared();
    return new DashboardServerSettings(
        REPOSITORY, directory, ports.next(), ports.next(), environment, true);
  }

  /** Returns options with a lab and free ports. */
  public static LabDashboard.Options labOptions(Path directory, Map<String, String> environment) {
    PortAllocator ports = PortAllocator.shared();
    return new LabDashboard.Options(REPOSITORY, directory, ports.next(), ports.next(), environment);
  }

  /** With the fastest profile's timeout, a busy machine would look like a failed primary. */
  public static PolicyForm testPolicy() {
    return PolicyForm.fastest(16L << 20, 0L, 0L)
        .with(PolicyField.SILENCE_LIMIT_MS, Policy.DEFAULT.silenceLimit().toMillis());
  }

  public static InventoryForm withoutCoolDown(InventoryForm inventory) {
    PolicyForm policy = testPolicy();
    List<ClusterForm> clusters = inventory.clusters() == null ? List.of() : inventory.clusters();
    return new InventoryForm(
        inventory.regions(),
        clusters.stream()
            .map(c -> new ClusterForm(c.name(), policy, c.paused(), c.tags(), c.nodes()))
            .toList());
  }

  /** Its own control database, as the superuser. */
  public static SqlClient controlDatabase(DashboardServer dashboardServer) {
    return SqlClient.on(Objects.requireNonNull(dashboardServer.database()), "failover");
  }

  /** The header {@code Authorization} for a name and a password. */
  public static String basicAuth(String name, String password) {
    byte[] credentials = (name + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(credentials);
  }
}
