package org.failoverdashboard.web.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.AdminRestClient.Answer;
import org.failoverdashboard.web.table.CsvServerList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the commands, API calls and SQL statements of the documentation against a real instance. */
final class DocumentExamplesIT {
  private static final Path ROOT = Path.of("..");
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
  private static final Pattern SQL = Pattern.compile("(?ms)^ *```sql\n(.*?)^ *```");
  private static final Pattern CALL = Pattern.compile("(?m)^(?=curl |\\./failover )");
  private static final Pattern ID = Pattern.compile("\"id\":\"([0-9a-f-]{36})\"");
  private static final Pattern PRINTED_ID = Pattern.compile("[0-9a-f-]{36}");

  /** A moment in an example, and what it stands for. */
  private static final Pattern MOMENT =
      Pattern.compile("(as_of|from|to|at)(=|\": \")20\\d\\d-[0-9T:-]+Z");

  private static final Pattern RESOURCE =
      Pattern.compile("`(GET|POST|PUT|DELETE) (/api/v1/[^`?]*)(?:\\?([^`]*))?`");

  /** What each command prints for the healthy cluster {@code orders}. */
  private static final Map<String, String> EXPECTED_OUTPUT =
      Map.ofEntries(
          Map.entry("list", "orders +\\w+ +orders-"),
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
  private final AdminRestClient adminRestClient = new AdminRestClient(system.program().program());
  private final Path directory = system.directory("examples");

  @Test
  void everyCurlExampleSucceeds() throws Exception {
    system.program().awaitHealthy();
    // Whatever is asked about the past needs one, and some pages speak of things made elsewhere.
    String incident = system.anIncident();
    Files.writeString(
        directory.resolve(".curlrc"), "silent\nshow-error\nwrite-out = \"\\n%{http_code}\"\n");

    for (String channel : List.of("pager", "chat", "lead")) {
      adminRestClient.put(
          "/alerting/channels/" + channel, "0", "{\"address\": \"%s\"}".formatted(outside()));
    }
    List<String> refused = new ArrayList<>();
    long calls = 0;
    long shown = 0;
    for (Path page : pages()) {
      String text = Files.readString(page);
      shown += text.lines().filter(line -> line.startsWith("curl ")).count();
      for (MatchResult block : BLOCK.matcher(text).results().toList()) {
        String answered = incident;
        for (String call : CALL.split(block.group(2))) {
          if (!call.startsWith("curl ")) {
            continue;
          }
          calls++;
          String answer = run(here(call, incident, answered));
          if (!answer.matches("(?s).*\n2\\d\\d")) {
            refused.add(page + ": " + call + "-> " + answer);
          }
          Matcher made = ID.matcher(answer);
          answered = made.find() ? made.group(1) : answered;
        }
      }
    }

    assertThat(refused).isEmpty();
    assertThat(calls).as("none is left out").isEqualTo(shown).isGreaterThan(10);
  }

  @Test
  void everyCommandLineExampleWorks() throws Exception {
    system.anIncidentOfOrders();
    JsonNode key =
        adminRestClient
            .post("/keys", "application/json", "{\"name\": \"manual\", \"grants\": [\"admin\"]}")
            .json();
    CliExampleRunner cli =
        new CliExampleRunner(system.program().program().uri(), key.path("secret").asText());
    Set<String> commands = new HashSet<>();
    try {
      for (Path page : pages()) {
        for (MatchResult block : BLOCK.matcher(Files.readString(page)).results().toList()) {
          String printedId = "";
          for (String example :
              CALL.splitAsStream(block.group(2)).filter(CliExampleRunner::isExample).toList()) {
            String command = example.split("\\s+", 3)[1];
            commands.add(command);
            Matcher id = PRINTED_ID.matcher(check(cli, command, example, printedId));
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
  private String check(CliExampleRunner cli, String command, String example, String id)
      throws IOException {
    // A node in maintenance keeps its cluster from being healthy.
    if (!command.equals("maintenance")) {
      system.program().awaitHealthy();
    }
    CliExampleRunner.Result result =
        cli.run(
            here(example, "", "")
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
              case "readiness" -> List.of(0, 3);
              default -> List.of(0);
            });
    return result.output();
  }

  /** Imports run without connecting to their nodes; discovery uses a lab node. */
  @Test
  void everyInventoryExampleIsAccepted() throws Exception {
    system.program().awaitHealthy();
    String page = Files.readString(ROOT.resolve("docs/operations/clusters.md"));
    List<String> taken = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(page).results().toList()) {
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
                ? adminRestClient.post("/clusters/discover", type, inTheLab(text))
                : adminRestClient.post("/inventory/import?dry_run=true", type, known(text));
        assertThat(answer.status()).as(text + answer.text()).isEqualTo(200);
        taken.add(type);
      }
    }

    assertThat(taken)
        .containsExactly("application/yaml", "text/csv", "application/yaml", "application/json");
  }

  /** What names no servers changes a cluster that has some. */
  private static String known(String inventory) {
    return inventory.contains("host") || inventory.contains("Host")
        ? inventory
        : inventory.replace("billing", "orders");
  }

  private String inTheLab(String discovery) throws JsonProcessingException {
    ObjectNode form = (ObjectNode) JSON.readTree(discovery);
    LabNode primary = system.catalog().primary().orElseThrow();
    return form.put("host", "127.0.0.1")
        .put("port", primary.server().port())
        .put("user", system.catalog().observer().user())
        .put("password", system.catalog().observer().password())
        .put("dry_run", true)
        .toString();
  }

  /**
   * @param answered the id in the answer to the call before
   */
  private String here(String call, String incident, String answered) {
    LabNode standby =
        system.orders().nodes().stream()
            .filter(node -> !system.orders().primary().orElseThrow().equals(node))
            .findFirst()
            .orElseThrow();
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    return MOMENT
        .matcher(call)
        .replaceAll(moment ->
            moment.group(1)
                + moment.group(2)
                + switch (moment.group(1)) {
                  case "at" -> now.plus(Duration.ofDays(1));
                  case "to" -> now;
                  default -> now.minusSeconds(2);
                })
        .replace("admin:PASSWORD", "admin:" + system.program().program().adminPassword())
        .replace("http://localhost:9080", system.program().program().uri().toString())
        .replace("https://hooks.slack.com/services/…", outside())
        .replace("billing-iad", standby.name())
        .replace("billing", "orders")
        .replace("/incidents/ID", "/incidents/" + incident)
        .replaceAll("(?<=[/=])(ID|FOLLOW_UP)\\b", answered);
  }

  /**
   * Evacuating a region without a primary leaves the shared clusters as other tests expect them.
   */
  private String standbyRegion() {
    List<String> taken =
        Stream.of(system.orders(), system.catalog())
            .map(cluster -> cluster.primary().orElseThrow().region())
            .toList();
    return system.orders().nodes().stream()
        .map(LabNode::region)
        .filter(region -> !taken.contains(region))
        .findFirst()
        .orElseThrow();
  }

  private String outside() {
    return system.inbox().address().toString();
  }

  private String run(String call) throws IOException {
    ProcessBuilder curl = new ProcessBuilder("bash", "-c", call).directory(directory.toFile());
    curl.environment().put("CURL_HOME", directory.toString());
    Process process = curl.redirectErrorStream(true).start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  @AfterEach
  void leaveNothing() throws Exception {
    for (String channel : List.of("pager", "chat", "lead", "on-call")) {
      adminRestClient.delete("/alerting/channels/" + channel, "0");
    }
    adminRestClient.put("/alerting/routes", "0", "[]");
    String why = "{\"reason\": \"the example is over\", \"on\": false}";
    for (LabNode node : system.orders().nodes()) {
      String maintenance = "/clusters/orders/nodes/" + node.name() + "/maintenance";
      adminRestClient.post(maintenance, "application/json", why);
    }
    adminRestClient.post(
        "/clusters/orders/resume", "application/json", "{\"reason\": \"it is over\"}");
    system.program().awaitHealthy();
  }

  /** In the control database, which has all the tables that pages speak of. Nothing of it stays. */
  @Test
  void everySqlExampleSucceeds() throws Exception {
    int blocks = 0;
    try (Connection control =
            Objects.requireNonNull(system.program().program().database()).connect("failover");
        Statement statement = control.createStatement()) {
      for (Path page : pages()) {
        for (MatchResult block : SQL.matcher(Files.readString(page)).results().toList()) {
          blocks++;
          // A database is made outside of transactions alone, and these names are taken here.
          boolean lasting = block.group(1).contains("CREATE DATABASE");
          control.setAutoCommit(lasting);
          try {
            String named =
                block.group(1).replaceAll("\\bfailover(?=_owner\\b| LOGIN| OWNER)", "example");
            for (String one : named.split("(?<=;)\n", -1)) {
              statement.execute(one);
            }
          } finally {
            if (lasting) {
              statement.execute("DROP DATABASE example");
              statement.execute("DROP ROLE example, example_owner");
            } else {
              control.rollback();
            }
          }
        }
      }
    }

    assertThat(blocks).isGreaterThanOrEqualTo(3);
  }

  @Test
  void everyDocumentedEndpointExists() throws Exception {
    JsonNode paths =
        JSON.readTree(adminRestClient.page("/openapi/openapi.json").text()).path("paths");
    List<String> unknown = new ArrayList<>();
    int named = 0;
    for (Path page : pages()) {
      for (MatchResult resource : RESOURCE.matcher(Files.readString(page)).results().toList()) {
        named++;
        String method = resource.group(1).toLowerCase(Locale.ROOT);
        List<JsonNode> known =
            paths.properties().stream()
                .filter(path -> isMeant(path.getKey(), resource.group(2)))
                .map(path -> path.getValue().path(method))
                .filter(JsonNode::isObject)
                .toList();
        if (known.isEmpty() || !takes(known.getFirst(), resource.group(3))) {
          unknown.add(page + ": " + resource.group());
        }
      }
    }

    assertThat(unknown).isEmpty();
    assertThat(named).isGreaterThan(30);
  }

  private static boolean isMeant(String path, String named) {
    String full = path.startsWith("/api/v1") ? path : "/api/v1" + path;
    String pattern = full.replaceAll("\\{[^}]*}", "\\\\E[^/]+\\\\Q");
    return named.matches("\\Q" + pattern + "\\E");
  }

  private static boolean takes(JsonNode operation, @Nullable String query) {
    List<String> known = operation.path("parameters").findValuesAsText("name");
    return query == null
        || Stream.of(query.split("&"))
            .map(each -> each.replaceAll("=.*", ""))
            .allMatch(known::contains);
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
