package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the detection of an unresponsive primary on real servers. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("monitoring")
@Tag("fault")
class UnresponsivePrimaryIT {
  private MonitoredLab monitored;

  @BeforeAll
  void start(@TempDir Path directory) {
    monitored =
        new MonitoredLab(servers(LabSpec.synchronous("orders", directory, "eu", "us", "ap")));
  }

  /** Uses the bundled PostgreSQL version unless overridden. */
  LabSpec servers(LabSpec spec) {
    return spec;
  }

  @BeforeEach
  void heal() {
    monitored.heal();
  }

  @AfterAll
  void stop() {
    monitored.heal();
    monitored.close();
  }

  @Test
  void frozenBusyPrimaryIsDeadAfterTimeout() {
    write(5);
    long frozenAt = monitored.resetAndMarkTime();
    monitored.primary().server().pause();

    Duration detectionTime = monitored.awaitDiagnosis(Kind.PRIMARY_DEAD, frozenAt);

    printDuration("busy primary frozen -> PRIMARY_DEAD", detectionTime);
    assertThat(detectionTime).isGreaterThanOrEqualTo(Duration.ofMillis(400));
  }

  @Test
  void frozenIdlePrimaryIsDead() {
    monitored.pause(Duration.ofSeconds(3));
    long frozenAt = monitored.resetAndMarkTime();
    monitored.primary().server().pause();

    Duration detectionTime = monitored.awaitDiagnosis(Kind.PRIMARY_DEAD, frozenAt);

    printDuration("idle primary frozen -> PRIMARY_DEAD", detectionTime);
    assertThat(detectionTime).isGreaterThanOrEqualTo(Duration.ofMillis(400));
  }

  @Test
  void fullyPartitionedPrimaryIsDead() {
    write(5);
    long partitionedAt = monitored.resetAndMarkTime();
    monitored.primary().clientProxy().fault(LinkFault.SILENT);
    monitored.primary().replicationProxy().fault(LinkFault.SILENT);

    Duration detectionTime = monitored.awaitDiagnosis(Kind.PRIMARY_DEAD, partitionedAt);

    printDuration("all links of the primary silent -> PRIMARY_DEAD", detectionTime);
  }

  @Test
  @Tag("smoke")
  void idlePrimaryCutOffOnlyFromMonitoringIsNeverDiagnosedDead() {
    monitored.pause(Duration.ofSeconds(3));
    long lostAt = monitored.resetAndMarkTime();
    monitored.primary().clientProxy().fault(LinkFault.SILENT);

    Duration detectionTime = monitored.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, lostAt);
    printDuration("only instances lost an idle primary -> PRIMARY_UNREACHABLE", detectionTime);
    monitored.pause(Duration.ofSeconds(4));

    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    // Standbys that got a keepalive have their normal timeout again.
    assertTimeoutsRestored();
    monitored.primary().clientProxy().heal();
    monitored.awaitDiagnosis(Kind.HEALTHY, lostAt);
    assertTimeoutsRestored();
  }

  @Test
  void distantPrimaryCutOffOnlyFromMonitoringIsNeverDiagnosedDead() {
    monitored.primary().replicationProxy().latency(Duration.ofMillis(150));
    // Write for more than two probes: write_lag is reported only while WAL flows.
    write(25);
    monitored.pause(Duration.ofSeconds(3));
    long lostAt = monitored.resetAndMarkTime();
    monitored.primary().clientProxy().fault(LinkFault.SILENT);

    monitored.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, lostAt);
    monitored.pause(Duration.ofSeconds(4));

    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    for (LabNode node : monitored.lab.nodes().subList(1, 3)) {
      assertThat(node.streamsFrom(monitored.primary())).isTrue();
    }
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      monitored.execute(
          monitored.primary(), "select pg_logical_emit_message(true, 'test', 'busy')");
      monitored.pause(Duration.ofMillis(100));
    }
  }

  private void assertTimeoutsRestored() {
    monitored.await(
        _ -> monitored.lab.nodes().stream().allMatch(node -> receiverTimeout(node).equals("10s")));
  }

  private String receiverTimeout(LabNode node) {
    return SqlClient.on(node).text("show wal_receiver_timeout");
  }

  private static void printDuration(String label, Duration duration) {
    System.out.println(label + ": " + duration.toMillis() + " ms");
  }
}
