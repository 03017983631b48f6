package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scenarios 1, 2 and 5 where a commit waits for no standby: nothing is lost without being asked.
 */
@InFaultLab(synchronous = false)
@Tag("slow")
@Tag("fault")
class AsynchronousIT {
  @Test
  void scenario1_aKilledPrimaryIsReplacedOnlyWherePolicyAllowsSomeLoss(FaultLab lab) {
    LabNode old = lab.primary();
    lab.policy(Policies.with(Policies.quick(), "max_loss_bytes", 16_000_000));

    old.server().killHost();

    LabNode fresh = lab.awaitFailoverFrom(old);
    lab.awaitWrite();
    assertThat(lab.told("incident.promoted"))
        .singleElement()
        .satisfies(emittedEvent -> assertThat(emittedEvent.payload()).contains("at risk: "));
    assertThat(fresh.isPrimary()).isTrue();
  }

  /** Its archive died with the primary, and the command that asks it does not return. */
  @Test
  @Tag("long")
  void scenario1_whoeverWaitsForAnArchiveIsPassedOver(FaultLab lab) throws IOException {
    LabNode old = lab.primary();
    LabNode preferred = lab.standbys().getFirst();
    LabNode other = lab.standbys().getLast();
    List<String> regions = List.of(preferred.region());
    lab.policy(
        Policies.with(Policies.quick(), "max_loss_bytes", 16_000_000, "region_order", regions));
    Path hangs = Files.createFile(preferred.server().dataDirectory().resolve("hangs"));
    lab.execute(
        preferred,
        "alter system set restore_command = 'while test -e hangs; do sleep 0.1; done; false'",
        "select pg_reload_conf()");
    try {
      old.server().killHost();

      assertThat(lab.awaitFailoverFrom(old)).isEqualTo(other);
      lab.awaitWrite();
    } finally {
      Files.delete(hangs);
      lab.execute(preferred, "alter system reset restore_command", "select pg_reload_conf()");
    }
  }

  @Test
  @Tag("long")
  void scenario2_aFrozenPrimaryIsNotReplacedWithoutTheOwnersLeave(FaultLab lab) {
    LabNode primary = lab.primary();

    lab.pause(primary);

    lab.await("an operator is asked", () -> !lab.told("incident.blocked").isEmpty());
    lab.nothingHappensFor(Duration.ofSeconds(2));
    lab.resume(primary);
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  @Test
  void scenario2_aFrozenPrimaryReplacedWithTheOwnersLeaveIsFencedWhenItWakes(FaultLab lab) {
    LabNode old = lab.primary();
    lab.policy(
        Policies.with(
            Policies.quick(),
            "max_loss_bytes",
            16_000_000,
            "on_silence_without_quorum",
            "fail_over"));
    lab.pause(old);
    LabNode fresh = lab.awaitFailoverFrom(old);
    lab.awaitWrite();

    lab.resume(old);

    lab.await("it is fenced", () -> !lab.told("cluster.stray_primary_fenced").isEmpty());
    long fenced = lab.time.nanoTime();
    lab.pauseShortly(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.since(old, fenced))
        .as("acknowledged after the fence")
        .isEmpty();
    lab.assertPrimary(fresh);
  }

  @Test
  @Tag("long")
  void scenario5_aPrimaryCutOffWithItsLocalClientsIsLeftToAnOperator(FaultLab lab) {
    LabNode primary = lab.primary();

    lab.observersTo(primary, LinkFault.SILENT);
    lab.replicationFrom(primary, LinkFault.SILENT);

    lab.await("an operator is asked", () -> !lab.told("incident.blocked").isEmpty());
    long asked = lab.time.nanoTime();
    lab.nothingHappensFor(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.since(primary, asked))
        .as("served its local clients")
        .isNotEmpty();
    lab.assertPrimary(primary);
  }
}
