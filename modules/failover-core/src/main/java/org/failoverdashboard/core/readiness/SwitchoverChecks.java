package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.checkEachStandby;
import static org.failoverdashboard.core.readiness.ReadinessCheck.checkPrimary;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOnPrimary;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOnStandbys;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Checks for conditions that block a switchover but not a failover. */
final class SwitchoverChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "subscription",
              FORBIDS_SWITCHOVER,
              "the primary has an enabled subscription (built-in, pglogical or spock)",
              checkPrimary((_, server) ->
                  server
                      .all(Kind.SUBSCRIPTION)
                      .map(fact ->
                          Hit.onServer(
                              server, fact.name() + " in database " + fact.value(), fact.more()))),
              "{node} has an enabled subscription ({name}) that would keep confirming"
                  + " rows during a switchover, and those rows would be lost.",
              "Disable the subscription before a switchover, and enable it on the new"
                  + " primary afterwards.",
              "{value}"),
          new ReadinessCheck(
              "superuser-session",
              FORBIDS_SWITCHOVER,
              "a superuser is connected to the primary, and the Failover Dashboard role"
                  + " is not a superuser",
              context ->
                  context.primary().stream()
                      .filter(server ->
                          server
                              .missingPrivileges(PrivilegeQueries.END_SUPERUSER_SESSIONS)
                              .findAny()
                              .isPresent())
                      .flatMap(server ->
                          server
                              .all(Kind.SUPERUSER_SESSION)
                              .map(fact ->
                                  Hit.onServer(
                                      server, fact.name() + " via " + fact.value(), fact.more()))),
              "{node} has superuser sessions that Failover Dashboard cannot terminate:"
                  + " {name}. They could keep writing during a switchover.",
              "Terminate them as a superuser, or have those applications use a role"
                  + " that is not a superuser.",
              "SELECT pg_terminate_backend({value})"),
          new ReadinessCheck(
              "unheld-role",
              FORBIDS_SWITCHOVER,
              "a role or database turns off both read-only and waiting for standbys",
              hitsOnPrimary(Kind.UNHELD_ROLE),
              "{node} would keep accepting writes from sessions with the settings of"
                  + " {name} while fenced, and those writes would be lost.",
              "Remove the override of default_transaction_read_only or of" + " synchronous_commit.",
              "{value}"),
          new ReadinessCheck(
              LogicalSlotRules.SLOT_LOSS_RULE,
              FORBIDS_SWITCHOVER,
              "the policy preserves logical slots, and a standby cannot take one over",
              SwitchoverChecks::lostLogicalSlots,
              "{node} would lose these logical slots in a switchover: {name}.",
              "A new slot or standby is normally ready within a minute, if the consumer is running."
                  + " Otherwise fix the stated cause. If no copy appears, check that the Failover"
                  + " Dashboard role can connect to the slot's database. To accept the loss,"
                  + " override logical-slot-loss."),
          new ReadinessCheck(
              "no-wal",
              FORBIDS_SWITCHOVER,
              "a standby responds but receives no WAL",
              hitsOnStandbys(standby -> standby.firstFact(Kind.RECEIVER).isEmpty()),
              "{node} receives no WAL and is falling behind.",
              "Check its log, its primary_conninfo, its slot, and whether the primary"
                  + " still has the WAL that it needs.",
              "SELECT name, setting FROM pg_settings WHERE name LIKE 'primary%'"),
          new ReadinessCheck(
              "cascaded",
              FORBIDS_SWITCHOVER,
              "a standby streams from another standby",
              context ->
                  context
                      .standbys()
                      .filter(context::isCascading)
                      .flatMap(standby ->
                          standby
                              .all(Kind.RECEIVER)
                              .map(from ->
                                  Hit.onServer(
                                      standby, from.value() + " port " + from.more(), ""))),
              "{node} streams from another standby, {name}, which a switchover detaches"
                  + " first, so it would not receive the final WAL.",
              "Switch over to a direct standby, or point {node} at the primary first."),
          new ReadinessCheck(
              "delayed",
              FORBIDS_SWITCHOVER,
              "a standby replays with a delay",
              context ->
                  context
                      .standbys()
                      .filter(StandbyFindings::isDelayed)
                      .map(standby ->
                          Hit.onServer(
                              standby,
                              Long.toString(
                                  standby.numericValue("recovery_min_apply_delay") / 1000),
                              "")),
              "{node} has a replay delay of {name} seconds and must catch up before it"
                  + " can accept writes.",
              "If the delay is not intended, remove it.",
              "ALTER SYSTEM SET recovery_min_apply_delay = 0" + RELOAD_SQL),
          new ReadinessCheck(
              "replay-held-up",
              FORBIDS_SWITCHOVER,
              "the replay of a standby waits for a query or for a file of the archive",
              checkEachStandby((_, standby) ->
                  replayWaitEvent(standby).stream()
                      .map(waitEvent -> Hit.onServer(standby, waitEvent, ""))),
              "{node} has stalled WAL replay ({name}) and must catch up before it can"
                  + " accept writes.",
              "Terminate the conflicting query, or check restore_command.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE backend_type = 'client backend' ORDER BY xact_start"));

  private SwitchoverChecks() {}

  private static Stream<Hit> lostLogicalSlots(ReadinessContext context) {
    List<LogicalSlot> primarySlots =
        context
            .primary()
            .filter(_ -> context.cluster().policy().preserveLogicalSlots())
            .map(primary -> primary.logicalSlots().originals())
            .orElse(List.of());
    return context
        .standbys()
        .filter(standby -> standby.node().promotion() != Promotion.NEVER)
        .flatMap(standby ->
            new LogicalSlotRules(primarySlots, standby.logicalSlots())
                .losses().stream().map(loss -> Hit.onServer(standby, loss, "")));
  }

  /**
   * What the startup process waits for while it neither replays nor waits for the next WAL
   * (PostgreSQL manual, 27.2.3 "pg_stat_activity"); empty while it gets on.
   */
  private static Optional<String> replayWaitEvent(ServerInspection standby) {
    return standby
        .firstFact(Kind.REPLAY)
        .filter(replay -> !replay.more().isEmpty())
        .map(Fact::name);
  }
}
