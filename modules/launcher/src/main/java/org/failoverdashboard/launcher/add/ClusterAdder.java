package org.failoverdashboard.launcher.add;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.NameValuePairs;

/**
 * Implements {@code ./failover add}, which discovers and registers a cluster and reports its
 * failover readiness. For a registered cluster, it applies the options and reports again.
 */
final class ClusterAdder {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String ADMIN_PASSWORD_VARIABLE = "FAILOVER_ADMIN_PASSWORD";
  private static final String CLUSTERS_PATH = "/api/v1/clusters";

  /** How long to wait for a readiness result. */
  private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final AddCommand options;
  private final CommandContext commandContext;
  private final CliConsole console;
  private final ServerArgument serverArgument;

  // Parsed before any change, so that a typo leaves nothing half done.
  private final boolean loseNothing;
  private final boolean allowIncomplete;
  private final Map<String, String> regionsByNode;
  private final Map<String, String> addressOverrides;
  private final ObjectNode policy;

  private final DashboardClient dashboard;

  ClusterAdder(AddCommand options, CommandContext commandContext) {
    this.options = options;
    this.commandContext = commandContext;
    this.console = commandContext.console();
    this.serverArgument = ServerArgument.parse(options.server);
    this.loseNothing = options.loseNothing == OnOff.ON;
    this.allowIncomplete = options.incomplete == OnOff.ON;
    this.regionsByNode = NameValuePairs.parse("--regions", options.regions);
    this.addressOverrides = NameValuePairs.parse("--addresses", options.addresses);
    this.policy = options.policy();
    this.dashboard = DashboardClient.of(commandContext.http(), adminPassword());
  }

  /**
   * Runs the command.
   *
   * @throws LauncherException if the cluster cannot be added
   */
  void run() {
    String cluster = findCluster(serverArgument).map(this::updateCluster).orElseGet(this::addNew);
    Optional<String> primaryFailure =
        AddCommandOutput.describePrimaryFailure(cluster, fetchIgnoringErrors(cluster, "status"));
    if (primaryFailure.isPresent() && loseNothing) {
      throw new LauncherException(
          primaryFailure.get()
              + " --lose-nothing on needs a primary: run this again once there is one.");
    }
    if (primaryFailure.isPresent()) {
      console.print(primaryFailure.get());
      return;
    }
    JsonNode readiness = checkReadiness(cluster);
    if (loseNothing) {
      String action = policy.path("on_no_standby").textValue();
      String path = loseNothingPath(cluster) + (action == null ? "" : "?on_no_standby=" + action);
      console.print(get(path).path("summary").asText());
      console.stepWithResult(
          "Enabling synchronous replication",
          () -> requireSuccess(dashboard.send("POST", path, "{}")));
      updateResource(cluster + "/policy", policy);
      readiness = checkReadiness(cluster);
    }
    console.print(
        AddCommandOutput.describeReadiness(
            cluster, readiness, fetchIgnoringErrors(cluster, "explain"), serverArgument));
    console.print(AddCommandOutput.haproxyLines(fetchIgnoringErrors(cluster, "clients")));
  }

  /** Ignores errors, because a newly added cluster may have no data yet. */
  private JsonNode fetchIgnoringErrors(String cluster, String resource) {
    return dashboard.send("GET", CLUSTERS_PATH + "/" + cluster + "/" + resource, "").body();
  }

  private JsonNode checkReadiness(String cluster) {
    return console.stepWithResult("Checking failover readiness", () -> awaitReadiness(cluster));
  }

  private static String loseNothingPath(String cluster) {
    return CLUSTERS_PATH + "/" + cluster + "/synchronous-replication";
  }

  private String adminPassword() {
    String configuredPassword = commandContext.variables().get(ADMIN_PASSWORD_VARIABLE);
    Path dataDirectory = options.dataOption.resolve(commandContext);
    if (configuredPassword == null && !InstallationSecrets.existIn(dataDirectory)) {
      throw new LauncherException(
          ("No Failover Dashboard data was found in %s. Specify the directory with"
                  + " --data, or set the admin password in %s.")
              .formatted(dataDirectory, ADMIN_PASSWORD_VARIABLE));
    }
    return configuredPassword == null
        ? InstallationSecrets.in(dataDirectory).adminPassword()
        : configuredPassword;
  }

  /** Returns the registered cluster that contains this server. */
  private Optional<String> findCluster(ServerArgument server) {
    Answer inventoryResponse = dashboard.send("GET", "/api/v1/inventory", "");
    if (inventoryResponse.status() == 401) {
      throw new LauncherException(
          "Failover Dashboard rejected the admin password. Set the current password in "
              + ADMIN_PASSWORD_VARIABLE
              + ".");
    }
    return requireSuccess(inventoryResponse)
        .path("clusters")
        .valueStream()
        .filter(cluster -> cluster.path("nodes").valueStream().anyMatch(server::matches))
        .map(cluster -> cluster.path("name").asText())
        .findFirst();
  }

  private String updateCluster(String cluster) {
    console.print(serverArgument + " is already in cluster " + cluster + ".");
    List<String> ignoredOptions = options.newClusterOptions();
    if (!ignoredOptions.isEmpty()) {
      console.print(
          "Ignored for an existing cluster: %s. Edit the cluster under Inventory > %s."
              .formatted(String.join(", ", ignoredOptions), cluster));
    }
    regionsByNode.forEach((node, region) ->
        updateResource(
            cluster + "/nodes/" + urlEncode(node), JSON.createObjectNode().put("region", region)));
    if (options.loseNothing == OnOff.OFF) {
      console.print(
          AddCommandOutput.restoredSettings(
              console.stepWithResult(
                  "Restoring the previous replication settings",
                  () -> requireSuccess(dashboard.send("DELETE", loseNothingPath(cluster), "")))));
    }
    if (!loseNothing) {
      updateResource(cluster + "/policy", policy);
    }
    return cluster;
  }

