package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofPrimary;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.postgres.RightQuestions;

/** What forbids a switchover, though it would not stop a failover. */
final class SwitchoverChecks {
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "subscription",
              FORBIDS_SWITCHOVER,
              "the primary takes in rows from another cluster by an enabled subscription, of"
                  + " PostgreSQL's own or of pglogical or spock",
              facts ->
                  facts.primary().stream()
                      .flatMap(server ->
                          server
                              .all(Kind.SUBSCRIPTION)
                              .map(found ->
                                  Hit.on(
                                      server,
                                      found.name() + " in database " + found.value(),
                                      found.more()))),
              "{node} subscribes to another cluster, and would go on confirming rows that the new"
                  + " primary lacks: they would be lost for good ({name}).",
              "Disable it there before a switchover; afterwards enable it on the new primary.",
              "{value}"),
          new ReadinessCheck(
              "superuser-session",
              FORBIDS_SWITCHOVER,
              "a superuser is signed in to the primary, and the program is none",
              facts ->
                  facts.primary().stream()
                      .filter(
                          server -> server.missing(RightQuestions.SUPERUSERS).findAny().isPresent())
                      .flatMap(server ->
                          server
                              .all(Kind.SUPERUSER_SESSION)
                              .map(found ->
                                  Hit.on(
                                      server,
                                      found.name() + " by " + found.value(),
                                      found.more()))),
              "{node} has sessions of superusers, which the program cannot end: {name}. They could"
                  + " go on writing, so no switchover begins.",
              "End them before, as a superuser, or have those programs sign in as somebody less.",
              "SELECT pg_terminate_backend({value})"),
          new ReadinessCheck(
              "unheld-role",
              FORBIDS_SWITCHOVER,
              "a role or database turns off both read-only and waiting for standbys",
              ofPrimary(Kind.UNHELD_ROLE),
              "{node} would go on acknowledging sessions with the settings of {name} while it is"
                  + " fenced: what they write would be lost.",
              "Take one of the two settings away.",
              "{value}"),
          new ReadinessCheck(
              "no-wal",
              FORBIDS_SWITCHOVER,
              "a standby answers and receives no WAL",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.first(Kind.RECEIVER).isEmpty())
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} receives no WAL: it lacks what is written now.",
              "Its log says why. See its primary_conninfo, its slot, and whether the WAL that it"
                  + " wants is still there.",
              "SELECT name, setting FROM pg_settings WHERE name LIKE 'primary%'"),
          new ReadinessCheck(
              "cascaded",
              FORBIDS_SWITCHOVER,
              "a standby streams from another standby",
              facts ->
                  facts
                      .standbys()
                      .filter(facts::cascades)
                      .flatMap(standby ->
                          standby
                              .all(Kind.RECEIVER)
                              .map(from ->
                                  Hit.on(standby, from.value() + " port " + from.more(), ""))),
              "{node} streams from another standby, {name}, which a switchover cuts first: it would"
                  + " wait for WAL that cannot come.",
              "Switch over to a standby of the primary, or turn {node} towards the primary before.",
              null),
          new ReadinessCheck(
              "delayed",
              FORBIDS_SWITCHOVER,
              "a standby replays with a delay",
              facts ->
                  facts
                      .standbys()
                      .filter(FollowerFindings::isDelayed)
                      .map(standby ->
                          Hit.on(
                              standby,
                              Long.toString(standby.number("recovery_min_apply_delay") / 1000),
                              "")),
              "{node} replays {name} seconds late: before it could take writes it would have to"
                  + " replay all of that.",
              "Leave it so where the delay is wanted; otherwise take it away.",
              "ALTER SYSTEM SET recovery_min_apply_delay = 0" + RELOAD),
          new ReadinessCheck(
              "replay-held-up",
              FORBIDS_SWITCHOVER,
              "the replay of a standby waits for a query or for a file of the archive",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby ->
                          heldUp(standby).stream().map(wait -> Hit.on(standby, wait, ""))),
              "{node} does not get on with its replay ({name}): before it could take writes it"
                  + " would have to.",
              "End the query that holds it up, or see what restore_command does.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE backend_type = 'client backend' ORDER BY xact_start"));

  private SwitchoverChecks() {}

  /**
   * What the startup process waits for while it neither replays nor waits for the next WAL
   * (PostgreSQL manual, 27.2.3 "pg_stat_activity"); empty while it gets on.
   */
  private static Optional<String> heldUp(Inspection standby) {
    return standby.first(Kind.REPLAY).filter(replay -> !replay.more().isEmpty()).map(Fact::name);
  }
}
