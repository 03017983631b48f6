package org.failoverdashboard.failover.internal.moves;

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
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.LinkSample;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.links.RegionLink;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.BeforeEach;

/** Moved clusters whose link measurements the test sets. */
abstract class DegradedLinks extends MovedClusters implements LinkHealth {
  final List<DomainEvent> events = new ArrayList<>();
  List<NetworkFault> faults;
  RecoveryStatus status = RecoveryStatus.RECOVERED;
  boolean destinationHealthy;
  DegradationMonitor monitor;

  @BeforeEach
  void clearDegradations() throws SQLException {
    execute("truncate degradation");
    events.clear();
  }

  void startLeader(AutomaticEvacuation evacuation) {
    UuidV7 ids = new UuidV7(new SystemTime(), new SecureRandom());
    AuditedDatabase recording =
        new AuditedDatabase(database, (_, _) -> {}, new EventEmitter(events::add, ids, time));
    monitor =
        new DegradationMonitor(
            this,
            new DegradationStore(recording, ids, moves.monitoring(), time),
            evacuation,
            moves.monitoring(),
            executor.leadership(),
            time);
  }

  @Override
  public List<NetworkFault> faults(Set<FaultLocation> reported) {
    return faults;
  }

  @Override
  public boolean isHealthyDestination(FaultLocation node, String degradedRegion) {
    return destinationHealthy;
  }

  @Override
  public RecoveryStatus recoveryStatus(FaultLocation location) {
    return status;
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
