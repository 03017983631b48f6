package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows docs/operations/group.md with launcher processes, from a single instance to a recovery.
 */
@Tag("group")
class GroupCommandIT extends LauncherHosts {
  @Test
  void explainsWhatIsMissingBeforeItChangesAnything() throws Exception {
    assertThat(run("a", 1, "group create --region a")).contains("--address");
    assertThat(run("a", 1, "group create --address 127.0.0.11")).contains("--region");
    standardInput = "fd1.15.incomplete";
    assertThat(run("a", 1, "group join")).contains("not a complete join token");
    standardInput = "fd1.29.%s.%s@127.0.0.12:9470".formatted("A".repeat(43), "0".repeat(32));
    assertThat(run("a", 1, "group join")).contains("postgresql-29");
    assertThat(run("a", 1, "group join " + standardInput)).contains("cannot be an argument");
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
    Eventually.holds("the summary", () -> running.get("a").logTail().contains("Ctrl-C stops"));
    assertThat(running.get("a").logTail())
        .contains("failover passwords")
        .doesNotContain(secrets("a").adminPassword(), secrets("a").metricsPassword());
    restartsKilledServers();
    assertThat(run("a", 1, "group create" + identity("a"))).contains("already running");
    stop("a");

    String token = createGroup();
    settings.put("FAILOVER_PUBLIC_URL", "https://failover.example.com");
    start("a", "start");
    settings.clear();
    awaitResponse("a", "/api/v1/group", "has 1 of 3");
    assertThat(run("a", 3, "group status --check")).contains("Not yet protected");
    standardInput = token;
    start("b", "group join" + identity("b"));
    awaitResponse("a", "/api/v1/group", "has 2 of 3");
    standardInput = tokenIn(run("a", 0, "group invite"));
    start("c", "group join" + identity("c"));
    awaitResponse("c", "/api/v1/group", "\"tolerant\":true");
    awaitResponse("b", "/api/v1/status", "HEALTHY");
    awaitResponse("b", "/api/v1/checklist", "Notifications link to the dashboard");
    assertThat(run("b", 0, "group status")).doesNotContain("differs");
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

    InstallationSecrets old = secrets("a");
    assertThat(old.history().passwords()).containsExactly(old.controlPassword());
    assertThat(run("b", 0, "rotate-key")).contains("Re-encrypted", "passwords were rotated");
    Eventually.holds(
        "equal secrets",
        () -> secrets("a").equals(secrets("b")) && secrets("c").equals(secrets("b")));
    assertThat(secrets("a").previousKey()).isEqualTo(old.secretKey());
    assertThat(secrets("a").controlPassword()).isNotEqualTo(old.controlPassword());

    assertThat(run("c", 1, "group recover --yes")).contains("is running");
    awaitResponse("c", "/api/v1/group", "Protected: ");
    signalLiberty("b", Signal.STOP::sendTo);
    awaitStatus("c", "The instance on b does not respond");
    running.remove("a").killTree();
    running.remove("b").killTree();
    awaitResponse("c", "/api/v1/group", "Unavailable");
    stop("c");
    assertThat(run("c", 1, "group recover")).contains("--yes");
    start("c", "group recover --yes");
    signalLiberty("c", ProcessHandle::destroyForcibly);
    awaitResponse("c", "/api/v1/group", "has 1 of 3");
    awaitResponse("c", "/api/v1/status", "HEALTHY");
    awaitResponse("c", "/api/v1/clusters/orders", "\"paused\":true");
    run("c", 0, "verify-history");
    signalLiberty("c", ProcessHandle::destroyForcibly);
    awaitStatus("c", "The instance on c is not running");
    awaitStatus("c", "The instance on c is starting");
    run("c", 0, "backup --verify off " + directory.resolve("rotated"));
    awaitResponse("c", "/health", "UP");
    assertThat(directory.resolve("c.log"))
        .content()
        .contains("Liberty exited unexpectedly and was started");
    secrets("c").saveIn(Files.createDirectory(directory.resolve("restored")));
    run(
        "c",
        0,
        "restore %s --data %s"
            .formatted(directory.resolve("rotated"), directory.resolve("restored")));
  }

  private void signalLiberty(String host, Consumer<ProcessHandle> signal) {
    ProcessHandle launcher = ProcessHandle.of(running.get(host).pid()).orElseThrow();
    Eventually.holds(
        "Liberty's process",
        () -> {
          Optional<ProcessHandle> liberty =
              launcher
                  .children()
                  .filter(it -> it.info().command().orElse("").endsWith("java"))
                  .findAny();
          liberty.ifPresent(signal);
          return liberty.isPresent();
        });
  }

  private void awaitStatus(String host, String expected) throws IOException {
    Path status = GroupFiles.in(directory.resolve(host)).status();
    Eventually.holds(
        expected, Duration.ofSeconds(20), () -> Files.readString(status).contains(expected));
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
}
