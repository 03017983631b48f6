package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.domain.MaintenanceRules.LIMIT_SETTINGS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;

/** Checks that the standbys and the former primary could follow a new primary. */
final class RejoinChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "wal-gone",
              LONG_WAY_BACK,
              "a standby is not streaming, and the primary has removed WAL that it needs",
              context ->
                  context
                      .standbys()
                      .filter(standby ->
                          standby.firstFact(Kind.RECEIVER).isEmpty()
                              && !standby.setting("restore_command").equals("true"))
                      .filter(standby -> StandbyFindings.needsRemovedWal(context, standby))
                      .map(standby -> Hit.onServer(standby, "", "")),
              "{node} cannot catch up: the primary has removed WAL that it needs.",
              "Rebuild it from a new base backup, and use a replication slot."),
          new ReadinessCheck(
              "slots-missing",
              LONG_WAY_BACK,
              "a standby lacks another standby's slot that cannot be created; commits"
                  + " would not block",
              context ->
                  StandbyFindings.missingSlots(
                      context,
                      standby ->
                          !context.isSynchronous() || !StandbyFindings.requiresSlot(standby)),
              "{node} lacks the replication slot {name}: after its promotion, the"
                  + " standby using that slot would stream without a slot or not at all.",
              "Allow the Failover Dashboard role to create slots, and raise"
                  + " max_replication_slots if needed (requires a restart). Slots are then"
                  + " maintained on every node.",
              "{value}"),
          new ReadinessCheck(
              "not-followed",
              LONG_WAY_BACK,
              "replication is asynchronous, and no standby could stream from a promoted"
                  + " standby",
              context ->
                  context.isSynchronous()
                      ? Stream.empty()
                      : StandbyFindings.findUnusableUpstreams(context),
              "{node} would have no standbys after its promotion: {name}.",
              "{value}"),
          new ReadinessCheck(
              "standby-refused",
              LONG_WAY_BACK,
              "a standby that may be promoted has no line in its pg_hba.conf for the address from"
                  + " which another one streams",
              HbaRules::findRejectedStandbys,
              "{node} would reject replication connections from {name} after its promotion.",
              "Copy the primary's pg_hba.conf replication entry for {value} and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "no-password-line",
              LONG_WAY_BACK,
              "a standby's password file has no entry for another promotable node",
              StandbyFindings::findMissingPasswords,
              "{node} could not stream from {name} after a failover: its password file"
                  + " has no entry for {value}.",
              "Add an entry to the password file on {node}, or use * as host and port."
                  + " No reload is needed."),
          new ReadinessCheck(
              "timeline-fixed",
              LONG_WAY_BACK,
              "recovery_target_timeline of a standby is not latest",
              context ->
                  context
                      .standbys()
                      .filter(standby -> !StandbyFindings.followsTimelineSwitches(standby))
                      .map(standby ->
                          Hit.onServer(standby, standby.setting("recovery_target_timeline"), "")),
              "{node} would never follow a new primary: its recovery_target_timeline is {name}.",
              "Set it to latest, and restart {node}.",
              "ALTER SYSTEM SET recovery_target_timeline = 'latest'"),
          new ReadinessCheck(
              "limits-above-others",
              LONG_WAY_BACK,
              "a standby that may be promoted has a higher limit than another server",
              RejoinChecks::findHigherLimits,
              "If a standby with a higher {name} is promoted, {node} will stop"
                  + " replaying or fail to start as a standby.",
              "Raise the setting and schedule a restart of {node}. Pause the cluster"
                  + " before restarting a primary.",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "shared-slot",
              LONG_WAY_BACK,
              "two standbys use the same slot name on different servers",
              RejoinChecks::sharedSlots,
              "{node} shares the slot name {name} with another standby, so only one of"
                  + " them could stream from a new primary.",
              "Create the slot {value} on its upstream server, and set"
                  + " primary_slot_name on {node}.",
              "ALTER SYSTEM SET primary_slot_name = '{value}'" + RELOAD_SQL),
          new ReadinessCheck(
              "no-rewind",
              LONG_WAY_BACK,
              "the primary has neither wal_log_hints nor data checksums",
              context ->
                  context.primary().stream()
                      .filter(server ->
                          server.setting("wal_log_hints").equals("off")
                              && server.setting("data_checksums").equals("off"))
                      .map(server -> Hit.onServer(server, describeCopyRisk(context), "")),
              "{node} would need {name}:" + " pg_rewind requires wal_log_hints or data checksums.",
              "Run failover setup {address} --restart on. Or enable wal_log_hints on {node} and on each standby, then run a rolling restart.",
              "ALTER SYSTEM SET wal_log_hints = on"),
          // PostgreSQL's libpq_source.c, init_libpq_conn.
          new ReadinessCheck(
              "no-rewind-from",
              LONG_WAY_BACK,
              "a standby has full_page_writes off",
              context ->
                  context
                      .standbys()
                      .filter(standby -> standby.setting("full_page_writes").equals("off"))
                      .map(standby -> Hit.onServer(standby, describeCopyRisk(context), "")),
              "If {node} is promoted, the former primary would need {name}:"
                  + " pg_rewind requires full_page_writes on its source.",
              "Enable full_page_writes, unless base backups are quick and the file"
                  + " system prevents torn pages.",
              "ALTER SYSTEM SET full_page_writes = on" + RELOAD_SQL),
          new ReadinessCheck(
              "wal-not-retained",
              LONG_WAY_BACK,
              "a node of a cluster with standbys has a wal_keep_size of 0",
              context ->
                  retentionHits(context, server -> server.setting("wal_keep_size").equals("0")),
              "WAL is not retained on {name}.",
              "{value}"),
          new ReadinessCheck(
              "wal-retention-low",
              Finding.Severity.WORTH_KNOWING,
              "a node's wal_keep_size is above 0 but below its max_wal_size",
              context ->
                  retentionHits(
                      context,
                      server ->
                          server.numericValue("wal_keep_size") > 0
                              && server.numericValue("wal_keep_size")
                                  < server.numericValue("max_wal_size")),
              "Less WAL than max_wal_size is retained on {name}.",
              "{value}"),
          new ReadinessCheck(
              "no-rejoin-command",
              LONG_WAY_BACK,
              "a node has neither host access nor a rejoin command",
              context ->
                  context.deployment().rejoins() || context.cluster().nodes().size() == 1
                      ? Stream.empty()
                      : Stream.of(Hit.clusterWide("", "")),
              "A former primary must be rejoined as a standby manually.",
              "Run failover setup {address}, or set FAILOVER_REJOIN_COMMAND."),
          new ReadinessCheck(
              "rejoins-uncounted",
              LONG_WAY_BACK,
              "a node's synchronous standby name differs from its node name, and the"
                  + " rejoin command does not receive it",
              RejoinChecks::findUncountedRejoins,
              "After a failover, {node} would rejoin under its node name and not count"
                  + " as synchronous: commits wait for {name}.",
              "Add the application_name placeholder to FAILOVER_REJOIN_COMMAND and use"
                  + " it in the script. See docs/operations/rejoin.md."));

  private RejoinChecks() {}

  /** Says when a former primary that cannot be rewound is copied, and how large the copy is. */
  private static String describeCopyRisk(ReadinessContext context) {
    String dataSizeText =
        context
            .primary()
            .flatMap(it -> it.numericValue(Kind.DATA_SIZE))
            .map(bytes -> " (about " + UnitFormat.bytes(bytes) + ")")
            .orElse("");
    return "a full copy"
        + dataSizeText
        + (context.deployment().stopsPrimary()
            ? " after a failover, or after a switchover in which rejoin.sh cannot stop it"
            : " after a failover or switchover");
  }

  private static Stream<Hit> retentionHits(
      ReadinessContext context, Predicate<ServerInspection> isAffected) {
    List<ServerInspection> servers = context.respondingServers().filter(isAffected).toList();
    if (servers.isEmpty()
        || context.cluster().nodes().size() == 1
        || context.ownership().isMonitorOnly()) {
      return Stream.empty();
    }
    String nodeNames =
        servers.stream().map(it -> it.node().name()).sorted().collect(Collectors.joining(", "));
    return Stream.of(
        Hit.clusterWide(
            nodeNames
                + " (wal_keep_size), so a former primary may need "
                + describeCopyRisk(context),
            retentionRemedy(context, servers.getFirst())));
  }

  private static String retentionRemedy(ReadinessContext context, ServerInspection server) {
    String minimumSizeText =
        "at least "
            + UnitFormat.bytes(server.numericValue("max_wal_size") << 20)
            + " if the disk has room.";
    if (WalRetentionRules.isSetByUser(server) || !context.ownership().isOwnedHere()) {
      return "Set wal_keep_size on these nodes to " + minimumSizeText;
    }
    return server
            .missingPrivileges(WalRetentionRules.PRIVILEGE)
            .map(privilege -> "Run " + privilege.grant() + ". ")
            .findFirst()
            .orElse("")
        + "Set the policy's WAL retention to "
        + minimumSizeText;
  }

  private static Stream<Hit> findUncountedRejoins(ReadinessContext context) {
    ClusterObservations observations = context.snapshot().observations();
    return !context.deployment().rejoins() || context.deployment().rejoinsByName()
        ? Stream.empty()
        : observations.nodes().stream()
            .map(node ->
                new Hit(Optional.of(node.node()), StandbyNameResolver.of(node, observations), ""))
            .filter(hit -> hit.node().stream().noneMatch(it -> it.name().equals(hit.name())));
  }

  /** The primary's own lower ones are another matter: see limits-below-primary. */
  private static Stream<Hit> findHigherLimits(ReadinessContext context) {
    return LIMIT_SETTINGS.stream()
        .flatMap(limit -> {
          long maxValue =
              context
                  .promotionAllowedStandbys()
                  .mapToLong(it -> it.numericValue(limit))
                  .max()
                  .orElse(0);
          long primary = context.primary().map(it -> it.numericValue(limit)).orElse(0L);
          return maxValue <= primary
              ? Stream.<Hit>empty()
              : context
                  .respondingServers()
                  .filter(server ->
                      server.numericValue(limit) >= primary
                          && server.numericValue(limit) < maxValue)
                  .map(server -> Hit.onServer(server, limit, Long.toString(maxValue)));
        });
  }

  /** A standby keeps a slot that is named after it. */
  private static Stream<Hit> sharedSlots(ReadinessContext context) {
    Map<String, List<ServerInspection>> standbysBySlot =
        context
            .standbys()
            .filter(it -> !slotName(it).isEmpty())
            .sorted(Comparator.comparing(it -> !slotName(it).equals(slotNamedAfter(it))))
            .collect(Collectors.groupingBy(RejoinChecks::slotName));
    return standbysBySlot.values().stream()
        .flatMap(sharingStandbys -> sharingStandbys.stream().skip(1))
        .map(standby -> Hit.onServer(standby, slotName(standby), slotNamedAfter(standby)));
  }

  private static String slotName(ServerInspection standby) {
    return standby.setting("primary_slot_name");
  }

  /** Lower-case letters, numbers and underscores (PostgreSQL manual, 26.2.6.1). */
  private static String slotNamedAfter(ServerInspection standby) {
    return standby.node().name().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
  }
}
