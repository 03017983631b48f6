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
import org.failoverdashboard.bench.browsers.BrowserSession;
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
final class LoadTestEnvironment implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration HEALTHY_LIMIT = Duration.ofMinutes(3);
  private static final double ENOUGH = 0.98;

  /** Every server but the last, whose few nodes are for the slow changes, has as many nodes. */
  private static final int FEW = 2;

  /** The directory of the first instance. */
  static final String FIRST = "here";

  private final Path directory;
  private final int nodes;
  private final CommandContext commandContext;
  private final NodeServers servers;
  private final List<DashboardServer> programs = new ArrayList<>();

  private LoadTestEnvironment(
      Path directory, int nodes, NodeServers servers, CommandContext commandContext) {
    this.directory = directory;
    this.nodes = nodes;
    this.servers = servers;
    this.commandContext = commandContext;
  }

  /** Starts the servers and one instance, and waits until it has seen every node. */
  static LoadTestEnvironment set(
      Path directory,
      ServerKind kind,
      int nodes,
      int probeIntervalMs,
      CommandContext commandContext) {
    NodeServers servers =
        kind.servers(sizes(nodes, kind.count()), directory, commandContext.time());
    LoadTestEnvironment stage = new LoadTestEnvironment(directory, nodes, servers, commandContext);
    try {
      DashboardServer dashboardServer = stage.begin(FIRST, Map.of());
      servers.start();
      dashboardServer.awaitReady();
      stage.declare(probeIntervalMs);
      stage.awaitHealthy(stage.first());
      return stage;
    } catch (RuntimeException e) {
      stage.close();
      throw e;
    }
  }

  private static List<Integer> sizes(int nodes, int servers) {
    List<Integer> sizes = new ArrayList<>();
    int left = nodes - FEW;
    for (int i = 0; i < servers; i++) {
      sizes.add(left / servers + (i < left % servers ? 1 : 0));
    }
    sizes.add(FEW);
    return sizes;
  }

  /** Starts another instance at the same control database and Redis. */
  DashboardServer startSecond() {
    PostgresServer database = first().database();
    RedisServer redis = first().redis();
    if (database == null || redis == null) {
      throw new IllegalStateException("the first instance has servers of its own");
    }
    InstallationSecrets secrets = InstallationSecrets.in(directory.resolve(FIRST));
    Map<String, String> shared = new HashMap<>();
    shared.put("FAILOVER_OBSERVER", "there");
    shared.put("FAILOVER_ADMIN_PASSWORD", secrets.adminPassword());
    shared.put("FAILOVER_SECRET_KEY", secrets.secretKey());
    shared.put("FAILOVER_DB_HOST", "127.0.0.1");
    shared.put("FAILOVER_DB_PORT", Integer.toString(database.port()));
    shared.put("FAILOVER_DB_NAME", "failover");
    shared.put("FAILOVER_DB_USER", "failover");
    shared.put("FAILOVER_DB_PASSWORD", secrets.passwordOf("failover"));
    shared.put("FAILOVER_REDIS_URL", redis.url());
    DashboardServer second = begin("there", shared);
    second.awaitReady();
    awaitHealthy(second);
    return second;
  }

  /** It comes up in the background. */
  private DashboardServer begin(String name, Map<String, String> variables) {
    Map<String, String> unlimited = new HashMap<>(variables);
    // What is asked here by one person would be too much for one.
    unlimited.put("FAILOVER_LIMITS_REQUESTS_PER_SECOND", "0");
    unlimited.put("FAILOVER_LIMITS_WEBSOCKETS_PER_PERSON", "0");
    // As at every start after the first with so many servers.
    unlimited.put(
        LibertyServer.TUNING,
        commandContext.variables().getOrDefault(LibertyServer.TUNING, "large"));
    DashboardServer dashboardServer =
        DashboardServer.start(
            DashboardServerSettings.onFreePorts(
                commandContext.repository(), directory.resolve(name), unlimited),
            commandContext.time());
    programs.add(dashboardServer);
    return dashboardServer;
  }

  /** Declares every node, to be probed that often. */
  void declare(int probeIntervalMs) {
    try {
      DashboardClient.of(first())
          .postYaml(
              "/api/v1/inventory/import?dry_run=false",
              JSON.writeValueAsString(InventoryDocument.of(servers, nodes, probeIntervalMs)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The document is not valid JSON", e);
    }
  }

  private void awaitHealthy(DashboardServer dashboardServer) {
    DashboardClient client = DashboardClient.of(dashboardServer);
    long limit = commandContext.time().nanoTime() + HEALTHY_LIMIT.toNanos();
    long healthy = healthy(client);
    while (healthy < nodes) {
      if (commandContext.time().nanoTime() - limit > 0) {
        if (healthy >= nodes * ENOUGH) {
          commandContext
              .console()
              .print("Only " + healthy + " of " + nodes + " clusters are healthy.");
          return;
        }
        throw new LauncherException(
            "Only " + healthy + " of " + nodes + " clusters are healthy within 3 min.");
      }
      commandContext.pause(Duration.ofMillis(500));
      healthy = healthy(client);
    }
  }

  static long healthy(DashboardClient client) {
    long healthy = 0;
    for (JsonNode cluster : client.get("/api/v1/status").path("clusters")) {
      if (cluster.path("diagnosis").path("kind").asText().equals("HEALTHY")) {
        healthy++;
      }
    }
    return healthy;
  }

  DashboardServer first() {
    return programs.getFirst();
  }

  /** A way in to an instance. */
  BrowserSession door(DashboardServer dashboardServer) {
    return BrowserSession.signIn(dashboardServer.uri(), dashboardServer.adminPassword());
  }

  ProcessStats vitals(DashboardServer dashboardServer) {
    return new ProcessStats(dashboardServer.liberty().pid(), commandContext.time());
  }

  int nodes() {
    return nodes;
  }

  /** Nobody answers any more, for any node. */
  void endServers() {
    servers.close();
  }

  CommandContext environment() {
    return commandContext;
  }

  /** About a hundred changes a second, until it is closed. */
  ReadOnlyToggler manyChanges() {
    return ReadOnlyToggler.start(servers.groups().subList(0, last()), commandContext.time());
  }

  /** About ten changes a second, until it is closed. */
  ReadOnlyToggler fewChanges() {
    return ReadOnlyToggler.start(
        servers.groups().subList(last(), last() + 1), commandContext.time());
  }

  private int last() {
    return servers.groups().size() - 1;
  }

  @Override
  public void close() {
    programs.reversed().forEach(DashboardServer::kill);
    servers.close();
  }
}
