package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scenarios 1 to 3: a primary that is gone, one that only seems so, and one that comes back. */
@Timeout(240)
@Tag("core")
@Tag("fault")
class LostPrimaryIT extends DedicatedLab {
  @Test
  void scenario1_failsOverWithoutDataLossWhenPrimaryProcessesAreKilled() {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();

    oldPrimary.server().killHost();

    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    assertThat(newPrimary.isPrimary()).isTrue();
    lab.assertTerm(term + 1);
    assertThat(lab.emittedEvents("incident.confirmed"))
        .singleElement()
        .satisfies(emittedEvent -> assertThat(emittedEvent.actor()).isEqualTo("primary-dead"));
  }

  @Test
  void scenario1_failsOverUnresponsiveHostWithoutDataLoss() {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();

    lab.isolate(oldPrimary);
    oldPrimary.clientProxy().fault(LinkFault.SILENT);
    oldPrimary.server().killHost();

    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
  }

  @Test
  void scenario2_fencesFrozenPrimaryBeforeItAcknowledgesWrites() {
    LabNode oldPrimary = lab.primary();
    lab.pause(oldPrimary);
    long frozenAt = lab.time.nanoTime();

    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.resume(oldPrimary);

    lab.awaitEvent("cluster.stray_primary_fenced");
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.writesSince(oldPrimary, frozenAt))
        .as("acknowledged by the old primary")
        .isEmpty();
    lab.assertPrimary(newPrimary);
    assertThat(lab.emittedEvents("cluster.stray_primary_fenced"))
        .allSatisfy(emittedEvent -> assertThat(emittedEvent.actor()).isEqualTo("stray-primary"));
  }

  @Test
  void scenario3_keepsUnreachablePrimaryConfirmedByWitnesses() {
    LabNode primary = lab.primary();

    lab.setInstanceLinkFault(primary, LinkFault.SILENT);

    lab.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE);
    lab.assertNoFailoverFor(Duration.ofSeconds(4));
    assertThat(lab.leader().diagnosis().evidence()).contains("still replicating to");
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  @Test
  void scenario3_keepsPrimaryThatResetsOnlyInstanceConnections() {
    LabNode primary = lab.primary();

    lab.setInstanceLinkFault(primary, LinkFault.CUT);

    lab.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE);
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }
}
