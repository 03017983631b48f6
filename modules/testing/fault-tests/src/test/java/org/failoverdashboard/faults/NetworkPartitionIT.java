package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scenarios 4 to 7: networks that are cut in one place and not in another, or one way only. */
@Timeout(240)
@Tag("core")
@Tag("fault")
class NetworkPartitionIT extends DedicatedLab {
  @Test
  void scenario4_noFailoverWhenOnlyLeaderLosesPrimary() {
    LabNode primary = lab.primary();
    InProcessInstance isolatedLeader = lab.leader();

    isolatedLeader.network().proxyTo(primary).fault(LinkFault.SILENT);

    lab.await(
        "it says unreachable", () -> isolatedLeader.diagnosisKind() == Kind.PRIMARY_UNREACHABLE);
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    assertThat(lab.instances())
        .filteredOn(inProcessInstance -> inProcessInstance != isolatedLeader)
        .allSatisfy(inProcessInstance ->
            assertThat(inProcessInstance.diagnosisKind()).isEqualTo(Kind.HEALTHY));
    lab.awaitWrite();

    isolatedLeader.network().proxyTo(primary).fault(LinkFault.NONE);
    lab.await("the incident ends", () -> !lab.emittedEvents("incident.recovered").isEmpty());
    assertThat(lab.emittedEvents("incident.recovered").getLast().payload())
        .containsPattern("false_alarm\\W+true");
  }

  @Test
  void scenario4_leaderIsolatedFromAllNodesTakesNoAction() {
    InProcessInstance isolatedLeader = lab.leader();

    isolatedLeader.network().setNodeLinkFaults(LinkFault.SILENT);

    lab.await("it suspects the primary", () -> isolatedLeader.diagnosisKind() != Kind.HEALTHY);
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    assertThat(isolatedLeader.diagnosisKind()).isNotEqualTo(Kind.PRIMARY_DEAD);
    lab.awaitWrite();
  }

  @Test
  void scenario5_failsOverIsolatedPrimaryWithStandbyQuorum() {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();

    lab.isolate(oldPrimary);
    oldPrimary.clientProxy().fault(LinkFault.SILENT);

    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    long replacedAt = lab.time.nanoTime();
    lab.awaitWrite();
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    assertThat(oldPrimary.isPrimary()).as("the old primary still lives").isTrue();
    assertThat(lab.splitBrainDetector.writesSince(oldPrimary, replacedAt))
        .as("acknowledged by the old primary")
        .isEmpty();
    assertThat(lab.splitBrainDetector.writesSince(newPrimary, replacedAt)).isNotEmpty();
    lab.assertTerm(term + 1);
  }

  @Test
  void scenario6_keepsPrimaryWithoutStandbysAndReportsStalledCommits() {
    // With the lab's 500 ms, a short pause of the test machine would cause a correct failover.
    lab.policy(Policies.withShortDelays("silence_limit_ms", 3_000));
    LabNode primary = lab.primary();

    lab.setReplicationFault(primary, LinkFault.CUT);

    lab.awaitDiagnosis(Kind.COMMITS_STALLED);
    lab.assertNoFailoverFor(Duration.ofSeconds(6));
    assertThat(lab.emittedEvents("cluster.commits_stalled")).isNotEmpty();
    lab.setReplicationFault(primary, LinkFault.NONE);
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  /** Which links carry nothing, and which way. */
  @SuppressWarnings("ImmutableEnumChecker") // a fault is a record of values
  enum OneWay {
    TO_THE_PRIMARY_FROM_INSTANCES(true, false, LinkFault.SILENT_TO_SERVER),
    FROM_THE_PRIMARY_TO_INSTANCES(true, false, LinkFault.SILENT_FROM_SERVER),
    TO_THE_PRIMARY_FROM_STANDBYS(false, true, LinkFault.SILENT_TO_SERVER),
    FROM_THE_PRIMARY_TO_STANDBYS(false, true, LinkFault.SILENT_FROM_SERVER),
    TO_THE_PRIMARY_FROM_EVERYBODY(true, true, LinkFault.SILENT_TO_SERVER),
    FROM_THE_PRIMARY_TO_EVERYBODY(true, true, LinkFault.SILENT_FROM_SERVER);

    private final boolean affectsInstances;
    private final boolean standbys;
    private final LinkFault fault;

    OneWay(boolean affectsInstances, boolean standbys, LinkFault fault) {
      this.affectsInstances = affectsInstances;
      this.standbys = standbys;
      this.fault = fault;
    }
  }

  /**
   * The primary may be replaced only if no instance or standby receives from it. It then
   * acknowledges no writes.
   */
  @ParameterizedTest
  @EnumSource
  void scenario7_oneWayPartitionNeverCausesSplitBrain(OneWay partition) {
    LabNode primary = lab.primary();
    long term = lab.term();

    if (partition.affectsInstances) {
      lab.setInstanceLinkFault(primary, partition.fault);
    }
    if (partition.standbys) {
      lab.setReplicationFault(primary, partition.fault);
    }

    if (partition == OneWay.FROM_THE_PRIMARY_TO_EVERYBODY) {
      lab.awaitFailoverFrom(primary);
      lab.assertTerm(term + 1);
    } else if (partition.affectsInstances && !partition.standbys) {
      lab.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE);
      lab.assertNoFailoverFor(Duration.ofSeconds(2));
    } else if (!partition.affectsInstances) {
      lab.assertNoFailoverFor(Duration.ofSeconds(3));
    }
    lab.sleep(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.overlaps()).isEmpty();
    assertThat(lab.term()).isLessThanOrEqualTo(term + 1);
  }
}
