package org.failoverdashboard.monitoring.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.lab.LabSpec;

/**
 * Runs the unresponsive-primary tests on PostgreSQL 15, whose receiver timeout counts from the last
 * message.
 */
class UnresponsiveOlderPrimaryIT extends UnresponsivePrimaryIT {
  private static final Path POSTGRES_15_HOME = Path.of("/usr/lib/postgresql/15");

  @Override
  LabSpec servers(LabSpec spec) {
    assertTrue(Files.exists(POSTGRES_15_HOME), "apt-get install postgresql-15");
    return spec.installedIn(POSTGRES_15_HOME);
  }
}
