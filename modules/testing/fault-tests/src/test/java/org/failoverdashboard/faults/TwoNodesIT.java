package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of two whose commits wait for each other. */
@Timeout(240)
@Tag("core")
@Tag("fault")
class TwoNodesIT {
  @TempDir Path directory;

  @Test
  void scenario1_formerPrimaryRejoinsAsSynchronousStandby() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan().nodes("eu", "us").instances("one").enableRejoin().start(directory)) {
      LabNode oldPrimary = lab.primary();
      long term = lab.term();

      oldPrimary.server().killHost();

      LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
      lab.assertTerm(term + 1);
      assertThat(newPrimary.isPrimary()).isTrue();
      assertThat(lab.emittedEvents("incident.awaiting_standby")).hasSize(1);
      assertThat(lab.emittedEvents("incident.writable")).isEmpty();

      lab.rejoinTarget().open();

      lab.await("the old primary streams", () -> oldPrimary.streamsFrom(newPrimary));
      lab.awaitWrite();
      lab.awaitEvent("incident.streaming_again");
      // The standby can stream before the rejoin command has ended.
      lab.awaitEvent("incident.rejoined");
      lab.awaitEvent("incident.writable");
      assertThat(lab.emittedEvents("incident.rejoined")).hasSize(1);
      assertThat(lab.emittedEvents("incident.writable")).hasSize(1);
      lab.restoreAndVerify();
    }
  }
}
