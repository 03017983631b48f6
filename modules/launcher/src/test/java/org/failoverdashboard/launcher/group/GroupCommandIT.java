package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.Main;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows docs/operations/group.md with launcher processes, from a single instance to a recovery.
 */
@Tag("group")
class GroupCommandIT {
  private static final Map<String, String> HOSTS =
      Map.of("a", "127.0.0.11", "b", "127.0.0.12", "c", "127.0.0.13");
  private static final String INVENTORY =
      """
      regions:
      - {code: a, name: A, latitude: 1, longitude: 1}
      clusters:
      - name: orders
        nodes:
        - {name: one, region: a, role: primary, host: 127.0.0.1, port: %d, user: postgres, password: secret}
      """;

  private final Path directory = TempDirectories.passable("failover-group");
  private final int httpPort = PortAllocator.shared().next();
  private final int httpsPort = PortAllocator.shared().next();
  private final Map<String, ChildProcess> running = new HashMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private final PostgresServer node =
      new PostgresServer(
          PostgresSettings.of(
              "one", directory.resolve("node"), PortAllocator.shared().next(), "secret"),
          new SystemTime());

  @AfterEach
  void stop() {
    running.values().forEach(ChildProcess::killTree);
    node.close();
    TempDirectories.delete(directory);
  }

