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

/**
 * Observers are upgraded one after the other, as {@code docs/operations/backup-and-upgrade.md}
 * says.
 */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("fault")
final class UpgradeOneByOneIT {
  /** The release before, unpacked, or a checkout of it that was built. */
  private static final Path EARLIER = Programs.REPOSITORY.resolve("target/earlier");

  /** The first to be upgraded changes the tables while the others fail over. */
  @Test
  void aPrimaryThatDiesMeanwhileIsReplaced() throws SQLException {
    assertTrue(
        Files.isDirectory(EARLIER),
        "No upgrade one by one is tried: the release before is not in " + EARLIER);
    InstanceFleet fleet = new InstanceFleet(EARLIER);
    try (LabWriter writer = fleet.writer()) {
      for (FleetInstance earlier : fleet.observers()) {
        earlier.liberty().stop();
        fleet.remove(earlier);
        fleet.add(earlier.name());
        LabNode killed = fleet.orders().primary().orElseThrow();
        killed.server().killHost();

        LabNode promoted = fleet.awaitNewPrimary(killed);
        fleet.awaitWritesOn(writer, promoted);
        assertThat(fleet.database().promotionsOfNewest(InstanceFleet.ORDERS))
            .containsExactly(promoted.name());
        assertThat(writer.lostRows(promoted)).isEmpty();
        fleet.awaitWhole();
        fleet.awaitShownByAll(promoted);
      }
    }
  }
}
