package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.failover.internal.servers.CommitProbe.Tried;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Finds and ends whoever writes behind a {@link Fence}, and tells whether somebody was acknowledged
 * there all the same. {@link FenceKeeper} says when to look, and what follows from it.
 */
final class FencedWriters {
  /** Grows whenever autovacuum, which commits as well, has been at work; from version 16 on. */
  private static final String AUTOVACUUM =
      "(select sum(hits) from pg_stat_io where backend_type = 'autovacuum worker')";

  /**
   * Ends whoever writes on a fenced server or could, and tells who it was; then whether something
   * is left there that the fence does not hold, and whether somebody was acknowledged since the
   * last look: he cannot be told from others then, and all are ended. No row, and nothing done,
   * where none is raised.
   *
   * <p>Whoever waits for standbys is ended also without a transaction of his own, as by {@code
   * COMMIT PREPARED}: that waits within the statement, whose timeout would end it with success. The
   * transaction is in progress until then, as it was at the last look.
   *
   * <p>A {@code NOTIFY} counts as acknowledged. It leaves the same record as a commit to unlogged
   * tables (xact.c, {@code RecordTransactionCommit}), and is as lost: nobody listens there.
   */
  private static final String STIRRING =
      """
      with look as materialized (
        select pg_current_snapshot()::text as seen, {autovacuum} as autovacuum, {sure} as sure,
               exists (select from ({committed}
                         union all select id::text::bigint from pg_snapshot_xip({seen}) id
                         where pg_xact_status(id) = 'committed') ended
                       where (id % 4294967296)::text <> all (string_to_array('{ours}', ' ')))
                 and {autovacuum} is not distinct from {before}
                 and not exists (select from pg_stat_activity
                                 where backend_type = 'autovacuum worker') as acknowledged
        where {fenced}),
      writers as materialized (
        select usename || ' (' || coalesce(nullif(application_name, ''), backend_type)
            || ', process ' || pid || ')' as who,
          coalesce(backend_xid::text, case when wait_event = 'SyncRep' then (
            select string_agg(transaction::text, ' ') from pg_prepared_xacts) end) as id,
          case when {may} then pg_terminate_backend(pid) else false end as ended
        from pg_stat_activity, look
        where {workers} or ({clients}) and (backend_xid is not null or wait_event = 'SyncRep'
          or acknowledged and sure or exists (select from ({unheld}) unheld
                     where setrole in (0, usesysid) and setdatabase in (0, datid))))
      select (select left(string_agg(who || case when ended then ''
                else ', which only a superuser may end' end, '; '), 500) from writers),
             exists (select from ({own}) own where off) or exists ({started})
               or exists ({subscriptions}) or exists ({timeouts}),
             acknowledged, sure, seen, autovacuum,
             (select coalesce(string_agg(id, ' ') filter (where ended), '') from writers)
      from look
      """
          .replace("{committed}", CommitProbe.COMMITTED)
          .replace("{next}", "pg_snapshot_xmax({seen})::text::bigint")
          .replace("{may}", Fence.MAY_BE_ENDED)
          .replace("{workers}", Fence.APPLY_WORKERS)
          .replace("{clients}", Fence.CLIENTS)
          .replace("{unheld}", WaitForNobody.UNHELD)
          .replace("{own}", ServerSettings.OF_OWNERS)
          .replace("{started}", CatalogFence.STARTED_OPEN)
          .replace("{subscriptions}", WaitForNobody.EVERY_SUBSCRIPTION)
          .replace("{timeouts}", CatalogFence.TIMEOUTS)
          .replace("{fenced}", ServerSettings.FENCED);

  /**
   * What the next look at a fenced server goes by.
   *
   * @param seen the transactions that had ended by then, as {@code pg_current_snapshot()} has them
   * @param ours the transactions whose sessions were ended by it, which count as committed
   * @param autovacuum how much that had done; null where the server does not tell
   * @param suspected whether somebody seemed to have been acknowledged
   */
  record Look(String seen, String ours, @Nullable String autovacuum, boolean suspected) {}

  /**
   * What goes on on a fenced server.
   *
   * @param writers who was about to write there; null when nobody was
   * @param unheld whether roles, databases or subscriptions there are not held by the fence
   * @param acknowledged whether somebody has been since the last look
   * @param look null where no fence is raised
   */
  record Stirring(
      @Nullable String writers,
      boolean unheld,
      boolean acknowledged,
      Tried tried,
      @Nullable Look look) {

    /** Whether somebody may have been, and it is too early to end all for it. */
    boolean suspected() {
      return !acknowledged && look != null && look.suspected();
    }
  }

  private final NodeSql sql;

  FencedWriters(NodeSql sql) {
    this.sql = sql;
  }

  /**
   * Ends what writes on a server that stands fenced.
   *
   * @param tries whether to try a write of our own; each is WAL, and the more there is, the sooner
   *     what pg_rewind needs is recycled
   * @param last the last look at it; null at the first
   */
  Stirring stirring(Node node, boolean tries, @Nullable Look last) throws ServerException {
    return sql.on(node, connection -> stirring(connection, tries, last));
  }

  private static Stirring stirring(Connection connection, boolean tries, @Nullable Look last)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(since(last, tellsOfAutovacuum(connection)))) {
      if (!row.next()) {
        return new Stirring(null, false, false, Tried.UNKNOWN, null);
      }
      boolean suspected = row.getBoolean(3);
      Tried tried = tries ? tried(connection) : Tried.UNKNOWN;
      String seen = tries ? text(connection, "select pg_current_snapshot()") : row.getString(5);
      return new Stirring(
          row.getString(1),
          row.getBoolean(2),
          suspected && row.getBoolean(4),
          tried,
          new Look(seen, row.getString(7), row.getString(6), suspected));
    }
  }

  private static boolean tellsOfAutovacuum(Connection connection) throws SQLException {
    return connection.getMetaData().getDatabaseMajorVersion() >= 16;
  }

  /**
   * Where the server does not tell of autovacuum, somebody has to be suspected twice in a row: a
   * short run of it may have come and gone.
   */
  private static String since(@Nullable Look last, boolean autovacuum) {
    return STIRRING
        .replace(
            "{seen}", last == null ? "pg_current_snapshot()" : "'" + last.seen() + "'::pg_snapshot")
        .replace("{ours}", last == null ? "" : last.ours())
        .replace("{before}", last == null ? "null" : String.valueOf(last.autovacuum()))
        .replace("{sure}", Boolean.toString(autovacuum || last != null && last.suspected()))
        .replace("{autovacuum}", autovacuum ? AUTOVACUUM : "null::numeric");
  }

  /** It waits as the server has everybody wait who does not say otherwise. */
  private static Tried tried(Connection connection) throws SQLException {
    String level = text(connection, "select " + ServerSettings.COMMIT);
    Tried tried = Tried.UNKNOWN;
    Duration wait = CommitProbe.SHORTEST_WAIT;
    while (tried == Tried.UNKNOWN && wait.compareTo(CommitProbe.LONGEST_WAIT) < 0) {
      tried = CommitProbe.tryCommit(connection, level, wait);
      wait = wait.multipliedBy(2);
    }
    return tried;
  }
}
