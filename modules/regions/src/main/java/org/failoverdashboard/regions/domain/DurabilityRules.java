package org.failoverdashboard.regions.domain;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.postgres.SynchronousListRule;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;
import org.failoverdashboard.regions.domain.ServerSurvey.ServerIndex;
import org.jspecify.annotations.Nullable;

/** Refuses the edits that would stop commits, or weaken the synchronous goal without saying so. */
final class DurabilityRules {
  private static final String TURN_OFF =
      "turn synchronous replication off with Restore previous settings on the inventory page of %s";

  private final ClusterChange change;
  private final DeclaredCluster before;
  private final DeclaredCluster after;
  private final DeclaredNode primary;
  private final ServerSurvey survey;
  private final @Nullable ServerReport server;
  private final List<String> eligibleBefore;
  private final List<String> eligibleAfter;

  private DurabilityRules(
      ClusterChange change, DeclaredCluster before, DeclaredCluster after, ServerSurvey survey) {
    this.change = change;
    this.before = before;
    this.after = after;
    this.survey = survey;
    this.primary = before.primary().orElseThrow();
    this.server = survey.before(change, primary).filter(ServerReport::acceptsWrites).orElse(null);
    this.eligibleBefore = before.eligibleStandbys(primary.name());
    this.eligibleAfter = after.eligibleStandbys(primary.name());
  }

  /** Returns why the change is refused, and the way forward. */
  static Optional<String> refusal(ClusterChange change, ServerSurvey survey, ServerIndex index) {
    DeclaredCluster before = change.before();
    DeclaredCluster after = change.after();
    if (before == null || after == null || before.primary().isEmpty()) {
      return Optional.empty();
    }
    DurabilityRules rules = new DurabilityRules(change, before, after, survey);
    // An inventory that is only being prepared protects no commits yet.
    if (before.nodes().stream().allMatch(it -> survey.identityBefore(change, it).isEmpty())) {
      return Optional.empty();
    }
    return rules
        .listNotMaintained()
        .or(() -> rules.isManaged() ? rules.managedRefusal(index) : Optional.empty());
  }

  private boolean isManaged() {
    return after.policy().managesSynchronousStandbys()
        && !after.isManagedElsewhere()
        && (server == null || ManagedStandbyNames.isReplaceable(server.standbyNames()));
  }

  private Optional<String> managedRefusal(ServerIndex index) {
    return renamedStandby(index)
        .or(this::noStandbyLeft)
        .or(this::noRemoteStandbyLeft)
        .or(this::commitsStop)
        .or(this::commitsStopAfterFailover)
        .or(this::primaryUnknown);
  }

  /** Commits would come to depend on a server that is no longer monitored. */
  private Optional<String> listNotMaintained() {
    boolean maintained = after.policy().managesSynchronousStandbys() && !after.paused();
    if (maintained || server == null || !server.hasManagedList()) {
      return Optional.empty();
    }
    List<String> removed = change.removedNodes().stream().map(DeclaredNode::name).toList();
    List<String> streaming = server.streaming();
    return awaitedGroups(server.standbyNames()).stream()
        .filter(listed ->
            SynchronousListRule.stopsCommits(
                listed, listed.stream().filter(it -> !removed.contains(it)).toList(), streaming))
        .findFirst()
        .map(listed ->
            "Commits on %s would still wait for %s, because the list is not maintained while %s. First %s."
                .formatted(
                    primary.name(),
                    String.join(" or ", listed),
                    after.paused() ? "the cluster is paused" : "synchronous_goal is none",
                    after.paused() ? "resume the cluster, or " + turnOff() : turnOff()));
  }

  /**
   * Returns groups of standbys that each need a streaming member. Without its local standby, a
   * gated list confirms commits only at the distant standby's speed, and only while the gate runs.
   */
  private static List<List<String>> awaitedGroups(String setting) {
    List<String> required = ManagedStandbyNames.requiredStandbys(setting);
    return GatedList.parse(setting)
        .map(GatedList::local)
        .map(local -> List.of(required, List.of(local)))
        .orElse(List.of(required));
  }

