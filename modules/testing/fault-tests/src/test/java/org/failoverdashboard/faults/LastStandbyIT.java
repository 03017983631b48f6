package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scenarios 8 and 9: the standbys that are left do not hold what was acknowledged, or not the same.
 */
@Timeout(240)
@Tag("core")
@Tag("fault")
class LastStandbyIT extends DedicatedLab {
  @Test
  void scenario8_refusesToPromoteStaleLastStandbyAndReportsBytesAtRisk() {
    LabNode primary = lab.primary();
    LabNode staleStandby = lab.standbys().getFirst();
    LabNode currentStandby = lab.standbys().getLast();
    primary.replicationProxy().fault(staleStandby.name(), LinkFault.SILENT);
    lab.awaitWrite();
    lab.sleep(Duration.ofSeconds(1));

    currentStandby.server().killHost();
    lab.sleep(Duration.ofMillis(500));
    primary.server().killHost();

    lab.awaitEvent("incident.blocked", it -> it.actor().equals("loss-not-allowed"));
    assertThat(lab.emittedEvents("incident.blocked"))
        .filteredOn(emittedEvent -> emittedEvent.actor().equals("loss-not-allowed"))
        .allSatisfy(emittedEvent ->
            assertThat(emittedEvent.reason()).containsPattern("at least [1-9][\\d.]* k?B"));
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
  }

  @Test
  void scenario9_divergedTimelinesBlockFailoverAndAreReported() {
    LabNode primary = lab.primary();
    LabNode forkedStandby = lab.standbys().getFirst();
    lab.setClusterPaused(true);
    lab.execute(
        forkedStandby,
        "alter system set primary_conninfo = ''",
        "select pg_reload_conf()",
        "select pg_promote()");
    lab.execute(forkedStandby, "checkpoint");
    forkedStandby.server().stop(StopMode.FAST);
    forkedStandby.server().markStandby("");
    forkedStandby.server().start();
    lab.setClusterPaused(false);

    primary.server().killHost();

    lab.awaitEvent("incident.blocked");
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    assertThat(lab.emittedEvents("incident.blocked"))
        .anySatisfy(emittedEvent -> {
          assertThat(emittedEvent.actor()).isEqualTo("competing-histories");
          assertThat(emittedEvent.reason()).contains(forkedStandby.name());
        });
  }
}
