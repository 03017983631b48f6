package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a fenced server acknowledges no writes, and that writes which bypass the fence are
 * detected.
 */
@Tag("operations")
final class ConfigurationFenceIT extends OldPrimary {
  @Test
  void replacedPrimaryAcknowledgesNoCommits() throws Exception {
    execute(oldPrimary, "alter role bulk set synchronous_commit = local");
    execute(oldPrimary, "create database shop");
    execute(oldPrimary, "alter database shop set default_transaction_read_only = off");
    assertThat(
            isAcknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'"))
        .isTrue();
    assertThat(isAcknowledged("bulk", "insert into t values (2)")).isTrue();

    PermanentFenceResult permanentFenceResult = servers.fencePermanently(node(oldPrimary));

    assertThat(permanentFenceResult.open()).isEmpty();
    assertThat(permanentFenceResult.closed())
        .contains(
            "ALTER ROLE bulk RESET synchronous_commit",
            "ALTER ROLE app RESET default_transaction_read_only",
            "ALTER DATABASE shop RESET default_transaction_read_only");
    assertThat(isAcknowledged("plain", "insert into t values (3)")).isFalse();
    assertThat(isAcknowledged("app", "insert into t values (3)")).isFalse();
    assertThat(isAcknowledged("bulk", "insert into t values (3)")).isFalse();
    assertThat(isAcknowledged("plain", "begin read write", "insert into t values (3)", "commit"))
        .isFalse();
    assertThat(isAcknowledged("plain", "commit prepared 'x'")).isFalse();
    assertThat(isAcknowledged("plain", "select i from t")).isTrue();
  }

  /** With such a line in a file PostgreSQL takes up no change at all, until it is gone. */
  @Test
  void failsWhenFenceDoesNotTakeEffect() throws Exception {
    Path file = Path.of(queryValue(oldPrimary, "show config_file"));
    String before = Files.readString(file);
    Files.writeString(file, before + "\nnonsense = 1\n");

    assertThatThrownBy(() -> servers.fencePermanently(node(oldPrimary)))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContainingAll("cannot reload", file.toString(), "nonsense");
    assertThat(isAcknowledged("app", "insert into t values (1)")).isTrue();
    servers.unfence(node(oldPrimary));

    Files.writeString(file, before);
    servers.fencePermanently(node(oldPrimary));
    assertThat(isAcknowledged("app", "insert into t values (1)")).isFalse();

    Files.writeString(file, before + "\nnonsense = 1\n");
    assertThatThrownBy(() -> servers.unfence(node(oldPrimary))).hasMessageContaining("nonsense");
  }

  /** Then PostgreSQL does not show for whom commits wait, and that would be written over. */
  @Test
  void writesNothingWhenConfigurationIsUnreadable() throws Exception {
    execute(oldPrimary, "alter system set synchronous_standby_names = ''");
    Path file = Path.of(queryValue(oldPrimary, "show config_file"));
    String before = Files.readString(file);
    Files.writeString(file, before + "\nport = = 1\n");

    assertThatThrownBy(() -> servers.fencePermanently(node(oldPrimary)))
        .hasMessageContaining("syntax error");
    assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, Duration.ofSeconds(1)))
        .hasMessageContaining("syntax error");
    servers.unfence(node(oldPrimary));

