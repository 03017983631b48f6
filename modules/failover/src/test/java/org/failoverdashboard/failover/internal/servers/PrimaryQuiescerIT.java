package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A switchover takes the writers from a primary, or touches none. */
@Tag("operations")
final class PrimaryQuiescerIT extends OldPrimary {
  @Test
  void refusesToQuiesceWhenSettingsWouldBypassFence() throws Exception {
    String before = queryValue(oldPrimary, FILE_SETTINGS_SQL);
    execute(oldPrimary, "alter database postgres set synchronous_commit = off");
    assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("ALTER DATABASE postgres RESET synchronous_commit");
    execute(oldPrimary, "alter database postgres reset synchronous_commit");

    execute(
        oldPrimary,
        "create subscription feed connection 'host=/nowhere' publication p with (connect = false)",
        "alter subscription feed enable");
    assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("ALTER SUBSCRIPTION feed DISABLE");
    assertThat(queryValue(oldPrimary, FILE_SETTINGS_SQL)).isEqualTo(before);

    execute(
        oldPrimary,
        "alter subscription feed disable",
        "create role staff",
        "alter role staff set default_transaction_read_only = off",
        "alter role staff set synchronous_commit = off");
    servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    assertThat(isAcknowledged("app", "insert into t values (1)")).isFalse();
    servers.release(node(oldPrimary), 1);
    assertThat(queryValue(oldPrimary, FILE_SETTINGS_SQL)).isEqualTo(before);
  }

  /** A switchover looks twice, and cuts its standbys in between. */
  @Test
  void detectsSubscriptionEnabledBetweenChecks() throws Exception {
    execute(
        oldPrimary,
        "create subscription feed connection 'host=/nowhere' publication p with (connect = false)");
    servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    execute(
        oldPrimary,
        "begin read write",
        "set local synchronous_commit = local",
        "alter subscription feed enable",
        "commit");

    assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("subscription was enabled");
  }

  /** Drivers set their sessions read-write without being asked to. */
  @Test
  void refusesToQuiesceWhileAsynchronousClientKeepsWriting() throws Exception {
    execute(
        oldPrimary,
        "alter system set autovacuum = off",
        "select pg_reload_conf()",
        "alter role plain set synchronous_commit = off");
    servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    servers.release(node(oldPrimary), 1);

    AtomicBoolean stopRequested = new AtomicBoolean();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 4; i++) {
        clients.execute(() -> {
          while (!stopRequested.get()) {
            writeUntilTerminated();
          }
        });
      }
      try {
        awaitQueryResult(oldPrimary, "select max(i) > 1 from t", "t");
        assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 2, TIMEOUT))
            .isInstanceOf(NodeOperationException.class)
            .hasMessageContaining("ALTER ROLE plain RESET synchronous_commit");
      } finally {
        stopRequested.set(true);
      }
    }
  }

  /** Writes until its session is ended. */
  private void writeUntilTerminated() {
    try (Connection connection = connect("plain");
        Statement statement = connection.createStatement()) {
      statement.execute("set session characteristics as transaction read write");
      for (int i = 0; i < 1000; i++) {
        statement.execute("insert into t values (2)");
      }
    } catch (SQLException terminated) {
      // comes again
    }
  }

  /** It is the checkpointer that makes commits wait, when it comes to it. */
  @Test
  void readsFinalWalPositionOnlyAfterCommitsBlock() throws Exception {
    String checkpointerPid =
        queryValue(
            oldPrimary, "select pid from pg_stat_activity where backend_type = 'checkpointer'");
    sendSignal("STOP", checkpointerPid);
    try {
      assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, Duration.ofSeconds(1)))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining("acknowledges commits");
      assertThat(
              queryValue(
                  oldPrimary, "select clock_timestamp() - pg_conf_load_time() > interval '500 ms'"))
          .as("it has read its files once")
          .isEqualTo("t");
    } finally {
      sendSignal("CONT", checkpointerPid);
    }
    servers.release(node(oldPrimary), 1);

    servers.quiesce(node(oldPrimary), 2, TIMEOUT);
  }

  private static void sendSignal(String name, String process)
      throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("kill", "-" + name, process).start().waitFor()).isZero();
  }
}
