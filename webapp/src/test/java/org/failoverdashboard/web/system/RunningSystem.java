package org.failoverdashboard.web.system;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.web.Programs;

/**
 * The built WAR in a real Liberty, with a real control database and Redis, watching two real
 * clusters: {@code orders}, synchronous over three regions, and {@code catalog}, asynchronous over
 * two. It is started once for all tests of a JVM, and ends with it. {@link RunningSystemReset}
 * checks and restores it after each class.
 */
public final class RunningSystem {
  private static final String EXTERNAL_INVENTORY =
      """
      regions:
        - {code: me-south-1, name: Bahrain, latitude: 26.07, longitude: 50.56}
      clusters:
        - name: far
          nodes:
            - {name: far-1, region: me-south-1, role: primary, host: 127.0.0.1, port: %d, user: failover, password: "%s"}
      """;

  /** Where the program runs, and Redis with it. */
  public static final String HOME_REGION = "eu-central-1";

  private static final String INCIDENTS_PATH = "/api/v1/incidents?limit=10";

  private static volatile boolean started;

  private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final Path directory = deployment.directory();
  private final WebhookInbox inbox = WebhookInbox.open();
  private final int agentPort = Deployment.freePort();
  private final LabDashboard dashboard;
  private final String initialInventory;

  private RunningSystem() {
    dashboard =
        deployment.startLab(
            Map.of(
                "FAILOVER_WEBHOOK_URL",
                inbox.address().toString(),
                "FAILOVER_AGENT_PORT",
                Integer.toString(agentPort),
                "FAILOVER_PASSWORD_ITERATIONS",
                "1000",
                "FAILOVER_INSTANCE_REGION",
                HOME_REGION,
                "FAILOVER_REDIS_REGION",
                HOME_REGION),
            List.of(
                LabSpec.synchronous(
                    "orders",
                    directory.resolve("orders"),
                    HOME_REGION,
                    "us-east-1",
                    "ap-southeast-2"),
                LabSpec.asynchronous(
                    "catalog", directory.resolve("catalog"), "eu-west-1", "us-west-2")),
            Programs::withoutCoolDown);
    initialInventory = inventory();
    started = true;
  }

  /** Empty until a test has used the system. */
  static Optional<RunningSystem> ifStarted() {
    return started ? Optional.of(get()) : Optional.empty();
  }

  String initialInventory() {
    return initialInventory;
  }

  /** Exports the inventory without the nodes' roles, which every failover changes. */
  String inventory() {
    try {
      return new AdminRestClient(dashboard.program())
          .get("/inventory")
          .text()
          .replaceAll("(?m)^ +role: .*\n", "");
    } catch (IOException | InterruptedException failure) {
      throw new IllegalStateException("Cannot export the inventory", failure);
    }
  }

  /** Holds the one there is; initialised when the first test asks. */
  private static final class Holder {
    private static final RunningSystem SYSTEM = new RunningSystem();
  }

  public static RunningSystem get() {
    return Holder.SYSTEM;
  }

  public LabDashboard dashboard() {
    return dashboard;
  }

  /** Returns the external webhook receiver to which Failover Dashboard sends its events. */
  public WebhookInbox inbox() {
    return inbox;
  }

  /** Where HAProxy's agent checks are answered. */
  int agentPort() {
    return agentPort;
  }

  public LabCluster orders() {
    return dashboard.lab().cluster("orders");
  }

  public LabCluster catalog() {
    return dashboard.lab().cluster("catalog");
  }

  public static LabNode standbyOf(LabCluster cluster) {
    LabNode primary = cluster.primary().orElseThrow();
    return cluster.nodes().stream().filter(node -> node != primary).findFirst().orElseThrow();
  }

  /**
   * The inventory of a cluster {@code far} that is none of the lab's: a server of it, past the
   * lab's network, as any server of the world. It is also a node of {@code catalog}, so import it
   * with {@code check=false}.
   */
  public String externalInventory() {
    int port = catalog().primary().orElseThrow().server().port();
    return EXTERNAL_INVENTORY.formatted(port, catalog().dashboardRole().password());
  }

  /** The id of any incident that has ended; where there was none so far, one is made. */
  public String ensureIncident() {
    return ensureIncident(_ -> true);
  }

