package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofPrimary;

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
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "subscription",
              FORBIDS_SWITCHOVER,
              "the primary has an enabled subscription (built-in, pglogical or spock)",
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
              facts ->
                  facts.primary().stream()
                      .filter(server ->
                          server.missing(PrivilegeQueries.SUPERUSERS).findAny().isPresent())
                      .flatMap(server ->
                          server
                              .all(Kind.SUPERUSER_SESSION)
                              .map(found ->
                                  Hit.on(
                                      server,
                                      found.name() + " via " + found.value(),
                                      found.more()))),
              "{node} has superuser sessions that Failover Dashboard cannot terminate:"
                  + " {name}. They could keep writing during a switchover.",
              "Terminate them as a superuser, or have those applications use a role"
                  + " that is not a superuser.",
              "SELECT pg_terminate_backend({value})"),
          new ReadinessCheck(
              "unheld-role",
              FORBIDS_SWITCHOVER,
              "a role or database turns off both read-only and waiting for standbys",
              ofPrimary(Kind.UNHELD_ROLE),
              "{node} would keep accepting writes from sessions with the settings of"
                  + " {name} while fenced, and those writes would be lost.",
              "Remove the override of default_transaction_read_only or of" + " synchronous_commit.",
              "{value}"),
          new ReadinessCheck(
              LogicalSlotRules.LOSS,
              FORBIDS_SWITCHOVER,
              "the policy preserves logical slots, and a standby cannot take one over",
              SwitchoverChecks::lostLogicalSlots,
              "{node} would lose these logical slots in a switchover: {name}.",
              "A new slot or standby is normally ready within a minute, if the consumer is running."
                  + " Otherwise fix the stated cause. If no copy appears, check that the Failover"
                  + " Dashboard role can connect to the slot's database. To accept the loss,"
                  + " override logical-slot-loss.",
              null),
          new ReadinessCheck(
              "no-wal",
              FORBIDS_SWITCHOVER,
              "a standby responds but receives no WAL",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.first(Kind.RECEIVER).isEmpty())
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} receives no WAL and is falling behind.",
              "Check its log, its primary_conninfo, its slot, and whether the primary"
                  + " still has the WAL that it needs.",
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
              "{node} streams from another standby, {name}, which a switchover detaches"
                  + " first, so it would not receive the final WAL.",
              "Switch over to a direct standby, or point {node} at the primary first.",
              null),
          new ReadinessCheck(
              "delayed",
              FORBIDS_SWITCHOVER,
              "a standby replays with a delay",
              facts ->
                  facts
                      .standbys()
                      .filter(StandbyFindings::isDelayed)
                      .map(standby ->
                          Hit.on(
                              standby,
                              Long.toString(standby.number("recovery_min_apply_delay") / 1000),
                              "")),
              "{node} has a replay delay of {name} seconds and must catch up before it"
                  + " can accept writes.",
              "If the delay is not intended, remove it.",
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
              "{node} has stalled WAL replay ({name}) and must catch up before it can"
                  + " accept writes.",
              "Terminate the conflicting query, or check restore_command.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE backend_type = 'client backend' ORDER BY xact_start"));

  private SwitchoverChecks() {}

  private static Stream<Hit> lostLogicalSlots(ReadinessContext facts) {
    List<LogicalSlot> originals =
        facts
            .primary()
            .filter(_ -> facts.cluster().policy().preserveLogicalSlots())
            .map(primary -> primary.logicalSlots().originals())
            .orElse(List.of());
    return facts
        .standbys()
        .filter(standby -> standby.node().promotion() != Promotion.NEVER)
        .flatMap(standby ->
            new LogicalSlotRules(originals, standby.logicalSlots())
                .losses().stream().map(loss -> Hit.on(standby, loss, "")));
  }

  /**
   * What the startup process waits for while it neither replays nor waits for the next WAL
   * (PostgreSQL manual, 27.2.3 "pg_stat_activity"); empty while it gets on.
   */
  private static Optional<String> heldUp(ServerInspection standby) {
    return standby.first(Kind.REPLAY).filter(replay -> !replay.more().isEmpty()).map(Fact::name);
  }
}
