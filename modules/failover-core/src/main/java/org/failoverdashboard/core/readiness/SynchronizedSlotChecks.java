package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofSeconds;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;

/**
 * Checks {@code synchronized_standby_slots}. The consumer of a failover slot receives a change only
 * after every listed slot has confirmed it (PostgreSQL's slot.c, {@code StandbySlotsHaveCaughtup}).
 */
final class SynchronizedSlotChecks {
  private static final String SET_SLOTS_SQL =
      "ALTER SYSTEM SET synchronized_standby_slots = '{value}'" + RELOAD_SQL;

  private static final String TRADE_OFF_NOTE =
      " Consumers can get ahead of an unlisted standby, and keep changes that a failover to it loses.";

  /** One readiness check may run while a standby reconnects. */
  private static final Duration TWO_CHECKS = ofSeconds(40);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("logical-consumers-blocked", WORTH_KNOWING)
              .onPrimary((context, server) ->
                  findProblemSlots(server, slot -> problemOnPrimary(context, server, slot))
                      .filter(_ -> hasFailoverSlot(server)))
              .texts(
                  "the primary has a failover slot, and its synchronized_standby_slots names an inactive, missing or invalidated slot",
                  "Logical consumers of {node} are blocked: synchronized_standby_slots makes them wait for {name}.",
                  "Restore the standby, or remove its slot from the list until it streams again."
                      + TRADE_OFF_NOTE)
              .sql(SET_SLOTS_SQL)
              .urgent("Logical consumers blocked")
              .warning(
                  TWO_CHECKS, Evidence.CHECK_PASSES, "Logical consumers no longer wait for a slot"),
          check("subscribers-would-wait", WORTH_KNOWING)
              .onStandbys((context, standby) ->
                  findProblemSlots(
                      standby,
                      slot ->
                          Optional.of(slot)
                              .filter(_ -> blocksAfterFailover(context, standby, slot))))
              .texts(
                  "synchronized_standby_slots of a standby names its own slot, the primary's, or one that it lacks",
                  "If {node} is promoted, its logical subscribers may stall: synchronized_standby_slots makes them wait for {name}.",
                  "List only the slots of the other standbys, and add a former primary's slot after it has rejoined."
                      + TRADE_OFF_NOTE)
              .sql(SET_SLOTS_SQL),
          check("logical-consumers-unprotected", WORTH_KNOWING)
              .detect(SynchronizedSlotChecks::findUnlistedStandbys)
              .texts(
                  "a standby has a synchronized slot, and the primary's synchronized_standby_slots does not name that standby's slot",
                  "Logical consumers can get ahead of {node}. A failover to it drops its synchronized slots, so that they stop instead of skipping commits.",
                  "Failover Dashboard lists a standby once it has caught up. That needs this grant, and PostgreSQL 17.7, 18.1 or later. If the list is your own, add the standby's slot, or reset the setting.")
              .sql("GRANT ALTER SYSTEM ON PARAMETER synchronized_standby_slots TO {value}"));

  private SynchronizedSlotChecks() {}

  /**
   * Returns a hit for each listed slot with a problem. Its value is the list without such slots.
   */
  private static Stream<Hit> findProblemSlots(
      ServerInspection server, Function<String, Optional<String>> problemFinder) {
    List<String> listedSlots = listedSlots(server);
    List<String> remainingSlots =
        listedSlots.stream().filter(slot -> problemFinder.apply(slot).isEmpty()).toList();
    String value =
        hasManagedList(server)
            ? SynchronizedStandbySlots.format(remainingSlots)
            : String.join(", ", remainingSlots);
    return listedSlots.stream()
        .flatMap(slot -> problemFinder.apply(slot).stream())
        .map(text -> Hit.onServer(server, text, value));
  }

  private static List<String> listedSlots(ServerInspection server) {
    return Stream.of(
            server
                .setting(SynchronizedStandbySlots.SETTING)
                .toLowerCase(Locale.ROOT)
                .split("[\",\\s]+"))
        .filter(slot -> !slot.isEmpty())
        .toList();
  }

  private static boolean hasManagedList(ServerInspection server) {
    return SynchronizedStandbySlots.isManaged(server.setting(SynchronizedStandbySlots.SETTING));
  }

  private static Stream<Hit> findUnlistedStandbys(ReadinessContext context) {
    ServerInspection primary = context.primary().orElse(null);
    if (primary == null
        || !context.cluster().policy().preserveLogicalSlots()
        || context.isMonitorOnly()) {
      return Stream.empty();
    }
    String role = primary.firstFact(Kind.SERVER).map(ServerInspection.Fact::more).orElse("");
    return context
        .promotionAllowedStandbys()
        .filter(standby ->
            standby.logicalSlots().slots().stream().anyMatch(it -> it.is(LogicalSlot.Flag.SYNCED)))
        .filter(standby -> !listedSlots(primary).contains(standby.setting("primary_slot_name")))
        .map(standby -> Hit.onServer(standby, "", role));
  }

  private static boolean hasFailoverSlot(ServerInspection primary) {
    return !primary.inRecovery()
        && primary.logicalSlots().originals().stream()
            .anyMatch(it -> it.is(LogicalSlot.Flag.FAILOVER));
  }

  private static Optional<String> problemOnPrimary(
      ReadinessContext context, ServerInspection primary, String slot) {
    if (primary.all(Kind.SLOT).noneMatch(it -> it.name().equals(slot))) {
      return Optional.of(slot + " (missing)");
    }
    if (primary.hasInvalidatedSlot(slot)) {
      return Optional.of(slot + " (invalidated)");
    }
    return primary.hasActiveSlot(slot) || isAdvancedAutomatically(context, primary, slot)
        ? Optional.empty()
        : Optional.of(slot + " (inactive)");
  }

  /** Slot maintenance advances the primary's own slot and those of cascading standbys. */
  private static boolean isAdvancedAutomatically(
      ReadinessContext context, ServerInspection primary, String slot) {
    boolean slotsMaintained =
        !context.isMonitorOnly()
            && !context.cluster().paused()
            && !primary.node().maintenance()
            && !primary.lacks("keep-slots")
            && primary.all(Kind.SLOT_RETENTION).anyMatch(it -> it.name().equals(slot));
    return slotsMaintained
        && context.respondingServers().anyMatch(owner -> ownsSlot(owner, slot))
        && (ownsSlot(primary, slot) || context.standbys().anyMatch(it -> it.hasActiveSlot(slot)));
  }

  private static boolean blocksAfterFailover(
      ReadinessContext context, ServerInspection standby, String slot) {
    // pg_basebackup copies primary_slot_name, so the primary can carry a name that a standby uses.
    boolean ownedByPrimary =
        context.primary().filter(it -> ownsSlot(it, slot) && !it.hasActiveSlot(slot)).isPresent();
    return !hasManagedList(standby)
        && (ownedByPrimary
            || ownsSlot(standby, slot)
            || !StandbyFindings.hasUsableSlot(standby, slot));
  }

  private static boolean ownsSlot(ServerInspection server, String slot) {
    return server.setting("primary_slot_name").equals(slot);
  }
}
