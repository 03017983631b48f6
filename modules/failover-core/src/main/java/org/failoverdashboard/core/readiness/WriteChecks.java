package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;

import java.util.List;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** What holds writes up, now or after a promotion. */
final class WriteChecks {
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "commits-wait",
              HOLDS_WRITES_UP,
              "commits wait for more standbys than stream from the primary",
              facts -> facts.primary().stream().flatMap(CommitWaits::commitsWait),
              "On {node} no write is confirmed: commits wait for {name}.",
              "Bring one of them back; or order the primary to confirm alone until then"
                  + " (commit-alone, docs/operating.md).",
              null),
          new ReadinessCheck(
              "commits-would-wait",
              HOLDS_WRITES_UP,
              "commits on the standby that would be promoted wait for more standbys than would be"
                  + " left",
              CommitWaits::commitsWouldWait,
              "Were the primary lost, {name} would take its place, and no write would be confirmed"
                  + " there before the old one is back: commits wait for {value}.",
              "Add a standby, and name it in synchronous_standby_names on every node; or be ready"
                  + " to order the new primary to confirm alone (commit-alone, docs/operating.md).",
              null),
          // PostgreSQL's xlogarchive.c: RestoreArchivedFile, ExecuteRecoveryCommand.
          new ReadinessCheck(
              "command-ends-standby",
              HOLDS_WRITES_UP,
              "a recovery command of a standby goes over the network by ssh, or ends with a status"
                  + " above 125",
              FollowerFindings::endedByCommand,
              "Were the host that its {value} asks lost with the primary, {name} would shut down:"
                  + " PostgreSQL takes a status above 125, such as ssh gives where nobody answers,"
                  + " for a reason to end.",
              "Append || false to that command, and reload (restore_command before PostgreSQL 14:"
                  + " restart).",
              null),
          new ReadinessCheck(
              "clients-refused",
              HOLDS_WRITES_UP,
              "a standby that may be promoted has no line in its pg_hba.conf for the address of a"
                  + " client that the primary serves",
              ReplicationRules::clientsRefused,
              "{name} would not let clients from {value} in, were it the primary.",
              "Add the lines that the primary has for them, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "replay-held-by-superuser",
              HOLDS_WRITES_UP,
              "the replay of a standby waits for sessions, a superuser has a transaction open"
                  + " there, and the program is none",
              facts ->
                  facts
                      .standbys()
                      .filter(standby ->
                          standby
                              .first(Kind.REPLAY)
                              .filter(replay -> replay.more().equals("superuser"))
                              .isPresent())
                      .map(standby -> Hit.everywhere(standby.node().name(), "")),
              "Were the primary lost and {name} held the most, no write might be taken before a"
                  + " superuser's transaction on it ends, or max_standby_streaming_delay is over:"
                  + " its replay waits, and the program cannot end that session.",
              "End that session, or have the report run as somebody less.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE xact_start IS NOT NULL ORDER BY xact_start"));

  private WriteChecks() {}
}
