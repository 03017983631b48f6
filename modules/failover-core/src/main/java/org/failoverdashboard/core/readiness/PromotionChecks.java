package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.domain.MaintenanceRules.LIMIT_SETTINGS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.checkEachStandby;
import static org.failoverdashboard.core.readiness.ReadinessCheck.clusterWideIf;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOnAllServers;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/** Checks for conditions that prevent the promotion of a standby. */
final class PromotionChecks {
  private static final String LOSS_NOT_ALLOWED_ID = "loss-not-allowed";

  /** Where a recovery ends; a standby needs none (PostgreSQL manual, 19.5.6 "Recovery Target"). */
  private static final List<String> RECOVERY_TARGET_SETTINGS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              LOSS_NOT_ALLOWED_ID,
              FORBIDS_FAILOVER,
              "a promotion may lose more than the policy allows",
              context ->
                  context.lost().rule().equals(LOSS_NOT_ALLOWED_ID)
                      ? Stream.of(Hit.clusterWide(context.lost().reason(), ""))
                      : Stream.empty(),
              "Automatic failover would be refused: {name}.",
              "Restore any unavailable standbys. Then enable synchronous replication on"
                  + " the cluster's inventory page, or set the acceptable loss with"
                  + " max_loss_bytes, for example 16 MiB."),
          new ReadinessCheck(
              "limits-below-primary",
              FORBIDS_BOTH,
              "a standby has a lower limit than its primary",
              checkEachStandby((context, standby) -> findLowerLimits(context, standby)),
              "{node} has a lower {name} than the primary, so it stops replaying or"
                  + " fails to start, and cannot be promoted.",
              "Raise the setting and restart {node}. Do not resume replay first: that"
                  + " shuts the server down.",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "recovery-target",
              FORBIDS_BOTH,
              "a standby has a recovery target, for example after point-in-time recovery",
              context -> context.standbys().flatMap(PromotionChecks::findRecoveryTargets),
              "{node} has {name} = {value}: replay stops at that target, and an earlier"
                  + " promotion shuts the server down.",
              "Clear the setting and restart {node}. Do not resume replay first: that"
                  + " promotes it and creates a second primary.",
              "ALTER SYSTEM SET {name} = ''"),
          new ReadinessCheck(
              "replay-paused",
              FORBIDS_BOTH,
              "WAL replay is paused on a standby",
              context ->
                  context
                      .standbys()
                      .filter(standby -> findLowerLimits(context, standby).findAny().isEmpty())
                      .filter(standby -> findRecoveryTargets(standby).findAny().isEmpty())
                      .filter(StandbyFindings::isPaused)
                      .map(standby -> Hit.onServer(standby, "", "")),
              "{node} has WAL replay paused and will not be promoted.",
              "Resume replay. If the log reports insufficient parameter settings, raise"
                  + " them and restart instead, because resuming would shut the server down.",
              "SELECT pg_wal_replay_resume()"),
          new ReadinessCheck(
              "slots-missing-synchronous",
              FORBIDS_BOTH,
              "replication is synchronous, and a standby lacks another standby's slot"
                  + " that can be neither created nor bypassed",
              context ->
                  StandbyFindings.missingSlots(
                      context,
                      standby -> context.isSynchronous() && StandbyFindings.requiresSlot(standby)),
              "{node} lacks the replication slot {name}: after its promotion, the"
                  + " standby using that slot could not stream and commits would block.",
              "Allow the Failover Dashboard role to create slots, and raise"
                  + " max_replication_slots if needed (requires a restart). Slots are then"
                  + " maintained on every node.",
              "{value}"),
          new ReadinessCheck(
              "not-followed-synchronous",
              FORBIDS_BOTH,
              "replication is synchronous, and no standby could stream from a promoted"
                  + " standby",
              context ->
                  context.isSynchronous()
                      ? StandbyFindings.findUnusableUpstreams(context)
                      : Stream.empty(),
              "{node} would have no standbys after its promotion, so commits would"
                  + " block: {name}.",
              "{value}"),
          new ReadinessCheck(
              "restore-command-missing",
              FORBIDS_BOTH,
              "a standby's restore_command calls a missing executable",
              missingProgramHits("restore_command"),
              "{node} would shut down when the primary fails: its restore_command calls"
                  + " {value}, which does not exist.",
              "Install the executable, or remove the command and reload (restart before"
                  + " PostgreSQL 14).",
              "ALTER SYSTEM RESET restore_command" + RELOAD_SQL),
          new ReadinessCheck(
              "end-command-missing",
              FORBIDS_BOTH,
              "a standby's recovery_end_command calls a missing executable",
              missingProgramHits("recovery_end_command"),
              "{node} would shut down on promotion: its recovery_end_command calls"
                  + " {value}, which does not exist.",
              "Install the executable, or remove the command and reload.",
              "ALTER SYSTEM RESET recovery_end_command" + RELOAD_SQL),
          new ReadinessCheck(
              "no-witness",
              FORBIDS_FAILOVER,
              "standbys respond, but none receives WAL",
              clusterWideIf(context ->
                  context.primary().isPresent()
                      && context.standbys().findAny().isPresent()
                      && context.standbys().allMatch(it -> it.firstFact(Kind.RECEIVER).isEmpty())),
              "No standby is streaming, so a primary failure could not be confirmed and"
                  + " no automatic failover would start.",
              "Restore streaming on at least one standby. Check its log for the cause."),
          new ReadinessCheck(
              "nobody-left",
              FORBIDS_BOTH,
              "an earlier check blocks every candidate",
              SynchronousCommitFindings::allCandidatesBlocked,
              "No standby can be promoted: other findings block {name}.",
              "Fix the findings of at least one standby."),
          new ReadinessCheck(
              "refused-by-rule",
              FORBIDS_FAILOVER,
              "the rules would refuse a failover for another reason",
              context ->
                  context.refusalReason().stream()
                      .filter(reason -> context.cluster().nodes().size() > 1)
                      .filter(reason -> !context.lost().rule().equals(LOSS_NOT_ALLOWED_ID))
                      .map(reason -> Hit.clusterWide(reason, context.lost().rule())),
              "Automatic failover would be refused: {name}.",
              "See rule {value} in docs/reference/rules-and-checks.md."),
          new ReadinessCheck(
              "automatic-failover-off",
              FORBIDS_FAILOVER,
              "automatic failover is disabled in the policy",
              context ->
                  context.cluster().policy().automaticFailover()
                          || context.ownership().isMonitorOnly()
                      ? Stream.empty()
                      : Stream.of(Hit.clusterWide("", "")),
              "Automatic failover is disabled.",
              "Fix any blocking findings, then enable automatic_failover in the policy."));

  private PromotionChecks() {}

  private static Function<ReadinessContext, Stream<Hit>> missingProgramHits(String command) {
    return context ->
        hitsOnAllServers(Kind.MISSING_PROGRAM)
            .apply(context)
            .filter(hit -> hit.name().equals(command));
  }

  private static Stream<Hit> findLowerLimits(ReadinessContext context, ServerInspection standby) {
    return context.primary().stream()
        .flatMap(primary ->
            LIMIT_SETTINGS.stream()
                .filter(limit -> standby.numericValue(limit) < primary.numericValue(limit))
                .map(limit -> Hit.onServer(standby, limit, primary.setting(limit))));
  }

  private static Stream<Hit> findRecoveryTargets(ServerInspection standby) {
    return RECOVERY_TARGET_SETTINGS.stream()
        .filter(target -> !standby.setting(target).isEmpty())
        .map(target -> Hit.onServer(standby, target, standby.setting(target)));
  }
}
