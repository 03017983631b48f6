package org.failoverdashboard.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.control.LabControlFile;
import org.failoverdashboard.lab.control.LabControlServer;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.jspecify.annotations.Nullable;

/**
 * Runs Failover Dashboard against a lab, for the demo, tests and benchmarks. {@link #start} runs
 * all startup steps; a caller that shows progress can run them individually.
 */
public final class LabDashboard implements AutoCloseable {
  private static final Duration HEALTHY_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration VERIFIED_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(1);

  private final Options options;
  private final Time time;
  private final DashboardServer dashboardServer;
  private final DashboardClient client;
  private @Nullable Lab lab;
  private @Nullable LabControlServer control;

  /**
   * How to run them.
   *
   * @param repository whose build is run
   * @param directory for everything, empty at the start
   * @param environment of Failover Dashboard
   */
  public record Options(
      Path repository,
      Path directory,
      int httpPort,
      int httpsPort,
      Map<String, String> environment) {
    public Options {
      environment = Map.copyOf(environment);
    }

    /**
     * Returns options for benchmarks: the production configuration, on free ports.
     *
     * @param variables only {@code FAILOVER_TUNING} is used
     */
    public static Options onFreePorts(
        Path repository, Path directory, Map<String, String> variables) {
      Map<String, String> tuningVariables =
          Map.of(
              LibertyServer.TUNING_VARIABLE,
              variables.getOrDefault(LibertyServer.TUNING_VARIABLE, ""));
      PortAllocator ports = PortAllocator.shared();
      return new Options(repository, directory, ports.next(), ports.next(), tuningVariables);
    }
  }

  private LabDashboard(Options options, Time time) {
    this.options = options;
    this.time = time;
    Map<String, String> environment = new HashMap<>(options.environment());
    environment.put(
        "FAILOVER_REJOIN_COMMAND",
        RejoinScript.install(options.directory(), options.directory().resolve("liberty")));
    environment.put(
        "FAILOVER_RESTART_COMMAND",
        RejoinScript.restartCommand(options.directory(), options.directory().resolve("liberty")));
    environment.put("FAILOVER_LAB_CONTROL", LabControlFile.in(options.directory()).toString());
    this.dashboardServer =
        DashboardServer.start(
            new DashboardServerSettings(
                options.repository(),
                options.directory(),
                options.httpPort(),
                options.httpsPort(),
                environment,
                false),
            time);
    this.client = DashboardClient.of(dashboardServer);
  }

  /** Starts Failover Dashboard; it comes up in the background. */
  public static LabDashboard starting(Options options, Time time) {
    return new LabDashboard(options, time);
  }

  /** All the steps: returns when Failover Dashboard shows every cluster as healthy. */
  public static LabDashboard start(
      Options options, List<LabSpec> specs, UnaryOperator<InventoryForm> inventory, Time time) {
    LabDashboard dashboard = starting(options, time);
    try {
      dashboard.startLab(specs);
      dashboard.startMonitoring(inventory);
      return dashboard;
    } catch (RuntimeException e) {
      dashboard.close();
      throw e;
    }
  }

  /** Starts the clusters, and the control through which nodes are killed and brought back. */
  public Lab startLab(List<LabSpec> specs) {
    List<LabCluster> clusters = new ArrayList<>();
    try {
      for (LabSpec spec : specs) {
        clusters.add(LabCluster.start(spec, time));
      }
    } catch (RuntimeException e) {
      clusters.forEach(LabCluster::close);
      throw e;
    }
    Lab newLab = new Lab(clusters, time);
    lab = newLab;
    control = LabControlServer.start(newLab, options.directory(), time);
    return newLab;
  }

  /** Imports the inventory once the instance is ready, and waits until all clusters are healthy. */
  public void startMonitoring(UnaryOperator<InventoryForm> change) {
    awaitReady();
    importInventory(change);
    awaitHealthy();
  }

  public void awaitReady() {
    dashboardServer.awaitReady();
  }

  /** Makes Failover Dashboard watch the lab's clusters. */
  public void importInventory(UnaryOperator<InventoryForm> change) {
    InventoryForm inventory = change.apply(DemoTopology.inventory(lab().clusters()));
    client.postYaml("/api/v1/inventory/import?dry_run=false", DemoTopology.yaml(inventory));
  }

  /**
   * Returns when Failover Dashboard says that every cluster has a primary and all standbys stream.
   *
   * @throws LabException with what it says instead, when that takes too long
   */
  public void awaitHealthy() {
    long deadlineNanos = time.nanoTime() + HEALTHY_TIMEOUT.toNanos();
    for (LabCluster cluster : lab().clusters()) {
      while (!isHealthy(cluster)) {
        if (time.nanoTime() - deadlineNanos > 0) {
          throw new LabException(
              "Cluster " + cluster.name() + " did not become healthy in time: " + status(cluster));
        }
        sleep(POLL_INTERVAL);
      }
    }
  }

  /**
   * Runs the readiness checks, including those on the hosts, until all of them have a result. After
   * the timeout, the dashboard shows which could not run.
   */
  public void awaitVerified() {
    long deadlineNanos = time.nanoTime() + VERIFIED_TIMEOUT.toNanos();
    for (LabCluster cluster : lab().clusters()) {
      while (!isVerified(cluster) && time.nanoTime() - deadlineNanos < 0) {
        sleep(VERIFY_INTERVAL);
      }
    }
  }

  /** What Failover Dashboard says of the cluster now; a missing node when it does not know it. */
  public JsonNode status(LabCluster cluster) {
    for (JsonNode clusterStatus : client.get("/api/v1/status").path("clusters")) {
      if (clusterStatus.path("name").asText().equals(cluster.name())) {
        return clusterStatus;
      }
    }
    return MissingNode.getInstance();
  }

  public DashboardServer program() {
    return dashboardServer;
  }

  public DashboardClient client() {
    return client;
  }

  /**
   * The lab.
   *
   * @throws IllegalStateException before it was started
   */
  public Lab lab() {
    if (lab == null) {
      throw new IllegalStateException("the lab was not started");
    }
    return lab;
  }

  /** Ends everything at once; nothing in it is meant to last. */
  @Override
  public void close() {
    dashboardServer.kill();
    if (control != null) {
      control.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  private boolean isHealthy(LabCluster cluster) {
    return status(cluster).path("diagnosis").path("kind").asText().equals("HEALTHY");
  }

  private boolean isVerified(LabCluster cluster) {
    JsonNode readiness = client.find("/api/v1/clusters/" + cluster.name() + "/readiness?now=true");
    return readiness.path("verdict").path("state").asText().equals("READY")
        && readiness.path("unverified").isEmpty();
  }

  private void sleep(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted while the clusters came up", e);
    }
  }
}
