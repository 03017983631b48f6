package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the image runs as an unprivileged user on a read-only file system, with real
 * PostgreSQL and Redis. It uses the host network.
 */
@Tag("packages")
final class ImageIT {
  private static final Path REPOSITORY =
      Path.of(System.getProperty("failover.repository", "../..")).toAbsolutePath().normalize();
  private static final String CONTAINERFILE = "modules/deployment/containers/Containerfile";
  private static final String IMAGE = "localhost/failover-dashboard:test";
  private static final String BASE_IMAGE = "localhost/failover-base:test";
  private static final String NAME = "failover-test-" + ProcessHandle.current().pid();
  private static final String SECRET_KEY = "ZGV2ZWxvcG1lbnQgZGV2ZWxvcG1lbnQgZGV2ZWxvcG0=";

  @TempDir private Path directory;
  private final Time time = new SystemTime();
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeEach
  void checkPrerequisites() throws IOException {
    for (String program : List.of("buildah", "podman", "runc")) {
      assertTrue(
          Stream.of(System.getenv("PATH").split(":", -1))
              .anyMatch(pathEntry -> Files.isExecutable(Path.of(pathEntry, program))),
          "No image is tried: there is no " + program + " here");
    }
    Path releases = REPOSITORY.resolve("target/release");
    assertTrue(
        Files.isDirectory(releases) && hasArchive(releases),
        "No image is tried: ./failover package has made no release to put into it");
  }

  private static boolean hasArchive(Path releases) throws IOException {
    try (Stream<Path> files = Files.list(releases)) {
      return files.anyMatch(
          FileSystems.getDefault().getPathMatcher("glob:**/failover-dashboard-*.tar.gz")::matches);
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void containerRunsUnprivilegedAndShutsDownCleanly() throws Exception {
    Path baseDirectory = directory.resolve("base");
    run("bash", "modules/deployment/src/test/bash/base.sh", baseDirectory.toString());
    buildah("-f", baseDirectory + ".Containerfile", "-t", BASE_IMAGE, baseDirectory.toString());
    buildah(
        "--build-arg",
        "BASE=" + BASE_IMAGE,
        "--build-arg",
        "JDK=" + BASE_IMAGE,
        "-f",
        CONTAINERFILE,
        "-t",
        IMAGE,
        ".");

    PortAllocator ports = PortAllocator.shared();
    int port = ports.next();
    try (PostgresServer database =
            new PostgresServer(
                PostgresSettings.of("control", directory.resolve("pg"), ports.next(), "secret"),
                time);
        RedisServer redis =
            new RedisServer(
                new RedisSettings(directory.resolve("redis"), ports.next(), "secret", false),
                time)) {
      database.start();
      redis.start();
      Process container =
          podman(
              "run",
              "--rm",
              "--log-driver",
              "k8s-file",
              "--name",
              NAME,
              "--network",
              "host",
              "--read-only",
              "--tmpfs",
              "/tmp",
              "--cap-drop",
              "all",
              "--security-opt",
              "no-new-privileges",
              "--ulimit",
              "nofile=4096:4096",
              "--ulimit",
              "nproc=8192:8192",
              "-e",
              "FAILOVER_DB_HOST=127.0.0.1",
              "-e",
              "FAILOVER_DB_PORT=" + database.port(),
              "-e",
              "FAILOVER_DB_NAME=postgres",
              "-e",
              "FAILOVER_DB_USER=postgres",
              "-e",
              "FAILOVER_DB_PASSWORD=secret",
              "-e",
              "FAILOVER_REDIS_URL=" + redis.url(),
              "-e",
              "FAILOVER_SECRET_KEY=" + SECRET_KEY,
              "-e",
              "FAILOVER_HTTP_PORT=" + port,
              "-e",
              "FAILOVER_HTTPS_PORT=" + ports.next(),
              "-e",
              "FAILOVER_AGENT_PORT=0",
              IMAGE);
      try {
        while (!isStarted(port)) {
          assertThat(container.isAlive()).as("the container, see %s", logFile()).isTrue();
          time.sleep(Duration.ofSeconds(1));
        }
        assertThat(podman("healthcheck", "run", NAME).waitFor()).isZero();
        assertThat(podman("exec", NAME, "bash", "-c", "[ $UID = 10001 ] && ! : >/x").waitFor())
            .isZero();
      } finally {
        assertThat(podman("stop", "--time", "60", NAME).waitFor()).isZero();
      }
      assertThat(container.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(logFile()).content().contains("CWWKE0036I");
    }
  }

  private boolean isStarted(int port) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health/started"))
            .timeout(Duration.ofSeconds(10))
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private static void buildah(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("buildah", "--root", storagePath("images")));
    command.addAll(List.of("--runroot", storagePath("run"), "--storage-driver", "overlay", "bud"));
    command.addAll(List.of("--isolation", "chroot", "--format", "docker"));
    command.addAll(List.of(arguments));
    run(command.toArray(String[]::new));
  }

  private static Process podman(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("podman", "--root", storagePath("images")));
    command.addAll(List.of("--runroot", storagePath("run"), "--storage-driver", "overlay"));
    command.addAll(List.of("--runtime", "runc", "--cgroup-manager", "cgroupfs"));
    command.addAll(List.of("--events-backend", "file"));
    command.addAll(List.of(arguments));
    return start(command);
  }

  private static void run(String... command) throws Exception {
    assertThat(start(List.of(command)).waitFor())
        .as("%s, see %s", String.join(" ", command), logFile())
        .isZero();
  }

  private static Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .directory(REPOSITORY.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
        .start();
  }

  /** Outside of what is thrown away. */
  private static Path logFile() {
    return Path.of("target", "image.log").toAbsolutePath();
  }

  /** Kept: it holds mounts, of which a temporary directory cannot be rid, and layers. */
  private static String storagePath(String name) {
    return Path.of("target", "images", name).toAbsolutePath().toString();
  }
}
