package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Finds what standbys and subscribers would lack after a failover: slots, WAL or access. */
final class StandbyFindings {
  private static final Set<String> LOOPBACK = Set.of("localhost", "::1");

  private StandbyFindings() {}

  /** Returns whether the privilege to clear this standby's slot name is missing. */
  static boolean requiresSlot(ServerInspection reader) {
    return reader.missing("set-primary-slot-name").findAny().isPresent();
  }

  /**
   * Finds slots that a candidate lacks and that cannot be created automatically, each with the
   * statement that fixes it.
   */
  static Stream<Hit> missingSlots(ReadinessContext facts, Predicate<ServerInspection> readers) {
    return facts
        .standbys()
        .filter(holder -> holder.node().promotion() == Promotion.ALLOWED)
        .filter(holder -> !holder.node().maintenance())
        .filter(holder -> mayNotKeepSlots(holder) || hasNoRoomForSlots(holder))
        .flatMap(holder ->
            facts
                .standbys()
                .filter(reader -> reader != holder && readers.test(reader))
                .map(reader -> reader.setting("primary_slot_name"))
                .filter(slot -> !slot.isEmpty() && !has(holder, slot))
                .map(slot -> Hit.on(holder, slot, making(holder, facts))));
  }

  private static boolean mayNotKeepSlots(ServerInspection server) {
    return server.missing("keep-slots").findAny().isPresent();
  }

  private static boolean hasNoRoomForSlots(ServerInspection server) {
    String most = server.setting("max_replication_slots");
    return !most.isEmpty() && slotsOf(server) >= Long.parseLong(most);
  }

  private static long slotsOf(ServerInspection server) {
    return server.all(Kind.SLOT).count() + server.all(Kind.LOGICAL_SLOT).count();
  }

  /** The setting is read at the start only (PostgreSQL manual, 19.6.1). */
  private static String making(ServerInspection holder, ReadinessContext facts) {
    long room = slotsOf(holder) + facts.cluster().nodes().size();
    return holder
        .missing("keep-slots")
        .findFirst()
        .map(right -> "/* on the primary */ " + right.grant())
        .orElse("/* then restart it */ ALTER SYSTEM SET max_replication_slots = " + room);
  }

  /**
   * Returns whether the standby follows timeline switches, which requires the target {@code latest}
   * (xlogrecovery.c, {@code WaitForWALToBecomeAvailable}).
   */
  static boolean followsPromotions(ServerInspection standby) {
    return Set.of("", "latest").contains(standby.setting("recovery_target_timeline"));
  }

  static boolean isPaused(ServerInspection standby) {
    return standby.first(Kind.REPLAY).filter(replay -> replay.value().equals("paused")).isPresent();
  }

  static boolean isDelayed(ServerInspection standby) {
    return standby.number("recovery_min_apply_delay") > 0;
  }

  /** Reports a cluster-wide finding if every candidate is affected. */
  static Stream<Hit> endedByCommand(ReadinessContext facts) {
    boolean all =
        facts
            .standbys()
            .filter(it -> it.node().promotion() == Promotion.ALLOWED)
            .allMatch(it -> it.first(Kind.FATAL_COMMAND).isPresent());
    return facts
        .standbys()
        .flatMap(standby ->
            standby
                .all(Kind.FATAL_COMMAND)
                .map(command ->
                    new Hit(
                        all ? Optional.empty() : Optional.of(standby.node()),
                        standby.node().name(),
                        command.name())));
  }

  /** Slots of standbys are maintained on every node; those of external consumers are not. */
  static Stream<Hit> otherSlotsLacking(ReadinessContext facts) {
    List<String> ofStandbys =
        facts.servers().stream().map(it -> it.setting("primary_slot_name")).toList();
    List<String> others =
        facts.primary().stream()
            .flatMap(primary -> primary.all(Kind.SLOT))
            .filter(slot -> slot.more().equals("used") && !ofStandbys.contains(slot.name()))
            .map(Fact::name)
            .toList();
    return facts
        .standbys()
        .flatMap(standby ->
            others.stream()
                .filter(slot -> standby.all(Kind.SLOT).noneMatch(it -> it.name().equals(slot)))
                .map(slot -> Hit.on(standby, slot, "")));
  }

  static Stream<Hit> collationMismatches(ReadinessContext facts) {
    String primary = facts.primary().map(StandbyFindings::locales).orElse("");
    return facts
        .standbys()
        .filter(standby -> !primary.isEmpty() && !locales(standby).isEmpty())
        .filter(standby -> !locales(standby).equals(primary))
        .map(standby -> Hit.on(standby, locales(standby), primary));
  }

