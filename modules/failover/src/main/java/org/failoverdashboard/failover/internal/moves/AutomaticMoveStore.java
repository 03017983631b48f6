package org.failoverdashboard.failover.internal.moves;

import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.domain.EvacuationRules;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Stores the parts of a move that only an automatic evacuation has. */
@SingletonBean
public record AutomaticMoveStore(AuditedDatabase database, EventEmitter emitter) {
  private static final Actor ACTOR = Actor.rule("degraded-region");

  /** A move that a user has paused or ended is not reopened. */
  private static final String OPEN_SQL =
      """
      insert into region_move (id, kind, place, regions, reason, ordered_kind, ordered_by,
                               request_digest, opened_at, degradation_id, max_pause_ms)
      values (?, 'EVACUATE', ?, ?, ?, ?, ?, '', clock_timestamp(), ?, ?)
      on conflict (degradation_id) do update set ended_at = null where not region_move.held
      returning id
      """;

  private static final String ADD_MEMBER_SQL =
      """
      insert into region_move_cluster (move_id, cluster_id, turn, home, by_policy)
      select ?, id, (select count(*) + 1 from region_move_cluster where move_id = ?), ?, true
      from cluster where id = ?
      on conflict do nothing
      """;

  /** A switchover records the step QUIESCE only after its preparation has succeeded. */
  private static final String ATTEMPTS_SQL =
      """
      select count(*) filter (where state = 'ABANDONED' and exists (
               select from failover_step where failover_id = attempts.id and step = 'QUIESCE')),
             max(ended_at) > clock_timestamp() - ? * interval '1 ms'
      from (%s where parent_id = ? and operation.cluster_id = ?) attempts
      """
          .formatted(OperationReader.SELECT_SQL);

  private static final String SET_OBSTACLE_SQL =
      """
      update region_move_cluster set obstacle = ?
      where move_id = ? and cluster_id = ? and obstacle is distinct from ?
      """;

  /**
   * @param rolledBack the switchovers that stopped writes and then failed
   */
  record Attempts(int rolledBack, boolean backingOff) {
    boolean areExhausted() {
      return rolledBack >= EvacuationRules.MAX_ATTEMPTS;
    }
  }

  @Inject
  public AutomaticMoveStore {}

  /** Adds clusters to the degradation's only move, which it creates or reopens. */
  void add(RecordedDegradation recorded, List<Cluster> clusters) {
    String region = recorded.location().regions().getFirst();
    String reason = Submission.reason("automatic evacuation", recorded.degradation().cause());
    database.commit(
        connection -> {
          List<UUID> opened =
              Sql.list(
                  connection,
                  OPEN_SQL,
                  row -> row.getObject(1, UUID.class),
                  emitter.newId(),
                  region,
                  new String[] {region},
                  reason,
                  ACTOR.kind(),
                  ACTOR.name(),
                  recorded.id(),
                  EvacuationRules.MAX_PAUSE.toMillis());
          for (UUID id : opened) {
            for (Cluster cluster : clusters) {
              Sql.update(
                  connection,
                  ADD_MEMBER_SQL,
                  id,
                  id,
                  Objects.requireNonNull(cluster.primary()).value(),
                  cluster.id().value());
            }
          }
          return opened;
        },
        opened ->
            opened.stream()
                .map(id ->
                    emitter.fleetEvent(
                        "fleet.region_move_changed", ACTOR, reason, Map.of("move", id.toString())))
                .toList());
  }

  /** The later clusters now wait for their turn, and are checked again then. */
  void clearObstaclesFrom(Stored move, Row row) {
    String sql =
        """
        update region_move_cluster later set obstacle = null from region_move_cluster started
        where started.move_id = ? and started.cluster_id = ?
          and later.move_id = started.move_id and later.turn >= started.turn and later.obstacle is not null
        """;
    database.update(sql, move.move().id(), row.home().cluster().value());
  }

  Attempts attempts(Stored move, Row row) {
    return database
        .list(
            ATTEMPTS_SQL,
            result -> new Attempts(result.getInt(1), result.getBoolean(2)),
            EvacuationRules.retryDelay(row.attempt()).toMillis(),
            move.move().id(),
            row.home().cluster().value())
        .getFirst();
  }

  /** Records why a cluster waits. */
  void setObstacle(Stored move, Row row, String obstacle) {
    if (!Objects.equals(obstacle, row.member().said())) {
      database.update(
          SET_OBSTACLE_SQL, obstacle, move.move().id(), row.home().cluster().value(), obstacle);
    }
  }
}
