package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/**
 * Podman and Docker Compose in private namespaces, with the images of {@code compose.yaml}. All
 * commands and their output go to {@code target/engine/commands.log}.
 */
final class ContainerEngine implements AutoCloseable {
  private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Path SCRIPTS = Path.of("src/test/bash").toAbsolutePath();

  /** Keeps the image layers between runs. */
  private static final Path STATE = Path.of("target", "engine").toAbsolutePath();

  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private final Time time = new SystemTime();
  private final Process process;

  record Result(int status, String output) {}

  ContainerEngine() throws IOException {
    configure();
    buildImages();
    String command = "unshare --mount --net --pid --fork --kill-child --mount-proc bash";
    Path log = STATE.resolve("engine.log");
    process =
        processBuilder(concat(command.split(" "), SCRIPTS + "/engine.sh", STATE.toString()))
            .redirectOutput(log.toFile())
            .start();
    await(output -> output.contains("ready\n"), "cat", log.toString());
  }

  private static void configure() throws IOException {
    Files.createDirectories(STATE.resolve("run"));
    Files.writeString(STATE.resolve("config.json"), "{}");
    Files.writeString(
        STATE.resolve("storage.conf"),
        """
        [storage]
        driver = "overlay"
        graphroot = "%1$s/storage"
        runroot = "%1$s/run/storage"
        """
            .formatted(STATE));
    Files.writeString(
        STATE.resolve("containers.conf"),
        """
        [containers]
        default_ulimits = ["nofile=4096:4096", "nproc=8192:8192"]
        log_driver = "k8s-file"
        [network]
        network_backend = "netavark"
        network_config_dir = "%1$s/networks"
        [engine]
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        lock_type = "file"
        pull_policy = "never"
        runtime = "runc"
        tmp_dir = "%1$s/run/libpod"
        """
            .formatted(STATE));
  }

  /** Compose cannot build them, because its namespace has no route to Debian's packages. */
  private static void buildImages() throws IOException {
    withNetwork("bash", SCRIPTS + "/base-images.sh", REPOSITORY + "/target/debian-13");
    for (JsonNode service : services()) {
      if (service.has("build")) {
        Path context = Path.of(service.at("/build/context").asText());
        withNetwork(
            concat(
                "podman build --network host --isolation chroot --format docker -t".split(" "),
                "docker.io/library/" + service.path("image").asText(),
                "-f",
                context.resolve(service.at("/build/dockerfile").asText()).toString(),
                context.toString()));
      }
    }
  }

  /** Returns the services of {@code compose.yaml}, as Compose resolves them. */
  static JsonNode services() throws IOException {
    return new JsonMapper()
        .readTree(requireSuccess(execute("docker-compose", "config", "--format", "json")))
        .path("services");
  }

  private static void withNetwork(String... command) throws IOException {
    String script = "mount -t tmpfs tmpfs \"$0\" && exec \"$@\"";
    String[] prefix = {"unshare", "--mount", "sh", "-c", script, STATE + "/run"};
    requireSuccess(execute(concat(prefix, command)));
  }

  /** Runs {@code docker compose}, and returns its output. The arguments contain no spaces. */
  String compose(String arguments) throws IOException {
    return run(("docker-compose " + arguments).split(" "));
  }

  /** Runs a command in the engine's namespaces, and returns its output. */
  String run(String... command) throws IOException {
    return requireSuccess(attempt(command));
  }

  Result attempt(String... command) throws IOException {
    String target = process.children().map(child -> "" + child.pid()).findFirst().orElse("0");
    String[] prefix = {"nsenter", "--target", target, "--mount", "--net", "--pid", "--"};
    return execute(concat(prefix, command));
  }

  /** Repeats a command until it succeeds with the expected output, and returns that output. */
  String await(Predicate<String> expected, String... command) throws IOException {
    long deadline = time.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      Result result = attempt(command);
      if (result.status() == 0 && expected.test(result.output())) {
        return result.output();
      }
      assertThat(process.isAlive() && time.nanoTime() < deadline)
          .as("%s still returns %s. See %s", List.of(command), result, STATE)
          .isTrue();
      try {
        time.sleep(Duration.ofSeconds(1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException(e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try {
      attempt("docker-compose", "logs", "--timestamps");
      attempt("podman", "rm", "--all", "--force", "--depend", "--time", "0");
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }

  private static String[] concat(String[] first, String... rest) {
    return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
  }

  private static String requireSuccess(Result result) {
    assertThat(result.status()).as(result.output()).isZero();
    return result.output();
  }

  private static Result execute(String... command) throws IOException {
    Process child = processBuilder(command).start();
    child.getOutputStream().close();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    Files.writeString(
        STATE.resolve("commands.log"),
        "%s $ %s%n%s".formatted(new SystemTime().now(), String.join(" ", command), output),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    return new Result(child.onExit().join().exitValue(), output);
  }

  private static ProcessBuilder processBuilder(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CONTAINERS_CONF", STATE + "/containers.conf");
    builder.environment().put("CONTAINERS_STORAGE_CONF", STATE + "/storage.conf");
    builder.environment().put("DOCKER_CONFIG", STATE.toString());
    builder.environment().put("DOCKER_HOST", "unix:///run/podman.sock");
    builder
        .environment()
        .put("COMPOSE_FILE", REPOSITORY + "/modules/deployment/containers/compose.yaml");
    return builder;
  }
}
