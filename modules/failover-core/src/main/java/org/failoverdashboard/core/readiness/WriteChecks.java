package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/** Checks for conditions that block writes, now or after a promotion. */
public final class WriteChecks {
  public static final ReadinessCheck COMMITS_WOULD_WAIT =
      check("commits-would-wait", HOLDS_WRITES_UP)
          .needs(Input.SESSIONS)
          .detect(SynchronousCommitFindings::findCommitsBlockedAfterFailover)
          .texts(
              "commits on the standby that would be promoted wait for more standbys than would be left",
              "After a failover to {name}, writes would block until the former primary rejoins: commits wait for {value}.",
              "Add a standby and list it in synchronous_standby_names on every node, or be prepared to let the new primary commit without one (commit-alone, docs/operations/switchover-and-failover.md).")
          .traits(Trait.INTENTIONAL)
          .outageAfterPromoting(ReadinessCheck::namedNode);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("commits-wait", HOLDS_WRITES_UP)
              .needs(Input.SESSIONS)
              .onPrimary((_, it) -> SynchronousCommitFindings.findBlockedCommits(it))
              .texts(
                  "commits wait for more standbys than stream from the primary",
                  "Writes on {node} are blocked: commits wait for {name}.",
                  "Restore a synchronous standby, or let the primary commit without one for now (commit-alone, docs/operations/switchover-and-failover.md).")
              .fixedBy(Fix.COMMIT_ALONE),
          COMMITS_WOULD_WAIT,
          check("certificate-expired", HOLDS_WRITES_UP)
              .needs(Input.CERTIFICATE)
              .detect(StandbyFindings::findExpiredCertificates)
              .texts(
                  "a server certificate has expired, and the standbys verify certificates",
                  "The server certificate has expired on {name}. Open streams continue, but no standby can connect there after a failover, switchover or restart.",
                  "Renew the certificate, and reload the server.")
              .outageAfterPromoting(ReadinessCheck::namedNode),
          // PostgreSQL's xlogarchive.c: RestoreArchivedFile, ExecuteRecoveryCommand.
          check("command-ends-standby", HOLDS_WRITES_UP)
              .detect(StandbyFindings::findFatalCommands)
              .texts(
                  "a recovery command of a standby goes over the network by ssh, or ends with a status above 125",
                  "{name} would shut down if the host used by its {value} failed with the primary: PostgreSQL treats an exit status above 125, as from a failed ssh, as fatal.",
                  "Append || false to that command, and reload (restore_command before PostgreSQL 14: restart)."),
          check("clients-refused", HOLDS_WRITES_UP)
              .needs(Input.SESSIONS, Input.CLIENTS, Input.HBA_RULES)
              .detect(HbaRules::findRejectedClients)
              .texts(
                  "the pg_hba.conf of a standby that may be promoted rejects a connected or remembered application",
                  "{name} would reject {value} after its promotion.",
                  "Copy the primary's pg_hba.conf entries for them and reload.")
              .sql("SELECT pg_reload_conf()")
              .outageAfterPromoting(ReadinessCheck::namedNode)
              .important("Standby rejects clients"),
          check("replay-held-by-superuser", HOLDS_WRITES_UP)
              .inCluster(context ->
                  context
                      .standbys()
                      .filter(it ->
                          it.all(Kind.REPLAY).anyMatch(replay -> replay.more().equals("superuser")))
                      .map(it -> it.node().name()))
              .texts(
                  "a standby's replay is blocked while a superuser has an open transaction there, and the Failover Dashboard role cannot terminate it",
                  "A failover that promotes {name}, or needs it to confirm commits, could block writes until a superuser's transaction there ends or max_standby_streaming_delay expires: replay is blocked, and Failover Dashboard cannot terminate that session.",
                  "Terminate that session. Then run failover setup again, or create failover_act.unblock_replay() from docs/roles.sql on the primary.")
              .sql(
                  "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity WHERE xact_start IS NOT NULL ORDER BY xact_start")
              .outageAfterPromoting(ReadinessCheck::namedNode));

  private WriteChecks() {}
}
