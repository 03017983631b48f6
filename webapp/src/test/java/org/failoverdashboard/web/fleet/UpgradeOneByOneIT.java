package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades instances one at a time, as {@code docs/operations/backup-and-upgrade.md} describes. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("upgrade")
@Tag("fault")
final class UpgradeOneByOneIT {
  /** The release before, unpacked, or a checkout of it that was built. */
  private static final Path PREVIOUS_BUILD = Programs.REPOSITORY.resolve("target/earlier");

  /** The first to be upgraded changes the tables while the others fail over. */
  @Test
  @Tag("smoke")
  void failsOverDuringRollingUpgrade() throws SQLException {
    assertTrue(
        Files.isDirectory(PREVIOUS_BUILD),
        "No upgrade one by one is tried: the release before is not in " + PREVIOUS_BUILD);
    try (InstanceFleet fleet = new InstanceFleet(PREVIOUS_BUILD);
        LabWriter writer = fleet.startWriter()) {
      for (FleetInstance oldInstance : fleet.instances()) {
        oldInstance.liberty().stop();
        fleet.remove(oldInstance);
        fleet.add(oldInstance.name());
        LabNode oldPrimary = fleet.orders().primary().orElseThrow();
        oldPrimary.server().killHost();

        LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
        fleet.awaitWritesOn(writer, newPrimary);
        assertThat(fleet.database().latestPromotionTargets(InstanceFleet.ORDERS))
            .containsExactly(newPrimary.name());
        assertThat(writer.lostRows(newPrimary)).isEmpty();
        fleet.awaitHealthy();
        fleet.awaitPrimaryOnAllInstances(newPrimary);
      }
    }
  }
}
