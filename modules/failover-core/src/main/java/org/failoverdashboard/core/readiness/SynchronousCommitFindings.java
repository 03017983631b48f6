package org.failoverdashboard.core.readiness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;

/** Works out which synchronous standbys commits wait for, now and after a failover. */
final class SynchronousCommitFindings {
  /** From the weakest to the strongest (PostgreSQL manual, 19.5.1). */
  private static final List<String> COMMIT_LEVELS =
      List.of("off", "local", "remote_write", "on", "remote_apply");

  static final String STANDBY_NAMES_SETTING = "synchronous_standby_names";
  private static final String COMMIT_SETTING = "synchronous_commit";

  /**
   * Default WAL receiver names: {@code cluster_name}, which Debian sets to version and directory
   * ({@code 15/main}), or {@code walreceiver} (walreceiver.c, {@code WalReceiverMain}).
   */
  private static final Pattern DEFAULT_RECEIVER_PATTERN = Pattern.compile("\\d+/.+|walreceiver");

  private SynchronousCommitFindings() {}

  static Stream<Hit> findWeakerProtection(ReadinessContext context, ServerInspection primary) {
    return context
        .standbys()
        .flatMap(standby ->
            describeWeakerProtection(context, primary, standby).stream()
                .map(it -> Hit.onServer(standby, it, protectionSql(context, primary))));
  }

  static Stream<Hit> findBlockedCommits(ServerInspection primary) {
    String standbyNames = primary.setting(STANDBY_NAMES_SETTING);
    SynchronousSetting setting = SynchronousSetting.of(standbyNames);
    long streamingCount = countConfirmingStandbys(primary, streamingStandbyNames(primary));
    boolean fenced = FencingStandbyNames.isFencingValue(standbyNames);
    return primary.hitIf(
        waitsForStandbys(primary) && !fenced && streamingCount < setting.needed(),
        gatedList(primary)
            .map(it ->
                "%d of %s and the lease gate, with %d connected"
                    .formatted(setting.needed(), String.join(", ", it.standbys()), streamingCount))
            .orElse(
                "%d standby(s), with %d streaming".formatted(setting.needed(), streamingCount)));
  }

  static Stream<Hit> findExemptions(ReadinessContext context, ServerInspection primary) {
    return context
        .commitExemptions()
        .map(it -> Hit.onServer(primary, it, restoreSynchronousCommitSql(it)));
  }

  static Optional<GatedList> gatedList(ServerInspection server) {
    return GatedList.parse(FencingStandbyNames.withoutFence(server.setting(STANDBY_NAMES_SETTING)));
  }

  /** Whether commits wait for standbys at all, where some are named. */
  static boolean waitsForStandbys(ServerInspection server) {
    return commitLevelRank(server) >= COMMIT_LEVELS.indexOf("remote_write");
  }

  /** Returns the server's synchronous standby setting, ignoring any fence. */
  static SynchronousSetting synchronousSetting(ServerInspection server) {
    return SynchronousSetting.of(
        FencingStandbyNames.withoutFence(server.setting(STANDBY_NAMES_SETTING)));
  }

  /**
   * Counts neither the former primary nor the promoted standby itself. A refused failover is
   * reported by another check.
   */
  static Stream<Hit> findCommitsBlockedAfterFailover(ReadinessContext context) {
    ServerInspection nextPrimary =
        context
            .candidates()
            .map(PromotionCandidate::node)
            .filter(node -> context.refusalReason().isEmpty() && !context.blocksPromotion(node))
            .findFirst()
            .flatMap(bestCandidate ->
                context.standbys().filter(it -> it.node().equals(bestCandidate)).findFirst())
            .orElse(null);
    if (nextPrimary == null
        || !waitsForStandbys(nextPrimary)
        || (isManaged(nextPrimary) && context.cluster().policy().continuesWithoutStandby())) {
      return Stream.empty();
    }
    SynchronousSetting setting = synchronousSetting(nextPrimary);
    long left =
        context
            .standbys()
            .filter(other -> other != nextPrimary && wouldBeRepointed(context, other))
            .filter(other -> !HbaRules.rejectsStandby(context, nextPrimary, other))
            .filter(other -> StandbyFindings.hasPasswordFor(other, nextPrimary.node()))
            .flatMap(other -> other.all(Kind.RECEIVER))
            .filter(receiver -> setting.counts(receiver.name()))
            .count();
    return left < setting.needed()
        ? Stream.of(
            Hit.clusterWide(
                nextPrimary.node().name(),
                "%d of its standbys, and %d would be left%s"
                    .formatted(setting.needed(), left, afterRejoinClause(context, setting, left))))
        : Stream.empty();
  }

