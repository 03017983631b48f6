package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.AdminRestClient.Answer;
import org.failoverdashboard.web.table.CsvServerList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands, API calls and SQL statements of the documentation against a real instance. */
@Tag("core")
final class DocumentExamplesIT {
  private static final Path ROOT = Path.of("..");
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern CODE_BLOCK_PATTERN =
      Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
  private static final Pattern SQL_BLOCK_PATTERN = Pattern.compile("(?ms)^ *```sql\n(.*?)^ *```");
  private static final Pattern COMMAND_START_PATTERN =
      Pattern.compile("(?m)^(?=curl |\\./failover )");
  private static final Pattern ID = Pattern.compile("\"id\":\"([0-9a-f-]{36})\"");
  private static final Pattern PRINTED_ID = Pattern.compile("[0-9a-f-]{36}");

  /** A moment in an example, and what it stands for. */
  private static final Pattern TIMESTAMP_PATTERN =
      Pattern.compile("(as_of|from|to|at)(=|\": \")20\\d\\d-[0-9T:-]+Z");

  private static final Pattern ENDPOINT_PATTERN =
      Pattern.compile("`(GET|POST|PUT|DELETE) (/api/v1/[^`?]*)(?:\\?([^`]*))?`");

  /** What each command prints for the healthy cluster {@code orders}. */
  private static final Map<String, String> EXPECTED_OUTPUT =
      Map.ofEntries(
          Map.entry("list", "orders +writes work +orders-"),
          Map.entry("show", "orders-\\S+ +\\S+:\\d+ +\\S+ +primary"),
          Map.entry("readiness", "orders +[a-z, ]+\\d+ +\\w"),
          Map.entry("history", "orders-"),
          Map.entry("alerts", "No open alerts|SEVERITY"),
          Map.entry("events", "Z +cluster:orders +\\w+\\.\\w+"),
          Map.entry("lost-transactions", "(?s)Cluster: +orders.*Data loss: +\\w"),
          Map.entry("drill", "(?s)Waiting for the switchback.*Status: (completed|done)"),
          Map.entry("silence", "Done: .*silence|clusters: orders"),
          Map.entry("policy", "slot_limit_bytes +\\d+ GB|Applied"),
          Map.entry("status", "is UP"),
          Map.entry(
              "switchover",
              "(?s)New primary: orders-.*(Nothing was changed|Status: completed|Scheduled)|Done: cancel"),
          Map.entry("failover", "Blocked: "),
          Map.entry("commit-alone", "Blocked: no commits are waiting"),
          Map.entry("restart", "1\\. .*orders-"),
          Map.entry("rebuild", "1\\. .*orders-"),
          Map.entry("pause", "Done: pause"),
          Map.entry("resume", "Done: resume"),
          Map.entry("maintenance", "Done: .*maintenance"),
          Map.entry("evacuate", "Nothing was changed|Status: done"),
          Map.entry("failback", "Status: done"),
          Map.entry("inventory", "clusters:|No changes"));

