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
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.StartCommand;

/**
 * Implements {@code ./failover add}, which discovers and registers a cluster and reports its
 * failover readiness. For a registered cluster, it applies the options and reports again.
 */
public final class AddCommand {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String ADMIN_PASSWORD = "FAILOVER_ADMIN_PASSWORD";
  private static final String CLUSTERS = "/api/v1/clusters";
  private static final String USAGE =
      "Usage: ./failover add HOST[:PORT]. Provide the database password in PGPASSWORD"
          + " or with --password-file. Run ./failover help to list the options.";

  private static final String LOSE_NOTHING = "lose-nothing";
  private static final String ON_NO_STANDBY = "on-no-standby";
  private static final String MAX_LOSS = "max-loss-bytes";
  private static final String PROFILE = "profile";
  private static final List<String> PROFILES = List.of("balanced", "fastest");

  private static final Set<String> OPTIONS =
      Set.of(
          "data",
          "user",
          "database",
          "password-file",
          "name",
          "region",
          "regions",
          "addresses",
          LOSE_NOTHING,
          MAX_LOSS,
          ON_NO_STANDBY,
          PROFILE,
          "automatic",
          "incomplete");

  /** Options that apply only to a new cluster. */
  private static final List<String> FOR_NEW_ONES =
      List.of("name", "region", "addresses", "user", "database", "password-file");

  /** How long to wait for a readiness result. */
  private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration POLL = Duration.ofSeconds(1);

  private final CliArguments arguments;
  private final CommandContext commandContext;
  private final CliConsole console;
  private final ServerArgument serverArgument;

  // Parsed before any change, so that a typo leaves nothing half done.
  private final boolean losesNothing;
  private final boolean incomplete;
  private final Map<String, String> regions;
  private final Map<String, String> addresses;
  private final ObjectNode policy;

  private final DashboardClient program;

  private AddCommand(CliArguments arguments, CommandContext commandContext) {
    this.arguments = arguments;
    this.commandContext = commandContext;
    this.console = commandContext.console();
    this.serverArgument = ServerArgument.of(arguments.words().getFirst());
    this.losesNothing = arguments.isOn(LOSE_NOTHING, false);
    this.incomplete = arguments.isOn("incomplete", false);
    this.regions = arguments.settings("regions");
    this.addresses = arguments.settings("addresses");
    this.policy = policy(arguments, losesNothing);
    this.program = DashboardClient.of(commandContext.http(), adminPassword());
  }

  /**
   * Runs the command.
   *
   * @throws LauncherException if the cluster cannot be added
   */
  public static void run(List<String> given, CommandContext commandContext) {
    CliArguments arguments = CliArguments.parse(given, OPTIONS);
    if (arguments.words().size() != 1) {
      throw new LauncherException(USAGE);
    }
    new AddCommand(arguments, commandContext).run();
  }