  /** Returns whether the standby would stream from the new primary soon after a failover. */
  private static boolean wouldBeRepointed(ReadinessContext context, ServerInspection standby) {
    return !standby.node().maintenance()
        && !context.undetachable().contains(standby.node().id())
        && StandbyFindings.followsTimelineSwitches(standby)
        && !StandbyFindings.isPaused(standby)
        && !StandbyFindings.isDelayed(standby);
  }

  /** Returns an empty string if commits resume as soon as the former primary rejoins. */
  private static String afterRejoinClause(
      ReadinessContext context, SynchronousSetting setting, long left) {
    long countAfterRejoin = left + (countsFormerPrimary(setting, standbyNames(context)) ? 1 : 0);
    return countAfterRejoin < setting.needed()
        ? "; even after the former primary rejoins only %d would count, so writes would stay blocked"
            .formatted(countAfterRejoin)
        : "";
  }

  /** Returns the current or last known application names of all standbys. */
  private static List<String> standbyNames(ReadinessContext context) {
    return context.snapshot().observations().others().stream()
        .map(observations -> applicationName(context, observations.node()))
        .toList();
  }

  /**
   * Returns a clause on why commits would be less protected on that standby than on the primary;
   * empty if they would not.
   */
  static Optional<String> describeWeakerProtection(
      ReadinessContext context, ServerInspection primary, ServerInspection standby) {
    // A gated list guarantees one standby, as the plain list of a new primary does.
    int requiredCount = context.hasGate() ? 1 : ReadinessContext.requiredStandbyCount(primary);
    if (requiredCount == 0) {
      return Optional.empty();
    }
    String settingDescription =
        "its synchronous_standby_names is " + quoteSetting(standby, STANDBY_NAMES_SETTING);
    if (commitLevelRank(standby) < commitLevelRank(primary)) {
      return Optional.of(
          "its synchronous_commit is %s, and that of %s is %s"
              .formatted(
                  standby.setting(COMMIT_SETTING),
                  primary.node().name(),
                  primary.setting(COMMIT_SETTING)));
    }
    if (ReadinessContext.requiredStandbyCount(standby) < requiredCount) {
      return Optional.of(
          "its commits would wait for %d of its standbys, and those of %s wait for %d (%s)"
              .formatted(
                  ReadinessContext.requiredStandbyCount(standby),
                  primary.node().name(),
                  requiredCount,
                  settingDescription));
    }
    long now = countConfirmingStandbys(primary, streamingStandbyNames(primary));
    long countAfterPromotion = countConfirmingAfterPromotion(context, primary, standby);
    return countAfterPromotion < now && !isManaged(standby)
        ? Optional.of(
            "after %s rejoins, %d standby(s) could confirm its commits, instead of %d now (%s)"
                .formatted(primary.node().name(), countAfterPromotion, now, settingDescription))
        : Optional.empty();
  }

  /**
   * Finds an asynchronous primary that could satisfy the synchronous setting of one of its
   * standbys.
   */
  static Stream<Hit> findSuspendedSynchronousCommit(
      ReadinessContext context, ServerInspection primary) {
    return primary.setting(STANDBY_NAMES_SETTING).isBlank()
            && waitsForStandbys(primary)
            && !context.cluster().policy().managesSynchronousStandbys()
        ? context
            .standbys()
            .filter(SynchronousCommitFindings::waitsForStandbys)
            .filter(standby -> synchronousSetting(standby).needed() > 0)
            .filter(standby ->
                streamingStandbyNames(primary).stream()
                        .filter(synchronousSetting(standby)::counts)
                        .count()
                    >= synchronousSetting(standby).needed())
            .limit(1)
            .map(standby ->
                Hit.onServer(
                    primary,
                    standby.node().name(),
                    FencingStandbyNames.withoutFence(standby.setting(STANDBY_NAMES_SETTING))
                        .replace("'", "''")))
        : Stream.empty();
  }

