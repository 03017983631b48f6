package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.network.HostPort;

/** What standbys and subscribers would miss after a failover: slots, WAL, and being let in. */
final class FollowerFindings {
  private static final Set<String> LOOPBACK = Set.of("localhost", "::1");

  private FollowerFindings() {}

  /** The program may not have it stream without its slot. */
  static boolean isBound(Inspection reader) {
    return reader.missing("set-primary-slot-name").findAny().isPresent();
  }

  /**
   * Of the standbys that stream by a slot, those whose slot another standby lacks that may lead,
   * where the program cannot make it; with the statement that lets it.
   */
  static Stream<Hit> missingSlots(ClusterFacts facts, Predicate<Inspection> readers) {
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

  private static boolean mayNotKeepSlots(Inspection server) {
    return server.missing("keep-slots").findAny().isPresent();
  }

  private static boolean hasNoRoomForSlots(Inspection server) {
    String most = server.setting("max_replication_slots");
    return !most.isEmpty() && slotsOf(server) >= Long.parseLong(most);
  }

  private static long slotsOf(Inspection server) {
    return server.all(Kind.SLOT).count() + server.all(Kind.LOGICAL_SLOT).count();
  }

  /** The setting is read at the start only (PostgreSQL manual, 19.6.1). */
  private static String making(Inspection holder, ClusterFacts facts) {
    long room = slotsOf(holder) + facts.cluster().nodes().size();
    return holder
        .missing("keep-slots")
        .findFirst()
        .map(right -> "/* on the primary */ " + right.grant())
        .orElse("/* then restart it */ ALTER SYSTEM SET max_replication_slots = " + room);
  }

  /**
   * Whether it goes over to the timeline of a new primary: only one that is to recover to the
   * latest looks for others (xlogrecovery.c, {@code WaitForWALToBecomeAvailable}).
   */
  static boolean followsPromotions(Inspection standby) {
    return Set.of("", "latest").contains(standby.setting("recovery_target_timeline"));
  }

  static boolean isPaused(Inspection standby) {
    return standby.first(Kind.REPLAY).filter(replay -> replay.value().equals("paused")).isPresent();
  }

  static boolean isDelayed(Inspection standby) {
    return standby.number("recovery_min_apply_delay") > 0;
  }

  /** A matter of the whole cluster where no other standby is left. */
  static Stream<Hit> endedByCommand(ClusterFacts facts) {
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

  /** Slots of standbys the program keeps on every node; of others it does not know the place. */
  static Stream<Hit> otherSlotsLacking(ClusterFacts facts) {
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

  static Stream<Hit> sortingOtherwise(ClusterFacts facts) {
    String primary = facts.primary().map(FollowerFindings::locales).orElse("");
    return facts
        .standbys()
        .filter(standby -> !primary.isEmpty() && !locales(standby).isEmpty())
        .filter(standby -> !locales(standby).equals(primary))
        .map(standby -> Hit.on(standby, locales(standby), primary));
  }

  private static String locales(Inspection server) {
    return server.first(Kind.LOCALES).map(Fact::name).orElse("");
  }

  static Stream<Hit> logicalSlotsLacking(ClusterFacts facts, Inspection standby) {
    return facts.primary().stream()
        .flatMap(primary -> primary.all(Kind.LOGICAL_SLOT))
        .filter(slot ->
            standby
                .all(Kind.LOGICAL_SLOT)
                .noneMatch(
                    there -> there.name().equals(slot.name()) && there.more().equals("ready")))
        .map(slot -> Hit.on(standby, slot.name(), slot.value()));
  }

  /**
   * The slots that logical subscribers of a new primary would wait for in vain: its own, by which
   * nobody streams from it, and those that it lacks (slot.c, {@code StandbySlotsHaveCaughtup}).
   * With them what is left of the setting without.
   */
  static Stream<Hit> awaitedInVain(Inspection standby) {
    List<String> awaited =
        Stream.of(standby.setting("synchronized_standby_slots").split("[\", ]+"))
            .filter(slot -> !slot.isEmpty())
            .toList();
    List<String> kept =
        awaited.stream()
            .filter(slot -> !slot.equals(standby.setting("primary_slot_name")))
            .filter(slot -> has(standby, slot))
            .toList();
    return awaited.stream()
        .filter(slot -> !kept.contains(slot))
        .map(slot -> Hit.on(standby, slot, String.join(", ", kept)));
  }

  /** One that keeps no WAL is none, unless the program makes it anew. */
  private static boolean has(Inspection server, String slot) {
    return server
        .all(Kind.SLOT)
        .filter(there -> there.name().equals(slot))
        .anyMatch(there -> there.value().isEmpty() || !mayNotKeepSlots(server));
  }

  static boolean lacksGoneWal(ClusterFacts facts, Inspection standby) {
    long held = standby.number(Kind.POSITION).orElse(Long.MAX_VALUE);
    return facts.primary().flatMap(it -> it.number(Kind.OLDEST_WAL)).orElse(0L) > held;
  }

  /** What becomes of the primary's WAL, and not of that standby's: each has its own files. */
  static Stream<String> lessKept(Inspection primary, Inspection standby) {
    return Stream.concat(
        archives(primary) && !archives(standby)
            ? Stream.of("its WAL would not be archived, and no backup could be brought up to date")
            : Stream.empty(),
        decodes(primary) && !decodes(standby)
            ? Stream.of("nobody could decode its WAL: subscribers and change capture would stop")
            : Stream.empty());
  }

  private static boolean archives(Inspection server) {
    return Set.of("on", "always").contains(server.setting("archive_mode"))
        && (server.setting("archive_command").equals("true")
            || server.setting("archive_library").equals("true"));
  }

  private static boolean decodes(Inspection server) {
    return server.setting("wal_level").equals("logical");
  }

  /** The standbys that find no password for another node, each with that one and its address. */
  static Stream<Hit> withoutPassword(ClusterFacts facts) {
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
  static boolean findsPassword(Inspection standby, Node upstream) {
    HostPort address = upstream.replicationAddress();
    return standby.first(Kind.PASSWORD_LINE).isEmpty()
        || standby
            .all(Kind.PASSWORD_LINE)
            .anyMatch(line ->
                List.of("*", address.host()).contains(line.name())
                    && List.of("*", Integer.toString(address.port())).contains(line.value()));
  }

  /** The standbys from which no other could stream, by what they ask and say; with the way out. */
  static Stream<Hit> notFollowed(ClusterFacts facts) {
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
                            "its certificate is not for %s, and standbys check that"
                                .formatted(host.name()),
                            "Have that name in its certificate, or give the node the replication"
                                + " address that stands there.")),
                standby
                    .all(Kind.STREAMS_TO_NOBODY)
                    .filter(it -> apart)
                    .map(it ->
                        Hit.on(
                            standby,
                            "its pg_hba.conf lets nobody stream from another host",
                            "Add the lines for replication that the primary has, and reload."))));
  }
}
