package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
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
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.RejoinScript;
import org.failoverdashboard.lab.control.LabControlServer;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a running group of the release in target/earlier, as backup-and-upgrade.md describes.
 * Meanwhile clients write to the control database, and to a cluster that the group protects.
 */
@Tag("upgrade")
class GroupUpgradeIT extends LauncherHosts {
  private static final Path EARLIER = Path.of("../../target/earlier").toAbsolutePath();
  private static final List<String> MEMBERS = List.of("a", "b", "c");

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger writes = new AtomicInteger();
  private final Time time = new SystemTime();
  private final Path labDirectory = TempDirectories.passable("failover-upgrade");
  private final LabCluster cluster =
      LabCluster.start(
          DemoTopology.orders(labDirectory).withPostgresDefaults().withoutProxies(), time);
  private final LabControlServer hosts =
      LabControlServer.start(new Lab(List.of(cluster), time), labDirectory, time);

  @AfterEach
  void stopCluster() {
    hosts.close();
    cluster.close();
    TempDirectories.delete(labDirectory);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void failsOverAfterEachMemberIsUpgradedAndLosesNoCommit() throws Exception {
    startEarlierGroup();
    InstallationSecrets earlier = secrets("a");

    try (ScheduledExecutorService writers = Executors.newScheduledThreadPool(MEMBERS.size());
        LabWriter application =
            LabWriter.start(cluster, Duration.ofMillis(50), Duration.ofSeconds(2), time)) {
      for (String host : MEMBERS) {
        DashboardClient client = api(host);
        var _ = writers.scheduleWithFixedDelay(() -> write(client), 0, 2, TimeUnit.SECONDS);
      }
      for (String host :
          MEMBERS.stream().sorted(Comparator.comparing(primary()::equals)).toList()) {
        upgrade(host);
        failOver(application);
      }
      running.remove(primary()).killTree();
      running.keySet().forEach(this::awaitWrite);
    }

    awaitHealthyCluster();
    String survivor = running.keySet().iterator().next();
    assertThat(storedRegions(survivor, "postgres", secrets(survivor).controlPassword()))
        .containsAll(acknowledged);
    run(survivor, 0, "verify-history");
    assertThat(logsWith(earlier.redisPassword())).isEmpty();
    for (String password :
        ControlDatabaseRoles.passwords(secrets(survivor).controlPassword()).values()) {
      assertThat(logsWith(password)).isEmpty();
    }
    assertThat(secrets(survivor)).isEqualTo(earlier);
  }

  private void startEarlierGroup() throws IOException {
    Path script =
        EARLIER.resolve(
            Files.exists(EARLIER.resolve("bin/failover")) ? "bin/failover" : "failover");
    assertThat(script).as("the release that ./failover test --suite upgrade builds").exists();
    MEMBERS.forEach(host -> releases.put(host, script));
    settings.put(
        "FAILOVER_REJOIN_COMMAND",
        RejoinScript.install(labDirectory, labDirectory)
            .replace("rejoin.sh", labDirectory + "/rejoin.sh"));
    String token = createGroup();
    // The other members receive this setting, and store it under its former name.
    settings.put("FAILOVER_TEMPORARY_PASSWORD_LIFETIME", "P3D");
    start("a", "start");
    settings.remove("FAILOVER_TEMPORARY_PASSWORD_LIFETIME");
    start("b", "group join " + token + identity("b"));
    start("c", "group join " + token + identity("c"));
    MEMBERS.forEach(this::awaitProtection);
    assertThat(directory.resolve("b/group.conf")).content().contains("P3D");
    InventoryForm inventory =
        DemoTopology.withPolicies(
            DemoTopology.inventory(List.of(cluster)), it -> it.with(PolicyField.COOL_DOWN_MS, 0L));
    api("a").postYaml("/api/v1/inventory/import", DemoTopology.yaml(inventory));
  }

  private void upgrade(String host) throws IOException {
    stop(host);
    releases.remove(host);
    start(host, "start");
    awaitProtection(host);
    MEMBERS.forEach(this::awaitWrite);
  }

  /** The rejoin command restarts the former primary. */
  private void failOver(LabWriter application) throws SQLException {
    awaitHealthyCluster();
    LabNode lost = cluster.primary().orElseThrow();
    assertThat(application.latest().map(AcknowledgedCommit::node)).contains(lost.name());
    lost.server().killHost();

    Eventually.holds(
        "a commit on a new primary",
        () -> !application.latest().orElseThrow().node().equals(lost.name()));
    LabNode promoted = cluster.node(application.latest().orElseThrow().node());
    assertThat(application.lostRows(promoted)).isEmpty();
    Eventually.holds("the rejoin", () -> cluster.awaitStreaming(promoted));
  }

  private void awaitHealthyCluster() {
    for (String host : running.keySet()) {
      awaitResponse(host, "/api/v1/status", "HEALTHY");
      awaitResponse(host, "/api/v1/clusters/orders/readiness", "\"ready\":true");
    }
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
