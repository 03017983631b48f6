package org.failoverdashboard.monitoring.internal;

import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.Tag;

/**
 * Runs the unresponsive-primary tests on PostgreSQL 15, whose receiver timeout counts from the last
 * message.
 */
@Tag("monitoring")
@Tag("fault")
class UnresponsiveOlderPrimaryIT extends UnresponsivePrimaryIT {

  @Override
  LabSpec servers(LabSpec spec) {
    return spec.installedIn(PostgresInstallations.ofVersion(15));
  }
}
