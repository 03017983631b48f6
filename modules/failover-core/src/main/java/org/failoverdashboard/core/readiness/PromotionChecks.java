package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.LIMITS;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofAll;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** What keeps a standby from being promoted, or the rules from promoting one. */
final class PromotionChecks {
  private static final String LOSS = "loss-not-allowed";

  /** Where a recovery ends; a standby needs none (PostgreSQL manual, 19.5.6 "Recovery Target"). */
  private static final List<String> TARGETS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              LOSS,
              FORBIDS_FAILOVER,
              "a promotion may lose more than the policy allows",
              facts ->
                  facts.lost().rule().equals(LOSS)
                      ? Stream.of(Hit.everywhere(facts.lost().reason(), ""))
                      : Stream.empty(),
              "Nobody would be promoted by itself: {name}.",
              "Have commits wait for one of two standbys: Lose nothing, on the cluster's page in the"
                  + " inventory. Or say in the policy how much may be lost, max_loss_bytes, such as"
                  + " 16 MiB. Standbys that are away have to come back first.",
              null),
          new ReadinessCheck(
              "limits-below-primary",
              FORBIDS_BOTH,
              "a standby has a lower limit than its primary",
              facts -> facts.standbys().flatMap(standby -> lowerLimits(facts, standby)),
              "{node} has less than its primary of {name}: it stops replaying, or does not start"
                  + " again, and could not be promoted.",
              "Raise it there, and restart {node}. Do not resume its replay before: that would shut"
                  + " it down.",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "recovery-target",
              FORBIDS_BOTH,
              "a standby has a recovery target, as a restore to a point in time leaves it",
              facts -> facts.standbys().flatMap(PromotionChecks::targets),
              "{node} has {name} = {value}: it replays no further than that, and if it is promoted"
                  + " before, it shuts down.",
              "Take that away, and restart {node}: it replays on then. Do not resume its replay"
                  + " before: that would promote it, beside the primary.",
              "ALTER SYSTEM SET {name} = ''"),
          new ReadinessCheck(
              "replay-paused",
              FORBIDS_BOTH,
              "somebody paused the replay of a standby",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> lowerLimits(facts, standby).findAny().isEmpty())
                      .filter(standby -> targets(standby).findAny().isEmpty())
                      .filter(FollowerFindings::isPaused)
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} has its replay paused, and is not promoted.",
              "Resume it. If its log speaks of insufficient parameter settings, raise those and"
                  + " restart it instead: to resume would shut it down.",
              "SELECT pg_wal_replay_resume()"),
          new ReadinessCheck(
              "slots-missing-synchronous",
              FORBIDS_BOTH,
              "commits wait for standbys; another standby streams by a slot that a standby lacks,"
                  + " and the program can neither make it nor let that one stream without",
              facts ->
                  FollowerFindings.missingSlots(
                      facts, reader -> facts.synchronous() && FollowerFindings.isBound(reader)),
              "{node} lacks the replication slot {name}: were it the primary, the standby of that"
                  + " slot could not stream from it, and commits would wait.",
              "Let the program's user make slots, and max_replication_slots leave room for them"
                  + " there, which takes a restart: it keeps them on every node then.",
              "{value}"),
          new ReadinessCheck(
              "not-followed-synchronous",
              FORBIDS_BOTH,
              "commits wait for standbys, and none could stream from a standby that was promoted",
              facts -> facts.synchronous() ? FollowerFindings.notFollowed(facts) : Stream.empty(),
              "{node} would be followed by nobody, were it the primary, and commits would wait:"
                  + " {name}.",
              "{value}",
              null),
          new ReadinessCheck(
              "restore-command-missing",
              FORBIDS_BOTH,
              "the restore_command of a standby names a program that is not there",
              missingProgram("restore_command"),
              "{node} would shut down as soon as its primary is lost: its restore_command calls"
                  + " {value}, which is not there.",
              "Put that program there, or take the command away, and reload (before PostgreSQL 14:"
                  + " restart).",
              "ALTER SYSTEM RESET restore_command" + RELOAD),
          new ReadinessCheck(
              "end-command-missing",
              FORBIDS_BOTH,
              "the recovery_end_command of a standby names a program that is not there",
              missingProgram("recovery_end_command"),
              "{node} would shut down when it is promoted: its recovery_end_command calls {value},"
                  + " which is not there.",
              "Put that program there, or take the command away, and reload.",
              "ALTER SYSTEM RESET recovery_end_command" + RELOAD),
          new ReadinessCheck(
              "no-witness",
              FORBIDS_FAILOVER,
              "standbys answer, and none receives WAL",
              facts ->
                  facts.primary().isPresent()
                          && facts.standbys().findAny().isPresent()
                          && facts.standbys().allMatch(it -> it.first(Kind.RECEIVER).isEmpty())
                      ? Stream.of(Hit.everywhere("", ""))
                      : Stream.empty(),
              "No standby could tell whether the primary is dead: nobody would be promoted by"
                  + " itself.",
              "Have one stream from the primary; its log says why it does not.",
              null),
          new ReadinessCheck(
              "nobody-left",
              FORBIDS_BOTH,
              "each standby that the rules would promote is barred by a row above",
              CommitWaits::nobodyLeft,
              "No standby could be promoted: something stands in the way at {name}.",
              "Mend one of them, as said there.",
              null),
          new ReadinessCheck(
              "refused-by-rule",
              FORBIDS_FAILOVER,
              "the rules would promote nobody, for another reason",
              facts ->
                  facts.refusal().stream()
                      .filter(reason -> facts.cluster().nodes().size() > 1)
                      .filter(reason -> !facts.lost().rule().equals(LOSS))
                      .map(reason -> Hit.everywhere(reason, facts.lost().rule())),
              "Nobody would be promoted: {name}.",
              "The rule is {value}; docs/rules.md says what lifts it.",
              null),
          new ReadinessCheck(
              "automatic-failover-off",
              FORBIDS_FAILOVER,
              "the policy leaves a failover to an operator",
              facts ->
                  facts.cluster().policy().automaticFailover() || facts.acts().notUs()
                      ? Stream.empty()
                      : Stream.of(Hit.everywhere("", "")),
              "Nobody would be promoted by itself: automatic failover is switched off.",
              "Switch it on in the policy, automatic_failover, once nothing else forbids a"
                  + " failover.",
              null));

  private PromotionChecks() {}

  private static Function<ClusterFacts, Stream<Hit>> missingProgram(String command) {
    return facts ->
        ofAll(Kind.MISSING_PROGRAM).apply(facts).filter(hit -> hit.name().equals(command));
  }

  private static Stream<Hit> lowerLimits(ClusterFacts facts, Inspection standby) {
    return facts.primary().stream()
        .flatMap(primary ->
            LIMITS.stream()
                .filter(limit -> standby.number(limit) < primary.number(limit))
                .map(limit -> Hit.on(standby, limit, primary.setting(limit))));
  }

  private static Stream<Hit> targets(Inspection standby) {
    return TARGETS.stream()
        .filter(target -> !standby.setting(target).isEmpty())
        .map(target -> Hit.on(standby, target, standby.setting(target)));
  }
}
