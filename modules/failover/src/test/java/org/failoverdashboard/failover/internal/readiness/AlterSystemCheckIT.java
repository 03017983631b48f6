package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.awaitAnswer;
import static org.failoverdashboard.failover.internal.LabServers.execute;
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
import org.failoverdashboard.core.supervise.orders.ManagerClient;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What readiness says of real servers on which ALTER SYSTEM works, or not. */
@Timeout(120)
final class AlterSystemCheckIT implements FakeLeaderInstance, Time {
  private static final UUID INSTALLATION = new UUID(0, 9);
  private static final ClusterId ORDERS = new ClusterId(new UUID(1, 1));
  private static final String ENTRIES =
      "select string_agg(name || '=' || setting, ',' order by name) from pg_file_settings"
          + " where sourcefile like '%/postgresql.auto.conf'";

  private static final String TRYING =
      "select count(*) from pg_stat_activity"
          + " where state = 'active' and query like 'alter system%'";

  @TempDir private Path directory;
  private LabCluster lab;
  private LabNode primary;
  private LabNode standby;
  private LabServers.Connections connections;
  private ReadinessMonitor watch;
  private Duration ahead = Duration.ZERO;

  @BeforeEach
  void start() throws Exception {
    lab =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1"), new SystemTime());
    primary = lab.nodes().get(0);
    standby = lab.nodes().get(1);
    execute(primary, "create role actor login password 'a'", "grant failover_act to actor");

    awaitAnswer(standby, "select count(*) from pg_roles where rolname = 'actor'", "1");
    connections = new LabServers.Connections("actor", "a");
    watch =
        new ReadinessMonitor(
            connections,
            this,
            seen -> FakeLeaderInstance.snapshot(seen, nanoTime()),
            () -> new DeploymentFacts(true, true, null),
            new HostMonitor(new FakeHostScript(), Thread.ofVirtual().factory(), new SystemTime()),
            cluster -> OwnershipRecord.of(INSTALLATION),
            ManagerClient.NONE,
            (cluster, acts) -> true,
            this,
            new EventEmitter(event -> {}, UUID::randomUUID, this),
            changed -> {},
            FakeLeaderInstance::inPlace,
            this);
  }

  @AfterEach
  void end() throws SQLException {
    connections.close();
    lab.close();
  }

  @Test
  void reportsStandbyThatCannotWriteSettings() throws Exception {
    Object untouched = file(standby);
    look();
    assertThat(file(standby)).as("only watched").isEqualTo(untouched);

    hold();
    String entries = ask(standby, ENTRIES);
    look();
    assertThat(file(standby)).as("written anew").isNotEqualTo(untouched);
    assertThat(ask(standby, ENTRIES)).isEqualTo(entries);
    assertThat(failing()).isEmpty();

    permit("r--------");
    ahead = ahead.plusSeconds(4);
    watch.now(ORDERS);
    assertThat(failing())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.node()).isEqualTo(standby.name());
          assertThat(finding.consequence()).contains("postgresql.auto.conf", "Permission denied");
        });
    assertThat(watch.cached(ORDERS).standbyBlocker(node(standby), Severity::forbidsFailover))
        .isPresent();

    permit("rw-------");
    ahead = ahead.plusMinutes(1);
    look();
    assertThat(failing()).isEmpty();
  }

  /** PostgreSQL shows nothing then of what ALTER SYSTEM wrote. */
  @Test
  void keepsSettingWhileFilesAreUnreadable() throws Exception {
    execute(standby, "alter system set primary_slot_name = 'mine'");
    hold();
    String entries = ask(standby, ENTRIES);
    Path file = standby.server().dataDirectory().resolve("postgresql.conf");
    String before = Files.readString(file);
    Files.writeString(file, before + "port = = 1\n");

    look();

    Files.writeString(file, before);
    assertThat(ask(standby, ENTRIES)).isEqualTo(entries).contains("primary_slot_name=mine");
  }

  /** The disk does not take what ALTER SYSTEM writes: here a pipe that is full and nobody reads. */
  @Test
  void hungDiskLeavesAtMostOneSession() throws Exception {
    Path file = settings(standby);
    Files.writeString(file, "search_path = '" + "x".repeat(100_000) + "'\n");
    Path pipe = file.resolveSibling("postgresql.auto.conf.tmp");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    hold();

    for (int turn = 0; turn < 3; turn++) {
      look();
      assertThat(ask(standby, TRYING)).isEqualTo("1");
    }

    assertThat(failing())
        .singleElement()
        .extracting(Finding::consequence)
        .asString()
        .contains("hangs");
    Files.copy(pipe, OutputStream.nullOutputStream());
    awaitAnswer(standby, TRYING, "0");
  }

  private void look() {
    watch.invalidate(ORDERS);
    watch.checkDueClusters();
  }

  private List<Finding> failing() {
    return watch.cached(ORDERS).findings().stream()
        .filter(finding -> finding.check().equals("alter-system-fails"))
        .toList();
  }

  private void hold() throws SQLException {
    OwnershipMarker ownershipMarker =
        new OwnershipMarker(INSTALLATION, ORDERS.value(), 0, 1, "here");
    try (Connection connection = connections.connect(node(primary))) {
      assertThat(OwnershipMarkerWriter.write(connection, "", ownershipMarker.text())).isTrue();
    }
  }

  private static Path settings(LabNode lab) {
    return lab.server().dataDirectory().resolve("postgresql.auto.conf");
  }

  /** Another one as soon as it was written anew. */
  private static Object file(LabNode lab) throws IOException {
    return Files.getAttribute(settings(lab), "unix:ctime");
  }

  private void permit(String rights) throws IOException {
    Files.setPosixFilePermissions(settings(standby), PosixFilePermissions.fromString(rights));
  }

  private ClusterObserved seen() {
    Cluster cluster = NodeFixtures.cluster(ORDERS, lab, Policy.FASTEST, primary);
    return FakeLeaderInstance.seen(
        cluster,
        Diagnosis.Kind.HEALTHY,
        node ->
            FakeLeaderInstance.answered(
                node, FakeLeaderInstance.state(node.name().equals(standby.name()))));
  }

  @Override
  public List<ClusterObserved> all() {
    return List.of(seen());
  }

  @Override
  public Instant now() {
    return Instant.now().plus(ahead);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime() + ahead.toNanos();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }
}
