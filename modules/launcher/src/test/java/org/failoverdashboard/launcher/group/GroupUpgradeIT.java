package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a running group of the release in target/earlier, as backup-and-upgrade.md describes.
 */
@Tag("upgrade")
class GroupUpgradeIT extends LauncherHosts {
  private static final Path EARLIER = Path.of("../../target/earlier").toAbsolutePath();
  private static final List<String> MEMBERS = List.of("a", "b", "c");

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger writes = new AtomicInteger();

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void keepsItsDataRotatesItsPasswordsAndSurvivesTheLossOfThePrimary() throws Exception {
    startEarlierGroup();
    InstallationSecrets logged = secrets("a");
    assertThat(logsWith(logged.controlPassword())).isNotEmpty();

    try (ScheduledExecutorService writers = Executors.newScheduledThreadPool(MEMBERS.size())) {
      for (String host : MEMBERS) {
        DashboardClient client = api(host);
        var _ = writers.scheduleWithFixedDelay(() -> write(client), 0, 2, TimeUnit.SECONDS);
      }
      for (String host :
          MEMBERS.stream().sorted(Comparator.comparing(primary()::equals)).toList()) {
        assertThat(MEMBERS).allMatch(it -> secrets(it).equals(logged));
        upgrade(host);
      }
      assertRotated(logged);
      running.remove(primary()).killTree();
      running.keySet().forEach(this::awaitWrite);
    }

    for (String host : running.keySet()) {
      awaitResponse(host, "/api/v1/status", "HEALTHY");
    }
    String survivor = running.keySet().iterator().next();
    assertThat(storedRegions(survivor, "postgres", secrets(survivor).controlPassword()))
        .containsAll(acknowledged);
    run(survivor, 0, "verify-history");
    assertThat(logsWith(logged.redisPassword())).isEmpty();
    for (String password :
        ControlDatabaseRoles.passwords(secrets(survivor).controlPassword()).values()) {
      assertThat(logsWith(password)).isEmpty();
    }
    assertThat(secrets(survivor).history().passwords()).hasSize(2);
    assertThat(secrets(survivor).metricsPassword())
        .isEqualTo(logged.metricsPassword())
        .isNotEqualTo(logged.passwordOf("metrics"));
  }

  private void startEarlierGroup() throws IOException {
    Path script =
        EARLIER.resolve(
            Files.exists(EARLIER.resolve("bin/failover")) ? "bin/failover" : "failover");
    assertThat(script).as("the release that ./failover test --suite upgrade builds").exists();
    MEMBERS.forEach(host -> releases.put(host, script));
    node.start();
    String token = createGroup();
    start("a", "start");
    start("b", "group join " + token + identity("b"));
    start("c", "group join " + token + identity("c"));
    MEMBERS.forEach(this::awaitProtection);
    api("a").postYaml("/api/v1/inventory/import", INVENTORY.formatted(node.port()));
  }

  private void upgrade(String host) throws IOException {
    stop(host);
    releases.remove(host);
    start(host, "start");
    awaitProtection(host);
    MEMBERS.forEach(this::awaitWrite);
  }

  private void assertRotated(InstallationSecrets logged) {
    Eventually.holds(
        "new passwords",
        () ->
            MEMBERS.stream()
                .noneMatch(it -> secrets(it).controlPassword().equals(logged.controlPassword())));
    assertThat(secrets("a")).isEqualTo(secrets("b")).isEqualTo(secrets("c"));
    ControlDatabaseRoles.passwords(logged.controlPassword())
        .forEach((role, password) ->
            assertThatThrownBy(() -> storedRegions("a", role, password))
                .hasMessageContaining("password authentication failed"));
  }

  private void awaitProtection(String host) {
    awaitResponse(host, "/health", "UP");
    awaitResponse(host, "/api/v1/group", "Protected: ");
  }

  private void awaitWrite(String host) {
    DashboardClient client = api(host);
    Eventually.holds("a write through " + host, () -> write(client));
  }

  private boolean write(DashboardClient client) {
    String code = "r" + writes.incrementAndGet();
    String region =
        "{\"code\":\"%1$s\",\"name\":\"%1$s\",\"latitude\":1,\"longitude\":1}".formatted(code);
    try {
      return client.send("POST", "/api/v1/regions", region).status() == 201
          && acknowledged.add(code);
    } catch (LabException _) {
      return false;
    }
  }

  private List<String> storedRegions(String host, String role, String password)
      throws SQLException {
    String url = "jdbc:postgresql://127.0.0.1:" + member(host).databasePort() + "/failover";
    try (Connection connection = DriverManager.getConnection(url, role, password)) {
      return Sql.list(connection, "select code from region", row -> row.getString(1));
    }
  }

  private String primary() {
    return member("a").view().state().primary().orElseThrow().name();
  }

  private GroupClient member(String host) {
    return new GroupClient(GroupFiles.in(directory.resolve(host)));
  }

  /** Unlike Files.walk, listFiles tolerates the files that running servers delete. */
  private static Stream<File> logsIn(File file) {
    File[] children = file.listFiles();
    return children == null
        ? Stream.of(file).filter(it -> it.getName().endsWith(".log"))
        : Stream.of(children).flatMap(GroupUpgradeIT::logsIn);
  }

  private List<File> logsWith(String secret) {
    return logsIn(directory.toFile())
        .filter(it -> contentOf(it, StandardCharsets.ISO_8859_1).contains(secret))
        .toList();
  }
}