    Files.writeString(file, before);
    execute(oldPrimary, "select pg_reload_conf()");
    assertThat(isAcknowledged("app", "insert into t values (1)")).isTrue();
  }

  /** As where one signs in as himself and acts as the owner of everything. */
  @Test
  void fenceKeepsItsOwnSessionsWhenRoleIsSwitched() throws Exception {
    execute(oldPrimary, "create role owner superuser", "alter role failover set role = 'owner'");
    try (LabServers.Connections monitorConnections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password())) {
      monitorConnections.with(node(oldPrimary), TIMEOUT, connection -> connection.isValid(1));

      servers.fence(node(oldPrimary));

      boolean sessionSurvived =
          monitorConnections.with(node(oldPrimary), TIMEOUT, connection -> connection.isValid(1));
      assertThat(sessionSurvived).isTrue();
    }
  }

  /** In a failover, which may be given up: no catalog is changed. */
  @Test
  void blocksReadWriteSessionsAndUnfencesCleanly() throws Exception {
    execute(
        oldPrimary, "alter system set synchronous_standby_names = ''", "select pg_reload_conf()");
    String before = queryValue(oldPrimary, FILE_SETTINGS_SQL);

    servers.fence(node(oldPrimary));
    servers.fence(node(oldPrimary));

    assertThat(isAcknowledged("plain", "insert into t values (1)")).isFalse();
    assertThat(isAcknowledged("app", "insert into t values (1)")).isFalse();
    servers.unfence(node(oldPrimary));
    assertThat(queryValue(oldPrimary, FILE_SETTINGS_SQL)).isEqualTo(before);
    assertThat(isAcknowledged("plain", "insert into t values (1)")).isTrue();
  }

  @Test
  void fenceTerminatesAndReportsWritingSessions() throws Exception {
    servers.fence(node(oldPrimary));
    FencedWriteDetector detector = new FencedWriteDetector(new NodeSql(connections, node -> false));
    try (Connection writerConnection = connect("app");
        Statement statement = writerConnection.createStatement()) {
      statement.execute("set synchronous_commit = off");
      statement.execute("begin");
      statement.execute("insert into t values (1)");

      WriteActivity activity = detector.checkWriters(node(oldPrimary), true, null);
      while (activity.tried() == CommitProbe.CommitOutcome.UNKNOWN) {
        activity = detector.checkWriters(node(oldPrimary), true, null);
      }

      assertThat(activity.writers()).startsWith("app (");
      assertThat(activity.unheld()).isTrue();
      assertThat(activity.tried()).isEqualTo(CommitProbe.CommitOutcome.HELD);
      assertThat(writerConnection.isValid(5)).isFalse();
    }
    servers.unfence(node(oldPrimary));
    assertThat(isAcknowledged("app", "insert into t values (1)")).isTrue();
    assertThat(detector.checkWriters(node(oldPrimary), true, null).tried())
        .isEqualTo(CommitProbe.CommitOutcome.UNKNOWN);
  }

  @Test
  void fenceCheckCommitsNothingWithArchiveTimeout() throws Exception {
    restartWithSettings(Map.of("archive_mode", "on", "archive_timeout", "60", "autovacuum", "off"));
    servers.fence(node(oldPrimary));
    FencedWriteDetector detector = new FencedWriteDetector(new NodeSql(connections, node -> false));
    String before = queryValue(oldPrimary, "select pg_current_snapshot()");

    WriteActivity activity = detector.checkWriters(node(oldPrimary), true, null);

    assertThat(activity.tried()).isEqualTo(CommitProbe.CommitOutcome.HELD);
    assertThat(queryValue(oldPrimary, "select pg_current_snapshot()")).isEqualTo(before);

    servers.unfence(node(oldPrimary));
    assertThat(detector.checkWriters(node(oldPrimary), true, null).tried())
        .isEqualTo(CommitProbe.CommitOutcome.UNKNOWN);
  }

  /** No setting of the server holds him, and he is gone when anybody looks. */
  @Test
  void detectsSessionThatOverridesBothFenceSettings() throws Exception {
    execute(oldPrimary, "create unlogged table u (i int)", "grant all on u to plain");
    servers.fencePermanently(node(oldPrimary));
    FencedWriteDetector detector = new FencedWriteDetector(new NodeSql(connections, node -> false));
    WriteActivity first = detector.checkWriters(node(oldPrimary), true, null);

    assertThat(isAcknowledged("plain", "begin read write", "insert into t values (1)", "commit"))
        .isFalse();
    WriteActivity whileBlocked = detector.checkWriters(node(oldPrimary), false, first.look());
    assertThat(whileBlocked.writers()).startsWith("plain (");
    WriteActivity afterTermination =
        detector.checkWriters(node(oldPrimary), false, whileBlocked.look());
    assertThat(afterTermination.acknowledged()).as("of whom was held, and ended").isFalse();

    assertThat(commitsWithOverrides("insert into t values (2)")).isTrue();
    WriteActivity activity =
        detector.checkWriters(node(oldPrimary), false, afterTermination.look());
    assertThat(activity.acknowledged()).isTrue();

    assertThat(isAcknowledged("plain", "begin read write", "insert into u values (1)", "commit"))
        .isTrue();
    WriteActivity afterUnloggedWrite =
        detector.checkWriters(node(oldPrimary), false, activity.look());
    assertThat(afterUnloggedWrite.acknowledged()).isTrue();
    assertThat(
            detector
                .checkWriters(node(oldPrimary), false, afterUnloggedWrite.look())
                .acknowledged())
        .isFalse();
  }

  /** It began before anybody looked, and waits for standbys only if its session does. */
  @Test
  void detectsCommitOfPreparedTransaction() throws Exception {
    isAcknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'");
    servers.fencePermanently(node(oldPrimary));
    FencedWriteDetector detector = new FencedWriteDetector(new NodeSql(connections, node -> false));
    WriteActivity first = detector.checkWriters(node(oldPrimary), true, null);
    WriteActivity idleActivity = detector.checkWriters(node(oldPrimary), false, first.look());
    assertThat(idleActivity.acknowledged()).isFalse();

    commitsWithOverrides("commit prepared 'x'");

    WriteActivity activity = detector.checkWriters(node(oldPrimary), false, idleActivity.look());
    assertThat(activity.acknowledged()).isTrue();
    assertThat(detector.checkWriters(node(oldPrimary), false, activity.look()).acknowledged())
        .isFalse();
  }

  /**
   * The lab's server lacks the extension: sessions stand in for its workers, and are seen by their
   * names.
   */
  @Test
  void detectsPglogicalSubscriptionsByWorker() throws Exception {
    String disableSql =
        "SELECT pglogical.alter_subscription_disable(sub_name) FROM pglogical.subscription"
            + " WHERE sub_id = 77";
    execute(
        oldPrimary,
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
               query, query_start, backend_start, client_addr,
               case when application_name like 'pglogical apply %' then application_name
                 else backend_type end as backend_type
        from pg_catalog.pg_stat_activity
        """,
        "grant select on pglogical.pg_stat_activity to failover",
        "alter role failover set search_path = pglogical, pg_catalog");
    CatalogFence fence = new CatalogFence(new NodeSql(connections, node -> false));
    FencedWriteDetector detector = new FencedWriteDetector(new NodeSql(connections, node -> false));
    Properties name = new Properties();
    name.setProperty("ApplicationName", "pglogical apply 5:77");
    try (Connection worker = connect("plain", name)) {
      assertThatThrownBy(() -> servers.quiesce(node(oldPrimary), 1, TIMEOUT))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining(disableSql + " in database postgres first");
      assertThat(worker.isValid(5)).isTrue();

      servers.fence(node(oldPrimary));
      assertThat(worker.isValid(5)).isFalse();
    }
    try (Connection worker = connect("plain", name)) {
      WriteActivity activity = detector.checkWriters(node(oldPrimary), false, null);
      assertThat(activity.writers()).contains("pglogical apply 5:77");
      assertThat(activity.unheld()).isTrue();
      assertThat(worker.isValid(5)).isFalse();
    }
    try (Connection worker = connect("plain", name)) {
      assertThat(fence.complete(node(oldPrimary), 0).closed())
          .contains(disableSql + " in database postgres");
      assertThat(worker.isValid(5)).isFalse();
      assertThat(queryValue(oldPrimary, "select enabled from pglogical.subscription"))
          .isEqualTo("f");
    }
  }

  /** As {@code docker run postgres -c synchronous_commit=off} does. */
  @Test
  void fencesServerStartedWithAsynchronousCommit() throws Exception {
    oldPrimary.server().stop(StopMode.FAST);
    oldPrimary.server().start("-c", "synchronous_commit=off");
    String[] writeStatements = {"begin read write", "insert into t values (1)", "commit"};
    try (LabServers.Connections monitorConnections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password())) {
      JdbcNodeOperations newOperations = NodeOperationsFixture.create(monitorConnections, time);
      assertThatThrownBy(() -> newOperations.quiesce(node(oldPrimary), 1, TIMEOUT))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining("synchronous_commit = off, which overrides ALTER SYSTEM");

      newOperations.fence(node(oldPrimary));
      FencedWriteDetector detector =
          new FencedWriteDetector(new NodeSql(monitorConnections, node -> false));
      WriteActivity beforePermanentFence = detector.checkWriters(node(oldPrimary), true, null);
      assertThat(isAcknowledged("plain", writeStatements)).isTrue();
      assertThat(beforePermanentFence.tried()).isEqualTo(CommitProbe.CommitOutcome.ACKNOWLEDGED);
      assertThat(beforePermanentFence.unheld()).isTrue();

      assertThat(newOperations.fencePermanently(node(oldPrimary)).closed())
          .contains("ALTER ROLE ALL SET synchronous_commit = on");
      assertThat(isAcknowledged("plain", writeStatements)).isFalse();
      WriteActivity afterPermanentFence = detector.checkWriters(node(oldPrimary), true, null);
      assertThat(afterPermanentFence.tried()).isEqualTo(CommitProbe.CommitOutcome.HELD);
      assertThat(afterPermanentFence.unheld()).isFalse();
    }
  }

  @Test
  void rejectsDelayedStandbyListWriteAfterNewerChangeOrFence() throws Exception {
    String list = ManagedStandbyNames.of(List.of("b"));
    assertThatThrownBy(() ->
            writeStandbyList(
                "", "", () -> assertThat(writeStandbyList("", list, () -> {})).isPresent()))
        .isInstanceOf(NodeOperationException.class);
    assertThat(queryValue(oldPrimary, "show synchronous_standby_names")).isEqualTo(list);

    assertThatThrownBy(() ->
            writeStandbyList(
                list,
                "",
                () -> {
                  throw new NodeOperationException(false, "not the leader");
                }))
        .hasMessageContaining("not the leader");
    assertThatThrownBy(() -> writeStandbyList(list, "", () -> servers.fence(node(oldPrimary))))
        .isInstanceOf(NodeOperationException.class);
    servers.unfence(node(oldPrimary));
    assertThat(queryValue(oldPrimary, "show synchronous_standby_names")).isEqualTo(list);

    execute(oldPrimary, "alter system set synchronous_standby_names = 'mine'");
    assertThatThrownBy(() -> writeStandbyList(list, "", () -> {}))
        .hasMessageContaining("was changed in the meantime");
  }

  private Optional<Lsn> writeStandbyList(
      String before, String names, NodeOperations.Authorization authorization)
      throws NodeOperationException {
    return new NodeSql(connections, _ -> false)
        .runOnNewConnection(
            node(oldPrimary),
            session -> ManagedStandbyWriter.write(session, false, before, names, authorization));
  }
}
