package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.postgres.SynchronousListRule;
import org.jspecify.annotations.Nullable;

/**
 * The rules of managed synchronous replication, as pure functions.
 *
 * <p>Every change has four steps, and {@link SynchronousQuorum}'s invariant holds after each:
 * record the old and the new standbys together, change the primary, record the position of that
 * change, and record the new standbys alone once one of them has all earlier commits.
 */
public final class ManagedQuorumRules {
  private ManagedQuorumRules() {}

  /**
   * Returns the {@code synchronous_standby_names} that the primary should have.
   *
   * @param current its empty or managed setting
   * @param availableNames the listed standbys that still confirm WAL, and the others that have
   *     caught up
   * @param laggingNames the listed standbys that respond, but confirm WAL late. They stay beside an
   *     available standby, because a commit waits only for the fastest
   */
  public static String target(
      Cluster cluster,
      Node primary,
      String current,
      Set<String> availableNames,
      Set<String> laggingNames) {
    if (!cluster.policy().managesSynchronousStandbys()) {
      return current;
    }
    List<String> eligibleNames = cluster.eligibleStandbys(primary);
    List<Node> usableNodes =
        cluster.promotableExcept(primary).stream()
            .filter(it -> availableNames.contains(it.name()))
            .toList();
    List<Node> standbysMeetingGoal =
        usableNodes.stream().filter(it -> eligibleNames.contains(it.name())).toList();
    if (!standbysMeetingGoal.isEmpty()) {
      List<String> retainedNames =
          cluster.promotableExcept(primary).stream()
              .filter(it -> !it.maintenance())
              .map(Node::name)
              .filter(it -> laggingNames.contains(it) && eligibleNames.contains(it))
              .toList();
      List<String> names = concat(preferredNames(standbysMeetingGoal), retainedNames);
      return needsGate(cluster, primary, standbysMeetingGoal.getFirst())
          ? new GatedList(
                  localStandby(primary, current, usableNodes),
                  names,
                  cluster.policy().maxLossBytes())
              .setting()
          : ManagedStandbyNames.of(names);
    }
    if (cluster.policy().continuesWithoutStandby()) {
      return usableNodes.isEmpty() ? "" : ManagedStandbyNames.of(preferredNames(usableNodes));
    }
    // Commits that a user has released stay released until a standby can confirm them.
    if (current.isBlank()) {
      return current;
    }
    // A change of a gated list suspends its guarantee until a distant standby has confirmed it.
    if (cluster.policy().enforcesLossLimit()
        && GatedList.parse(current)
            .filter(it -> eligibleNames.containsAll(it.distant()))
            .filter(it -> it.local() == null || cluster.node(it.local()).isPresent())
            .isPresent()) {
      return current;
    }
    List<String> keptNames = parseNames(current).stream().filter(eligibleNames::contains).toList();
    return ManagedStandbyNames.of(keptNames.isEmpty() ? eligibleNames : keptNames);
  }

  private static boolean needsGate(Cluster cluster, Node primary, Node eligibleStandby) {
    return cluster.policy().enforcesLossLimit()
        && cluster.policy().maxLossBytes() > 0
        && !eligibleStandby.failureDomain().equals(primary.failureDomain());
  }

  /** Keeps the listed one while it is usable. One in maintenance would only add a dependency. */
  private static @Nullable String localStandby(
      Node primary, String current, List<Node> usableNodes) {
    List<String> listedNames = ManagedStandbyNames.standbys(current);
    return usableNodes.stream()
        .filter(it -> it.failureDomain().equals(primary.failureDomain()) && !it.maintenance())
        .map(Node::name)
        .min(
            Comparator.comparing((String name) -> !listedNames.contains(name))
                .thenComparing(Comparator.naturalOrder()))
        .orElse(null);
  }

  /**
   * Returns the target, or the primary's present setting if the target would stop its commits. The
   * inventory may have been changed while the primary could not be checked.
   */
  public static String withoutStoppingCommits(ServerState primary, String target) {
    String current = primary.synchronousStandbyNames();
    List<String> streaming =
        primary.senders().stream()
            .filter(it -> it.state().equals("streaming"))
            .map(ServerState.Sender::name)
            .toList();
    List<String> standbys = ManagedStandbyNames.requiredStandbys(target);
    boolean harmful =
        !target.isBlank()
            && (standbys.isEmpty()
                || SynchronousListRule.stopsCommits(
                    ManagedStandbyNames.requiredStandbys(current), standbys, streaming));
    // A gate cannot help yet, and adding it would suspend the guarantee until a standby streams.
    boolean premature =
        GatedList.parse(target).isPresent()
            && !SynchronousListRule.isSatisfied(standbys, streaming);
    return harmful || premature ? current : target;
  }

  /** A listed standby in maintenance prevents a lossless failover, so it is the last resort. */
  private static List<String> preferredNames(List<Node> standbys) {
    List<Node> activeStandbys = standbys.stream().filter(it -> !it.maintenance()).toList();
    return (activeStandbys.isEmpty() ? standbys : activeStandbys).stream().map(Node::name).toList();
  }

  /** Returns the record for the published primary in this state, if there is one. */
  public static Optional<SynchronousQuorum> recorded(Cluster cluster, ServerState primary) {
    return Optional.ofNullable(cluster.quorum())
        .filter(it -> it.describes(cluster.primary(), primary.timeline()));
  }

