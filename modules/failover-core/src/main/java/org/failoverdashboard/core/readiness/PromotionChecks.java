package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.domain.MaintenanceRules.LIMIT_SETTINGS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;

/** Checks for conditions that prevent the promotion of a standby. */
public final class PromotionChecks {

  /** Where a recovery ends; a standby needs none (PostgreSQL manual, 19.5.6 "Recovery Target"). */
  private static final List<String> RECOVERY_TARGET_SETTINGS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  public static final ReadinessCheck LOSS_NOT_ALLOWED =
      check(ManualFailoverRequest.LOSS_NOT_ALLOWED, FORBIDS_FAILOVER)
          .given(PromotionChecks::isLossRefused)
          .inCluster(context -> Stream.of(context.describeRefusal()))
          .texts(
              "a promotion may lose more than the policy allows",
              "{name}.",
              "Restore any unavailable standbys. Then enable synchronous replication on the cluster's inventory page, or set the acceptable loss with max_loss_bytes, for example 16 MiB.")
          .traits(Trait.INTENTIONAL, Trait.RESOLVED_BY_DURABILITY)
          .fixedBy(Fix.EDIT_CLUSTER);

  static final ReadinessCheck LIMITS_BELOW_PRIMARY =
      check("limits-below-primary", FORBIDS_BOTH)
          .onStandbys(PromotionChecks::findLowerLimits)
          .texts(
              "a standby has a lower limit than its primary",
              "{node} has a lower {name} than the primary, so it stops replaying or fails to start, and cannot be promoted.",
              "Raise the setting and restart {node}. Do not resume replay first: that shuts the server down.")
          .sql("ALTER SYSTEM SET {name} = {value}");

