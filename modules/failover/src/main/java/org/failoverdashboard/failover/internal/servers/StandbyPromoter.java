package org.failoverdashboard.failover.internal.servers;

import java.time.Duration;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.PromotionTimeoutException;
import org.failoverdashboard.core.plan.ReplayPendingException;
import org.failoverdashboard.regions.api.inventory.Node;

/** Sends the promotion request to a detached standby, and waits until it has left recovery. */
record StandbyPromoter(NodeSql sql, Time time) {
  /** Does nothing if the standby has been reattached, or has lost WAL. */
  private static final String PROMOTE_SQL =
      """
      select case when not pg_is_in_recovery() then 'sent'
                  when {upstream} <> '' then 'attached'
                  when greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) < ?::pg_lsn then 'behind'
                  when pg_promote(false) then 'sent' end
      """
          .replace("{upstream}", JdbcNodeOperations.UPSTREAM_SQL);

  private static final String STATUS_SQL =
      """
      select case when promoted then pg_current_wal_lsn()::text end,
             case when promoted
               then ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end,
             current_setting('recovery_min_apply_delay'), %s
      from (select not pg_is_in_recovery() as promoted) server
      """
          .formatted(ReplaySql.COLUMNS);

  /** The timeline is 0 during recovery. */
  private record Status(Lsn position, int timeline, String applyDelay, ReplaySql.Reading replay) {}

  /** Never repeats the request, because this instance may have lost the lease in the meantime. */
  NodeOperations.Promoted promote(Node standby, Lsn requiredPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    String request =
        sql.run(
            standby,
            connection ->
                Sql.one(
                    connection,
                    PROMOTE_SQL,
                    row -> String.valueOf(row.getString(1)),
                    requiredPosition.toString()));
    if (request.equals("attached")) {
      throw new NodeOperationException(
          false, standby.name() + " was not promoted because its primary_conninfo is set again");
    }
    Poller poller = new Poller(time, timeout);
    Status status = readStatus(standby);
    Lsn start = status.replay().replayed();
    while (status.timeline() == 0) {
      ReplaySql.Reading replay = status.replay();
      boolean caughtUp =
          request.equals("behind") && replay.walEnd().compareTo(requiredPosition) >= 0;
      if (caughtUp
          || (poller.hasWaited(ReplaySql.PROGRESS_INTERVAL)
              && replay.replayed().compareTo(start) > 0)) {
        throw new ReplayPendingException(
            standby, replay.walEnd().max(requiredPosition).bytesAheadOf(replay.replayed()));
      }
      if (poller.isAssistDue()) {
        sql.run(standby, connection -> ReplaySql.unblock(connection, replay));
      }
      if (!poller.next()) {
        throw new PromotionTimeoutException(
            request.equals("behind")
                ? "%s was not promoted: it had WAL up to %s when it was chosen, but now only up to %s; check its log, and start the former primary if you can"
                    .formatted(standby.name(), requiredPosition, replay.walEnd())
                : "%s is still in recovery %d ms after the promotion request: %s"
                    .formatted(standby.name(), timeout.toMillis(), describeWait(status)));
      }
      status = readStatus(standby);
    }
    return new NodeOperations.Promoted(status.timeline(), status.position());
  }

  private Status readStatus(Node standby) throws NodeOperationException {
    return sql.run(
        standby,
        connection ->
            Sql.one(
                connection,
                STATUS_SQL,
                row ->
                    new Status(
                        NodeSql.parseLsn(row.getString(1)),
                        row.getInt(2),
                        row.getString(3),
                        ReplaySql.Reading.from(row))));
  }

  private static String describeWait(Status status) {
    ReplaySql.Reading replay = status.replay();
    if (replay.awaitsSlotSync()) {
      return "its slot sync worker waits for the old primary; end it there as a superuser: "
          + "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
          + " WHERE backend_type = 'slotsync worker'";
    }
    return Objects.requireNonNullElse(
        replay.progress(status.applyDelay()).heldUpBy(),
        "it has %d bytes of WAL to replay"
            .formatted(replay.walEnd().bytesAheadOf(replay.replayed())));
  }
}