  private void run() {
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
      String action = arguments.options().get(ON_NO_STANDBY);
      String path = losingNothing(cluster) + (action == null ? "" : "?on_no_standby=" + action);
      console.print(required(program.send("GET", path, "")).path("summary").asText());
      console.stepWithResult(
          "Enabling synchronous replication", () -> required(program.send("POST", path, "{}")));
      change(cluster + "/policy", policy);
      readiness = checkReadiness(cluster);
    }
    console.print(
        AddCommandOutput.of(cluster, readiness, known(cluster, "explain"), serverArgument));
    console.print(
        AddCommandOutput.haproxy(required(program.send("GET", CLUSTERS + "/" + cluster, ""))));
  }

  /** Ignores errors, because a newly added cluster may have no data yet. */
  private JsonNode known(String cluster, String what) {
    return program.send("GET", CLUSTERS + "/" + cluster + "/" + what, "").body();
  }

  private JsonNode checkReadiness(String cluster) {
    return console.stepWithResult("Checking failover readiness", () -> readiness(cluster));
  }

  private static String losingNothing(String cluster) {
    return CLUSTERS + "/" + cluster + "/" + LOSE_NOTHING;
  }

  private String adminPassword() {
    String given = commandContext.variables().get(ADMIN_PASSWORD);
    Path data = StartCommand.dataDirectory(arguments, commandContext);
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
    Answer all = program.send("GET", "/api/v1/inventory", "");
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
    List<String> ignored =
        FOR_NEW_ONES.stream().filter(arguments.options()::containsKey).map("--"::concat).toList();
    if (!ignored.isEmpty()) {
      console.print(
          "Ignored for an existing cluster: %s. Edit the cluster under Inventory > %s."
              .formatted(String.join(", ", ignored), cluster));
    }
    regions.forEach((node, region) ->
        change(
            cluster + "/nodes/" + URLEncoder.encode(node, StandardCharsets.UTF_8),
            JSON.createObjectNode().put("region", region)));
    if (arguments.options().containsKey(LOSE_NOTHING) && !losesNothing) {
      console.print(
          AddCommandOutput.restoredSettings(
              console.stepWithResult(
                  "Restoring the previous replication settings",
                  () -> required(program.send("DELETE", losingNothing(cluster), "")))));
    }
    if (!losesNothing) {
      change(cluster + "/policy", policy);
    }
    return cluster;
  }

  /** Updates the given fields of a resource and keeps the others. */
  private void change(String what, ObjectNode wanted) {
    String path = CLUSTERS + "/" + what;
    Answer known = program.send("GET", path, "");
    ObjectNode changed = required(known).deepCopy();
    changed.setAll(wanted);
    if (!changed.equals(known.body())) {
      required(program.replace(path, known.version(), changed.toString()));
    }
  }

  private String addNew() {
    String password = DatabasePasswordReader.of(arguments, commandContext);
    ObjectNode asked =
        JSON.createObjectNode()
            .put("host", serverArgument.host())
            .put("port", serverArgument.port());
    asked.put("user", user()).put("password", password).put("database", database());
    region().ifPresent(region -> asked.put("region", region));
    asked.put("name", arguments.options().get("name"));
    asked.set("regions", JSON.valueToTree(regions));
    asked.set("addresses", JSON.valueToTree(addresses));
    Answer answer =
        console.stepWithResult(
            "Discovering the cluster's servers",
            () -> program.send("POST", CLUSTERS + "/discover", asked.toString()));
    if (answer.status() != 200) {
      throw new LauncherException(
          AddCommandOutput.refused(answer.body()) + "\n\n" + setupInstructions());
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
    required(program.send("POST", CLUSTERS, cluster(found, password)));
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

  /** Returns the policy fields that the options set. */
  private static ObjectNode policy(CliArguments arguments, boolean losesNothing) {
    ObjectNode policy = JSON.createObjectNode();
    if (arguments.options().containsKey("automatic")) {
      policy.put("automatic_failover", arguments.isOn("automatic", false));
    }
    String profile = arguments.options().get(PROFILE);
    if (profile != null) {
      if (!PROFILES.contains(profile)) {
        throw new LauncherException(
            "--profile must be " + String.join(" or ", PROFILES) + ", not " + profile);
      }
      policy.put(PROFILE, profile);
    }
    String action = arguments.options().get(ON_NO_STANDBY);
    if (action != null) {
      if (!List.of("block", "continue").contains(action)) {
        throw new LauncherException("--on-no-standby must be block or continue, not " + action);
      }
      policy.put("on_no_standby", action);
    }
    String loss = arguments.options().get(MAX_LOSS);
    if (loss != null && losesNothing) {
      throw new LauncherException(
          "--lose-nothing on and --max-loss-bytes cannot be combined. Choose one.");
    }
    if (loss != null) {
      policy.put("max_loss_bytes", bytes(loss));
    }
    return policy;
  }

  private static long bytes(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new LauncherException("--max-loss-bytes needs a whole number, not " + text);
    }
    return Long.parseLong(text);
  }

  /** Returns the region from the options, or the only existing region. */
  private Optional<String> region() {
    String given = arguments.options().get("region");
    List<String> all =
        given == null
            ? required(program.send("GET", "/api/v1/regions", ""))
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
    return arguments.option("user", "failover");
  }

  private String database() {
    return arguments.option("database", "postgres");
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
        required(program.send("GET", "/api/v1/admission" + query, "")));
  }

  /** Waits for a readiness check that started after the last change. */
  private JsonNode readiness(String cluster) {
    String path = CLUSTERS + "/" + cluster + "/readiness";
    long limit = commandContext.time().nanoTime() + READINESS_TIMEOUT.toNanos();
    String before = lastAsked(path);
    while (true) {
      JsonNode now = required(program.send("GET", path + "?now=true", ""));
      boolean late = commandContext.time().nanoTime() > limit;
      if (late || (!now.path("ready").isNull() && !now.path("asked_at").asText().equals(before))) {
        return now;
      }
      commandContext.pause(POLL);
    }
  }

  private String lastAsked(String path) {
    return requireNonNullElse(
        required(program.send("GET", path, "")).path("asked_at").textValue(), "never");
  }

  private static JsonNode required(Answer answer) {
    if (answer.status() >= 300) {
      throw new LauncherException(AddCommandOutput.refused(answer.body()));
    }
    return answer.body();
  }
}
