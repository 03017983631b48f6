package org.failoverdashboard.failover.internal.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.api.RecordMaps;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.internal.maintenance.JobProgress;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Operations of an earlier release get their parent from their key, unless a client forged it. */
@Tag("operations")
class OperationParentMigrationIT {
  private static final UUID CLUSTER = new UUID(0, 1);
  private static final UUID NODE = new UUID(0, 2);
  private static final UUID MOVE = new UUID(1, 1);
  private static final UUID JOB = new UUID(1, 2);
  private static final UUID SCHEDULE = new UUID(1, 3);
  private static final UUID PENDING_SCHEDULE = new UUID(1, 4);
  private static final Instant STEP_START = Instant.parse("2026-01-01T00:00:00.123999999Z");

  private final Map<UUID, String> expectedParents = new HashMap<>();

  /** During a rolling upgrade, the earlier release also writes after the migration. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void migrationSetsParentOnlyForWorkflowOperations(boolean migrateFirst, @TempDir Path directory)
      throws SQLException {
    try (ControlPostgres control = new ControlPostgres(directory)) {
      control.execute("create database earlier");
      PGSimpleDataSource database = control.dataSource();
      database.setDatabaseName("earlier");
      Flyway.configure()
          .dataSource(database)
          .target(migrateFirst ? "latest" : "341")
          .load()
          .migrate();
      Transactions.run(
          database,
          connection -> {
            insertWorkflows(connection);
            insertOperations(connection);
            Sql.update(
                connection,
                "update appointment set ended_at = now(), ended_as = 'KEPT' where id = ?",
                SCHEDULE);
          });

      Flyway.configure().dataSource(database).load().migrate();

      Map<UUID, String> parents = new HashMap<>();
      Sql.each(
          database,
          "select id, concat_ws(' ', parent_type, parent_id, attempt) from operation where not needs_link",
          row -> parents.put(row.getObject(1, UUID.class), row.getString(2)));
      assertThat(parents).containsExactlyInAnyOrderEntriesOf(expectedParents);
      assertThat(
              Sql.list(
                  database, "select attempt from appointment order by id", row -> row.getInt(1)))
          .containsExactly(1, 0);
    }
  }

  private static void insertWorkflows(Connection connection) throws SQLException {
    Sql.execute(
        connection,
        """
        insert into region values ('eu', 'Eu', 0, 0, 'eu', 0);
        insert into cluster (id, name, policy) values ('%1$s', 'orders', '{}');
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name, password_reference)
        values ('%2$s', '%1$s', 'standby', 'eu', 'standby', 5432, 'ALLOWED', 'u', 'd', 'env:X');
        insert into region_move (id, kind, place, regions, reason, ordered_kind, ordered_by, request_digest)
        values ('%3$s', 'EVACUATE', 'eu', '{eu}', 'racks', 'person', 'ann', '');
        insert into region_move_cluster (move_id, cluster_id, turn, home, attempt) values ('%3$s', '%1$s', 1, '%2$s', 3);
        insert into appointment (id, cluster_id, reason, ordered_kind, ordered_by, begins_at, ends_at, request_digest, ended_at, ended_as)
        values ('%4$s', '%1$s', 'kernel', 'person', 'ann', now(), now() + interval '1 h', '', now(), 'CALLED_OFF'),
               ('%5$s', '%1$s', 'kernel', 'person', 'ann', now(), now() + interval '1 h', '', null, null)
        """
            .formatted(CLUSTER, NODE, MOVE, SCHEDULE, PENDING_SCHEDULE));
    JobStep step = StepAction.SWITCHOVER.on("standby").in(StepState.RUNNING, STEP_START);
    Sql.update(
        connection,
        """
        insert into maintenance_job (id, cluster_id, request, progress, ordered_kind, ordered_by, request_digest)
        values (?, ?, ?::jsonb, ?::jsonb, 'person', 'ann', '')
        """,
        JOB,
        CLUSTER,
        json(JobRequest.restart("upgrade", null, false, false, false, List.of(), false)),
        json(new JobProgress("primary", "primary", List.of(step), null, false, "", null)));
  }

  private void insertOperations(Connection connection) throws SQLException {
    String moveKey = "move " + MOVE + " " + CLUSTER + " ";
    String evacuationReason = "evacuating eu: racks";
    insert(connection, "ann", moveKey + 1, evacuationReason, null, "MOVE " + MOVE + " 1");
    insert(connection, "ann", moveKey + 2, evacuationReason, null, "MOVE " + MOVE + " 2");
    insert(connection, "ann", moveKey + 3, "another reason", null, "");
    insert(connection, "bob", moveKey + 3, evacuationReason, null, "");
    insert(connection, "ann", moveKey + 4, evacuationReason, null, "");

    insert(
        connection,
        "ann",
        JOB + "/" + STEP_START,
        "upgrade",
        NODE,
        "JOB " + JOB + " " + STEP_START.toEpochMilli());
    insert(connection, "bob", JOB + "/" + STEP_START, "upgrade", NODE, "");
    insert(connection, "ann", JOB + "/not a time", "upgrade", NODE, "");

    insert(
        connection,
        "ann",
        "appointment " + SCHEDULE,
        "kernel",
        null,
        "SCHEDULE " + SCHEDULE + " 1");
    insert(connection, "bob", "appointment " + SCHEDULE, "kernel", null, "");
    insert(connection, "ann", "appointment " + PENDING_SCHEDULE, "kernel", null, "");

    UUID drillId = insert(connection, "ann", "move it", "practice", null, "");
    insert(connection, "ann", "back-of-" + drillId, "practice", null, "");
    UUID switchbackId = new UUID(3, 1);
    expectedParents.put(switchbackId, "DRILL " + drillId + " 1");
    Sql.update(
        connection,
        """
        insert into operation (id, cluster_id, kind, reason, ordered_kind, ordered_by, expires_at, request_digest)
        values (?, ?, 'DRILL', 'back after the drill: practice', 'person', 'ann', now(), ?)
        """,
        switchbackId,
        CLUSTER,
        "back-of-" + drillId);
  }

  private UUID insert(
      Connection connection,
      String user,
      String key,
      String reason,
      @Nullable UUID target,
      String expectedParent)
      throws SQLException {
    UUID id = new UUID(2, expectedParents.size());
    expectedParents.put(id, expectedParent);
    Sql.update(
        connection,
        """
        insert into operation (id, cluster_id, kind, target, reason, ordered_kind, ordered_by, expires_at, idempotency_key, request_digest)
        values (?, ?, 'SWITCHOVER', ?, ?, 'person', ?, now(), ?, '')
        """,
        id,
        CLUSTER,
        target,
        reason,
        user,
        key);
    return id;
  }

  private static String json(Record value) {
    return new JsonMapper().valueToTree(RecordMaps.write(value)).toString();
  }
}