  private Optional<String> renamedStandby(ServerIndex index) {
    for (DeclaredNode node : change.removedNodes()) {
      NodeName successor = survey.successor(change, node, index).orElse(null);
      if (successor != null
          && successor.cluster().equals(change.name())
          && before.node(successor.node()).isEmpty()
          && node.promotion() != Promotion.NEVER
          && (server == null || !server.streaming().contains(successor.node()))) {
        return Optional.of(
            "%s cannot be renamed to %s, because it streams under its old name and could confirm no commits. First %s. Then rename it, and enable synchronous replication again."
                .formatted(node.name(), successor.node(), turnOff()));
      }
    }
    return Optional.empty();
  }

  /**
   * With {@code continue}, a standby that is down already protects nothing, and an alert is open.
   */
  private Optional<String> noStandbyLeft() {
    boolean continues = after.policy().continuesWithoutStandby();
    boolean protectedNow =
        server == null || SynchronousListRule.isSatisfied(eligibleBefore, server.streaming());
    if (!eligibleAfter.isEmpty() || eligibleBefore.isEmpty() || (continues && !protectedNow)) {
      return Optional.empty();
    }
    return Optional.of(
        "No promotable standby would be left to confirm the commits of %s, so they would %s. First add a standby, or %s."
            .formatted(
                primary.name(),
                continues ? "exist only there" : "stop",
                protectedNow ? turnOff() : "set on_no_standby to continue"));
  }

  private Optional<String> noRemoteStandbyLeft() {
    SynchronousGoal goal = after.policy().synchronousGoal();
    boolean limited = after.policy().enforcesLossLimit();
    return goal.isRemote()
            && before.policy().synchronousGoal() == goal
            && hasRemoteStandby(before, eligibleBefore)
            && !hasRemoteStandby(after, eligibleAfter)
            && !eligibleAfter.isEmpty()
        ? Optional.of(
            "No promotable standby would be left outside the %2$s of %1$s, so %3$s. First add a standby in another %2$s, or set synchronous_goal to node%4$s."
                .formatted(
                    primary.name(),
                    goal.unit(),
                    limited
                        ? "the loss limit would no longer apply"
                        : "commits would no longer survive the loss of that " + goal.unit(),
                    limited ? " and max_loss_bytes to 0" : ""))
        : Optional.empty();
  }

  private static boolean hasRemoteStandby(DeclaredCluster cluster, List<String> standbys) {
    SynchronousGoal goal = cluster.policy().synchronousGoal();
    String home = goal.unitOf(cluster.primary().orElseThrow());
    return standbys.stream()
        .anyMatch(it -> !goal.unitOf(cluster.node(it).orElseThrow()).equals(home));
  }

  /** A new node may still await its data. The writer keeps the present list until it streams. */
  private Optional<String> commitsStop() {
    if (server == null
        || after.policy().continuesWithoutStandby()
        || (!change.changesCommitRule() && change.alteredNodes().isEmpty())
        || !SynchronousListRule.stopsCommits(
            ManagedStandbyNames.requiredStandbys(server.standbyNames()),
            eligibleAfter,
            server.streaming())) {
      return Optional.empty();
    }
    return Optional.of(
        "Commits on %s would stop: they would wait for %s, which does not stream from it under that name. First repair that standby, or set on_no_standby to continue."
            .formatted(primary.name(), String.join(" or ", eligibleAfter)));
  }

  private Optional<String> commitsStopAfterFailover() {
    return eligibleAfter.stream()
        .filter(_ -> !after.policy().continuesWithoutStandby())
        .filter(it -> before.node(it).isPresent() && !before.eligibleStandbys(it).isEmpty())
        .filter(it -> after.eligibleStandbys(it).isEmpty())
        .findFirst()
        .map(it ->
            "After a failover to %s, no promotable node could ever confirm its commits. First add a standby, or set on_no_standby to continue."
                .formatted(it));
  }

  /** The failover that may follow needs every standby that holds or can confirm commits. */
  private Optional<String> primaryUnknown() {
    return before.nodes().stream()
        .filter(it -> server == null && !it.primary() && it.promotion() != Promotion.NEVER)
        .filter(it -> survey.identityBefore(change, it).isPresent())
        .filter(
            it -> after.node(it.name()).filter(now -> now.promotion() != Promotion.NEVER).isEmpty())
        .findFirst()
        .map(it ->
            "The primary %s does not respond or accepts no writes, and %s may be needed to replace it. First restore the primary, or fail over."
                .formatted(primary.name(), it.name()));
  }

  private String turnOff() {
    return TURN_OFF.formatted(change.name());
  }
}
