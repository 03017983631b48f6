package org.failoverdashboard.monitoring.internal;

import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.Tag;

/** Runs the lag tests on PostgreSQL 15, which spells some wait events differently. */
@Tag("monitoring")
class LagCausesOnOlderServersIT extends LagCausesIT {
  @Override
  LabSpec servers(LabSpec spec) {
    return spec.installedIn(PostgresInstallations.ofVersion(15));
  }
}
