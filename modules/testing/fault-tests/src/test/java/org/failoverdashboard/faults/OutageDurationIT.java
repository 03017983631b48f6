package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Compares the reported outage with the longest gap between the commits of a client. */
@Tag("slow")
@Tag("fault")
class OutageDurationIT {
  private FaultLab lab;
  private LabNode primary;
  private String scenario;

  @BeforeEach
  void start(@TempDir Path directory, TestInfo test) throws SQLException {
    scenario = test.getDisplayName();
    lab =
        FaultLab.plan()
            .observers("one")
            .policy(Policies.with(Policy.DEFAULT, "warm_up_ms", 0))
            .start(directory);
    primary = lab.primary();
    lab.awaitWrite();
  }

  @AfterEach
  void stop() {
    lab.close();
  }

  @Test
  @Tag("long")
  void crashEndsWithThePromotion() {
    primary.server().killHost();

    assertOutageEndsWith("incident.writable");
  }

  @Test
  @Tag("long")
  void freezeEndsWithThePromotion() {
    lab.pause(primary);
    try {
      assertOutageEndsWith("incident.writable");
    } finally {
      lab.resume(primary);
    }
  }

  @Test
  void blockedCommitsEndWithoutTheFormerPrimary() {
    failOverWithoutReplication();
    LabNode promoted = lab.awaitFailoverFrom(primary);
    assertThat(lab.told("incident.writable")).isEmpty();

    promoted.replicationProxy().heal();

    assertOutageEndsWith("incident.writable");
  }

  @Test
  @Tag("long")
  void blockedCommitsEndWhileTheFailoverWaitsForAStandby() {
    failOverWithoutReplication();

    lab.execute(
        lab.primary(),
        "alter system set synchronous_standby_names = ''",
        "select pg_reload_conf()");

    assertOutageEndsWith("incident.writable");
  }

  @Test
  @Tag("long")
  void stallEndsWhenAStandbyReconnects() {
    lab.replicationFrom(primary, LinkFault.CUT);
    lab.nothingHappensFor(Duration.ofSeconds(9));

    primary.replicationProxy().heal();

    assertOutageEndsWith("incident.recovered");
  }

  private void failOverWithoutReplication() {
    lab.standbys().forEach(standby -> lab.replicationFrom(standby, LinkFault.CUT));
    primary.server().killHost();
    timeOf("incident.published");
  }

  private void assertOutageEndsWith(String type) {
    Instant end = timeOf(type);
    Duration reported = Duration.between(timeOf("incident.suspected"), end);
    lab.awaitWrite();
    Duration measured = lab.writer.longestGap().orElseThrow().length();

    System.out.printf(
        "%s: reported %d ms, client %d ms%n", scenario, reported.toMillis(), measured.toMillis());
    assertThat(reported).as(lab::state).isCloseTo(measured, Duration.ofSeconds(1));
    assertThat(lab.told("incident.suspected")).as(lab::state).hasSize(1);
  }

  private Instant timeOf(String type) {
    lab.await(type, () -> !lab.told(type).isEmpty());
    return lab.leader().events().stream()
        .filter(event -> event.type().equals(type))
        .map(DomainEvent::at)
        .findFirst()
        .orElseThrow();
  }
}
