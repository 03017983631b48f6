package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Checks for conditions that block a switchover but not a failover. */
public final class SwitchoverChecks {
  public static final ReadinessCheck LOGICAL_SLOT_LOSS =
      check("logical-slot-loss", FORBIDS_SWITCHOVER)
          .detect(SwitchoverChecks::lostLogicalSlots)
          .texts(
              "the policy preserves logical slots, and a standby cannot take one over",
              "{node} would lose these logical slots in a switchover: {name}.",
              "A new slot or standby is normally ready within a minute, if the consumer is running. Otherwise fix the stated cause. If no copy appears, check that the Failover Dashboard role can connect to the slot's database. To accept the loss, override logical-slot-loss.")
          .overridable(
              "Logical slots that are not ready",
              "Accept that their consumers miss changes",
              "The consumers of these slots stop. They miss every change until their slots are recreated, and may need a new initial copy.");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("subscription", FORBIDS_SWITCHOVER)
              .onPrimary((_, server) ->
                  server
                      .all(Kind.SUBSCRIPTION)
                      .map(it ->
                          Hit.onServer(
                              server, it.name() + " in database " + it.value(), it.more())))
              .texts(
                  "the primary has an enabled subscription (built-in, pglogical or spock)",
                  "{node} has an enabled subscription ({name}) that would keep confirming rows during a switchover, and those rows would be lost.",
                  "Disable the subscription before a switchover, and enable it on the new primary afterwards.")
              .sql("{value}"),
          check("superuser-session", FORBIDS_SWITCHOVER)
              .needs(Input.SESSIONS)
              .onPrimary((context, server) ->
                  server
                      .missingPrivileges(PrivilegeQueries.END_SUPERUSER_SESSIONS)
                      .flatMap(_ -> server.all(Kind.SUPERUSER_SESSION))
                      .filter(it -> !endsWithTakeover(context, it))
                      .map(it -> Hit.onServer(server, it.name() + " via " + it.value(), it.more())))
              .texts(
                  "a superuser is connected to the primary, and the Failover Dashboard role is not a superuser",
                  "{node} has superuser sessions that Failover Dashboard cannot terminate: {name}. They could keep writing during a switchover.",
                  "Terminate them as a superuser, or have those applications use a role that is not a superuser.")
              .sql("SELECT pg_terminate_backend({value})"),
          check("unheld-role", FORBIDS_SWITCHOVER)
              .onPrimary((_, it) -> it.hits(Kind.UNHELD_ROLE))
              .texts(
                  "a role or database turns off both read-only and waiting for standbys",
                  "{node} would keep accepting writes from sessions with the settings of {name} while fenced, and those writes would be lost.",
                  "Remove the override of default_transaction_read_only or of synchronous_commit.")
              .sql("{value}"),
          LOGICAL_SLOT_LOSS,
          check("no-wal", FORBIDS_SWITCHOVER)
              .onStandbys((_, it) -> it.hitIf(!it.has(Kind.RECEIVER)))
              .texts(
                  "a standby responds but receives no WAL",
                  "{node} receives no WAL and is falling behind.",
                  "Check its log, its primary_conninfo, its slot, and whether the primary still has the WAL that it needs.")
              .sql("SELECT name, setting FROM pg_settings WHERE name LIKE 'primary%'"),
          check("cascaded", FORBIDS_SWITCHOVER)
              .onStandbys((context, it) ->
                  it.all(Kind.RECEIVER)
                      .flatMap(from ->
                          it.hitIf(context.isCascading(it), from.value() + " port " + from.more())))
              .texts(
                  "a standby streams from another standby",
                  "{node} streams from another standby, {name}, which a switchover detaches first, so it would not receive the final WAL.",
                  "Switch over to a direct standby, or point {node} at the primary first."),
          check("delayed", FORBIDS_SWITCHOVER)
              .onStandbys((_, it) ->
                  it.hitIf(
                      StandbyFindings.isDelayed(it),
                      Long.toString(it.numericValue("recovery_min_apply_delay") / 1000)))
              .texts(
                  "a standby replays with a delay",
                  "{node} has a replay delay of {name} seconds and must catch up before it can accept writes.",
                  "If the delay is not intended, remove it.")
              .sql("ALTER SYSTEM SET recovery_min_apply_delay = 0" + RELOAD_SQL),
          check("replay-held-up", FORBIDS_SWITCHOVER)
              .needs(Input.SESSIONS)
              .onStandbys(
                  (_, it) -> replayWaitEvent(it).stream().map(event -> Hit.onServer(it, event, "")))
              .texts(
                  "the replay of a standby waits for a query or for a file of the archive",
                  "{node} has stalled WAL replay ({name}) and must catch up before it can accept writes.",
                  "Terminate the conflicting query, or check restore_command.")
              .sql(
                  "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity WHERE backend_type = 'client backend' ORDER BY xact_start"));

  private SwitchoverChecks() {}

  /** A monitored cluster runs this check only in the preview of a takeover, which stops Patroni. */
  private static boolean endsWithTakeover(ReadinessContext context, Fact session) {
    return context.isMonitorOnly() && session.value().startsWith("Patroni");
  }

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