  public static final ReadinessCheck AUTOMATIC_FAILOVER_OFF =
      check(ManualFailoverRequest.AUTOMATIC_FAILOVER_OFF, FORBIDS_FAILOVER)
          .given(it -> !it.cluster().policy().automaticFailover() && !it.isMonitorOnly())
          .texts(
              "automatic failover is disabled in the policy",
              "Automatic failover is disabled.",
              "Fix any blocking findings, then enable automatic_failover in the policy.")
          .traits(Trait.INTENTIONAL, Trait.RESOLVED_BY_TAKEOVER)
          .fixedBy(Fix.EDIT_CLUSTER);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          LOSS_NOT_ALLOWED,
          LIMITS_BELOW_PRIMARY,
          check("recovery-target", FORBIDS_BOTH)
              .detect(context -> context.standbys().flatMap(PromotionChecks::findRecoveryTargets))
              .texts(
                  "a standby has a recovery target, for example after point-in-time recovery",
                  "{node} has {name} = {value}: replay stops at that target, and an earlier promotion shuts the server down.",
                  "Clear the setting and restart {node}. Do not resume replay first: that promotes it and creates a second primary.")
              .sql("ALTER SYSTEM SET {name} = ''"),
          check("replay-paused", FORBIDS_BOTH)
              .onStandbys((context, it) ->
                  it.hitIf(
                      StandbyFindings.isPaused(it)
                          && Stream.concat(findLowerLimits(context, it), findRecoveryTargets(it))
                              .findAny()
                              .isEmpty()))
              .texts(
                  "WAL replay is paused on a standby",
                  "{node} has WAL replay paused and will not be promoted.",
                  "Resume replay. If the log reports insufficient parameter settings, raise them and restart instead, because resuming would shut the server down.")
              .sql("SELECT pg_wal_replay_resume()"),
          check("slots-missing-synchronous", FORBIDS_BOTH)
              .given(ReadinessContext::isSynchronous)
              .detect(it -> StandbyFindings.missingSlots(it, StandbyFindings::requiresSlot))
              .texts(
                  "replication is synchronous, and a standby lacks another standby's slot that can be neither created nor bypassed",
                  "{node} lacks the replication slot {name}: after its promotion, the standby using that slot could not stream and commits would block.",
                  "Allow the Failover Dashboard role to create slots, and raise max_replication_slots if needed (requires a restart). Slots are then maintained on every node.")
              .sql("{value}")
              .traits(Trait.RESOLVED_BY_TAKEOVER),
          check("not-followed-synchronous", FORBIDS_BOTH)
              .needs(Input.HBA_RULES)
              .given(ReadinessContext::isSynchronous)
              .onStandbys(StandbyFindings::findUnusableUpstreams)
              .texts(
                  "replication is synchronous, and no standby could stream from a promoted standby",
                  "{node} would have no standbys after its promotion, so commits would block: {name}.",
                  "{value}"),
          check("restore-command-missing", FORBIDS_BOTH)
              .needs(Input.RESTORE_PROGRAM)
              .onServers(it -> missingProgram(it, "restore_command"))
              .texts(
                  "a standby's restore_command calls a missing executable",
                  "{node} would shut down when the primary fails: its restore_command calls {value}, which does not exist.",
                  "Install the executable, or remove the command and reload (restart before PostgreSQL 14).")
              .sql("ALTER SYSTEM RESET restore_command" + RELOAD_SQL)
              .traits(Trait.PREVENTS_DETACH),
          check("end-command-missing", FORBIDS_BOTH)
              .needs(Input.END_PROGRAM)
              .onServers(it -> missingProgram(it, "recovery_end_command"))
              .texts(
                  "a standby's recovery_end_command calls a missing executable",
                  "{node} would shut down on promotion: its recovery_end_command calls {value}, which does not exist.",
                  "Install the executable, or remove the command and reload.")
              .sql("ALTER SYSTEM RESET recovery_end_command" + RELOAD_SQL),
          check("no-witness", FORBIDS_FAILOVER)
              .given(context ->
                  context.primary().isPresent()
                      && context.standbys().findAny().isPresent()
                      && context.standbys().noneMatch(it -> it.has(Kind.RECEIVER)))
              .texts(
                  "standbys respond, but none receives WAL",
                  "No standby is streaming, so a primary failure could not be confirmed and no automatic failover would start.",
                  "Restore streaming on at least one standby. Check its log for the cause."),
          check("synchronous-not-promotable", WORTH_KNOWING)
              .given(it ->
                  it.refusalReason().isEmpty()
                      && it.managesStandbys()
                      && it.cluster().policy().estimatedLossLimit() == 0)
              .onStandbys((context, it) ->
                  it.hitIf(it.has(Kind.RECEIVER) && confirmsWithoutPromotion(context, it)))
              .texts(
                  "a streaming standby counts as synchronous but cannot be promoted, and the policy allows no data loss",
                  "{node} can confirm commits but cannot be promoted, so a failover is refused if only {node} has the last WAL.",
                  "Make {node} promotable, or remove it from synchronous_standby_names.")
              .traits(Trait.MAY_PREVENT_FAILOVER),
          check("nobody-left", FORBIDS_BOTH)
              .given(context -> possibleTargets(context).allMatch(context::blocksPromotion))
              .inCluster(context -> possibleTargets(context).map(Node::name))
              .texts(
                  "an earlier check blocks every candidate",
                  "No standby is fit for promotion: other findings block {name}.",
                  "Fix the findings of at least one standby."),
          check(ProposedFailover.RULE, FORBIDS_FAILOVER)
              .given(PromotionChecks::needsApproval)
              .inCluster(context ->
                  context.lost().candidates().stream()
                      .filter(PromotionCandidate::awaitsApproval)
                      .map(it -> it.node().name()))
              .texts(
                  "only standbys that need approval could replace the primary",
                  "No failover would start until a user approves the promotion of {name}.",
                  "For automatic failover, restore or add a standby with promotion: allowed in the primary's failure domain.")
              .traits(Trait.INTENTIONAL),
          check("refused-by-rule", FORBIDS_FAILOVER)
              .detect(context ->
                  context.refusalReason().stream()
                      .filter(reason -> context.cluster().nodes().size() > 1)
                      .filter(reason -> !isLossRefused(context) && !needsApproval(context))
                      .map(reason ->
                          Hit.clusterWide(context.describeRefusal(), context.lost().rule())))
              .texts(
                  "the rules would refuse a failover for another reason",
                  "{name}.",
                  "See rule {value} in docs/reference/rules-and-checks.md.")
              .traits(Trait.INTENTIONAL),
          AUTOMATIC_FAILOVER_OFF);

  private PromotionChecks() {}

  private static boolean confirmsWithoutPromotion(
      ReadinessContext context, ServerInspection standby) {
    return !standby.node().maintenance()
        && !context.cluster().needsApproval(standby.node())
        && context.lost().candidates().stream()
            .anyMatch(it -> it.node().equals(standby.node()) && it.synchronous() && !it.eligible());
  }

  private static Stream<Node> possibleTargets(ReadinessContext context) {
    return context.lost().candidates().stream()
        .filter(it -> it.eligible() || it.awaitsApproval())
        .map(PromotionCandidate::node);
  }

  private static boolean needsApproval(ReadinessContext context) {
    return context.lost().rule().equals(ProposedFailover.RULE);
  }

  private static boolean isLossRefused(ReadinessContext context) {
    return context.lost().rule().equals(ManualFailoverRequest.LOSS_NOT_ALLOWED);
  }

  private static Stream<Hit> missingProgram(ServerInspection server, String command) {
    return server.hits(Kind.MISSING_PROGRAM).filter(hit -> hit.name().equals(command));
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