  private final RunningSystem system = RunningSystem.get();
  private final AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());
  private final Path directory = system.directory("examples");

  @Test
  void everyCurlExampleSucceeds() throws Exception {
    system.dashboard().awaitHealthy();
    // Whatever is asked about the past needs one, and some pages speak of things made elsewhere.
    String incident = system.ensureIncident();
    Files.writeString(
        directory.resolve(".curlrc"), "silent\nshow-error\nwrite-out = \"\\n%{http_code}\"\n");

    for (String channel : List.of("pager", "chat", "lead")) {
      adminRestClient.put(
          "/alerting/channels/" + channel, "0", "{\"address\": \"%s\"}".formatted(webhookUrl()));
    }
    List<String> failures = new ArrayList<>();
    long executedCount = 0;
    long documentedCount = 0;
    for (Path page : pages()) {
      String text = Files.readString(page);
      documentedCount += text.lines().filter(line -> line.startsWith("curl ")).count();
      for (MatchResult block : CODE_BLOCK_PATTERN.matcher(text).results().toList()) {
        String previousId = incident;
        for (String command : COMMAND_START_PATTERN.split(block.group(2))) {
          if (!command.startsWith("curl ")) {
            continue;
          }
          executedCount++;
          String response = run(adaptToLab(command, incident, previousId));
          if (!response.matches("(?s).*\n2\\d\\d")) {
            failures.add(page + ": " + command + "-> " + response);
          }
          Matcher idMatcher = ID.matcher(response);
          previousId = idMatcher.find() ? idMatcher.group(1) : previousId;
        }
      }
    }

    assertThat(failures).isEmpty();
    assertThat(executedCount).as("none is left out").isEqualTo(documentedCount).isGreaterThan(10);
  }

  @Test
  void everyCommandLineExampleWorks() throws Exception {
    system.ensureOrdersIncident();
    JsonNode key =
        adminRestClient
            .post("/keys", "application/json", "{\"name\": \"manual\", \"grants\": [\"admin\"]}")
            .json();
    CliExampleRunner cli =
        new CliExampleRunner(system.dashboard().program().uri(), key.path("secret").asText());
    Set<String> commands = new HashSet<>();
    try {
      // The cluster is healthy a moment before the former primary's rejoin is recorded.
      Eventually.holds(
          "a restart is possible",
          () -> cli.run("./failover restart orders --dry-run").exitCode() == 0);
      for (Path page : pages()) {
        for (MatchResult block :
            CODE_BLOCK_PATTERN.matcher(Files.readString(page)).results().toList()) {
          String printedId = "";
          for (String example :
              COMMAND_START_PATTERN
                  .splitAsStream(block.group(2))
                  .filter(CliExampleRunner::isExample)
                  .toList()) {
            String command = example.split("\\s+", 3)[1];
            commands.add(command);
            Matcher id = PRINTED_ID.matcher(runExample(cli, command, example, printedId));
            printedId = id.find() ? id.group() : printedId;
          }
        }
      }
    } finally {
      adminRestClient.delete("/keys/" + key.at("/key/id").asText(), "1");
    }
    assertThat(commands).containsAll(EXPECTED_OUTPUT.keySet());
  }

  /** Returns the output. The word ID in the example stands for {@code id}. */
  private String runExample(CliExampleRunner cli, String command, String example, String id)
      throws IOException {
    // A node in maintenance keeps its cluster from being healthy.
    if (!command.equals("maintenance")) {
      system.dashboard().awaitHealthy();
    }
    CliExampleRunner.Result result =
        cli.run(
            adaptToLab(example, "", "")
                .replaceAll(" ID\\b", " " + id)
                .replace("eu-west-1", standbyRegion())
                .replace("inventory.yaml", directory.resolve("exported.yaml").toString()));
    assertThat(result.output()).as(example).containsPattern(EXPECTED_OUTPUT.get(command));
    assertThat(result.exitCode())
        .as(example + result.output())
        .isIn(
            switch (command) {
              // These need an outage, so the server must refuse them here.
              case "failover", "commit-alone" -> List.of(3);
              // The lab's rejoin command cannot save diverged WAL, so a rewind must be refused.
              case "rebuild" -> List.of(example.contains("--rewind") ? 3 : 0);
              case "readiness" -> List.of(0, 3);
              default -> List.of(0);
            });
    return result.output();
  }

  /** Imports run without connecting to their nodes; discovery uses a lab node. */
  @Test
  void everyInventoryExampleIsAccepted() throws Exception {
    system.dashboard().awaitHealthy();
    String page = Files.readString(ROOT.resolve("docs/operations/clusters.md"));
    List<String> contentTypes = new ArrayList<>();
    for (MatchResult block : CODE_BLOCK_PATTERN.matcher(page).results().toList()) {
      String text = block.group(2);
      String type =
          switch (block.group(1)) {
            case "yaml" -> "application/yaml";
            case "json" -> "application/json";
            default -> CsvServerList.isServerList(text) ? "text/csv" : "";
          };
      if (!type.isEmpty()) {
        Answer answer =
            type.endsWith("json")
                ? adminRestClient.post("/clusters/discover", type, withLabServer(text))
                : adminRestClient.post(
                    "/inventory/import?dry_run=true&check=false", type, withExistingCluster(text));
        assertThat(answer.status()).as(text + answer.text()).isEqualTo(200);
        contentTypes.add(type);
      }
    }

    assertThat(contentTypes)
        .containsExactly("application/yaml", "text/csv", "application/yaml", "application/json");
  }

  /** What names no servers changes a cluster that has some. */
  private static String withExistingCluster(String inventory) {
    return inventory.contains("host") || inventory.contains("Host")
        ? inventory
        : inventory.replace("billing", "orders");
  }

  private String withLabServer(String discovery) throws JsonProcessingException {
    ObjectNode form = (ObjectNode) JSON.readTree(discovery);
    LabNode primary = system.catalog().primary().orElseThrow();
    return form.put("host", "127.0.0.1")
        .put("port", primary.server().port())
        .put("user", system.catalog().dashboardRole().user())
        .put("password", system.catalog().dashboardRole().password())
        .put("dry_run", true)
        .toString();
  }

  /**
   * @param previousId the id in the answer to the call before
   */
  private String adaptToLab(String command, String incident, String previousId) {
    LabNode standby = standbyOf(system.orders());
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    return TIMESTAMP_PATTERN
        .matcher(command)
        .replaceAll(match ->
            match.group(1)
                + match.group(2)
                + switch (match.group(1)) {
                  case "at" -> now.plus(Duration.ofDays(1));
                  case "to" -> now;
                  default -> now.minusSeconds(2);
                })
        .replace("admin:PASSWORD", "admin:" + system.dashboard().program().adminPassword())
        .replace("http://localhost:9080", system.dashboard().program().uri().toString())
        .replace("https://hooks.slack.com/services/…", webhookUrl())
        .replace("billing-iad", standby.name())
        .replace("billing", "orders")
        .replace("/incidents/ID", "/incidents/" + incident)
        .replaceAll("(?<=[/=])(ID|FOLLOW_UP)\\b", previousId);
  }

  /**
   * Evacuating a region without a primary leaves the shared clusters as other tests expect them.
   */
  private String standbyRegion() {
    List<String> primaryRegions =
        Stream.of(system.orders(), system.catalog())
            .map(cluster -> cluster.primary().orElseThrow().region())
            .toList();
    return system.orders().nodes().stream()
        .map(LabNode::region)
        .filter(region -> !primaryRegions.contains(region))
        .findFirst()
        .orElseThrow();
  }

  private String webhookUrl() {
    return system.inbox().address().toString();
  }

  private String run(String command) throws IOException {
    ProcessBuilder curl = new ProcessBuilder("bash", "-c", command).directory(directory.toFile());
    curl.environment().put("CURL_HOME", directory.toString());
    return Commands.run(curl, "").text();
  }

  @AfterEach
  void cleanUp() throws Exception {
    for (String channel : List.of("pager", "chat", "lead", "on-call")) {
      adminRestClient.delete("/alerting/channels/" + channel, "0");
    }
    adminRestClient.put("/alerting/routes", "0", "[]");
    String reasonJson = "{\"reason\": \"the example is over\", \"on\": false}";
    for (LabNode node : system.orders().nodes()) {
      String maintenancePath = "/clusters/orders/nodes/" + node.name() + "/maintenance";
      adminRestClient.post(maintenancePath, "application/json", reasonJson);
    }
    adminRestClient.post(
        "/clusters/orders/resume", "application/json", "{\"reason\": \"it is over\"}");
    system.dashboard().awaitHealthy();
  }

  /** In the control database, which has all the tables that pages speak of. Nothing of it stays. */
  @Test
  void everySqlExampleSucceeds() throws Exception {
    int blockCount = 0;
    try (Connection control =
            Objects.requireNonNull(system.dashboard().program().database()).connect("failover");
        Statement statement = control.createStatement()) {
      for (Path page : pages()) {
        for (MatchResult block :
            SQL_BLOCK_PATTERN.matcher(Files.readString(page)).results().toList()) {
          blockCount++;
          // A database is made outside of transactions alone, and these names are taken here.
          boolean createsDatabase = block.group(1).contains("CREATE DATABASE");
          control.setAutoCommit(createsDatabase);
          try {
            String script =
                block.group(1).replaceAll("\\bfailover(?=_owner\\b| LOGIN| OWNER)", "example");
            for (String sql : script.split("(?<=;)\n", -1)) {
              statement.execute(sql);
            }
          } finally {
            if (createsDatabase) {
              statement.execute("DROP DATABASE example");
              statement.execute("DROP ROLE example, example_owner");
            } else {
              control.rollback();
            }
          }
        }
      }
    }

    assertThat(blockCount).isGreaterThanOrEqualTo(3);
  }

  @Test
  void everyDocumentedEndpointExists() throws Exception {
    JsonNode paths =
        JSON.readTree(adminRestClient.page("/openapi/openapi.json").text()).path("paths");
    List<String> unknownEndpoints = new ArrayList<>();
    int endpointCount = 0;
    for (Path page : pages()) {
      for (MatchResult resource :
          ENDPOINT_PATTERN.matcher(Files.readString(page)).results().toList()) {
        endpointCount++;
        String method = resource.group(1).toLowerCase(Locale.ROOT);
        List<JsonNode> matchingPaths =
            paths.properties().stream()
                .filter(path -> matchesPath(path.getKey(), resource.group(2)))
                .map(path -> path.getValue().path(method))
                .filter(JsonNode::isObject)
                .toList();
        if (matchingPaths.isEmpty() || !acceptsQuery(matchingPaths.getFirst(), resource.group(3))) {
          unknownEndpoints.add(page + ": " + resource.group());
        }
      }
    }

    assertThat(unknownEndpoints).isEmpty();
    assertThat(endpointCount).isGreaterThan(30);
  }

  private static boolean matchesPath(String path, String documentedPath) {
    String fullPath = path.startsWith("/api/v1") ? path : "/api/v1" + path;
    String pattern = fullPath.replaceAll("\\{[^}]*}", "\\\\E[^/]+\\\\Q");
    return documentedPath.matches("\\Q" + pattern + "\\E");
  }

  private static boolean acceptsQuery(JsonNode operation, @Nullable String query) {
    List<String> parameterNames = operation.path("parameters").findValuesAsText("name");
    return query == null
        || Stream.of(query.split("&"))
            .map(parameter -> parameter.replaceAll("=.*", ""))
            .allMatch(parameterNames::contains);
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs.sorted())
          .filter(page -> page.toString().endsWith(".md"))
          .filter(page -> !page.startsWith(ROOT.resolve("docs/development/adr")))
          .toList();
    }
  }
}
