package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.domain.MaintenanceRules.LIMIT_SETTINGS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;

/** Checks that the standbys and the former primary could follow a new primary. */
public final class RejoinChecks {
  static final ReadinessCheck LIMITS_ABOVE_OTHERS =
      check("limits-above-others", LONG_WAY_BACK)
          .detect(RejoinChecks::findHigherLimits)
          .texts(
              "a standby that may be promoted has a higher limit than another server",
              "If a standby with a higher {name} is promoted, {node} will stop replaying or fail to start as a standby.",
              "Raise the setting and schedule a restart of {node}. Pause the cluster before restarting a primary.")
          .sql("ALTER SYSTEM SET {name} = {value}");

  // PostgreSQL's libpq_source.c, init_libpq_conn.
  static final ReadinessCheck NO_REWIND_FROM =
      check("no-rewind-from", LONG_WAY_BACK)
          .onStandbys((context, it) ->
              it.hitIf(it.setting("full_page_writes").equals("off"), describeCopyRisk(context)))
          .texts(
              "a standby has full_page_writes off",
              "If {node} is promoted, the former primary would need {name}: pg_rewind requires full_page_writes on its source.",
              "Enable full_page_writes, unless base backups are quick and the file system prevents torn pages.")
          .sql("ALTER SYSTEM SET full_page_writes = on" + RELOAD_SQL)
          .traits(Trait.PREVENTS_REWIND, Trait.REDUCES_SERVICE);