  /** Updates the given fields of a resource and keeps the others. */
  private void updateResource(String resource, ObjectNode changes) {
    String resourcePath = CLUSTERS_PATH + "/" + resource;
    Answer current = dashboard.send("GET", resourcePath, "");
    ObjectNode updated = requireSuccess(current).deepCopy();
    updated.setAll(changes);
    if (!updated.equals(current.body())) {
      requireSuccess(dashboard.replace(resourcePath, current.version(), updated.toString()));
    }
  }

  private String addNew() {
    String password = DatabasePasswordReader.read(options.passwordFile, commandContext);
    ObjectNode request =
        JSON.createObjectNode()
            .put("host", serverArgument.host())
            .put("port", serverArgument.port());
    request.put("user", options.user).put("password", password).put("database", options.database);
    selectRegion().ifPresent(region -> request.put("region", region));
    request.put("name", options.name);
    request.set("regions", JSON.valueToTree(regionsByNode));
    request.set("addresses", JSON.valueToTree(addressOverrides));
    Answer answer =
        console.stepWithResult(
            "Discovering the cluster's servers",
            () -> dashboard.send("POST", CLUSTERS_PATH + "/discover", request.toString()));
    if (answer.status() != 200) {
      // Roles and pg_hba.conf cannot fix a wrong address or another invalid option.
      boolean loginFailed =
          answer.body().path("errors").findValuesAsText("field").stream()
              .anyMatch(Set.of("user", "password")::contains);
      throw new LauncherException(
          ApiClient.describeProblem(answer.body())
              + (loginFailed ? "\n\n" + setupInstructions() : ""));
    }
    JsonNode discovery = answer.body();
    console.print(AddCommandOutput.describeDiscovery(discovery));
    for (JsonNode node : discovery.at("/cluster/nodes")) {
      rejectAlreadyMonitored(ServerArgument.fromNode(node));
    }
    if (!discovery.path("complete").asBoolean() && !allowIncomplete) {
      throw new LauncherException(
          "Nothing was added because a server is missing or unreachable. Fix the problem and run the command again, or use --incomplete on to add only the servers that were found.\n\n%s"
              .formatted(setupInstructions()));
    }
    requireSuccess(dashboard.send("POST", CLUSTERS_PATH, buildClusterJson(discovery, password)));
    return discovery.path("cluster").path("name").asText();
  }

  /** Detects a new server, or another address, of a cluster that is already registered. */
  private void rejectAlreadyMonitored(ServerArgument server) {
    findCluster(server)
        .ifPresent(cluster -> {
          throw new LauncherException(
              "%1$s belongs to the cluster %2$s, which is already monitored. To configure it, run ./failover add %3$s. To add a server, use Inventory > %2$s > Add a node."
                  .formatted(serverArgument, cluster, server));
        });
  }

  private String buildClusterJson(JsonNode discovery, String password) {
    ObjectNode cluster = discovery.path("cluster").deepCopy();
    cluster.path("nodes").forEach(node -> ((ObjectNode) node).put("password", password));
    ObjectNode initialPolicy = cluster.putObject("policy").put("automatic_failover", false);
    if (!loseNothing) {
      initialPolicy.setAll(policy);
    }
    return cluster.toString();
  }

  /** Returns the region from the options, or the only existing region. */
  private Optional<String> selectRegion() {
    String requestedRegion = options.region;
    List<String> all =
        requestedRegion == null
            ? get("/api/v1/regions").path("items").findValuesAsText("code")
            : List.of(requestedRegion);
    if (all.size() != 1 && regionsByNode.isEmpty()) {
      throw new LauncherException(
          "Specify the servers' region with --region CODE, such as eu-central-1. Region codes of the major clouds are built in. Create others under Inventory."
              + (all.isEmpty() ? "" : " Existing regions: " + String.join(", ", all)));
    }
    return all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty();
  }

  /** Returns the setup instructions for the database role and pg_hba.conf. */
  private String setupInstructions() {
    String query =
        "?host=%s&port=%s&user=%s&database=%s"
            .formatted(
                urlEncode(serverArgument.host()),
                serverArgument.port(),
                urlEncode(options.user),
                urlEncode(options.database));
    return AddCommandOutput.setupInstructions(get("/api/v1/node-setup" + query));
  }

  /** Waits for a readiness check that started after the last change. */
  private JsonNode awaitReadiness(String cluster) {
    String readinessPath = CLUSTERS_PATH + "/" + cluster + "/readiness";
    long deadlineNanos = commandContext.time().nanoTime() + READINESS_TIMEOUT.toNanos();
    String before = requireNonNullElse(get(readinessPath).path("asked_at").textValue(), "never");
    while (true) {
      JsonNode now = requireSuccess(dashboard.checkReadiness(cluster));
      boolean timedOut = commandContext.time().nanoTime() > deadlineNanos;
      if (timedOut
          || (!now.path("ready").isNull() && !now.path("asked_at").asText().equals(before))) {
        return now;
      }
      commandContext.pause(POLL_INTERVAL);
    }
  }

  private JsonNode get(String path) {
    return requireSuccess(dashboard.send("GET", path, ""));
  }

  private static String urlEncode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private static JsonNode requireSuccess(Answer answer) {
    if (answer.status() >= 300) {
      throw new LauncherException(ApiClient.describeProblem(answer.body()));
    }
    return answer.body();
  }
}
