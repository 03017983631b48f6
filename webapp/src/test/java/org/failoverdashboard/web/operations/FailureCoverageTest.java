package org.failoverdashboard.web.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;

final class FailureCoverageTest {
  private static final String REFUSED = "alpha refuses connections";
  private static final String SHUT_DOWN = "the primary was shut down normally";

  @Test
  void crashProvesCoverage() {
    assertThat(provesCrash(phase(IncidentPhase.CONFIRMED, REFUSED))).isTrue();
  }

  @Test
  void shutdownIsNoProofWithOrWithoutGracePeriod() {
    assertThat(
            provesCrash(
                phase(IncidentPhase.BLOCKED, SHUT_DOWN), phase(IncidentPhase.CONFIRMED, REFUSED)))
        .isFalse();
    assertThat(provesCrash(phase(IncidentPhase.CONFIRMED, REFUSED + "; " + SHUT_DOWN))).isFalse();
  }

  private static Incident.Phase phase(IncidentPhase phase, String reason) {
    return new Incident.Phase(phase, Instant.EPOCH, 0, reason);
  }

  private static boolean provesCrash(Incident.Phase... phases) {
    UUID id = new UUID(0, 1);
    return FailureCoverage.provesCoverage(
        new Incident(
            id,
            "orders",
            Incident.Kind.FAILOVER,
            Incident.State.RESOLVED,
            Instant.EPOCH,
            Instant.EPOCH,
            "alpha",
            "beta",
            900L,
            0L,
            List.of(phases)),
        FailureScope.PROCESS,
        new Cluster(new ClusterId(id), "orders", Policy.DEFAULT, List.of(), 0, null, false, 0));
  }
}
