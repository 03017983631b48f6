package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Finds what standbys and subscribers would lack after a failover: slots, WAL or access. */
final class StandbyFindings {
  private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "::1");

  private StandbyFindings() {}

  /** Returns whether the privilege to clear this standby's slot name is missing. */
  static boolean requiresSlot(ServerInspection standby) {
    return standby.lacks("set-primary-slot-name");
  }

  /**
   * Finds slots that a candidate lacks and that cannot be created automatically, each with the
   * statement that fixes it.
   */
  static Stream<Hit> missingSlots(
      ReadinessContext context, Predicate<ServerInspection> standbyFilter) {
    return context
        .promotionAllowedStandbys()
        .filter(candidate -> !candidate.node().maintenance())
        .filter(candidate -> candidate.lacks("keep-slots") || isAtSlotLimit(candidate))
        .flatMap(candidate ->
            context
                .standbys()
                .filter(standby -> standby != candidate && standbyFilter.test(standby))
                .map(standby -> standby.setting("primary_slot_name"))
                .filter(slot -> !slot.isEmpty() && !hasUsableSlot(candidate, slot))
                .map(
                    slot -> Hit.onServer(candidate, slot, slotCreationRemedy(candidate, context))));
  }

  private static boolean isAtSlotLimit(ServerInspection server) {
    String maxSlots = server.setting("max_replication_slots");
    return !maxSlots.isEmpty() && countSlots(server) >= Long.parseLong(maxSlots);
  }

  private static long countSlots(ServerInspection server) {
    return server.all(Kind.SLOT).count() + server.all(Kind.LOGICAL_SLOT).count();
  }

  /** The setting is read at the start only (PostgreSQL manual, 19.6.1). */
  private static String slotCreationRemedy(ServerInspection candidate, ReadinessContext context) {
    long requiredSlots = countSlots(candidate) + context.cluster().nodes().size();
    return candidate
        .missingPrivileges("keep-slots")
        .findFirst()
        .map(right -> "/* on the primary */ " + right.grant())
        .orElse("/* then restart it */ ALTER SYSTEM SET max_replication_slots = " + requiredSlots);
  }

  /**
   * Returns whether the standby follows timeline switches, which requires the target {@code latest}
   * (xlogrecovery.c, {@code WaitForWALToBecomeAvailable}).
   */
  static boolean followsTimelineSwitches(ServerInspection standby) {
    return Set.of("", "latest").contains(standby.setting("recovery_target_timeline"));
  }

  static boolean isPaused(ServerInspection standby) {
    return standby
        .firstFact(Kind.REPLAY)
        .filter(replay -> replay.value().equals("paused"))
        .isPresent();
  }

  static boolean isDelayed(ServerInspection standby) {
    return standby.numericValue("recovery_min_apply_delay") > 0;
  }

  /** Reports a cluster-wide finding if every candidate is affected. */
  static Stream<Hit> findFatalCommands(ReadinessContext context) {
    boolean allStandbysAffected =
        context.promotionAllowedStandbys().allMatch(it -> it.has(Kind.FATAL_COMMAND));
    return context
        .standbys()
        .flatMap(standby ->
            standby
                .all(Kind.FATAL_COMMAND)
                .map(command ->
                    new Hit(
                        allStandbysAffected ? Optional.empty() : Optional.of(standby.node()),
                        standby.node().name(),
                        command.name())));
  }

  /** Finds the slots of external consumers that a standby has neither itself nor as a copy. */
  static Stream<Hit> findMissingExternalSlots(ReadinessContext context) {
    List<String> standbySlots =
        context.servers().stream().map(it -> it.setting("primary_slot_name")).toList();
    List<String> externalSlots =
        context
            .primaryFacts(Kind.SLOT)
            .filter(slot -> slot.more().equals("used") && !standbySlots.contains(slot.name()))
            .map(Fact::name)
            .toList();
    return context
        .promotionAllowedStandbys()
        .flatMap(standby ->
            externalSlots.stream()
                .filter(slot ->
                    standby
                        .all(Kind.SLOT)
                        .map(Fact::name)
                        .noneMatch(it -> it.equals(slot) || it.equals(WalSlotCopy.nameFor(slot))))
                .map(slot -> Hit.onServer(standby, slot, "")));
  }

  static Stream<Hit> findMissingLogicalSlots(ReadinessContext context, ServerInspection standby) {
    return context
        .primaryFacts(Kind.LOGICAL_SLOT)
        .filter(slot -> !LogicalSlot.isCopy(slot.name()))
        .filter(slot ->
            standby
                .all(Kind.LOGICAL_SLOT)
                .noneMatch(existingSlot ->
                    existingSlot.name().equals(slot.name()) && existingSlot.more().equals("ready")))
        .map(slot -> Hit.onServer(standby, slot.name(), slot.value()));
  }

  /** A slot that retains no WAL counts only if it can be recreated. */
  static boolean hasUsableSlot(ServerInspection server, String slot) {
    return server
        .all(Kind.SLOT)
        .filter(existingSlot -> existingSlot.name().equals(slot))
        .anyMatch(existingSlot -> existingSlot.value().isEmpty() || !server.lacks("keep-slots"));
  }

  static boolean needsRemovedWal(ReadinessContext context, ServerInspection standby) {
    long position = standby.numericValue(Kind.POSITION).orElse(Long.MAX_VALUE);
    return context.primary().flatMap(it -> it.numericValue(Kind.OLDEST_WAL)).orElse(0L) > position;
  }

  /** Finds standbys whose password file has no entry for another candidate. */
  static Stream<Hit> findMissingPasswords(ReadinessContext context, ServerInspection standby) {
    return context.cluster().nodes().stream()
        .filter(node -> !node.equals(standby.node()) && node.promotion().mayBecomePrimary())
        .filter(node -> !hasPasswordFor(standby, node))
        .map(node -> Hit.onServer(standby, node.name(), node.replicationAddress().toString()));
  }

  /**
   * True also where it needs none, or nothing is known. Hosts are compared as they are written
   * (fe-connect.c, {@code passwordFromFile}).
   */
  static boolean hasPasswordFor(ServerInspection standby, Node upstream) {
    HostPort address = upstream.replicationAddress();
    return !standby.has(Kind.PASSWORD_LINE)
        || standby
            .all(Kind.PASSWORD_LINE)
            .anyMatch(line ->
                List.of("*", address.host()).contains(line.name())
                    && List.of("*", Integer.toString(address.port())).contains(line.value()));
  }

  /** Finds standbys that no other standby could stream from, each with the fix. */
  static Stream<Hit> findUnusableUpstreams(ReadinessContext context, ServerInspection standby) {
    boolean verifiesHost = context.standbys().anyMatch(it -> it.has(Kind.CHECKS_HOST));
    boolean separateHosts =
        context.cluster().nodes().stream()
            .map(node -> node.replicationAddress().host())
            .noneMatch(host -> host.startsWith("127.") || LOOPBACK_HOSTS.contains(host));
    return Stream.concat(
        standby
            .all(Kind.OTHER_HOST)
            .filter(host -> verifiesHost)
            .map(host ->
                Hit.onServer(
                    standby,
                    "its certificate is not valid for %s, and the standbys verify the host name"
                        .formatted(host.name()),
                    "Add that name to the certificate, or set the node's replication address to a name in the certificate.")),
        standby
            .all(Kind.NO_REPLICATION_ENTRY)
            .filter(it -> separateHosts)
            .map(it ->
                Hit.onServer(
                    standby,
                    "its pg_hba.conf allows no replication connections from other hosts",
                    "Copy the primary's replication entries to its pg_hba.conf and reload.")));
  }

  /** Finds the expired certificates of the servers that standbys may have to stream from. */
  static Stream<Hit> findExpiredCertificates(ReadinessContext context) {
    boolean verified = context.standbys().anyMatch(it -> it.has(Kind.CHECKS_CERTIFICATE));
    return context
        .respondingServers()
        .filter(server -> !server.inRecovery() || server.node().promotion() != Promotion.NEVER)
        .filter(server ->
            verified && server.all(Kind.CERTIFICATE).anyMatch(it -> it.more().equals("expired")))
        .map(server -> Hit.clusterWide(server.node().name(), ""));
  }
}
