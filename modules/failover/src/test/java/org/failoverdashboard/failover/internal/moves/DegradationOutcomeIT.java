package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.network.DegradationMonitor;
import org.failoverdashboard.failover.internal.network.DegradationStore;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.LinkSample;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.links.RegionLink;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records how a degradation ends in a real control database. */
@Tag("regions")
class DegradationOutcomeIT extends MovedClusters implements LinkHealth {
  private final List<DomainEvent> events = new ArrayList<>();
  private List<NetworkFault> faults;
  private RecoveryStatus status;
  private DegradationMonitor monitor;

  /** No evacuation is recommended, so the monitor must not call one. */
  @BeforeEach
  void recordDegradation() throws SQLException {
    execute("truncate degradation");
    events.clear();
    UuidV7 ids = new UuidV7(new SystemTime(), new SecureRandom());
    AuditedDatabase recording =
        new AuditedDatabase(database, (_, _) -> {}, new EventEmitter(events::add, ids, time));
    monitor =
        new DegradationMonitor(
            this,
            new DegradationStore(recording, ids, moves.monitoring(), time),
            null,
            moves.monitoring(),
            executor.leadership(),
            time);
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

  @Override
  public List<NetworkFault> faults(Set<FaultLocation> reported) {
    return faults;
  }

  @Override
  public RecoveryStatus recoveryStatus(FaultLocation location) {
    return status;
  }

  @Override
  public boolean isHealthyDestination(FaultLocation node, String degradedRegion) {
    return false;
  }

  @Override
  public List<RegionLink> links() {
    return List.of();
  }

  @Override
  public Map<List<String>, List<LinkSample>> history(Instant from, Duration step) {
    return Map.of();
  }

  @Override
  public Optional<Duration> commitLatency(ClusterId cluster) {
    return Optional.empty();
  }
}