  @Test
  void explainsWhatIsMissingBeforeItChangesAnything() throws Exception {
    assertThat(run("a", 1, "group create --region a")).contains("--address");
    assertThat(run("a", 1, "group create --address 127.0.0.11")).contains("--region");
    assertThat(run("a", 1, "group join fd1.15.incomplete")).contains("not a complete join token");
    assertThat(
            run(
                "a",
                1,
                "group join fd1.29.%s.%s@127.0.0.12:9470"
                    .formatted("A".repeat(43), "0".repeat(32))))
        .contains("postgresql-29");
    assertThat(run("a", 1, "group status")).contains("does not belong to a group");
    settings.put("FAILOVER_GROUP_POSTGRES", directory.toString());
    assertThat(run("a", 1, "group create" + identity("a")))
        .contains("Install the package postgresql");
    assertThat(directory.resolve("a")).doesNotExist();
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void keepsItsDataFromASingleInstanceToARecovery() throws Exception {
    node.start();
    start("a", "start");
    awaitResponse("a", "/api/v1/group", "\"group\":null");
    awaitResponse("a", "/health", "UP");
    api("a").postYaml("/api/v1/inventory/import", INVENTORY.formatted(node.port()));
    restartsKilledServers();
    assertThat(run("a", 1, "group create" + identity("a"))).contains("already running");
    stop("a");

    String token =
        Pattern.compile("fd1\\S+")
            .matcher(run("a", 0, "group create --no-start" + identity("a")))
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    start("a", "start");
    awaitResponse("a", "/api/v1/group", "has 1 of 3");
    assertThat(run("a", 3, "group status --check")).contains("Not yet protected");
    start("b", "group join " + token + identity("b"));
    start("c", "group join " + token + identity("c"));
    awaitResponse("c", "/api/v1/group", "\"tolerant\":true");
    awaitResponse("b", "/api/v1/status", "HEALTHY");
    Eventually.holds(
        "the monitored primaries",
        () ->
            new GroupClient(GroupFiles.in(directory.resolve("b")))
                .view().heartbeats().values().stream()
                    .anyMatch(it ->
                        it.placement() != null
                            && it.placement().primaries().equals(Map.of("a", 1))));
    assertThat(run("b", 0, "backup --verify off " + directory.resolve("backup")))
        .contains("Every hash chain is intact");
    assertThat(run("b", 1, "restore " + directory.resolve("backup")))
        .contains("belongs to a group");

    String oldKey = secrets("a").secretKey();
    assertThat(run("b", 0, "rotate-key")).contains("Re-encrypted");
    assertThat(secrets("a")).isEqualTo(secrets("b")).isEqualTo(secrets("c"));
    assertThat(secrets("a").previousKey()).isEqualTo(oldKey);

    assertThat(run("c", 1, "group recover --yes")).contains("is running");
    running.remove("a").killTree();
    running.remove("b").killTree();
    awaitResponse("c", "/api/v1/group", "Unavailable");
    stop("c");
    assertThat(run("c", 1, "group recover")).contains("--yes");
    start("c", "group recover --yes");
    awaitResponse("c", "/api/v1/group", "has 1 of 3");
    awaitResponse("c", "/api/v1/status", "HEALTHY");
    awaitResponse("c", "/api/v1/clusters/orders", "\"paused\":true");
    run("c", 0, "verify-history");
  }

  private void restartsKilledServers() throws Exception {
    ProcessHandle.of(running.get("a").pid())
        .orElseThrow()
        .children()
        .filter(it -> !it.info().command().orElse("").endsWith("java"))
        .forEach(ProcessHandle::destroyForcibly);
    for (String server : List.of("PostgreSQL", "Redis")) {
      Eventually.holds(
          "a restart of " + server,
          () ->
              Files.readString(directory.resolve("a.log"))
                  .contains(server + " exited unexpectedly and was started again"));
    }
    awaitResponse("a", "/health", "UP");
  }

  private static String identity(String host) {
    return " --name %1$s --region %1$s --address %2$s".formatted(host, HOSTS.get(host));
  }

  private InstallationSecrets secrets(String host) {
    return InstallationSecrets.in(directory.resolve(host));
  }

  private DashboardClient api(String host) {
    return DashboardClient.of(
        URI.create("http://" + HOSTS.get(host) + ":" + httpPort), secrets(host).adminPassword());
  }

  private void awaitResponse(String host, String path, String expected) {
    Eventually.holds(
        "the secrets of " + host, () -> InstallationSecrets.existIn(directory.resolve(host)));
    DashboardClient client = api(host);
    Eventually.holds(
        () -> expected + " from " + path + "\n" + running.get(host).logTail(),
        Eventually.STARTUP_TIMEOUT,
        () -> {
          assertThat(running.get(host).awaitExit(Duration.ofMillis(500)))
              .as(running.get(host).logTail())
              .isFalse();
          try {
            return client.get(path).toString().contains(expected);
          } catch (LabException _) {
            return false;
          }
        });
  }

  private void start(String host, String arguments) throws IOException {
    running.put(host, launch(host, arguments, host + ".log"));
  }

  private void stop(String host) {
    running.get(host).signal(Signal.TERM);
    assertThat(running.get(host).awaitExit(Eventually.TIMEOUT)).isTrue();
  }

  private String run(String host, int exitCode, String arguments) throws IOException {
    ChildProcess command = launch(host, arguments, "commands.log");
    assertThat(command.awaitExit(Duration.ofMinutes(8))).isTrue();
    assertThat(command.exitCode()).as(command.logTail()).isEqualTo(exitCode);
    return command.logTail();
  }

  private ChildProcess launch(String host, String arguments, String log) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dfailover.repository=../..",
                "-cp",
                "target/classes:target/lib/*",
                Main.class.getName()));
    command.addAll(List.of(arguments.split(" ")));
    Map<String, String> environment = new HashMap<>(settings);
    environment.putAll(
        Map.of(
            "FAILOVER_DATA",
            directory.resolve(host).toString(),
            "FAILOVER_HTTP_HOST",
            HOSTS.get(host),
            "FAILOVER_HTTPS_HOST",
            HOSTS.get(host),
            "FAILOVER_HTTP_PORT",
            "" + httpPort,
            "FAILOVER_HTTPS_PORT",
            "" + httpsPort,
            "FAILOVER_AGENT_PORT",
            "0",
            "FAILOVER_TUNING",
            "small"));
    return ChildProcess.start(
        new ProcessUser.CurrentOsUser(),
        command,
        environment,
        Path.of("."),
        directory.resolve(log));
  }
}
