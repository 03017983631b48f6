package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.OwnershipMarker;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.failover.internal.hosts.FakeHostScript;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What readiness says of real servers on which ALTER SYSTEM works, or not. */
@Timeout(120)
@Tag("monitoring")
final class AlterSystemCheckIT implements FakeLeaderInstance, Time {
  private static final UUID INSTALLATION_ID = new UUID(0, 9);
  private static final ClusterId CLUSTER_ID = new ClusterId(new UUID(1, 1));
  private static final String SETTINGS_SQL =
      "select string_agg(name || '=' || setting, ',' order by name) from pg_file_settings"
          + " where sourcefile like '%/postgresql.auto.conf'";

  private static final String ACTIVE_CHECKS_SQL =
      "select count(*) from pg_stat_activity"
          + " where state = 'active' and query like 'alter system%'";

  @TempDir private Path directory;
  @AutoClose private LabCluster lab;
  private LabNode primary;
  private LabNode standby;
  private LabServers.Connections connections;
  private ReadinessMonitor monitor;
  private ReadinessScheduler scheduler;
  private Duration clockOffset = Duration.ZERO;

  @BeforeEach
  void start() throws Exception {
    lab =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1"), new SystemTime());
    primary = lab.nodes().get(0);
    standby = lab.nodes().get(1);
    execute(primary, "create role actor login password 'a'", "grant failover_act to actor");

    awaitQueryResult(standby, "select count(*) from pg_roles where rolname = 'actor'", "1");
    connections = new LabServers.Connections("actor", "a");
    monitor =
        new ReadinessMonitor(
            connections,
            this,
            observed -> FakeLeaderInstance.snapshot(observed, nanoTime()),
            () -> new DeploymentFacts(true, true, true, null, null),
            _ -> ReadinessInputs.NONE,
            new HostMonitor(new FakeHostScript(), Thread.ofVirtual().factory(), new SystemTime()),
            cluster -> OwnershipRecord.of(INSTALLATION_ID),
            ManagerClient.NONE,
            (cluster, ownership) -> true,
            this,
            new EventEmitter(event -> {}, UUID::randomUUID, this),
            changed -> {},
            FakeLeaderInstance::sameThreadRunner,
            this);
    scheduler = new ReadinessScheduler(monitor, this, FakeLeaderInstance::sameThreadRunner, this);
  }

  /** Runs before the servers stop. */
  @AfterEach
  void closeConnections() throws SQLException {
    connections.close();
  }

  @Test
  void reportsStandbyThatCannotWriteSettings() throws Exception {
    Object originalChangeTime = settingsChangeTime(standby);
    recheck();
    assertThat(settingsChangeTime(standby)).as("only watched").isEqualTo(originalChangeTime);

    writeOwnershipMarker();
    String settingsBefore = queryValue(standby, SETTINGS_SQL);
    recheck();
    assertThat(settingsChangeTime(standby)).as("written anew").isNotEqualTo(originalChangeTime);
    assertThat(queryValue(standby, SETTINGS_SQL)).isEqualTo(settingsBefore);
    assertThat(alterSystemFindings()).isEmpty();

    setFilePermissions("r--------");
    clockOffset = clockOffset.plusSeconds(4);
    monitor.now(CLUSTER_ID);
    assertThat(alterSystemFindings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.node()).isEqualTo(standby.name());
          assertThat(finding.consequence()).contains("postgresql.auto.conf", "Permission denied");
        });
    assertThat(monitor.cached(CLUSTER_ID).standbyBlocker(node(standby), Severity::forbidsFailover))
        .isPresent();

    setFilePermissions("rw-------");
    clockOffset = clockOffset.plusMinutes(1);
    recheck();
    assertThat(alterSystemFindings()).isEmpty();
  }

  /** PostgreSQL shows nothing then of what ALTER SYSTEM wrote. */
  @Test
  void checkLeavesSettingsUnchangedWhileFilesAreUnreadable() throws Exception {
    execute(standby, "alter system set primary_slot_name = 'mine'");
    writeOwnershipMarker();
    String settingsBefore = queryValue(standby, SETTINGS_SQL);
    Path file = standby.server().dataDirectory().resolve("postgresql.conf");
    String before = Files.readString(file);
    Files.writeString(file, before + "port = = 1\n");

    recheck();

    Files.writeString(file, before);
    assertThat(queryValue(standby, SETTINGS_SQL))
        .isEqualTo(settingsBefore)
        .contains("primary_slot_name=mine");
  }

  /** A named pipe without a reader simulates a disk that blocks the write of ALTER SYSTEM. */
  @Test
  void checkLeavesAtMostOneSessionWhenDiskHangs() throws Exception {
    Path file = settingsFile(standby);
    Files.writeString(file, "search_path = '" + "x".repeat(100_000) + "'\n");
    Path pipe = file.resolveSibling("postgresql.auto.conf.tmp");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    writeOwnershipMarker();

    for (int round = 0; round < 3; round++) {
      recheck();
      assertThat(queryValue(standby, ACTIVE_CHECKS_SQL)).isEqualTo("1");
    }

    assertThat(alterSystemFindings())
        .singleElement()
        .extracting(Finding::consequence)
        .asString()
        .contains("hangs");
    Files.copy(pipe, OutputStream.nullOutputStream());
    awaitQueryResult(standby, ACTIVE_CHECKS_SQL, "0");
  }

  private void recheck() {
    monitor.invalidate(CLUSTER_ID);
    scheduler.checkDueClusters();
  }

  private List<Finding> alterSystemFindings() {
    return monitor.cached(CLUSTER_ID).findings().stream()
        .filter(finding -> finding.check().equals("alter-system-fails"))
        .toList();
  }

  private void writeOwnershipMarker() throws SQLException {
    OwnershipMarker ownershipMarker =
        new OwnershipMarker(INSTALLATION_ID, CLUSTER_ID.value(), 0, 1, "here");
    try (Connection connection = connections.connect(node(primary))) {
      assertThat(OwnershipMarkerWriter.write(connection, "", ownershipMarker.text())).isTrue();
    }
  }

  private static Path settingsFile(LabNode lab) {
    return lab.server().dataDirectory().resolve("postgresql.auto.conf");
  }

  /** Another one as soon as it was written anew. */
  private static Object settingsChangeTime(LabNode lab) throws IOException {
    return Files.getAttribute(settingsFile(lab), "unix:ctime");
  }

  private void setFilePermissions(String permissions) throws IOException {
    Files.setPosixFilePermissions(
        settingsFile(standby), PosixFilePermissions.fromString(permissions));
  }

  private ClusterObserved observe() {
    Cluster cluster = NodeFixtures.cluster(CLUSTER_ID, lab, Policy.FASTEST, primary);
    return FakeLeaderInstance.observedCluster(
        cluster,
        Diagnosis.Kind.HEALTHY,
        node ->
            FakeLeaderInstance.respondingNode(
                node, FakeLeaderInstance.state(node.name().equals(standby.name()))));
  }

  @Override
  public List<ClusterObserved> all() {
    return List.of(observe());
  }

  @Override
  public Instant now() {
    return Instant.now().plus(clockOffset);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime() + clockOffset.toNanos();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }
}
