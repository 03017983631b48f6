package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;

import java.util.List;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/** Checks for conditions that block writes, now or after a promotion. */
final class WriteChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "commits-wait",
              HOLDS_WRITES_UP,
              "commits wait for more standbys than stream from the primary",
              context ->
                  context.primary().stream().flatMap(SynchronousCommitFindings::findBlockedCommits),
              "Writes on {node} are blocked: commits wait for {name}.",
              "Restore a synchronous standby, or let the primary commit without one for"
                  + " now (commit-alone, docs/operations/switchover-and-failover.md)."),
          new ReadinessCheck(
              "commits-would-wait",
              HOLDS_WRITES_UP,
              "commits on the standby that would be promoted wait for more standbys than would be"
                  + " left",
              SynchronousCommitFindings::findCommitsBlockedAfterFailover,
              "After a failover to {name}, writes would block until the former primary"
                  + " rejoins: commits wait for {value}.",
              "Add a standby and list it in synchronous_standby_names on every node, or"
                  + " be prepared to let the new primary commit without one (commit-alone,"
                  + " docs/operations/switchover-and-failover.md)."),
          new ReadinessCheck(
              "certificate-expired",
              HOLDS_WRITES_UP,
              "a server certificate has expired, and the standbys verify certificates",
              StandbyFindings::findExpiredCertificates,
              "The server certificate has expired on {name}. Open streams continue, but no standby can connect there after a failover, switchover or restart.",
              "Renew the certificate, and reload the server."),
          // PostgreSQL's xlogarchive.c: RestoreArchivedFile, ExecuteRecoveryCommand.
          new ReadinessCheck(
              "command-ends-standby",
              HOLDS_WRITES_UP,
              "a recovery command of a standby goes over the network by ssh, or ends with a status"
                  + " above 125",
              StandbyFindings::findFatalCommands,
              "{name} would shut down if the host used by its {value} failed with the"
                  + " primary: PostgreSQL treats an exit status above 125, as from a failed"
                  + " ssh, as fatal.",
              "Append || false to that command, and reload (restore_command before PostgreSQL 14:"
                  + " restart)."),
          new ReadinessCheck(
              "clients-refused",
              HOLDS_WRITES_UP,
              "the pg_hba.conf of a standby that may be promoted rejects a connected or remembered application",
              HbaRules::findRejectedClients,
              "{name} would reject {value} after its promotion.",
              "Copy the primary's pg_hba.conf entries for them and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "replay-held-by-superuser",
              HOLDS_WRITES_UP,
              "a standby's replay is blocked while a superuser has an open transaction"
                  + " there, and the Failover Dashboard role cannot terminate it",
              context ->
                  context
                      .standbys()
                      .filter(standby ->
                          standby
                              .firstFact(Kind.REPLAY)
                              .filter(replay -> replay.more().equals("superuser"))
                              .isPresent())
                      .map(standby -> Hit.clusterWide(standby.node().name(), "")),
              "A failover that promotes {name}, or needs it to confirm commits, could block writes until a superuser's transaction there"
                  + " ends or max_standby_streaming_delay expires: replay is blocked, and"
                  + " Failover Dashboard cannot terminate that session.",
              "Terminate that session. Then run failover setup again, or create failover_act.unblock_replay() from docs/roles.sql on the primary.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE xact_start IS NOT NULL ORDER BY xact_start"));

  private WriteChecks() {}
}
