package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.junit.jupiter.api.Test;

class SafeguardTest {
  private final Answers servers = new Answers(TestCluster.healthy());

  @Test
  void failoverIsPresentOnlyWhileTheClusterIsManagedHere() {
    assertThat(isPresent(Safeguard.FAILOVER)).isFalse();
    servers.withMarker("alpha", Answers.OWN_INSTALLATION, 0, 1);
    assertThat(isPresent(Safeguard.FAILOVER)).isTrue();
    startPatroni();
    assertThat(isPresent(Safeguard.FAILOVER)).isFalse();
  }

  @Test
  void onlyAClusterThatWasProtectedLosesProtection() {
    startPatroni();
    assertThat(servers.findings()).doesNotContain("protection-lost");
    assertThat(servers.expects(Safeguard.FAILOVER).findings()).contains("protection-lost");
    servers.cluster.automaticFailover(false);
    assertThat(servers.findings()).doesNotContain("protection-lost");
  }

  @Test
  void revokedPrivilegesAreALossUnlessTheClusterIsPaused() {
    servers.expects(Safeguard.FAILOVER).lacksPrivileges("promote", "set-primary-conninfo");
    assertThat(servers.findings()).contains("protection-lost");
    servers.cluster.paused();
    assertThat(servers.findings()).doesNotContain("protection-lost");
  }

  @Test
  void followingAnUnknownServerIsALoss() {
    servers.expects(Safeguard.FAILOVER).cluster.withDiagnosis(Diagnosis.Kind.FOLLOWING);
    assertThat(servers.findings()).contains("protection-lost");
  }

  @Test
  void archivingDependsOnlyOnARespondingPrimary() {
    servers
        .expects(Safeguard.ARCHIVING)
        .set("beta", "archive_mode", "on")
        .set("beta", "archive_command", "true");
    assertThat(isPresent(Safeguard.ARCHIVING)).isFalse();
    assertThat(servers.findings("archiving-stopped")).hasSize(1);
    assertThat(servers.refusesConnection("alpha", "08001").findings("archiving-stopped")).isEmpty();
  }

  private void startPatroni() {
    servers.addFact("beta", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl");
  }

  private boolean isPresent(Safeguard safeguard) {
    return safeguard.isPresent(servers.cluster.cluster(), servers.ownership());
  }
}
