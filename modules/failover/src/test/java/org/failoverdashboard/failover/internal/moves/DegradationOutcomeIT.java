package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records how a degradation ends in a real control database. */
@Tag("regions")
class DegradationOutcomeIT extends DegradedLinks {

  /** No evacuation is recommended, so the monitor must not call one. */
  @BeforeEach
  void recordDegradation() {
    startLeader(null);
    faults =
        List.of(
            new NetworkFault(
                new Degradation(FaultLocation.region("eu"), "Slow.", "Normal commits.", "Stay."),
                List.of("c1"),
                true,
                true));
    pass(60, RecoveryStatus.STILL_SLOW);
    faults = List.of();
  }

  @ParameterizedTest
  @CsvSource({
    "RECOVERED, Wait a minute, incident.recovered, measured as healthy",
    "NOT_RESPONDING, Treat it as an outage, incident.closed, stopped responding",
    "NOT_MEASURED, Check its network, incident.closed, can no longer be measured",
    "STILL_SLOW, Check the links, incident.closed, still has slow paths"
  })
  void adviceAndLastEventFollowTheMeasurements(
      RecoveryStatus measured, String advice, String type, String reason) {
    pass(14, measured);
    assertThat(monitor.current().getFirst().degradation().action()).startsWith(advice);
    pass(120, measured);
    assertThat(monitor.current()).isEmpty();
    assertThat(events).extracting(DomainEvent::type).containsExactly("incident.suspected", type);
    assertThat(events.getLast().reason()).contains(reason);
  }

  @Test
  void briefRecoveryBeforeAnOutageDoesNotCount() {
    pass(60, RecoveryStatus.NOT_MEASURED);
    pass(10, RecoveryStatus.RECOVERED);
    pass(30, RecoveryStatus.NOT_RESPONDING);
    assertThat(events.getLast().type()).isEqualTo("incident.closed");
  }

  private void pass(int seconds, RecoveryStatus measured) {
    status = measured;
    for (int second = 0; second < seconds; second += 2) {
      time.elapsed = time.elapsed.plusSeconds(2);
      monitor.reconcile();
    }
  }
}
