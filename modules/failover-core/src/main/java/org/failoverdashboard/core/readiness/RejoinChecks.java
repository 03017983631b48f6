package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.readiness.ReadinessCheck.LIMITS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.domain.StandbyName;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** What keeps standbys and the old primary from following a new primary. */
final class RejoinChecks {
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "wal-gone",
              LONG_WAY_BACK,
              "a standby receives nothing, and its primary does not keep the WAL that it lacks",
              facts ->
                  facts
                      .standbys()
                      .filter(standby ->
                          standby.first(Kind.RECEIVER).isEmpty()
                              && !standby.setting("restore_command").equals("true"))
                      .filter(standby -> FollowerFindings.lacksGoneWal(facts, standby))
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} lacks WAL that its primary does not keep any more: it cannot catch up.",
              "Copy it anew from the primary, and have it stream by a replication slot.",
              null),
          new ReadinessCheck(
              "slots-missing",
              LONG_WAY_BACK,
              "another standby streams by a slot that a standby lacks, and the program cannot make"
                  + " it; no commit would wait for that",
              facts ->
                  FollowerFindings.missingSlots(
                      facts, reader -> !facts.synchronous() || !FollowerFindings.isBound(reader)),
              "{node} lacks the replication slot {name}: were it the primary, the standby of that"
                  + " slot would stream from it without one, or not at all.",
              "Let the program's user make slots, and max_replication_slots leave room for them"
                  + " there, which takes a restart: it keeps them on every node then.",
              "{value}"),
          new ReadinessCheck(
              "not-followed",
              LONG_WAY_BACK,
              "no standby could stream from another one that was promoted; no commit would wait for"
                  + " that",
              facts -> facts.synchronous() ? Stream.empty() : FollowerFindings.notFollowed(facts),
              "{node} would be followed by nobody, were it the primary: {name}.",
              "{value}",
              null),
          new ReadinessCheck(
              "standby-refused",
              LONG_WAY_BACK,
              "a standby that may be promoted has no line in its pg_hba.conf for the address from"
                  + " which another one streams",
              ReplicationRules::refusals,
              "{node} would not let {name} stream from it, were it the primary.",
              "Add the line for replication that the primary has for {value}, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "no-password-line",
              LONG_WAY_BACK,
              "the password file by which a standby streams has no line for another node that may"
                  + " lead",
              FollowerFindings::withoutPassword,
              "{node} could not stream from {name}, were that one the primary: the password file by"
                  + " which it signs in has no line for {value}.",
              "Add one to that file on {node}, as it has for the primary, or one with * as its host"
                  + " and port. It is read anew at each sign-in.",
              null),
          new ReadinessCheck(
              "timeline-fixed",
              LONG_WAY_BACK,
              "recovery_target_timeline of a standby is not latest",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> !FollowerFindings.followsPromotions(standby))
                      .map(standby ->
                          Hit.on(standby, standby.setting("recovery_target_timeline"), "")),
              "{node} would never follow a new primary: its recovery_target_timeline is {name}.",
              "Set it to latest, and restart {node}.",
              "ALTER SYSTEM SET recovery_target_timeline = 'latest'"),
          new ReadinessCheck(
              "limits-above-others",
              LONG_WAY_BACK,
              "a standby that may be promoted has a higher limit than another server",
              RejoinChecks::limitsAbove,
              "Were a standby with more of {name} promoted, {node} would stop replaying, or not"
                  + " start as a standby.",
              "Raise it there too, and restart {node} when that suits"
                  + " (a primary with the cluster paused).",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "shared-slot",
              LONG_WAY_BACK,
              "two standbys stream by slots of one name, each from another server",
              RejoinChecks::sharedSlots,
              "{node} streams by a slot {name}, and so does another standby: were they to follow"
                  + " one primary, only one of them could use it there.",
              "Make the slot {value} on the server that it streams from, and name it on {node}.",
              "ALTER SYSTEM SET primary_slot_name = '{value}'" + RELOAD),
          new ReadinessCheck(
              "no-rewind",
              LONG_WAY_BACK,
              "the primary has neither wal_log_hints nor data checksums",
              facts ->
                  facts.primary().stream()
                      .filter(server ->
                          server.setting("wal_log_hints").equals("off")
                              && server.setting("data_checksums").equals("off"))
                      .map(server -> Hit.on(server, "", "")),
              "After a failover or a switchover {node} would need a whole new copy: pg_rewind"
                  + " refuses a server without wal_log_hints or checksums.",
              "Switch wal_log_hints on, on the standbys as well, and restart it when that suits:"
                  + " with the cluster paused, or the restart is failed over.",
              "ALTER SYSTEM SET wal_log_hints = on"),
          // PostgreSQL's libpq_source.c, init_libpq_conn.
          new ReadinessCheck(
              "no-rewind-from",
              LONG_WAY_BACK,
              "a standby has full_page_writes off",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.setting("full_page_writes").equals("off"))
                      .map(standby -> Hit.on(standby, "", "")),
              "Were {node} the primary, the old one would need a whole new copy: pg_rewind takes"
                  + " nothing from a server with full_page_writes off.",
              "Switch it on there; or leave it off where a new copy is quick, and the file system"
                  + " tears no pages.",
              "ALTER SYSTEM SET full_page_writes = on" + RELOAD),
          new ReadinessCheck(
              "no-rejoin-command",
              LONG_WAY_BACK,
              "no command is set that makes an old primary a standby again",
              facts ->
                  facts.equipment().rejoins() || facts.cluster().nodes().size() == 1
                      ? Stream.empty()
                      : Stream.of(Hit.everywhere("", "")),
              "An old primary stays out of use until somebody makes it a standby by hand.",
              "Set FAILOVER_REJOIN_COMMAND, see docs/rejoin.md.",
              null),
          new ReadinessCheck(
              "rejoins-uncounted",
              LONG_WAY_BACK,
              "commits wait for a node by another name than its own, which the command that makes"
                  + " an old primary a standby is not told",
              RejoinChecks::rejoinsUncounted,
              "Once it was replaced, {node} would come back as {node}, and no commit would count"
                  + " it: they wait for {name}.",
              "Add the placeholder application_name to FAILOVER_REJOIN_COMMAND, and have the script"
                  + " that it calls take it: see docs/rejoin.md.",
              null));

  private RejoinChecks() {}

  private static Stream<Hit> rejoinsUncounted(ClusterFacts facts) {
    ClusterObservations seen = facts.snapshot().observations();
    return !facts.equipment().rejoins() || facts.equipment().rejoinsByName()
        ? Stream.empty()
        : seen.nodes().stream()
            .map(node -> new Hit(Optional.of(node.node()), StandbyName.of(node, seen), ""))
            .filter(hit -> hit.node().stream().noneMatch(it -> it.name().equals(hit.name())));
  }

  /** The primary's own lower ones are another matter: see limits-below-primary. */
  private static Stream<Hit> limitsAbove(ClusterFacts facts) {
    return LIMITS.stream()
        .flatMap(limit -> {
          long most =
              facts
                  .standbys()
                  .filter(it -> it.node().promotion() == Promotion.ALLOWED)
                  .mapToLong(it -> it.number(limit))
                  .max()
                  .orElse(0);
          long primary = facts.primary().map(it -> it.number(limit)).orElse(0L);
          return most <= primary
              ? Stream.<Hit>empty()
              : facts
                  .answered()
                  .filter(server -> server.number(limit) >= primary && server.number(limit) < most)
                  .map(server -> Hit.on(server, limit, Long.toString(most)));
        });
  }

  /** Whoever has a slot of his own name keeps it. */
  private static Stream<Hit> sharedSlots(ClusterFacts facts) {
    Map<String, List<Inspection>> readers =
        facts
            .standbys()
            .filter(it -> !slot(it).isEmpty())
            .sorted(Comparator.comparing(it -> !slot(it).equals(slotNamedAfter(it))))
            .collect(Collectors.groupingBy(RejoinChecks::slot));
    return readers.values().stream()
        .flatMap(sharing -> sharing.stream().skip(1))
        .map(reader -> Hit.on(reader, slot(reader), slotNamedAfter(reader)));
  }

  private static String slot(Inspection standby) {
    return standby.setting("primary_slot_name");
  }

  /** Lower-case letters, numbers and underscores (PostgreSQL manual, 26.2.6.1). */
  private static String slotNamedAfter(Inspection standby) {
    return standby.node().name().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
  }
}