  /** Whether the record states exactly what the primary's setting guarantees. */
  public static boolean isSettled(Cluster cluster, ServerState primary) {
    String setting = primary.synchronousStandbyNames();
    return recorded(cluster, primary)
        .filter(
            it -> it.standbys().equals(parseNames(setting)) && (it.settled() || setting.isBlank()))
        .isPresent();
  }

  /**
   * Returns the record to store before the primary is changed to the target. While a list gains or
   * loses a gate, each WAL sender may apply either list to the other's members, so nothing is
   * guaranteed.
   */
  public static SynchronousQuorum beforeChange(
      Cluster cluster, ServerState primary, String target) {
    String currentSetting = primary.synchronousStandbyNames();
    List<String> quorumStandbys = quorumStandbys(cluster, primary);
    boolean quorumGuaranteed =
        !quorumStandbys.isEmpty()
            && !currentSetting.isBlank()
            && !target.isBlank()
            && quorumStandbys.containsAll(parseNames(currentSetting))
            && !hasGate(concat(quorumStandbys, parseNames(target)));
    return nextQuorum(
        cluster,
        primary,
        quorumGuaranteed ? concat(quorumStandbys, parseNames(target)) : List.of(),
        false);
  }

  /**
   * Returns the record that follows {@link #beforeChange}, for the same arguments.
   *
   * @param changedAt a position after every commit that an earlier setting acknowledged
   */
  public static SynchronousQuorum applied(
      Cluster cluster, ServerState primary, String target, Lsn changedAt) {
    SynchronousQuorum before = beforeChange(cluster, primary, target);
    return new SynchronousQuorum(
        before.revision() + 1,
        before.primary(),
        before.timeline(),
        before.standbys(),
        false,
        new SynchronousQuorum.Applied(parseNames(target), changedAt));
  }

  /** Returns the recorded change, unless a later probe of the primary shows another list. */
  public static Optional<SynchronousQuorum.Applied> appliedChange(
      Cluster cluster, ServerState primary) {
    String setting = primary.synchronousStandbyNames();
    return recorded(cluster, primary)
        .map(SynchronousQuorum::applied)
        .filter(_ -> setting.isBlank() || ManagedStandbyNames.isManaged(setting))
        .filter(it ->
            it.standbys().equals(parseNames(setting))
                || primary.position().compareTo(it.position()) <= 0);
  }

  /**
   * Returns the record that completes a change, once the new list has confirmed all earlier
   * commits.
   *
   * @param changedAt a position after every commit that an earlier setting acknowledged
   */
  public static Optional<SynchronousQuorum> afterChange(
      Cluster cluster, ServerState primary, Lsn changedAt) {
    List<String> listedNames = parseNames(primary.synchronousStandbyNames());
    long confirmations =
        primary.synchronousSenders().stream()
            .filter(it -> listedNames.contains(it.name()) && it.flushed().compareTo(changedAt) >= 0)
            .map(ServerState.Sender::name)
            .distinct()
            .count();
    boolean caughtUp =
        confirmations
            >= Math.max(1, SynchronousSetting.of(primary.synchronousStandbyNames()).needed());
    // The probes must also have seen the standbys catch up.
    return caughtUp && primary.waitsSince() == null
        ? Optional.of(nextQuorum(cluster, primary, listedNames, true))
        : Optional.empty();
  }

  /** Returns the record for a cluster whose list is no longer managed. */
  public static SynchronousQuorum released(Cluster cluster) {
    return new SynchronousQuorum(cluster.quorumRevision() + 1, null, 0, List.of(), false);
  }

  /** Returns what a failover may assume, given that the last probe of the primary may be stale. */
  static SynchronousCommitConfig guaranteedConfig(
      Cluster cluster, ServerState primary, SynchronousCommitConfig observedConfig) {
    boolean listManaged = ManagedStandbyNames.isManaged(observedConfig.standbyNames());
    if (!listManaged && recorded(cluster, primary).isEmpty()) {
      return observedConfig;
    }
    List<String> quorumStandbys = quorumStandbys(cluster, primary);
    List<String> observedNames = parseNames(observedConfig.standbyNames());
    List<String> allNames = concat(quorumStandbys, observedNames);
    // Only lists without a gate can be combined.
    boolean quorumKnown =
        listManaged
            && !quorumStandbys.isEmpty()
            && (!hasGate(allNames) || quorumStandbys.equals(observedNames));
    return new SynchronousCommitConfig(
        quorumKnown ? ManagedStandbyNames.of(allNames) : observedConfig.standbyNames(),
        quorumKnown ? observedConfig.level() : SynchronousCommitConfig.RECENTLY_CHANGED,
        observedConfig.receivers(),
        observedConfig.names(),
        observedConfig.exempt());
  }

  private static boolean hasGate(List<String> names) {
    return names.stream().anyMatch(GatedList::isGate);
  }

  private static List<String> quorumStandbys(Cluster cluster, ServerState primary) {
    return recorded(cluster, primary).map(SynchronousQuorum::standbys).orElse(List.of());
  }

  private static SynchronousQuorum nextQuorum(
      Cluster cluster, ServerState primary, List<String> standbys, boolean settled) {
    return new SynchronousQuorum(
        cluster.quorumRevision() + 1, cluster.primary(), primary.timeline(), standbys, settled);
  }

  private static List<String> parseNames(String setting) {
    return SynchronousSetting.of(setting).names().stream().distinct().sorted().toList();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
