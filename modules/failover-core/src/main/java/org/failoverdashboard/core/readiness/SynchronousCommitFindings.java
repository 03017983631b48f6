package org.failoverdashboard.core.readiness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  static final String NAMES = "synchronous_standby_names";
  private static final String COMMIT = "synchronous_commit";

  /**
   * Default WAL receiver names: {@code cluster_name}, which Debian sets to version and directory
   * ({@code 15/main}), or {@code walreceiver} (walreceiver.c, {@code WalReceiverMain}).
   */
  private static final Pattern DEFAULT_RECEIVER_NAME = Pattern.compile("\\d+/.+|walreceiver");

  private SynchronousCommitFindings() {}

  static Stream<Hit> allCandidatesBlocked(ReadinessContext facts) {
    List<Node> candidates = facts.candidates().map(PromotionCandidate::node).toList();
    return !candidates.isEmpty() && candidates.stream().allMatch(facts::blocksPromotion)
        ? Stream.of(
            Hit.everywhere(
                candidates.stream().map(Node::name).collect(Collectors.joining(", ")), ""))
        : Stream.empty();
  }

  static Stream<Hit> commitsWait(ServerInspection primary) {
    String names = primary.setting(NAMES);
    SynchronousSetting setting = SynchronousSetting.of(names);
    long streaming = confirming(primary, streaming(primary));
    boolean fenced = FencingStandbyNames.isFencingValue(names);
    return waits(primary) && !fenced && streaming < setting.needed()
        ? Stream.of(
            Hit.on(
                primary,
                "%d standby(s), with %d streaming".formatted(setting.needed(), streaming),
                ""))
        : Stream.empty();
  }

  /** Whether commits wait for standbys at all, where some are named. */
  static boolean waits(ServerInspection server) {
    return level(server) >= COMMIT_LEVELS.indexOf("remote_write");
  }

  /** Returns the server's synchronous standby setting, ignoring any fence. */
  static SynchronousSetting awaited(ServerInspection server) {
    return SynchronousSetting.of(FencingStandbyNames.withoutFence(server.setting(NAMES)));
  }

  /**
   * Counts neither the former primary nor the promoted standby itself. A refused failover is
   * reported by another check.
   */
  static Stream<Hit> commitsWouldWait(ReadinessContext facts) {
    ServerInspection next =
        facts
            .candidates()
            .map(PromotionCandidate::node)
            .filter(node -> facts.refusal().isEmpty() && !facts.blocksPromotion(node))
            .findFirst()
            .flatMap(best -> facts.standbys().filter(it -> it.node().equals(best)).findFirst())
            .orElse(null);
    if (next == null
        || !waits(next)
        || (isManaged(next) && facts.cluster().policy().continuesWithoutStandby())) {
      return Stream.empty();
    }
    SynchronousSetting setting = awaited(next);
    long left =
        facts
            .standbys()
            .filter(other -> other != next && wouldBeRepointed(facts, other))
            .filter(other -> !HbaRules.refuses(facts, next, other))
            .filter(other -> StandbyFindings.findsPassword(other, next.node()))
            .flatMap(other -> other.all(Kind.RECEIVER))
            .filter(receiver -> setting.counts(receiver.name()))
            .count();
    return left < setting.needed()
        ? Stream.of(
            Hit.everywhere(
                next.node().name(),
                "%d of its standbys, and %d would be left%s"
                    .formatted(setting.needed(), left, afterRejoinClause(facts, setting, left))))
        : Stream.empty();
  }

  /** Returns whether the standby would stream from the new primary soon after a failover. */
  private static boolean wouldBeRepointed(ReadinessContext facts, ServerInspection standby) {
    return !standby.node().maintenance()
        && !facts.uncuttable().contains(standby.node().id())
        && StandbyFindings.followsPromotions(standby)
        && !StandbyFindings.isPaused(standby)
        && !StandbyFindings.isDelayed(standby);
  }

  /** Empty where commits go on as soon as the old primary is a standby. */
  private static String afterRejoinClause(
      ReadinessContext facts, SynchronousSetting setting, long left) {
    long then = left + (countsOnceBack(setting, standbys(facts)) ? 1 : 0);
    return then < setting.needed()
        ? "; even after the former primary rejoins only %d would count, so writes would stay blocked"
            .formatted(then)
        : "";
  }

  /** Returns the current or last known application names of all standbys. */
  private static List<String> standbys(ReadinessContext facts) {
    return facts.snapshot().observations().others().stream()
        .map(seen -> nameOf(facts, seen.node()))
        .toList();
  }

  /**
   * Returns a clause on why commits would be less protected on that standby than on the primary;
   * empty if they would not.
   */
  static Optional<String> lessProtected(
      ReadinessContext facts, ServerInspection primary, ServerInspection standby) {
    int waits = ReadinessContext.waitsFor(primary);
    if (waits == 0) {
      return Optional.empty();
    }
    String names = "its synchronous_standby_names is " + quoted(standby, NAMES);
    if (level(standby) < level(primary)) {
      return Optional.of(
          "its synchronous_commit is %s, and that of %s is %s"
              .formatted(standby.setting(COMMIT), primary.node().name(), primary.setting(COMMIT)));
    }
    if (ReadinessContext.waitsFor(standby) < waits) {
      return Optional.of(
          "its commits would wait for %d of its standbys, and those of %s wait for %d (%s)"
              .formatted(ReadinessContext.waitsFor(standby), primary.node().name(), waits, names));
    }
    long now = confirming(primary, streaming(primary));
    long then = confirmingAfter(facts, primary, standby);
    return then < now && !isManaged(standby)
        ? Optional.of(
            "after %s rejoins, %d standby(s) could confirm its commits, instead of %d now (%s)"
                .formatted(primary.node().name(), then, now, names))
        : Optional.empty();
  }

  /**
   * Finds an asynchronous primary that could satisfy the synchronous setting of one of its
   * standbys.
   */
  static Stream<Hit> synchronousCommitSuspended(ReadinessContext facts, ServerInspection primary) {
    return primary.setting(NAMES).isBlank()
            && waits(primary)
            && !facts.cluster().policy().managesSynchronousStandbys()
        ? facts
            .standbys()
            .filter(SynchronousCommitFindings::waits)
            .filter(standby -> awaited(standby).needed() > 0)
            .filter(standby ->
                streaming(primary).stream().filter(awaited(standby)::counts).count()
                    >= awaited(standby).needed())
            .limit(1)
            .map(standby ->
                Hit.on(
                    primary,
                    standby.node().name(),
                    FencingStandbyNames.withoutFence(standby.setting(NAMES)).replace("'", "''")))
        : Stream.empty();
  }

  /**
   * Counts the nodes, including the former primary, that could confirm commits of the promoted
   * standby.
   */
  private static long confirmingAfter(
      ReadinessContext facts, ServerInspection primary, ServerInspection promoted) {
    List<String> others = new ArrayList<>(streaming(primary));
    promoted.all(Kind.RECEIVER).map(Fact::name).forEach(others::remove);
    boolean back = countsOnceBack(awaited(promoted), standbys(facts));
    return confirming(promoted, others) + (back ? 1 : 0);
  }

  private static long confirming(ServerInspection server, List<String> receivers) {
    SynchronousSetting setting = awaited(server);
    return receivers.stream().filter(setting::counts).count();
  }

  private static List<String> streaming(ServerInspection primary) {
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
  private static boolean countsOnceBack(SynchronousSetting setting, List<String> standbys) {
    return setting.anyReceiver()
        || setting.names().stream()
            .anyMatch(name ->
                DEFAULT_RECEIVER_NAME.matcher(name).matches()
                    || standbys.stream().noneMatch(name::equalsIgnoreCase));
  }

  private static int level(ServerInspection server) {
    return COMMIT_LEVELS.indexOf(server.setting(COMMIT));
  }

  static String protection(ReadinessContext facts, ServerInspection primary) {
    if (isManaged(primary)) {
      return "ALTER SYSTEM RESET synchronous_standby_names;\nALTER SYSTEM SET synchronous_commit = "
          + primary.setting(COMMIT);
    }
    return "ALTER SYSTEM SET synchronous_standby_names = '%s';\nALTER SYSTEM SET synchronous_commit = %s"
        .formatted(
            quorumOfAllNodes(facts, ReadinessContext.waitsFor(primary)), primary.setting(COMMIT));
  }

  static String waitingAgain(String owner) {
    return "ALTER "
        + ServerSettingsSql.nameOf(owner)
        + (owner.startsWith("SUBSCRIPTION ")
            ? " SET (synchronous_commit = on)"
            : " RESET synchronous_commit");
  }

  private static String quoted(ServerInspection server, String setting) {
    return "'" + server.setting(setting).replace("'", "''") + "'";
  }

  /**
   * Builds a quorum setting that is valid on every node. Each standby is listed once, because a
   * second name would count as an unknown standby.
   */
  static String quorumOfAllNodes(ReadinessContext facts, int some) {
    return facts.cluster().nodes().stream()
        .map(node -> nameOf(facts, node))
        .distinct()
        .map(name -> '"' + name.replace("\"", "\"\"").replace("'", "''") + '"')
        .collect(Collectors.joining(", ", "ANY " + some + " (", ")"));
  }

  /** Returns a standby's last known application name. The primary rejoins under its node name. */
  private static String nameOf(ReadinessContext facts, Node node) {
    return facts
        .standbys()
        .filter(standby -> standby.node().equals(node))
        .flatMap(standby -> standby.all(Kind.RECEIVER))
        .map(Fact::name)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .or(() ->
            facts.snapshot().observations().others().stream()
                .filter(seen -> seen.node().equals(node))
                .map(NodeObservations::receiverName)
                .findFirst())
        .orElse(node.name());
  }

  static boolean mayBeWaitedFor(ReadinessContext facts, String receiver) {
    if (facts.primary().filter(SynchronousCommitFindings::isManaged).isPresent()) {
      return facts.cluster().node(receiver).isPresent();
    }
    return facts.primary().stream()
        .map(primary -> SynchronousSetting.of(primary.setting(NAMES)))
        .anyMatch(setting -> setting.counts(receiver));
  }

  private static boolean isManaged(ServerInspection server) {
    return ManagedStandbyNames.isManaged(FencingStandbyNames.withoutFence(server.setting(NAMES)));
  }
}
