package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.bench.browsers.BrowserSession;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.NodeServers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;
import org.failoverdashboard.bench.servers.ServerKind;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Runs one or two Failover Dashboard instances and the servers that they monitor in a load
 * benchmark.
 */
public final class LoadTestEnvironment implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration HEALTHY_TIMEOUT = Duration.ofMinutes(3);
  private static final double MIN_HEALTHY_RATIO = 0.98;

  /** Every server but the last, whose few nodes are for the slow changes, has as many nodes. */
  private static final int SMALL_GROUP_SIZE = 2;

  /** The directory of the first instance. */
  static final String FIRST_INSTANCE = "here";

  private final Path benchDirectory;
  private final int nodeCount;
  private final CommandContext commandContext;
  private final NodeServers servers;
  private final List<DashboardServer> instances = new ArrayList<>();

  private LoadTestEnvironment(
      Path benchDirectory, int nodeCount, NodeServers servers, CommandContext commandContext) {
    this.benchDirectory = benchDirectory;
    this.nodeCount = nodeCount;
    this.servers = servers;
    this.commandContext = commandContext;
  }

  /** Starts the servers and one instance, and waits until it has seen every node. */
  static LoadTestEnvironment start(
      Path benchDirectory,
      ServerKind kind,
      int nodeCount,
      int probeIntervalMs,
      CommandContext commandContext) {
    NodeServers servers =
        kind.servers(groupSizes(nodeCount, kind.count()), benchDirectory, commandContext.time());
    LoadTestEnvironment environment =
        new LoadTestEnvironment(benchDirectory, nodeCount, servers, commandContext);
    try {
      DashboardServer dashboardServer = environment.startInstance(FIRST_INSTANCE, Map.of());
      servers.start();
      dashboardServer.awaitReady();
      environment.importInventory(probeIntervalMs);
      environment.awaitHealthy(environment.firstInstance());
      return environment;
    } catch (RuntimeException e) {
      environment.close();
      throw e;
    }
  }

  private static List<Integer> groupSizes(int nodeCount, int servers) {
    List<Integer> groupSizes = new ArrayList<>();
    int remainingNodes = nodeCount - SMALL_GROUP_SIZE;
    for (int i = 0; i < servers; i++) {
      groupSizes.add(remainingNodes / servers + (i < remainingNodes % servers ? 1 : 0));
    }
    groupSizes.add(SMALL_GROUP_SIZE);
    return groupSizes;
  }

  /** Starts another instance at the same control database and Redis. */
  DashboardServer startSecondInstance() {
    PostgresServer controlDatabase = firstInstance().database();
    RedisServer redis = firstInstance().redis();
    if (controlDatabase == null || redis == null) {
      throw new IllegalStateException("the first instance has servers of its own");
    }
    InstallationSecrets secrets = InstallationSecrets.in(benchDirectory.resolve(FIRST_INSTANCE));
    Map<String, String> sharedVariables = new HashMap<>();
    sharedVariables.put("FAILOVER_OBSERVER", "there");
    sharedVariables.put("FAILOVER_ADMIN_PASSWORD", secrets.adminPassword());
    sharedVariables.put("FAILOVER_SECRET_KEY", secrets.secretKey());
    sharedVariables.put("FAILOVER_DB_HOST", "127.0.0.1");
    sharedVariables.put("FAILOVER_DB_PORT", Integer.toString(controlDatabase.port()));
    sharedVariables.put("FAILOVER_DB_NAME", "failover");
    sharedVariables.put("FAILOVER_DB_USER", "failover");
    sharedVariables.put("FAILOVER_DB_PASSWORD", secrets.passwordOf("failover"));
    sharedVariables.put("FAILOVER_REDIS_URL", redis.url());
    DashboardServer secondInstance = startInstance("there", sharedVariables);
    secondInstance.awaitReady();
    awaitHealthy(secondInstance);
    return secondInstance;
  }

  /** It comes up in the background. */
  private DashboardServer startInstance(String name, Map<String, String> variables) {
    Map<String, String> variablesWithoutLimits = new HashMap<>(variables);
    // What is asked here by one person would be too much for one.
    variablesWithoutLimits.put("FAILOVER_HTTP_KEEP_ALIVE", "true");
    variablesWithoutLimits.put("FAILOVER_LIMITS_REQUESTS_PER_SECOND", "0");
    variablesWithoutLimits.put("FAILOVER_LIMITS_WEBSOCKETS_PER_PERSON", "0");
    // As at every start after the first with so many servers.
    variablesWithoutLimits.put(
        LibertyServer.TUNING_VARIABLE,
        commandContext.variables().getOrDefault(LibertyServer.TUNING_VARIABLE, "large"));
    DashboardServer dashboardServer =
        DashboardServer.start(
            DashboardServerSettings.onFreePorts(
                commandContext.repository(), benchDirectory.resolve(name), variablesWithoutLimits),
            commandContext.time());
    instances.add(dashboardServer);
    return dashboardServer;
  }

  /**
   * Declares every node, to be probed that often. The nodes share servers, which a check refuses.
   */
  void importInventory(int probeIntervalMs) {
    try {
      DashboardClient.of(firstInstance())
          .postYaml(
              "/api/v1/inventory/import?check=false",
              JSON.writeValueAsString(
                  InventoryDocument.build(servers, nodeCount, probeIntervalMs)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The document is not valid JSON", e);
    }
  }

  private void awaitHealthy(DashboardServer dashboardServer) {
    DashboardClient client = DashboardClient.of(dashboardServer);
    AtomicLong healthyCount = new AtomicLong();
    BooleanSupplier allHealthy =
        () -> healthyCount.updateAndGet(_ -> countHealthy(client)) >= nodeCount;
    if (!commandContext.await(HEALTHY_TIMEOUT, Duration.ofMillis(500), allHealthy)) {
      String errorMessage = "Only " + healthyCount + " of " + nodeCount + " clusters are healthy";
      if (healthyCount.get() < nodeCount * MIN_HEALTHY_RATIO) {
        throw new LauncherException(errorMessage + " within 3 min.");
      }
      commandContext.console().print(errorMessage + ".");
    }
  }

  public static long countHealthy(DashboardClient client) {
    JsonNode clusters = client.get("/api/v1/status").path("clusters");
    return clusters
        .valueStream()
        .filter(cluster -> cluster.at("/diagnosis/kind").asText().equals("HEALTHY"))
        .count();
  }

  DashboardServer firstInstance() {
    return instances.getFirst();
  }

  /** A way in to an instance. */
  BrowserSession signIn(DashboardServer dashboardServer) {
    return BrowserSession.signIn(dashboardServer.uri(), dashboardServer.adminPassword());
  }

  /** Returns browsers that are signed in to the instance and have no sockets yet. */
  SimulatedBrowsers browsers(DashboardServer dashboardServer) {
    return new SimulatedBrowsers(signIn(dashboardServer), commandContext);
  }

  /** Returns the resource usage of the first instance. */
  ProcessStats processStats() {
    return new ProcessStats(firstInstance().liberty().pid(), commandContext.time());
  }

  Path directory() {
    return benchDirectory;
  }

  int nodeCount() {
    return nodeCount;
  }

  /** Nobody answers any more, for any node. */
  void stopServers() {
    servers.close();
  }

  CommandContext commandContext() {
    return commandContext;
  }

  /** About a hundred changes a second, until it is closed. */
  ReadOnlyToggler startFrequentChanges() {
    return ReadOnlyToggler.start(
        servers.groups().subList(0, servers.groups().size() - 1), commandContext.time());
  }

  /** About ten changes a second, until it is closed. */
  ReadOnlyToggler startInfrequentChanges() {
    return ReadOnlyToggler.start(List.of(servers.groups().getLast()), commandContext.time());
  }

  @Override
  public void close() {
    instances.reversed().forEach(DashboardServer::kill);
    servers.close();
  }
}
