package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;

/**
 * The rules of managed synchronous replication, as pure functions.
 *
 * <p>Every change has three steps, and {@link SynchronousQuorum}'s invariant holds after each:
 * record the old and the new standbys together, change the primary, and record the new standbys
 * alone once one of them has all earlier commits.
 */
public final class ManagedQuorumRules {
  private ManagedQuorumRules() {}

  /**
   * Returns the {@code synchronous_standby_names} that the primary should have.
   *
   * @param current its empty or managed setting
   * @param available the listed standbys that still confirm WAL, and the others that have caught up
   */
  public static String target(
      Cluster cluster, Node primary, String current, Set<String> available) {
    if (!cluster.policy().managesSynchronousStandbys()) {
      return current;
    }
    List<String> eligible = cluster.eligibleStandbys(primary);
    List<Node> usable =
        cluster.promotableExcept(primary).stream()
            .filter(it -> available.contains(it.name()))
            .toList();
    List<Node> meetingGoal = usable.stream().filter(it -> eligible.contains(it.name())).toList();
    if (!meetingGoal.isEmpty()) {
      return listOf(meetingGoal);
    }
    if (cluster.policy().continuesWithoutStandby()) {
      return usable.isEmpty() ? "" : listOf(usable);
    }
    // Commits that a user has released stay released until a standby can confirm them.
    if (current.isBlank()) {
      return current;
    }
    List<String> kept = names(current).stream().filter(eligible::contains).toList();
    return ManagedStandbyNames.of(kept.isEmpty() ? eligible : kept);
  }

  /** A listed standby in maintenance prevents a lossless failover, so it is the last resort. */
  private static String listOf(List<Node> standbys) {
    List<Node> active = standbys.stream().filter(it -> !it.maintenance()).toList();
    return ManagedStandbyNames.of(
        (active.isEmpty() ? standbys : active).stream().map(Node::name).toList());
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
        .filter(it -> it.standbys().equals(names(setting)) && (it.settled() || setting.isBlank()))
        .isPresent();
  }

  /** Returns the record to store before the primary is changed to the target. */
  public static SynchronousQuorum beforeChange(
      Cluster cluster, ServerState primary, String target) {
    String current = primary.synchronousStandbyNames();
    List<String> holders = holders(cluster, primary);
    boolean guaranteed =
        !holders.isEmpty()
            && !current.isBlank()
            && !target.isBlank()
            && holders.containsAll(names(current));
    return next(cluster, primary, guaranteed ? union(holders, names(target)) : List.of(), false);
  }

  /**
   * Returns the record that completes a change, once a listed standby has all earlier commits.
   *
   * @param changedAt a position after every commit that an earlier setting acknowledged
   */
  public static Optional<SynchronousQuorum> afterChange(
      Cluster cluster, ServerState primary, Lsn changedAt) {
    List<String> listed = names(primary.synchronousStandbyNames());
    boolean caughtUp =
        primary.synchronousSenders().stream()
            .anyMatch(it -> listed.contains(it.name()) && it.flushed().compareTo(changedAt) >= 0);
    return caughtUp ? Optional.of(next(cluster, primary, listed, true)) : Optional.empty();
  }

  /** Returns the record for a cluster whose list is no longer managed. */
  public static SynchronousQuorum released(Cluster cluster) {
    return new SynchronousQuorum(cluster.quorumRevision() + 1, null, 0, List.of(), false);
  }

  /** Returns what a failover may assume, given that the last probe of the primary may be stale. */
  static SynchronousCommitConfig guaranteed(
      Cluster cluster, ServerState primary, SynchronousCommitConfig observed) {
    boolean managed = ManagedStandbyNames.isManaged(observed.standbyNames());
    if (!managed && recorded(cluster, primary).isEmpty()) {
      return observed;
    }
    List<String> holders = holders(cluster, primary);
    boolean known = managed && !holders.isEmpty();
    return new SynchronousCommitConfig(
        known
            ? ManagedStandbyNames.of(union(holders, names(observed.standbyNames())))
            : observed.standbyNames(),
        known ? observed.level() : SynchronousCommitConfig.RECENTLY_CHANGED,
        observed.receivers(),
        observed.names(),
        observed.exempt());
  }

  private static List<String> holders(Cluster cluster, ServerState primary) {
    return recorded(cluster, primary).map(SynchronousQuorum::standbys).orElse(List.of());
  }

  private static SynchronousQuorum next(
      Cluster cluster, ServerState primary, List<String> standbys, boolean settled) {
    return new SynchronousQuorum(
        cluster.quorumRevision() + 1, cluster.primary(), primary.timeline(), standbys, settled);
  }

  private static List<String> names(String setting) {
    return SynchronousSetting.of(setting).names().stream().distinct().sorted().toList();
  }

  private static List<String> union(List<String> some, List<String> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }
}
