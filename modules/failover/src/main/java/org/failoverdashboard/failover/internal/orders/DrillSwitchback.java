package org.failoverdashboard.failover.internal.orders;

import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Requests the switchover back after a drill, once the former primary streams again.
 *
 * <p>Invariants: this happens once, and only shortly after the drill. It is skipped if another
 * operation was requested since, and for region drills, which fail back as a whole.
 */
public final class DrillSwitchback {
  /** The reverse operation's digest is "back-of-" plus the drill's id. */
  private static final String SEND_BACK =
      LeaseGuardedStatements.HELD
          + """
          insert into operation (id, cluster_id, kind, target, reason, ordered_kind, ordered_by,
                                 expires_at, request_digest, lifts)
          select ?, there.cluster_id, 'DRILL', failover.old_primary,
                 left('back after the drill: ' || there.reason, 2000),
                 there.ordered_kind, there.ordered_by, clock_timestamp() + interval '60 s',
                 'back-of-' || there.id, there.lifts
          from held, operation there join failover on failover.id = there.id
          where there.kind = 'DRILL' and there.request_digest not like 'back-of-%'
            and failover.state = 'COMPLETED'
            and failover.rejoined_at > clock_timestamp() - interval '3 min'
            and failover.old_primary::text <> all (?)
            and failover.rejoined_at < failover.ended_at + interval '10 min'
            and not exists (select from region_move
                            where region_move.drill and region_move.ordered_by = there.ordered_by
                              and there.idempotency_key like 'move ' || region_move.id || ' %')
            and not exists (select from operation later
                            where later.cluster_id = there.cluster_id
                              and later.ordered_at > there.ordered_at)
            and not exists (select from failover later
                            where later.cluster_id = there.cluster_id
                              and later.term > failover.term)
          limit 1
          """;

  private final LeaseGuardedStatements statements;
  private final Leadership leadership;
  private final IdGenerator idGenerator;

  public DrillSwitchback(
      LeaseGuardedStatements statements, Leadership leadership, IdGenerator idGenerator) {
    this.statements = statements;
    this.leadership = leadership;
    this.idGenerator = idGenerator;
  }

  /**
   * Submits at most one switchover back. Called every second.
   *
   * @param preparing the nodes whose logical slots are still being copied
   */
  public void submitDue(Set<NodeId> preparing) throws FailoverLogException {
    if (leadership.leading()) {
      UUID back = idGenerator.next();
      statements.update(
          SEND_BACK,
          leadership.token(),
          back,
          preparing.stream().map(node -> node.value().toString()).toArray(String[]::new));
    }
  }
}
