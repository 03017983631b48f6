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
import org.failoverdashboard.embedded.ProgramSecrets;
import org.failoverdashboard.lab.ProgramClient;
import org.failoverdashboard.lab.ProgramClient.Answer;
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Console;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.Start;

/**
 * Asks the running program to find the servers of a cluster and to watch them, and says what stands
 * in the way of a failover. Run again it finds the cluster there and says what is left.
 */
public final class Add {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String ADMIN_PASSWORD = "FAILOVER_ADMIN_PASSWORD";
  private static final String CLUSTERS = "/api/v1/clusters";
  private static final String USAGE =
      "It is ./failover add HOST[:PORT], with the password of the database user in PGPASSWORD or in"
          + " the file that --password-file names. ./failover help lists the options.";

  private static final String LOSE_NOTHING = "lose-nothing";
  private static final String MAX_LOSS = "max-loss-bytes";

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
          "automatic",
          "incomplete");

  /** Of a cluster that is watched these are changed in the inventory. */
  private static final List<String> FOR_NEW_ONES =
      List.of("name", "region", "addresses", "user", "database", "password-file");

  /** A server that is new has to answer first. */
  private static final Duration LOOKED_AT = Duration.ofSeconds(90);

  private static final Duration POLL = Duration.ofSeconds(1);

  private final Arguments arguments;
  private final Environment environment;
  private final Console console;
  private final Target target;

  // Read before anything is written: a slip of the keyboard leaves nothing half done.
  private final boolean losesNothing;
  private final boolean incomplete;
  private final Map<String, String> regions;
  private final Map<String, String> addresses;
  private final ObjectNode policy;

  private final ProgramClient program;

  private Add(Arguments arguments, Environment environment) {
    this.arguments = arguments;
    this.environment = environment;
    this.console = environment.console();
    this.target = Target.of(arguments.words().getFirst());
    this.losesNothing = arguments.isOn(LOSE_NOTHING, false);
    this.incomplete = arguments.isOn("incomplete", false);
    this.regions = arguments.settings("regions");
    this.addresses = arguments.settings("addresses");
    this.policy = policy(arguments, losesNothing);
    this.program = ProgramClient.of(environment.http(), adminPassword());
  }

  /** Ends with a sentence where nothing could be added. */
  public static void run(List<String> given, Environment environment) {
    Arguments arguments = Arguments.parse(given, OPTIONS);
    if (arguments.words().size() != 1) {
      throw new LauncherException(USAGE);
    }
    new Add(arguments, environment).run();
  }

  private void run() {
    String cluster = clusterOf(target).map(this::again).orElseGet(this::added);
    Optional<String> lost = AddOutput.lost(cluster, known(cluster, "status"));
    if (lost.isPresent() && losesNothing) {
      throw new LauncherException(
          lost.get() + " --lose-nothing on needs a primary: run this again once there is one.");
    }
    if (lost.isPresent()) {
      console.say(lost.get());
      return;
    }
    JsonNode readiness = asked(cluster);
    if (losesNothing) {
      console.make(
          "Having its commits wait for a standby",
          () -> required(program.send("POST", losingNothing(cluster), "{}")));
      change(cluster + "/policy", policy);
      readiness = asked(cluster);
    }
    console.say(AddOutput.of(cluster, readiness, known(cluster, "explain"), target));
    console.say(AddOutput.haproxy(required(program.send("GET", CLUSTERS + "/" + cluster, ""))));
  }

  /** Of a cluster that was just added not everything is known. */
  private JsonNode known(String cluster, String what) {
    return program.send("GET", CLUSTERS + "/" + cluster + "/" + what, "").body();
  }

  private JsonNode asked(String cluster) {
    return console.make(
        "Asking its servers for all that a failover needs", () -> readiness(cluster));
  }

  private static String losingNothing(String cluster) {
    return CLUSTERS + "/" + cluster + "/" + LOSE_NOTHING;
  }

  private String adminPassword() {
    String given = environment.variables().get(ADMIN_PASSWORD);
    Path data = Start.dataDirectory(arguments, environment);
    if (given == null && !ProgramSecrets.areIn(data)) {
      throw new LauncherException(
          ("No program was started with its data in %s. Name the directory with --data, or give the"
                  + " password of admin as %s.")
              .formatted(data, ADMIN_PASSWORD));
    }
    return given == null ? ProgramSecrets.in(data).adminPassword() : given;
  }

  /** The cluster that has this server already. */
  private Optional<String> clusterOf(Target server) {
    Answer all = program.send("GET", "/api/v1/inventory", "");
    if (all.status() == 401) {
      throw new LauncherException(
          "The program does not take this password of admin. Give today's as "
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

  private String again(String cluster) {
    console.say(target + " is in the cluster " + cluster + " already.");
    List<String> ignored =
        FOR_NEW_ONES.stream().filter(arguments.options()::containsKey).map("--"::concat).toList();
    if (!ignored.isEmpty()) {
      console.say(
          "Only a new cluster takes %s: change this one under Inventory, %s."
              .formatted(String.join(", ", ignored), cluster));
    }
    regions.forEach((node, region) ->
        change(
            cluster + "/nodes/" + URLEncoder.encode(node, StandardCharsets.UTF_8),
            JSON.createObjectNode().put("region", region)));
    if (arguments.options().containsKey(LOSE_NOTHING) && !losesNothing) {
      console.say(
          AddOutput.givenBack(
              console.make(
                  "Giving back what was there before its commits waited for a standby",
                  () -> required(program.send("DELETE", losingNothing(cluster), "")))));
    }
    if (!losesNothing) {
      change(cluster + "/policy", policy);
    }
    return cluster;
  }

  /** The rest of it stays. */
  private void change(String what, ObjectNode wanted) {
    String path = CLUSTERS + "/" + what;
    Answer known = program.send("GET", path, "");
    ObjectNode changed = required(known).deepCopy();
    changed.setAll(wanted);
    if (!changed.equals(known.body())) {
      required(program.replace(path, known.version(), changed.toString()));
    }
  }

  private String added() {
    String password = Passwords.of(arguments, environment);
    ObjectNode asked =
        JSON.createObjectNode().put("host", target.host()).put("port", target.port());
    asked.put("user", user()).put("password", password).put("database", database());
    region().ifPresent(region -> asked.put("region", region));
    asked.put("name", arguments.options().get("name"));
    asked.set("regions", JSON.valueToTree(regions));
    asked.set("addresses", JSON.valueToTree(addresses));
    Answer answer =
        console.make(
            "Looking for the servers of its cluster",
            () -> program.send("POST", CLUSTERS + "/discover", asked.toString()));
    if (answer.status() != 200) {
      throw new LauncherException(AddOutput.refused(answer.body()) + "\n\n" + admission());
    }
    JsonNode found = answer.body();
    console.say(AddOutput.found(found));
    found.path("cluster").path("nodes").valueStream().map(Target::at).forEach(this::refuseKnown);
    if (!found.path("complete").asBoolean() && !incomplete) {
      throw new LauncherException(
          "Nothing was added, since a server is missing, or could not be seen. Mend that and run"
              + " this again, or add the others alone with --incomplete on.\n\n"
              + admission());
    }
    required(program.send("POST", CLUSTERS, cluster(found, password)));
    return found.path("cluster").path("name").asText();
  }

  /** A server built later, or one that goes by another address here. */
  private void refuseKnown(Target server) {
    clusterOf(server)
        .ifPresent(cluster -> {
          throw new LauncherException(
              "%1$s belongs to the cluster %2$s, which is watched already: ./failover add %3$s goes on with it, and a new server is added under Inventory, %2$s, Add a node."
                  .formatted(target, cluster, server));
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

  /** What somebody asks for; a new cluster is watched only, unless they say otherwise. */
  private static ObjectNode policy(Arguments arguments, boolean losesNothing) {
    ObjectNode policy = JSON.createObjectNode();
    if (arguments.options().containsKey("automatic")) {
      policy.put("automatic_failover", arguments.isOn("automatic", false));
    }
    String loss = arguments.options().get(MAX_LOSS);
    if (loss != null && losesNothing) {
      throw new LauncherException(
          "Choose one: --lose-nothing on, or --max-loss-bytes for what may go.");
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

  /** The only one that there is, unless one was named. */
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
          "Say where its servers stand with --region CODE, such as eu-central-1. Codes of the large"
              + " clouds are known; another place is declared under Inventory, New region."
              + (all.isEmpty() ? "" : " There are: " + String.join(", ", all)));
    }
    return all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty();
  }

  private String user() {
    return arguments.option("user", "failover");
  }

  private String database() {
    return arguments.option("database", "postgres");
  }

  /** What a superuser runs, and what pg_hba.conf needs. */
  private String admission() {
    Map<String, String> asked =
        Map.of(
            "host", target.host(),
            "port", Integer.toString(target.port()),
            "user", user(),
            "database", database());
    StringBuilder query = new StringBuilder();
    asked.forEach((name, value) ->
        query
            .append(query.isEmpty() ? '?' : '&')
            .append(name)
            .append('=')
            .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
    return AddOutput.admission(required(program.send("GET", "/api/v1/admission" + query, "")));
  }

  /** Of a look that began after the last change. */
  private JsonNode readiness(String cluster) {
    String path = CLUSTERS + "/" + cluster + "/readiness";
    long limit = environment.time().nanoTime() + LOOKED_AT.toNanos();
    String before = lastAsked(path);
    while (true) {
      JsonNode now = required(program.send("GET", path + "?now=true", ""));
      boolean late = environment.time().nanoTime() > limit;
      if (late || (!now.path("ready").isNull() && !now.path("asked_at").asText().equals(before))) {
        return now;
      }
      environment.pause(POLL);
    }
  }

  private String lastAsked(String path) {
    return requireNonNullElse(
        required(program.send("GET", path, "")).path("asked_at").textValue(), "never");
  }

  private static JsonNode required(Answer answer) {
    if (answer.status() >= 300) {
      throw new LauncherException(AddOutput.refused(answer.body()));
    }
    return answer.body();
  }
}
