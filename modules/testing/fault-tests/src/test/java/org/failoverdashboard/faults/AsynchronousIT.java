package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scenarios 1, 2 and 5 where a commit waits for no standby: nothing is lost without being asked.
 */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class AsynchronousIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().asynchronous();
  }

  @Test
  @Tag("core")
  void scenario1_failsOverOnlyWhenPolicyAllowsDataLoss() {
    LabNode oldPrimary = lab.primary();
    lab.policy(Policies.withShortDelays("max_loss_bytes", 16_000_000));

    oldPrimary.server().killHost();

    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    assertThat(lab.emittedEvents("incident.promoted"))
        .singleElement()
        .satisfies(emittedEvent -> assertThat(emittedEvent.payload()).contains("at risk: "));
    assertThat(newPrimary.isPrimary()).isTrue();
  }

  /** Its archive died with the primary, and the command that asks it does not return. */
  @Test
  void scenario1_failoverSkipsStandbyWaitingForArchive() throws IOException {
    LabNode oldPrimary = lab.primary();
    LabNode preferred = lab.standbys().getFirst();
    LabNode other = lab.standbys().getLast();
    List<String> regions = List.of(preferred.region());
    lab.policy(Policies.withShortDelays("max_loss_bytes", 16_000_000, "region_order", regions));
    Path hangMarker = Files.createFile(preferred.server().dataDirectory().resolve("hangs"));
    lab.execute(
        preferred,
        "alter system set restore_command = 'while test -e hangs; do sleep 0.1; done; false'",
        "select pg_reload_conf()");
    try {
      oldPrimary.server().killHost();

      assertThat(lab.awaitFailoverFrom(oldPrimary)).isEqualTo(other);
      lab.awaitWrite();
    } finally {
      Files.delete(hangMarker);
      lab.execute(preferred, "alter system reset restore_command", "select pg_reload_conf()");
    }
  }

  @Test
  void scenario2_keepsFrozenPrimaryUnlessPolicyAllowsFailover() {
    LabNode primary = lab.primary();

    lab.pause(primary);

    lab.awaitEvent("incident.blocked");
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    lab.resume(primary);
    lab.awaitWrite();
    lab.assertPrimary(primary);
  }

  @Test
  void scenario2_fencesReplacedFrozenPrimaryOnResume() {
    LabNode oldPrimary = lab.primary();
    lab.policy(
        Policies.withShortDelays(
            "max_loss_bytes", 16_000_000, "on_silence_without_quorum", "fail_over"));
    lab.pause(oldPrimary);
    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();

    lab.resume(oldPrimary);

    lab.awaitEvent("cluster.stray_primary_fenced");
    long fencedAt = lab.time.nanoTime();
    lab.sleep(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.writesSince(oldPrimary, fencedAt))
        .as("acknowledged after the fence")
        .isEmpty();
    lab.assertPrimary(newPrimary);
  }

  @Test
  void scenario5_isolatedPrimaryRequiresManualFailover() {
    LabNode primary = lab.primary();

    lab.isolate(primary);

    lab.awaitEvent("incident.blocked");
    long requestedAt = lab.time.nanoTime();
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    assertThat(lab.splitBrainDetector.writesSince(primary, requestedAt))
        .as("served its local clients")
        .isNotEmpty();
    lab.assertPrimary(primary);
  }
}
