package org.failoverdashboard.web.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.fixtures.Records;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CoverageEvidenceTest {
  @ParameterizedTest
  @CsvSource({
    "REFUSED, false, true, PROCESS",
    "RESET, false, true, PROCESS",
    "REFUSED, true, true,",
    "REFUSED, false, false,",
    "BLOCKED, false, true,",
    "TIMED_OUT, false, true, HOST",
    "UNROUTABLE, false, true, HOST",
    "UNRESOLVED, false, true, HOST",
    ", false, true,"
  })
  void onlyAnAutomaticFailoverAfterACrashOrALostHostIsProof(
      @Nullable FailureKind failure,
      boolean shutDown,
      boolean automatic,
      @Nullable FailureScope proved) {
    UUID id = new UUID(0, 1);
    Incident failover =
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
            List.of());
    Incident incident =
        Records.with(
            failover, Incident::cause, new Incident.FailureCause(failure, shutDown, automatic));
    Cluster cluster =
        new Cluster(new ClusterId(id), "orders", Policy.DEFAULT, List.of(), 0, null, false, 0);

    assertThat(FailureScope.values())
        .allMatch(it -> CoverageEvidence.proves(incident, it, cluster) == (it == proved));
  }
}
