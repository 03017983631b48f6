package org.failoverdashboard.bench.regions;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Starts and queries the three-region deployment. {@code three-regions.sh} manages its processes
 * and network.
 */
final class ReferenceDeployment {
  static final List<Integer> REGIONS = List.of(1, 2, 3);

  static final String PASSWORD = "three-regions-bench";

  private final CommandContext context;
  private final Path logDirectory;
  private final Sandbox sandbox;
  private final BoundedHttpClient http = BoundedHttpClient.create();
  private final List<DashboardClient> instances = createClients(9080);

  private final ControlPlane controlPlane;

  ReferenceDeployment(CommandContext context) {
    this.context = context;
    this.logDirectory = context.repository().resolve("target/bench/three-regions");
    this.sandbox = new Sandbox(context, "three-regions.sh", logDirectory, Duration.ofMillis(250));
    // three-regions.sh derives it from the command line.
    this.controlPlane =
        "patroni".equals(context.variables().get("CONTROL_PLANE"))
            ? new PatroniControlPlane(this)
            : new GroupControlPlane(this, context.time());
  }

  ControlPlane controlPlane() {
    return controlPlane;
  }

  Path dataDirectory(int region) {
    return logDirectory.resolve("region" + region + "/instance");
  }

  static List<Integer> otherRegions(int region) {
    return REGIONS.stream().filter(other -> other != region).toList();
  }

  static String host(int region) {
    return "10.0." + region + ".2";
  }

  static List<DashboardClient> createClients(int port) {
    return REGIONS.stream()
        .map(region ->
            DashboardClient.of(URI.create("http://" + host(region) + ":" + port), PASSWORD))
        .toList();
  }

  PacketDelay delayPackets(List<Integer> roundTripMillis) {
    PacketDelay delay = PacketDelay.start(roundTripMillis);
    run("delay", 1);
    return delay;
  }

  void start(String profile) {
    REGIONS.forEach(region -> run("create-cluster", region));
    controlPlane.create();
    awaitControlPlane();
    importInventory(REGIONS, profile, 2);
  }

  /**
   * Starts one instance with its control database in region 1, and one cluster whose hosts have the
   * rejoin script.
   */
  void startSingleInstance(int cluster) {
    run("start-single-instance", 1);
    run("create-cluster", cluster);
    REGIONS.forEach(region -> run("start-sshd", region));
    await("the instance to be ready", () -> isReady(1));
    importInventory(List.of(cluster), "balanced", 1);
  }

  DashboardClient firstInstance() {
    return instances.getFirst();
  }

  private void importInventory(List<Integer> clusters, String profile, int requiredInstances) {
    StringBuilder yaml = new StringBuilder("regions:\n");
    for (int region : REGIONS) {
      yaml.append(
          "- {code: region%1$d, name: Region %1$d, latitude: 50, longitude: %1$d0}\n"
              .formatted(region));
    }
    yaml.append("clusters:\n");
    for (int cluster : clusters) {
      yaml.append(
          "- name: cluster%d\n  policy: {profile: %s, observers_required: %d, cool_down_ms: 0, synchronous_goal: region}\n  nodes:\n"
              .formatted(cluster, profile, requiredInstances));
      for (int region : REGIONS) {
        yaml.append(
            "  - {name: region%1$d, region: region%1$d, role: %2$s, host: %3$s, port: 620%4$d, user: failover, password: %5$s}\n"
                .formatted(
                    region,
                    region == cluster ? "primary" : "standby",
                    host(region),
                    cluster,
                    PASSWORD));
      }
    }
    await(
        "the inventory import",
        () ->
            instances.getFirst().postYaml("/api/v1/inventory/import", yaml.toString()).isObject());
  }

  void awaitControlPlane() {
    await("two synchronous standbys of the control database", controlPlane::hasTwoStandbys);
    await("all instances to be ready", () -> REGIONS.stream().allMatch(this::isReady));
  }

  /** Whether the instance can use the control database and Redis. */
  boolean isReady(int region) {
    return respondsOk(region, "/health/ready");
  }

  boolean isStarted(int region) {
    return respondsOk(region, "/health/started");
  }

  /** The regions to which an instance routes a cluster's writes. */
  List<Integer> routedRegions(int instance, int cluster) {
    return REGIONS.stream()
        .filter(node ->
            respondsOk(
                instance,
                "/lb/v1/clusters/cluster%d/nodes/region%d/primary".formatted(cluster, node)))
        .toList();
  }

  int leaderRegion() {
    AtomicInteger leaderRegion = new AtomicInteger();
    await(
        "a leader instance",
        () -> {
          instances
              .getFirst()
              .get("/api/v1/instances")
              .valueStream()
              .filter(instance -> instance.path("leads").asBoolean())
              .forEach(instance -> leaderRegion.set(regionNumber(instance.path("name").asText())));
          return leaderRegion.get() != 0;
        });
    return leaderRegion.get();
  }

  boolean hasControlPrimary(int region) {
    return controlPlane.hasPrimary(region);
  }

  boolean hasControlPrimaryOutside(int region) {
    return otherRegions(region).stream().anyMatch(controlPlane::acceptsWrites);
  }

  /**
   * Whether readiness warns that the cluster's primary shares a region with the control primary.
   */
  boolean warnsOfSharedRegion(int cluster) {
    return instances
        .getFirst()
        .get("/api/v1/clusters/cluster" + cluster + "/readiness")
        .toString()
        .contains("control-database-beside");
  }

  /** Saves the latest events, whose times show where a failover spent its time. */
  void saveEvents(String name) {
    await(
        "the events",
        () -> {
          ResultFile.write(
              logDirectory.resolve(name + ".json"),
              instances.getFirst().get("/api/v1/events?limit=200"));
          return true;
        });
  }

  void moveControlPrimary(int region) {
    await(
        "a switchover of the control database",
        () -> {
          controlPlane.requestSwitchover(region);
          return hasControlPrimary(region);
        });
    awaitControlPlane();
  }

  void movePrimary(ClusterClients clients, int region) {
    await(
        "a switchover of cluster" + clients.clusterNumber(),
        () -> {
          if (clients.primaryRegion() != region) {
            instances
                .get(region - 1)
                .send(
                    "POST",
                    "/api/v1/clusters/cluster" + clients.clusterNumber() + "/switchover",
                    "{\"target\": \"region%d\", \"reason\": \"benchmark\"}".formatted(region));
          }
          return context.await(
              Duration.ofSeconds(5),
              Duration.ofMillis(100),
              () -> clients.primaryRegion() == region);
        });
  }

  /** Returns the number in the name of a node, instance or member. */
  static int regionNumber(String name) {
    return Integer.parseInt(name.replaceAll("\\D", ""));
  }

  void await(String description, BooleanSupplier condition) {
    sandbox.await(description, condition);
  }

  /** Runs a command of {@code three-regions.sh}. */
  void run(String command, int region) {
    sandbox.run(List.of(command, Integer.toString(region)));
  }

  private boolean respondsOk(int region, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + host(region) + ":9080" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Duration.ofSeconds(5))
            .build();
    try {
      return http.sendDiscardingBody(request).statusCode() == 200;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