  private static String locales(ServerInspection server) {
    return server.first(Kind.LOCALES).map(Fact::name).orElse("");
  }

  static Stream<Hit> logicalSlotsLacking(ReadinessContext facts, ServerInspection standby) {
    return facts.primary().stream()
        .flatMap(primary -> primary.all(Kind.LOGICAL_SLOT))
        .filter(slot -> !LogicalSlot.isCopy(slot.name()))
        .filter(slot ->
            standby
                .all(Kind.LOGICAL_SLOT)
                .noneMatch(
                    there -> there.name().equals(slot.name()) && there.more().equals("ready")))
        .map(slot -> Hit.on(standby, slot.name(), slot.value()));
  }

  /** A slot that retains no WAL counts only if it can be recreated. */
  static boolean has(ServerInspection server, String slot) {
    return server
        .all(Kind.SLOT)
        .filter(there -> there.name().equals(slot))
        .anyMatch(there -> there.value().isEmpty() || !mayNotKeepSlots(server));
  }

  static boolean lacksGoneWal(ReadinessContext facts, ServerInspection standby) {
    long held = standby.number(Kind.POSITION).orElse(Long.MAX_VALUE);
    return facts.primary().flatMap(it -> it.number(Kind.OLDEST_WAL)).orElse(0L) > held;
  }

  /** Lists the WAL features that the primary has and the standby lacks. */
  static Stream<String> missingWalFeatures(ServerInspection primary, ServerInspection standby) {
    return Stream.concat(
        primary.archives() && !standby.archives()
            ? Stream.of("WAL archiving would stop, which breaks point-in-time recovery")
            : Stream.empty(),
        decodes(primary) && !decodes(standby)
            ? Stream.of(
                "logical decoding would be unavailable, which stops subscribers and change"
                    + " data capture")
            : Stream.empty());
  }

  private static boolean decodes(ServerInspection server) {
    return server.setting("wal_level").equals("logical");
  }

  /** Finds standbys whose password file has no entry for another candidate. */
  static Stream<Hit> withoutPassword(ReadinessContext facts) {
    return facts
        .standbys()
        .flatMap(standby ->
            facts.cluster().nodes().stream()
                .filter(node -> !node.equals(standby.node()))
                .filter(node -> node.promotion() == Promotion.ALLOWED)
                .filter(node -> !findsPassword(standby, node))
                .map(node -> Hit.on(standby, node.name(), node.replicationAddress().toString())));
  }

  /**
   * True also where it needs none, or nothing is known. Hosts are compared as they are written
   * (fe-connect.c, {@code passwordFromFile}).
   */
  static boolean findsPassword(ServerInspection standby, Node upstream) {
    HostPort address = upstream.replicationAddress();
    return standby.first(Kind.PASSWORD_LINE).isEmpty()
        || standby
            .all(Kind.PASSWORD_LINE)
            .anyMatch(line ->
                List.of("*", address.host()).contains(line.name())
                    && List.of("*", Integer.toString(address.port())).contains(line.value()));
  }

  /** Finds standbys that no other standby could stream from, each with the fix. */
  static Stream<Hit> notFollowed(ReadinessContext facts) {
    boolean checked = facts.standbys().anyMatch(it -> it.first(Kind.CHECKS_HOST).isPresent());
    boolean apart =
        facts.cluster().nodes().stream()
            .map(node -> node.replicationAddress().host())
            .noneMatch(host -> host.startsWith("127.") || LOOPBACK.contains(host));
    return facts
        .standbys()
        .flatMap(standby ->
            Stream.concat(
                standby
                    .all(Kind.OTHER_HOST)
                    .filter(host -> checked)
                    .map(host ->
                        Hit.on(
                            standby,
                            "its certificate is not valid for %s, and the standbys verify the host name"
                                .formatted(host.name()),
                            "Add that name to the certificate, or set the node's"
                                + " replication address to a name in the certificate.")),
                standby
                    .all(Kind.STREAMS_TO_NOBODY)
                    .filter(it -> apart)
                    .map(it ->
                        Hit.on(
                            standby,
                            "its pg_hba.conf allows no replication connections from"
                                + " other hosts",
                            "Copy the primary's replication entries to its pg_hba.conf"
                                + " and reload."))));
  }
}
