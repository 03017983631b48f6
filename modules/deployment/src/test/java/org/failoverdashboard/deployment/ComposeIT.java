package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * {@code compose.yaml} without an engine: each service runs under its name on a network of its own,
 * with the variables, commands, files and order that stand there. A release, and the PostgreSQL and
 * Redis of Debian, stand for the images.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ComposeIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Path CONTAINERS = REPOSITORY.resolve("modules/deployment/containers");
  private static final Path SCRIPTS = Path.of("src/test/bash").toAbsolutePath();
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final String PROGRAM = "failover-dashboard:0.1.0";
  private static final String PAGES = "http://localhost:9080";

  private final Time time = new SystemTime();
  private final Map<String, Process> running = new HashMap<>();
  private JsonNode compose = JSON.createObjectNode();
  @TempDir private Path directory;

  @BeforeEach
  void makeHosts() throws Exception {
    assertTrue(
        start("probe", List.of("unshare", "--mount", "--net", "--pid", "--fork", "true"), Map.of())
                .waitFor()
            == 0,
        "compose.yaml is not tried: only root may make hosts with networks of their own");
    // Unlike Jackson's own reader this one takes what "<<" refers to.
    Object read = new Yaml().load(Files.readString(CONTAINERS.resolve("compose.yaml")));
    compose = JSON.valueToTree(read);
    everybodys(directory);
    // The checkout may be closed to the users that run the services.
    Path entry = Path.of("docker-entrypoint.sh");
    everybodys(Files.copy(SCRIPTS.resolve(entry), directory.resolve(entry)));
    try (Stream<Path> files = Files.list(REPOSITORY.resolve("target/release"))) {
      Path archive =
          files.filter(each -> each.toString().endsWith(".tar.gz")).findFirst().orElseThrow();
      List<String> tar = List.of("tar", "-xzf", archive.toString(), "--strip-components=1");
      assertThat(start("image", tar, Map.of()).waitFor()).isZero();
    }
    List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--net", "--pid"));
    command.addAll(List.of("--fork", "--kill-child", "--mount-proc", "bash"));
    command.addAll(List.of(SCRIPTS.resolve("compose.sh").toString(), directory.toString()));
    compose.path("services").fieldNames().forEachRemaining(command::add);
    running.put("", start("hosts", command, Map.of()));
    await("the hosts", () -> said("hosts").endsWith("ready\n"));
  }

  @AfterEach
  void endHosts() throws InterruptedException {
    Process hosts = running.get("");
    if (hosts != null) {
      hosts.destroyForcibly().waitFor();
    }
  }

  @Test
  void itBringsAPageThatWatchesACluster() throws Exception {
    up("watch");

    assertThat(running("watch").waitFor()).as(said("watch")).isZero();
    assertThat(said("watch")).contains("billing-fra", "billing-iad", "is monitored");
    assertThat(isDone("dashboard", "curl", "-fs", PAGES + "/login.xhtml")).isTrue();
    await(
        "a healthy cluster",
        () -> {
          isDone("dashboard", "curl", "-su", "admin:development", PAGES + "/api/v1/status");
          JsonNode clusters = JSON.readTree(said("asked")).path("clusters");
          return clusters.path(0).path("diagnosis").path("kind").asText().equals("HEALTHY");
        });
    assertThat(running("redis").isAlive()).as(said("redis")).isTrue();
  }

  /** Starts the service after what it depends on. */
  private void up(String name) throws Exception {
    JsonNode service = compose.path("services").path(name);
    for (var needed : service.path("depends_on").properties()) {
      if (!running.containsKey(needed.getKey())) {
        up(needed.getKey());
      }
      if (needed.getValue().path("condition").asText().equals("service_healthy")) {
        await(needed.getKey(), () -> isHealthy(needed.getKey()));
      }
    }
    Path own = everybodys(Files.createDirectory(directory.resolve(name + ".own")));
    Map<String, String> variables = new HashMap<>();
    service
        .path("environment")
        .properties()
        .forEach(each -> variables.put(each.getKey(), each.getValue().asText()));
    variables.put("HOME", own.toString());
    variables.put("FAILOVER_DATA", own.resolve("observer").toString());
    variables.put("PGDATA", own.resolve("data").toString());
    variables.put("INIT", everybodys(Files.createDirectory(own.resolve("init"))).toString());
    for (JsonNode config : service.path("configs")) {
      String file = config.path("target").asText().replaceFirst(".*/", "");
      Files.writeString(own.resolve("init").resolve(file), content(config.path("source").asText()));
    }
    String network = service.path("network_mode").asText("service:" + name);
    List<String> command = inside(network.replaceFirst("service:", ""));
    if (service.path("image").asText().equals(PROGRAM)) {
      command.addAll(List.of("setpriv", "--reuid=10001", "--regid=0", "--clear-groups"));
      command.addAll(List.of("--no-new-privs", "--bounding-set=-all"));
      command.add(directory.resolve("bin/failover").toString());
      command.addAll(words(service.path("command"), "serve"));
    } else {
      command.addAll(List.of("runuser", "-u", "postgres", "--"));
      boolean ready = service.has("entrypoint") || name.equals("redis");
      command.addAll(words(service.path("entrypoint"), ready ? "env" : "docker-entrypoint.sh"));
      command.addAll(words(service.path("command"), "postgres"));
    }
    running.put(name, start(name, command, variables));
  }

  private Process running(String name) {
    return Objects.requireNonNull(running.get(name), name);
  }

  private String content(String config) throws IOException {
    JsonNode source = compose.path("configs").path(config);
    return source.has("file")
        ? Files.readString(CONTAINERS.resolve(source.path("file").asText()))
        : unescaped(source.path("content").asText());
  }

  private static List<String> words(JsonNode list, String otherwise) {
    List<String> words = new ArrayList<>();
    list.forEach(word -> words.add(unescaped(word.asText())));
    return words.isEmpty() ? List.of(otherwise) : words;
  }

  /** Compose itself fills in what follows a single one. */
  private static String unescaped(String text) {
    return text.replace("$$", "$");
  }

  /** As the file says, or else the image. */
  private boolean isHealthy(String name) throws IOException {
    assertThat(running(name).isAlive()).as("%s: %s", name, said(name)).isTrue();
    List<String> test = words(compose.at("/services/" + name + "/healthcheck/test"), "");
    return test.size() > 1
        ? isDone(name, test.subList(1, test.size()).toArray(String[]::new))
        : isDone(name, "curl", "-fs", PAGES + "/health/started");
  }

  private boolean isDone(String host, String... words) throws IOException {
    List<String> command = inside(host);
    command.addAll(List.of(words));
    return start("asked", command, Map.of()).onExit().join().exitValue() == 0;
  }

  private List<String> inside(String host) throws IOException {
    String first = Files.readString(directory.resolve(host + ".pid")).strip();
    long outer = running("").children().findFirst().orElseThrow().pid();
    return new ArrayList<>(
        List.of(
            "nsenter",
            "--target",
            Long.toString(outer),
            "--mount",
            "--net",
            "--pid",
            "--",
            "nsenter",
            "--target",
            first,
            "--mount",
            "--uts",
            "--net",
            "--pid",
            "--"));
  }

  private Process start(String name, List<String> command, Map<String, String> variables)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(variables);
    String postgres;
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      postgres = versions.sorted().toList().getLast().resolve("bin").toString();
    }
    builder
        .environment()
        .merge("PATH", directory + ":" + postgres, (path, ours) -> ours + ":" + path);
    Path log = directory.resolve(name + ".log");
    return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private String said(String name) throws IOException {
    return Files.readString(directory.resolve(name + ".log"), UTF_8);
  }

  private static Path everybodys(Path place) throws IOException {
    return Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private void await(String what, Condition condition) throws IOException, InterruptedException {
    long limit = time.nanoTime() + LIMIT.toNanos();
    while (!condition.holds()) {
      assertThat(time.nanoTime()).as("waited in vain for " + what).isLessThan(limit);
      time.sleep(Duration.ofMillis(500));
    }
  }
}
