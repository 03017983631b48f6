package org.failoverdashboard.monitoring.internal;

import java.nio.file.Path;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.Tag;

/** Runs the lag tests on PostgreSQL 15, which spells some wait events differently. */
@Tag("long")
class LagCausesOnOlderServersIT extends LagCausesIT {
  @Override
  LabSpec servers(LabSpec spec) {
    return spec.installedIn(Path.of("/usr/lib/postgresql/15"));
  }
}
