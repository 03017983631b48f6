package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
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
@Tag("failover")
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
            .instances("one")
            .policy(Policies.withFields(Policy.DEFAULT, "warm_up_ms", 0))
            .start(directory);
    primary = lab.primary();
    lab.awaitWrite();
  }

  @AfterEach
  void stop() {
    lab.close();
  }

  @Test
  void outageFromPrimaryCrashEndsAtPromotion() {
    primary.server().killHost();

    assertOutageEndsWith("incident.writable");
  }

  @Test
  void outageFromFrozenPrimaryEndsAtPromotion() {
    lab.pause(primary);
    try {
      assertOutageEndsWith("incident.writable");
    } finally {
      lab.resume(primary);
    }
  }

  @Test
  void commitOutageEndsWithoutWaitingForFormerPrimary() {
    failOverWithoutReplication();
    LabNode promoted = lab.awaitFailoverFrom(primary);
    assertThat(lab.emittedEvents("incident.writable")).isEmpty();

    promoted.replicationProxy().heal();

    assertOutageEndsWith("incident.writable");
  }

  @Test
  void commitOutageCanEndWhileFailoverWaitsForAStandby() {
    failOverWithoutReplication();

    lab.execute(
        lab.primary(),
        "alter system set synchronous_standby_names = ''",
        "select pg_reload_conf()");

    assertOutageEndsWith("incident.writable");
  }

  @Test
  void commitStallEndsWhenAStandbyReconnects() {
    lab.setReplicationFault(primary, LinkFault.CUT);
    lab.assertNoFailoverFor(Duration.ofSeconds(9));

    primary.replicationProxy().heal();

    assertOutageEndsWith("incident.recovered");
  }

  private void failOverWithoutReplication() {
    lab.standbys().forEach(standby -> lab.setReplicationFault(standby, LinkFault.CUT));
    primary.server().killHost();
    lab.awaitEvent("incident.published");
  }

  private void assertOutageEndsWith(String type) {
    lab.awaitEvent(type);
    Incident incident = IncidentProjection.project(lab.leader().events()).orElseThrow();
    // Without a promotion there is no rto_ms, and the history shows the incident's duration.
    Duration reportedOutage =
        type.equals("incident.recovered")
            ? Duration.between(incident.startedAt(), incident.endedAt())
            : Duration.ofMillis(incident.rtoMs());
    lab.awaitWrite();
    Duration measuredOutage = lab.writer.longestGap().orElseThrow().length();

    System.out.printf(
        "%s: reported %d ms, client %d ms%n",
        scenario, reportedOutage.toMillis(), measuredOutage.toMillis());
    assertThat(reportedOutage)
        .as(lab::describeState)
        .isCloseTo(measuredOutage, Duration.ofSeconds(1));
    assertThat(lab.emittedEvents("incident.suspected")).as(lab::describeState).hasSize(1);
  }
}
