package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.awaitAnswer;
import static org.failoverdashboard.failover.internal.LabServers.execute;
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
import org.junit.jupiter.api.Test;

/** A switchover takes the writers from a primary, or touches none. */
final class PrimaryQuiescerIT extends OldPrimary {
  @Test
  void refusesEarlyWhenSettingsBypassFence() throws Exception {
    String before = ask(old, WRITTEN);
    execute(old, "alter database postgres set synchronous_commit = off");
    assertThatThrownBy(() -> servers.quiesce(node(old), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("ALTER DATABASE postgres RESET synchronous_commit");
    execute(old, "alter database postgres reset synchronous_commit");

    execute(
        old,
        "create subscription feed connection 'host=/nowhere' publication p with (connect = false)",
        "alter subscription feed enable");
    assertThatThrownBy(() -> servers.quiesce(node(old), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("ALTER SUBSCRIPTION feed DISABLE");
    assertThat(ask(old, WRITTEN)).isEqualTo(before);

    execute(
        old,
        "alter subscription feed disable",
        "create role staff",
        "alter role staff set default_transaction_read_only = off",
        "alter role staff set synchronous_commit = off");
    servers.quiesce(node(old), 1, TIMEOUT);
    assertThat(acknowledged("app", "insert into t values (1)")).isFalse();
    servers.release(node(old), 1);
    assertThat(ask(old, WRITTEN)).isEqualTo(before);
  }

  /** A switchover looks twice, and cuts its standbys in between. */
  @Test
  void detectsSubscriptionEnabledBetweenChecks() throws Exception {
    execute(
        old,
        "create subscription feed connection 'host=/nowhere' publication p with (connect = false)");
    servers.quiesce(node(old), 1, TIMEOUT);
    execute(
        old,
        "begin read write",
        "set local synchronous_commit = local",
        "alter subscription feed enable",
        "commit");

    assertThatThrownBy(() -> servers.quiesce(node(old), 1, TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("a subscription was enabled during the switchover");
  }

  /** Drivers set their sessions read-write without being asked to. */
  @Test
  void refusesWhenAsynchronousClientKeepsWriting() throws Exception {
    execute(
        old,
        "alter system set autovacuum = off",
        "select pg_reload_conf()",
        "alter role plain set synchronous_commit = off");
    servers.quiesce(node(old), 1, TIMEOUT);
    servers.release(node(old), 1);

    AtomicBoolean over = new AtomicBoolean();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 4; i++) {
        clients.execute(() -> {
          while (!over.get()) {
            insist();
          }
        });
      }
      try {
        awaitAnswer(old, "select max(i) > 1 from t", "t");
        assertThatThrownBy(() -> servers.quiesce(node(old), 2, TIMEOUT))
            .isInstanceOf(NodeOperationException.class)
            .hasMessageContaining("ALTER ROLE plain RESET synchronous_commit");
      } finally {
        over.set(true);
      }
    }
  }

  /** Writes until its session is ended. */
  private void insist() {
    try (Connection connection = connect("plain");
        Statement statement = connection.createStatement()) {
      statement.execute("set session characteristics as transaction read write");
      for (int i = 0; i < 1000; i++) {
        statement.execute("insert into t values (2)");
      }
    } catch (SQLException ended) {
      // comes again
    }
  }

  /** It is the checkpointer that makes commits wait, when it comes to it. */
  @Test
  void readsFinalPositionOnlyAfterCommitsBlock() throws Exception {
    String checkpointer =
        ask(old, "select pid from pg_stat_activity where backend_type = 'checkpointer'");
    signal("STOP", checkpointer);
    try {
      assertThatThrownBy(() -> servers.quiesce(node(old), 1, Duration.ofSeconds(1)))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining("acknowledges commits");
      assertThat(ask(old, "select clock_timestamp() - pg_conf_load_time() > interval '500 ms'"))
          .as("it has read its files once")
          .isEqualTo("t");
    } finally {
      signal("CONT", checkpointer);
    }
    servers.release(node(old), 1);

    servers.quiesce(node(old), 2, TIMEOUT);
  }

  private static void signal(String name, String process) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("kill", "-" + name, process).start().waitFor()).isZero();
  }
}
