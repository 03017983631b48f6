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
import org.failoverdashboard.bench.servers.FakePostgresServers;
import org.failoverdashboard.bench.servers.NodeServers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Runs an instance and the fake servers that it monitors in a load benchmark. */
public final class LoadTestEnvironment implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration HEALTHY_TIMEOUT = Duration.ofMinutes(3);
  private static final double MIN_HEALTHY_RATIO = 0.98;

  /** Every server but the last, whose few nodes are for the slow changes, has as many nodes. */
  private static final int SMALL_GROUP_SIZE = 2;

  /**
   * The servers that change in turn, once a second each. A changed node causes about five pushed
   * messages, so twenty nodes a second cause a hundred.
   */
  private static final int SERVER_COUNT = 50;

  private final Deployment deployment;
  private final int nodeCount;
  private final CommandContext commandContext;
  private final NodeServers servers;
  private final DashboardServer instance;

  /** Starts the servers and the instance, and waits until it has seen every node. */
  LoadTestEnvironment(
      Path directory, int nodeCount, int probeIntervalMs, CommandContext commandContext) {
    this.nodeCount = nodeCount;
    this.commandContext = commandContext;
    deployment = new Deployment(commandContext.repository(), directory);
    servers = deployment.own(new FakePostgresServers(groupSizes(nodeCount), deployment.time()));
    Map<String, String> settings = new HashMap<>();
    settings.put("FAILOVER_HTTP_KEEP_ALIVE", "true");
    // The whole load comes from one user.
    settings.put("FAILOVER_LIMITS_REQUESTS_PER_SECOND", "0");
    settings.put("FAILOVER_LIMITS_WEBSOCKETS_PER_USER", "0");
    // As at every start after the first with so many servers.
    settings.put(
        LibertyServer.TUNING_VARIABLE,
        commandContext.variables().getOrDefault(LibertyServer.TUNING_VARIABLE, "large"));
    instance = deployment.startInstance("here", settings);
    servers.start();
    instance.awaitReady();
    importInventory(probeIntervalMs);
    awaitHealthy();
  }

  private static List<Integer> groupSizes(int nodeCount) {
    List<Integer> groupSizes = new ArrayList<>();
    int remainingNodes = nodeCount - SMALL_GROUP_SIZE;
    for (int i = 0; i < SERVER_COUNT; i++) {
      groupSizes.add(remainingNodes / SERVER_COUNT + (i < remainingNodes % SERVER_COUNT ? 1 : 0));
    }
    groupSizes.add(SMALL_GROUP_SIZE);
    return groupSizes;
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

  private void awaitHealthy() {
    DashboardClient client = DashboardClient.of(instance);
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
    return instance;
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
    return deployment.directory();
  }

  int nodeCount() {
    return nodeCount;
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
    deployment.close();
  }
}