  /** Likewise of the cluster {@code orders}: other tests may have left only those of others. */
  public String ensureOrdersIncident() {
    return ensureIncident(incident -> incident.path("cluster").asText().equals("orders"));
  }

  private String ensureIncident(Predicate<JsonNode> filter) {
    DashboardClient client = dashboard.client();
    if (client.get(INCIDENTS_PATH).path("items").valueStream().noneMatch(filter)) {
      String reasonJson = "{\"reason\": \"to have an incident\"}";
      client.send("POST", "/api/v1/clusters/orders/switchover", reasonJson);
    }
    return await(
        "an incident that has ended",
        () ->
            client
                .get(INCIDENTS_PATH)
                .path("items")
                .valueStream()
                .filter(filter)
                .filter(incident -> !incident.path("ended_at").isNull())
                .map(incident -> incident.path("id").asText())
                .findFirst());
  }

  /** Reviews all data loss, so that its banners and alerts do not affect later tests. */
  public void reviewLosses() {
    reviewLosses(dashboard.client());
  }

  public static void reviewLosses(DashboardClient client) {
    for (JsonNode incident : client.get("/api/v1/incidents?limit=100").path("items")) {
      if (incident.path("loss_unreviewed").asBoolean()) {
        String path = "/api/v1/incidents/" + incident.path("id").asText() + "/loss-review";
        client.send("POST", path, "{\"note\": \"Caused by a test\"}");
      }
    }
  }

  /** Waits until the newest incident in which that node was the primary has ended. */
  public JsonNode awaitEndedIncident(LabNode oldPrimary) {
    return await(
        "the end of the incident",
        () ->
            dashboard
                .client()
                .get(INCIDENTS_PATH)
                .path("items")
                .valueStream()
                .filter(incident -> incident.path("old_primary").asText().equals(oldPrimary.name()))
                .findFirst()
                .filter(newest -> !newest.path("ended_at").isNull()));
  }

  /**
   * The id of any move of a region; where there was none so far, one is emptied in which no primary
   * stands, and opened again.
   */
  public String ensureMove() {
    DashboardClient client = dashboard.client();
    if (client.get("/api/v1/moves").path("items").isEmpty()) {
      List<String> usedRegions =
          dashboard.lab().clusters().stream()
              .flatMap(cluster -> cluster.primary().stream())
              .map(LabNode::region)
              .toList();
      String region =
          orders().nodes().stream()
              .map(LabNode::region)
              .filter(code -> !usedRegions.contains(code))
              .findFirst()
              .orElseThrow();
      String reasonJson = "{\"reason\": \"to have a move\"}";
      client.send("POST", "/api/v1/regions/" + region + "/evacuate", reasonJson);
      client.send("POST", "/api/v1/regions/" + region + "/return", reasonJson);
    }
    return client.get("/api/v1/moves").path("items").path(0).path("id").asText();
  }

  /** A directory for files of a test; it goes with the system. */
  public Path directory(String name) {
    try {
      return Files.createDirectories(directory.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Time time() {
    return deployment.time();
  }

  /** Waits until there is what the question asks for, at most a minute. */
  public <T, X extends Exception> T await(
      String description, Eventually.Query<Optional<T>, X> query) throws X {
    return Eventually.value(description, Eventually.TIMEOUT, query);
  }

  /** Waits until it holds, at most a minute. */
  public <X extends Exception> void awaitCondition(
      String description, Eventually.Query<Boolean, X> condition) throws X {
    Eventually.holds(description, condition);
  }

  /**
   * Dismisses the load balancers and consumers of a test, whose absence would affect later tests.
   */
  public void dismissDependents() {
    for (LabCluster cluster : List.of(orders(), catalog())) {
      TestDependents.dismissStopped(dashboard().client(), cluster.name());
    }
  }

  /** Runs a client command as an operator, and returns its output. */
  public String runCli(String command) throws Exception {
    DashboardServer server = dashboard().program();
    JsonNode key =
        dashboard()
            .client()
            .send("POST", "/api/v1/keys", "{\"name\": \"command\", \"grants\": [\"operator\"]}")
            .body();
    try {
      return new CliExampleRunner(server.uri(), key.path("secret").asText())
          .run("./failover " + command)
          .output();
    } finally {
      new AdminRestClient(server).delete("/keys/" + key.at("/key/id").asText(), "1");
    }
  }
}