  public static final ReadinessCheck NO_REJOIN_COMMAND =
      check("no-rejoin-command", LONG_WAY_BACK)
          .given(it -> !it.deployment().rejoins() && it.cluster().nodes().size() != 1)
          .texts(
              "a node has neither host access nor a rejoin command",
              "A former primary must be rejoined as a standby manually.",
              "Run failover setup {address}, or set FAILOVER_REJOIN_COMMAND.")
          .traits(Trait.RESOLVED_BY_TAKEOVER);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("wal-gone", LONG_WAY_BACK)
              .needs(Input.WAL_FILES)
              .onStandbys((context, it) ->
                  it.hitIf(
                      !it.has(Kind.RECEIVER)
                          && !it.setting("restore_command").equals("true")
                          && StandbyFindings.needsRemovedWal(context, it)))
              .texts(
                  "a standby is not streaming, and the primary has removed WAL that it needs",
                  "{node} cannot catch up: the primary has removed WAL that it needs.",
                  "Rebuild it from a new base backup, and use a replication slot.")
              .urgent("Standby lacks WAL")
              .fixedBy(Fix.REBUILD)
              .opens(RecoveryChecks.REBUILD_NEEDED),
          check("slots-missing", LONG_WAY_BACK)
              .detect(context ->
                  StandbyFindings.missingSlots(
                      context,
                      standby ->
                          !context.isSynchronous() || !StandbyFindings.requiresSlot(standby)))
              .texts(
                  "a standby lacks another standby's slot that cannot be created; commits would not block",
                  "{node} lacks the replication slot {name}: after its promotion, the standby using that slot would stream without a slot or not at all.",
                  "Allow the Failover Dashboard role to create slots, and raise max_replication_slots if needed (requires a restart). Slots are then maintained on every node.")
              .sql("{value}")
              .traits(Trait.RESOLVED_BY_TAKEOVER),
          check("not-followed", LONG_WAY_BACK)
              .needs(Input.HBA_RULES)
              .given(context -> !context.isSynchronous())
              .onStandbys(StandbyFindings::findUnusableUpstreams)
              .texts(
                  "replication is asynchronous, and no standby could stream from a promoted standby",
                  "{node} would have no standbys after its promotion: {name}.",
                  "{value}"),
          check("standby-refused", LONG_WAY_BACK)
              .needs(Input.CLIENTS, Input.HBA_RULES)
              .detect(HbaRules::findRejectedStandbys)
              .texts(
                  "a standby that may be promoted has no line in its pg_hba.conf for the address from which another one streams",
                  "{node} would reject replication connections from {name} after its promotion.",
                  "Copy the primary's pg_hba.conf replication entry for {value} and reload.")
              .sql("SELECT pg_reload_conf()")
              .traits(Trait.REDUCES_SERVICE),
          check("no-password-line", LONG_WAY_BACK)
              .onStandbys(StandbyFindings::findMissingPasswords)
              .texts(
                  "a standby's password file has no entry for another promotable node",
                  "{node} could not stream from {name} after a failover: its password file has no entry for {value}.",
                  "Add an entry to the password file on {node}, or use * as host and port. No reload is needed.")
              .traits(Trait.RESOLVED_BY_TAKEOVER),
          check("timeline-fixed", LONG_WAY_BACK)
              .onStandbys((_, it) ->
                  it.hitIf(
                      !StandbyFindings.followsTimelineSwitches(it),
                      it.setting("recovery_target_timeline")))
              .texts(
                  "recovery_target_timeline of a standby is not latest",
                  "{node} would never follow a new primary: its recovery_target_timeline is {name}.",
                  "Set it to latest, and restart {node}.")
              .sql("ALTER SYSTEM SET recovery_target_timeline = 'latest'"),
          LIMITS_ABOVE_OTHERS,
          check("shared-slot", LONG_WAY_BACK)
              .detect(RejoinChecks::sharedSlots)
              .texts(
                  "two standbys use the same slot name on different servers",
                  "{node} shares the slot name {name} with another standby, so only one of them could stream from a new primary.",
                  "Create the slot {value} on its upstream server, and set primary_slot_name on {node}.")
              .sql("ALTER SYSTEM SET primary_slot_name = '{value}'" + RELOAD_SQL),
          check("no-rewind", LONG_WAY_BACK)
              .onPrimary((context, it) ->
                  it.hitIf(
                      it.setting("wal_log_hints").equals("off")
                          && it.setting("data_checksums").equals("off"),
                      describeCopyRisk(context)))
              .texts(
                  "the primary has neither wal_log_hints nor data checksums",
                  "{node} would need {name}: pg_rewind requires wal_log_hints or data checksums.",
                  "Run failover setup {address} --restart on. Or enable wal_log_hints on {node} and on each standby, then run a rolling restart.")
              .sql("ALTER SYSTEM SET wal_log_hints = on")
              .traits(Trait.PREVENTS_REWIND),
          NO_REWIND_FROM,
          check("wal-not-retained", LONG_WAY_BACK)
              .detect(context ->
                  retentionHits(context, server -> server.setting("wal_keep_size").equals("0")))
              .texts(
                  "a node of a cluster with standbys has a wal_keep_size of 0",
                  "WAL is not retained on {name}.",
                  "{value}")
              .traits(Trait.PREVENTS_REWIND, Trait.RESOLVED_BY_TAKEOVER)
              .fixedBy(Fix.EDIT_CLUSTER),
          check("wal-retention-low", WORTH_KNOWING)
              .needs(Input.SETTING_FILES)
              .detect(context ->
                  retentionHits(
                      context,
                      server ->
                          server.numericValue("wal_keep_size") > 0
                              && server.numericValue("wal_keep_size")
                                  < server.numericValue("max_wal_size")))
              .texts(
                  "a node's wal_keep_size is above 0 but below its max_wal_size",
                  "Less WAL than max_wal_size is retained on {name}.",
                  "{value}")
              .traits(Trait.PREVENTS_REWIND, Trait.RESOLVED_BY_TAKEOVER),
          NO_REJOIN_COMMAND,
          check("rejoins-uncounted", LONG_WAY_BACK)
              .detect(RejoinChecks::findUncountedRejoins)
              .texts(
                  "a node's synchronous standby name differs from its node name, and the rejoin command does not receive it",
                  "After a failover, {node} would rejoin under its node name and not count as synchronous: commits wait for {name}.",
                  "Add the application_name placeholder to FAILOVER_REJOIN_COMMAND and use it in the script. See docs/operations/rejoin.md.")
              .traits(Trait.RESOLVED_BY_DURABILITY));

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
    if (servers.isEmpty() || !context.managesStandbys()) {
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

  /** Another check reports a limit below the primary's. */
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
