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
  private static final String ADMIN_PASSWORD = "FAILOVER_ADMIN_PASSWORD";
  private static final String CLUSTERS = "/api/v1/clusters";

  /** How long to wait for a readiness result. */
  private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration POLL = Duration.ofSeconds(1);

  private final AddCommand options;
  private final CommandContext commandContext;
  private final CliConsole console;
  private final ServerArgument serverArgument;

  // Parsed before any change, so that a typo leaves nothing half done.
  private final boolean losesNothing;
  private final boolean incomplete;
  private final Map<String, String> regions;
  private final Map<String, String> addresses;
  private final ObjectNode policy;

  private final DashboardClient dashboard;

  ClusterAdder(AddCommand options, CommandContext commandContext) {
    this.options = options;
    this.commandContext = commandContext;
    this.console = commandContext.console();
    this.serverArgument = ServerArgument.of(options.server);
    this.losesNothing = options.loseNothing == OnOff.ON;
    this.incomplete = options.incomplete == OnOff.ON;
    this.regions = NameValuePairs.parse("--regions", options.regions);
    this.addresses = NameValuePairs.parse("--addresses", options.addresses);
    this.policy = options.policy();
    this.dashboard = DashboardClient.of(commandContext.http(), adminPassword());
  }

  /**
   * Runs the command.
   *
   * @throws LauncherException if the cluster cannot be added
   */
  void run() {
    String cluster = clusterOf(serverArgument).map(this::updateExisting).orElseGet(this::addNew);
    Optional<String> lost = AddCommandOutput.lost(cluster, known(cluster, "status"));
    if (lost.isPresent() && losesNothing) {
      throw new LauncherException(
          lost.get() + " --lose-nothing on needs a primary: run this again once there is one.");
    }
    if (lost.isPresent()) {
      console.print(lost.get());
      return;
    }
    JsonNode readiness = checkReadiness(cluster);
    if (losesNothing) {
      String action = policy.path("on_no_standby").textValue();
      String path = losingNothing(cluster) + (action == null ? "" : "?on_no_standby=" + action);
      console.print(required(dashboard.send("GET", path, "")).path("summary").asText());
      console.stepWithResult(
          "Enabling synchronous replication", () -> required(dashboard.send("POST", path, "{}")));
      change(cluster + "/policy", policy);
      readiness = checkReadiness(cluster);
    }
    console.print(
        AddCommandOutput.of(cluster, readiness, known(cluster, "explain"), serverArgument));
    console.print(
        AddCommandOutput.haproxy(required(dashboard.send("GET", CLUSTERS + "/" + cluster, ""))));
  }

  /** Ignores errors, because a newly added cluster may have no data yet. */
  private JsonNode known(String cluster, String what) {
    return dashboard.send("GET", CLUSTERS + "/" + cluster + "/" + what, "").body();
  }

  private JsonNode checkReadiness(String cluster) {
    return console.stepWithResult("Checking failover readiness", () -> readiness(cluster));
  }

  private static String losingNothing(String cluster) {
    return CLUSTERS + "/" + cluster + "/lose-nothing";
  }

  private String adminPassword() {
    String given = commandContext.variables().get(ADMIN_PASSWORD);
    Path data = options.dataOption.resolve(commandContext);
    if (given == null && !InstallationSecrets.existIn(data)) {
      throw new LauncherException(
          ("No Failover Dashboard data was found in %s. Specify the directory with"
                  + " --data, or set the admin password in %s.")
              .formatted(data, ADMIN_PASSWORD));
    }
    return given == null ? InstallationSecrets.in(data).adminPassword() : given;
  }

  /** Returns the registered cluster that contains this server. */
  private Optional<String> clusterOf(ServerArgument server) {
    Answer all = dashboard.send("GET", "/api/v1/inventory", "");
    if (all.status() == 401) {
      throw new LauncherException(
          "Failover Dashboard rejected the admin password. Set the current password in "
              + ADMIN_PASSWORD
              + ".");
    }
    return required(all)
        .path("clusters")
        .valueStream()
        .filter(cluster -> cluster.path("nodes").valueStream().anyMatch(server::isAt))
        .map(cluster -> cluster.path("name").asText())
        .findFirst();
  }

  private String updateExisting(String cluster) {
    console.print(serverArgument + " is already in cluster " + cluster + ".");
    List<String> ignored = options.newClusterOptions();
    if (!ignored.isEmpty()) {
      console.print(
          "Ignored for an existing cluster: %s. Edit the cluster under Inventory > %s."
              .formatted(String.join(", ", ignored), cluster));
    }
    regions.forEach((node, region) ->
        change(
            cluster + "/nodes/" + URLEncoder.encode(node, StandardCharsets.UTF_8),
            JSON.createObjectNode().put("region", region)));
    if (options.loseNothing == OnOff.OFF) {
      console.print(
          AddCommandOutput.restoredSettings(
              console.stepWithResult(
                  "Restoring the previous replication settings",
                  () -> required(dashboard.send("DELETE", losingNothing(cluster), "")))));
    }
    if (!losesNothing) {
      change(cluster + "/policy", policy);
    }
    return cluster;
  }

  /** Updates the given fields of a resource and keeps the others. */
  private void change(String what, ObjectNode wanted) {
    String path = CLUSTERS + "/" + what;
    Answer known = dashboard.send("GET", path, "");
    ObjectNode changed = required(known).deepCopy();
    changed.setAll(wanted);
    if (!changed.equals(known.body())) {
      required(dashboard.replace(path, known.version(), changed.toString()));
    }
  }

  private String addNew() {
    String password = DatabasePasswordReader.of(options.passwordFile, commandContext);
    ObjectNode asked =
        JSON.createObjectNode()
            .put("host", serverArgument.host())
            .put("port", serverArgument.port());
    asked.put("user", user()).put("password", password).put("database", database());
    region().ifPresent(region -> asked.put("region", region));
    asked.put("name", options.name);
    asked.set("regions", JSON.valueToTree(regions));
    asked.set("addresses", JSON.valueToTree(addresses));
    Answer answer =
        console.stepWithResult(
            "Discovering the cluster's servers",
            () -> dashboard.send("POST", CLUSTERS + "/discover", asked.toString()));
    if (answer.status() != 200) {
      // Roles and pg_hba.conf cannot fix a wrong address or another invalid option.
      boolean loginFailed =
          answer.body().path("errors").findValuesAsText("field").stream()
              .anyMatch(Set.of("user", "password")::contains);
      throw new LauncherException(
          ApiClient.describeProblem(answer.body())
              + (loginFailed ? "\n\n" + setupInstructions() : ""));
    }
    JsonNode found = answer.body();
    console.print(AddCommandOutput.found(found));
    found
        .path("cluster")
        .path("nodes")
        .valueStream()
        .map(ServerArgument::at)
        .forEach(this::refuseKnown);
    if (!found.path("complete").asBoolean() && !incomplete) {
      throw new LauncherException(
          "Nothing was added because a server is missing or unreachable. Fix the"
              + " problem and run the command again, or use --incomplete on to add only the"
              + " servers that were found.\n\n"
              + setupInstructions());
    }
    required(dashboard.send("POST", CLUSTERS, cluster(found, password)));
    return found.path("cluster").path("name").asText();
  }

  /** Detects a new server, or another address, of a cluster that is already registered. */
  private void refuseKnown(ServerArgument server) {
    clusterOf(server)
        .ifPresent(cluster -> {
          throw new LauncherException(
              "%1$s belongs to the cluster %2$s, which is already monitored. To configure it, run ./failover add %3$s. To add a server, use Inventory > %2$s > Add a node."
                  .formatted(serverArgument, cluster, server));
        });
  }

  private String cluster(JsonNode found, String password) {
    ObjectNode cluster = found.path("cluster").deepCopy();
    cluster.path("nodes").forEach(node -> ((ObjectNode) node).put("password", password));
    ObjectNode first = cluster.putObject("policy").put("automatic_failover", false);
    if (!losesNothing) {
      first.setAll(policy);
    }
    return cluster.toString();
  }

  /** Returns the region from the options, or the only existing region. */
  private Optional<String> region() {
    String given = options.region;
    List<String> all =
        given == null
            ? required(dashboard.send("GET", "/api/v1/regions", ""))
                .path("items")
                .findValuesAsText("code")
            : List.of(given);
    if (all.size() != 1 && regions.isEmpty()) {
      throw new LauncherException(
          "Specify the servers' region with --region CODE, such as eu-central-1. Region codes of the major clouds are built in. Create others under Inventory."
              + (all.isEmpty() ? "" : " Existing regions: " + String.join(", ", all)));
    }
    return all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty();
  }

  private String user() {
    return requireNonNullElse(options.user, "failover");
  }

  private String database() {
    return requireNonNullElse(options.database, "postgres");
  }

  /** Returns the setup instructions for the database role and pg_hba.conf. */
  private String setupInstructions() {
    Map<String, String> asked =
        Map.of(
            "host", serverArgument.host(),
            "port", Integer.toString(serverArgument.port()),
            "user", user(),
            "database", database());
    StringBuilder query = new StringBuilder();
    asked.forEach((name, value) ->
        query
            .append(query.isEmpty() ? '?' : '&')
            .append(name)
            .append('=')
            .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
    return AddCommandOutput.setupInstructions(
        required(dashboard.send("GET", "/api/v1/admission" + query, "")));
  }

  /** Waits for a readiness check that started after the last change. */
  private JsonNode readiness(String cluster) {
    String path = CLUSTERS + "/" + cluster + "/readiness";
    long limit = commandContext.time().nanoTime() + READINESS_TIMEOUT.toNanos();
    String before = lastAsked(path);
    while (true) {
      JsonNode now = required(dashboard.send("GET", path + "?now=true", ""));
      boolean late = commandContext.time().nanoTime() > limit;
      if (late || (!now.path("ready").isNull() && !now.path("asked_at").asText().equals(before))) {
        return now;
      }
      commandContext.pause(POLL);
    }
  }

  private String lastAsked(String path) {
    return requireNonNullElse(
        required(dashboard.send("GET", path, "")).path("asked_at").textValue(), "never");
  }

  private static JsonNode required(Answer answer) {
    if (answer.status() >= 300) {
      throw new LauncherException(ApiClient.describeProblem(answer.body()));
    }
    return answer.body();
  }
}