  /**
   * Counts the nodes, including the former primary, that could confirm commits of the promoted
   * standby.
   */
  private static long countConfirmingAfterPromotion(
      ReadinessContext context, ServerInspection primary, ServerInspection newPrimary) {
    List<String> receiverNames = new ArrayList<>(streamingStandbyNames(primary));
    newPrimary.all(Kind.RECEIVER).map(Fact::name).forEach(receiverNames::remove);
    boolean formerPrimaryCounts =
        countsFormerPrimary(synchronousSetting(newPrimary), standbyNames(context));
    return countConfirmingStandbys(newPrimary, receiverNames) + (formerPrimaryCounts ? 1 : 0);
  }

  private static long countConfirmingStandbys(ServerInspection server, List<String> receiverNames) {
    SynchronousSetting setting = synchronousSetting(server);
    return receiverNames.stream().filter(setting::counts).count();
  }

  private static List<String> streamingStandbyNames(ServerInspection primary) {
    return primary
        .all(Kind.SENDER)
        .filter(sender -> sender.value().equals("streaming"))
        .map(Fact::name)
        .toList();
  }

  /**
   * Returns whether the setting may cover the former primary, by an unused or a default name.
   *
   * @param standbys the application names of the other nodes
   */
  private static boolean countsFormerPrimary(SynchronousSetting setting, List<String> standbys) {
    return setting.anyReceiver()
        || setting.names().stream()
            .anyMatch(name ->
                DEFAULT_RECEIVER_PATTERN.matcher(name).matches()
                    || standbys.stream().noneMatch(name::equalsIgnoreCase));
  }

  private static int commitLevelRank(ServerInspection server) {
    return COMMIT_LEVELS.indexOf(server.setting(COMMIT_SETTING));
  }

  static String protectionSql(ReadinessContext context, ServerInspection primary) {
    if (isManaged(primary)) {
      return "ALTER SYSTEM RESET synchronous_standby_names;\nALTER SYSTEM SET synchronous_commit = "
          + primary.setting(COMMIT_SETTING);
    }
    return "ALTER SYSTEM SET synchronous_standby_names = '%s';\nALTER SYSTEM SET synchronous_commit = %s"
        .formatted(
            quorumOfAllNodes(context, ReadinessContext.requiredStandbyCount(primary)),
            primary.setting(COMMIT_SETTING));
  }

  static String restoreSynchronousCommitSql(String owner) {
    return "ALTER "
        + ServerSettingsSql.nameOf(owner)
        + (owner.startsWith("SUBSCRIPTION ")
            ? " SET (synchronous_commit = on)"
            : " RESET synchronous_commit");
  }

  private static String quoteSetting(ServerInspection server, String setting) {
    return "'" + server.setting(setting).replace("'", "''") + "'";
  }

  /**
   * Builds a quorum setting that is valid on every node. Each standby is listed once, because a
   * second name would count as an unknown standby.
   */
  static String quorumOfAllNodes(ReadinessContext context, int quorumSize) {
    return context.cluster().nodes().stream()
        .map(node -> applicationName(context, node))
        .distinct()
        .map(name -> '"' + name.replace("\"", "\"\"").replace("'", "''") + '"')
        .collect(Collectors.joining(", ", "ANY " + quorumSize + " (", ")"));
  }

  /** Returns a standby's last known application name. The primary rejoins under its node name. */
  private static String applicationName(ReadinessContext context, Node node) {
    return context
        .standbys()
        .filter(standby -> standby.node().equals(node))
        .flatMap(standby -> standby.all(Kind.RECEIVER))
        .map(Fact::name)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .or(() ->
            context.snapshot().observations().others().stream()
                .filter(observations -> observations.node().equals(node))
                .map(NodeObservations::receiverName)
                .findFirst())
        .orElse(node.name());
  }

  static boolean mayBeSynchronous(ReadinessContext context, String receiverName) {
    if (context.primary().filter(SynchronousCommitFindings::isManaged).isPresent()) {
      return context.cluster().node(receiverName).isPresent();
    }
    return context.primary().stream()
        .map(primary -> SynchronousSetting.of(primary.setting(STANDBY_NAMES_SETTING)))
        .anyMatch(setting -> setting.counts(receiverName));
  }

  private static boolean isManaged(ServerInspection server) {
    return ManagedStandbyNames.isManaged(
        FencingStandbyNames.withoutFence(server.setting(STANDBY_NAMES_SETTING)));
  }
}
