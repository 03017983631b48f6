package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.NodeOperations.PermanentFenceResult;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.failover.internal.servers.FencedWriteDetector.WriteActivity;
import org.junit.jupiter.api.Test;

/** Nobody is acknowledged a write on a fenced server, and who was is found out. */
final class ConfigurationFenceIT extends OldPrimary {
  @Test
  void replacedPrimaryAcknowledgesNoCommits() throws Exception {
    execute(old, "alter role bulk set synchronous_commit = local");
    execute(old, "create database shop");
    execute(old, "alter database shop set default_transaction_read_only = off");
    assertThat(
            acknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'"))
        .isTrue();
    assertThat(acknowledged("bulk", "insert into t values (2)")).isTrue();

    PermanentFenceResult permanentFenceResult = servers.fencePermanently(node(old));

    assertThat(permanentFenceResult.open()).isEmpty();
    assertThat(permanentFenceResult.closed())
        .contains(
            "ALTER ROLE bulk RESET synchronous_commit",
            "ALTER ROLE app RESET default_transaction_read_only",
            "ALTER DATABASE shop RESET default_transaction_read_only");
    assertThat(acknowledged("plain", "insert into t values (3)")).isFalse();
    assertThat(acknowledged("app", "insert into t values (3)")).isFalse();
    assertThat(acknowledged("bulk", "insert into t values (3)")).isFalse();
    assertThat(acknowledged("plain", "begin read write", "insert into t values (3)", "commit"))
        .isFalse();
    assertThat(acknowledged("plain", "commit prepared 'x'")).isFalse();
    assertThat(acknowledged("plain", "select i from t")).isTrue();
  }

  /** With such a line in a file PostgreSQL takes up no change at all, until it is gone. */
  @Test
  void failsWhenFenceDoesNotTakeEffect() throws Exception {
    Path file = Path.of(ask(old, "show config_file"));
    String before = Files.readString(file);
    Files.writeString(file, before + "\nnonsense = 1\n");

    assertThatThrownBy(() -> servers.fencePermanently(node(old)))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("cannot reload the configuration because of an error in " + file)
        .hasMessageContaining("nonsense");
    assertThat(acknowledged("app", "insert into t values (1)")).isTrue();
    servers.unfence(node(old));

    Files.writeString(file, before);
    servers.fencePermanently(node(old));
    assertThat(acknowledged("app", "insert into t values (1)")).isFalse();

    Files.writeString(file, before + "\nnonsense = 1\n");
    assertThatThrownBy(() -> servers.unfence(node(old))).hasMessageContaining("nonsense");
  }

  /** Then PostgreSQL does not show for whom commits wait, and that would be written over. */
  @Test
  void writesNothingWhenConfigurationIsUnreadable() throws Exception {
    execute(old, "alter system set synchronous_standby_names = ''");
    Path file = Path.of(ask(old, "show config_file"));
    String before = Files.readString(file);
    Files.writeString(file, before + "\nport = = 1\n");

    assertThatThrownBy(() -> servers.fencePermanently(node(old)))
        .hasMessageContaining("syntax error");
    assertThatThrownBy(() -> servers.quiesce(node(old), 1, Duration.ofSeconds(1)))
        .hasMessageContaining("syntax error");
    servers.unfence(node(old));

    Files.writeString(file, before);
    execute(old, "select pg_reload_conf()");
    assertThat(acknowledged("app", "insert into t values (1)")).isTrue();
  }

  /** As where one signs in as himself and acts as the owner of everything. */
  @Test
  void keepsOwnSessionsWhenRoleIsSwitched() throws Exception {
    execute(old, "create role owner superuser", "alter role failover set role = 'owner'");
    try (LabServers.Connections observers =
        new LabServers.Connections(cluster.observer().user(), cluster.observer().password())) {
      observers.with(node(old), TIMEOUT, connection -> connection.isValid(1));

      servers.fence(node(old));

      boolean stays = observers.with(node(old), TIMEOUT, connection -> connection.isValid(1));
      assertThat(stays).isTrue();
    }
  }

  /** In a failover, which may be given up: no catalog is changed. */
  @Test
  void blocksReadWriteSessionsAndUnfencesCleanly() throws Exception {
    execute(old, "alter system set synchronous_standby_names = ''", "select pg_reload_conf()");
    String before = ask(old, WRITTEN);

    servers.fence(node(old));
    servers.fence(node(old));

    assertThat(acknowledged("plain", "insert into t values (1)")).isFalse();
    assertThat(acknowledged("app", "insert into t values (1)")).isFalse();
    servers.unfence(node(old));
    assertThat(ask(old, WRITTEN)).isEqualTo(before);
    assertThat(acknowledged("plain", "insert into t values (1)")).isTrue();
  }

  @Test
  void terminatesAndReportsWriters() throws Exception {
    servers.fence(node(old));
    FencedWriteDetector writers = new FencedWriteDetector(new NodeSql(connections, node -> false));
    try (Connection insisting = connect("app");
        Statement statement = insisting.createStatement()) {
      statement.execute("set synchronous_commit = off");
      statement.execute("begin");
      statement.execute("insert into t values (1)");

      WriteActivity found = writers.check(node(old), true, null);
      while (found.tried() == CommitProbe.CommitOutcome.UNKNOWN) {
        found = writers.check(node(old), true, null);
      }

      assertThat(found.writers()).startsWith("app (");
      assertThat(found.unheld()).isTrue();
      assertThat(found.tried()).isEqualTo(CommitProbe.CommitOutcome.HELD);
      assertThat(insisting.isValid(5)).isFalse();
    }
    servers.unfence(node(old));
    assertThat(acknowledged("app", "insert into t values (1)")).isTrue();
    assertThat(writers.check(node(old), true, null).tried())
        .isEqualTo(CommitProbe.CommitOutcome.UNKNOWN);
  }

  /** No setting of the server holds him, and he is gone when anybody looks. */
  @Test
  void detectsSessionThatOverridesBothSettings() throws Exception {
    execute(old, "create unlogged table u (i int)", "grant all on u to plain");
    servers.fencePermanently(node(old));
    FencedWriteDetector writers = new FencedWriteDetector(new NodeSql(connections, node -> false));
    WriteActivity first = writers.check(node(old), true, null);

    assertThat(acknowledged("plain", "begin read write", "insert into t values (1)", "commit"))
        .isFalse();
    WriteActivity held = writers.check(node(old), false, first.look());
    assertThat(held.writers()).startsWith("plain (");
    WriteActivity ended = writers.check(node(old), false, held.look());
    assertThat(ended.acknowledged()).as("of whom was held, and ended").isFalse();

    assertThat(insists("insert into t values (2)")).isTrue();
    WriteActivity found = writers.check(node(old), false, ended.look());
    assertThat(found.acknowledged()).isTrue();

    assertThat(acknowledged("plain", "begin read write", "insert into u values (1)", "commit"))
        .isTrue();
    WriteActivity unlogged = writers.check(node(old), false, found.look());
    assertThat(unlogged.acknowledged()).isTrue();
    assertThat(writers.check(node(old), false, unlogged.look()).acknowledged()).isFalse();
  }

  /** It began before anybody looked, and waits for standbys only if its session does. */
  @Test
  void detectsCommitOfPreparedTransaction() throws Exception {
    acknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'");
    servers.fencePermanently(node(old));
    FencedWriteDetector writers = new FencedWriteDetector(new NodeSql(connections, node -> false));
    WriteActivity first = writers.check(node(old), true, null);
    WriteActivity calm = writers.check(node(old), false, first.look());
    assertThat(calm.acknowledged()).isFalse();

    insists("commit prepared 'x'");

    WriteActivity found = writers.check(node(old), false, calm.look());
    assertThat(found.acknowledged()).isTrue();
    assertThat(writers.check(node(old), false, found.look()).acknowledged()).isFalse();
  }

  /**
   * The lab's server lacks the extension: sessions stand in for its workers, and are seen by their
   * names.
   */
  @Test
  void detectsPglogicalSubscriptionsByWorker() throws Exception {
    String disable =
        "SELECT pglogical.alter_subscription_disable(sub_name) FROM pglogical.subscription"
            + " WHERE sub_id = 77";
    execute(
        old,
        "create schema pglogical",
        "create table pglogical.subscription (sub_id oid, sub_name name, enabled boolean)",
        "insert into pglogical.subscription values (77, 'feed', true)",
        """
        create function pglogical.alter_subscription_disable(name, boolean default false)
        returns boolean language sql as
          'update pglogical.subscription set enabled = false where sub_name = $1 returning true'
        """,
        "grant usage on schema pglogical to failover",
        "grant all on pglogical.subscription to failover",
        """
        create view pglogical.pg_stat_activity as
        select datid, datname, pid, usesysid, usename, application_name, backend_xid, wait_event,
               query, query_start, backend_start,
               case when application_name like 'pglogical apply %' then application_name
                 else backend_type end as backend_type
        from pg_catalog.pg_stat_activity
        """,
        "grant select on pglogical.pg_stat_activity to failover",
        "alter role failover set search_path = pglogical, pg_catalog");
    CatalogFence fence = new CatalogFence(new NodeSql(connections, node -> false));
    FencedWriteDetector writers = new FencedWriteDetector(new NodeSql(connections, node -> false));
    Properties name = new Properties();
    name.setProperty("ApplicationName", "pglogical apply 5:77");
    try (Connection worker = connect("plain", name)) {
      assertThatThrownBy(() -> servers.quiesce(node(old), 1, TIMEOUT))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining(disable + " in database postgres first");
      assertThat(worker.isValid(5)).isTrue();

      servers.fence(node(old));
      assertThat(worker.isValid(5)).isFalse();
    }
    try (Connection worker = connect("plain", name)) {
      WriteActivity found = writers.check(node(old), false, null);
      assertThat(found.writers()).contains("pglogical apply 5:77");
      assertThat(found.unheld()).isTrue();
      assertThat(worker.isValid(5)).isFalse();
    }
    try (Connection worker = connect("plain", name)) {
      assertThat(fence.complete(node(old), 0).closed()).contains(disable + " in database postgres");
      assertThat(worker.isValid(5)).isFalse();
      assertThat(ask(old, "select enabled from pglogical.subscription")).isEqualTo("f");
    }
  }

  /** As {@code docker run postgres -c synchronous_commit=off} does. */
  @Test
  void fencesServerStartedWithAsynchronousCommit() throws Exception {
    old.server().stop(StopMode.FAST);
    old.server().start("-c", "synchronous_commit=off");
    String[] insisting = {"begin read write", "insert into t values (1)", "commit"};
    try (LabServers.Connections observers =
        new LabServers.Connections(cluster.observer().user(), cluster.observer().password())) {
      JdbcNodeOperations returned =
          new JdbcNodeOperations(observers, node -> false, node -> 1, time);
      assertThatThrownBy(() -> returned.quiesce(node(old), 1, TIMEOUT))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining("synchronous_commit = off, which overrides ALTER SYSTEM");

      returned.fence(node(old));
      FencedWriteDetector writers = new FencedWriteDetector(new NodeSql(observers, node -> false));
      WriteActivity open = writers.check(node(old), true, null);
      assertThat(acknowledged("plain", insisting)).isTrue();
      assertThat(open.tried()).isEqualTo(CommitProbe.CommitOutcome.ACKNOWLEDGED);
      assertThat(open.unheld()).isTrue();

      assertThat(returned.fencePermanently(node(old)).closed())
          .contains("ALTER ROLE ALL SET synchronous_commit = on");
      assertThat(acknowledged("plain", insisting)).isFalse();
      WriteActivity closed = writers.check(node(old), true, null);
      assertThat(closed.tried()).isEqualTo(CommitProbe.CommitOutcome.HELD);
      assertThat(closed.unheld()).isFalse();
    }
  }

  @Test
  void laterChangeOrFenceStopsSuspendedListWriter() throws Exception {
    String list = ManagedStandbyNames.of(List.of("b"));
    assertThatThrownBy(
            () -> writeList("", "", () -> assertThat(writeList("", list, () -> {})).isPresent()))
        .isInstanceOf(NodeOperationException.class);
    assertThat(ask(old, "show synchronous_standby_names")).isEqualTo(list);

    assertThatThrownBy(() ->
            writeList(
                list,
                "",
                () -> {
                  throw new NodeOperationException(false, "not the leader");
                }))
        .hasMessageContaining("not the leader");
    assertThatThrownBy(() -> writeList(list, "", () -> servers.fence(node(old))))
        .isInstanceOf(NodeOperationException.class);
    servers.unfence(node(old));
    assertThat(ask(old, "show synchronous_standby_names")).isEqualTo(list);

    execute(old, "alter system set synchronous_standby_names = 'mine'");
    assertThatThrownBy(() -> writeList(list, "", () -> {}))
        .hasMessageContaining("was changed in the meantime");
  }

  private Optional<Lsn> writeList(
      String before, String names, NodeOperations.Authorization authorization)
      throws NodeOperationException {
    return new NodeSql(connections, _ -> false)
        .onNewConnection(
            node(old),
            session -> ManagedStandbyWriter.write(session, false, before, names, authorization));
  }
}
