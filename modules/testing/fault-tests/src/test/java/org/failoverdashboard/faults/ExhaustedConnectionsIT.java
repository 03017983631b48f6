package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commits that wait for a standby take every connection, although its rewind needs one. */
@Tag("rejoin")
@Tag("fault")
final class ExhaustedConnectionsIT {
  private static final String TOO_MANY_CONNECTIONS = "53300";

  private final AtomicInteger acknowledged = new AtomicInteger();

  @Test
  void rejoinGetsAConnectionAndNoWaitingCommitIsAcknowledged(@TempDir Path directory)
      throws SQLException {
    try (FaultLab lab =
        FaultLab.plan()
            .nodes("eu", "us")
            .instances("one")
            .parameters(Map.of("max_connections", "40"))
            .enableRejoin()
            .start(directory)) {
      LabNode oldPrimary = lab.primary();
      oldPrimary.server().killHost();
      LabNode primary = lab.awaitFailoverFrom(oldPrimary);
      lab.rejoinTarget().hold();

      // Three times as many clients as connections get in, because the oldest ones are terminated.
      for (int client = 0; client < 120; client++) {
        lab.await("a free connection", () -> startCommit(lab, primary));
      }

      assertThat(acknowledged).hasValue(0);
      assertThat(lab.emittedEvents("cluster.waiting_commits_terminated")).hasSize(1);
      lab.rejoinTarget().open();
      lab.await("the remaining commits complete", () -> acknowledged.get() > 0);
      lab.restoreAndVerify();
    }
  }

  private boolean startCommit(FaultLab lab, LabNode primary) {
    try {
      Connection connection =
          DriverManager.getConnection(
              "jdbc:postgresql://" + primary.address() + "/postgres",
              "writer",
              lab.cluster.writer().password());
      Thread.startVirtualThread(() -> commit(connection));
      return true;
    } catch (SQLException refusal) {
      assertThat(refusal.getSQLState()).isEqualTo(TOO_MANY_CONNECTIONS);
      return false;
    }
  }

  private void commit(Connection connection) {
    try (connection) {
      Sql.execute(connection, "select pg_logical_emit_message(true, 'test', '')");
      acknowledged.incrementAndGet();
    } catch (SQLException _) {
      // A terminated session gets no acknowledgement.
    }
  }
}
