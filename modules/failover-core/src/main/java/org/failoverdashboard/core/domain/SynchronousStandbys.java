package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The synchronous quorum of the former primary: which standbys could confirm a commit, and how many
 * had to.
 *
 * <p>Assumes that sessions do not lower {@code synchronous_commit}; {@link DataLoss.Unwaited}
 * covers those that do.
 *
 * @param needed W: how many must flush a commit before it is acknowledged; 0 if none
 * @param possible N: how many receivers could have confirmed a commit, including a lease gate
 * @param members the listed names in lower case, without the former primary's own
 * @param unknown the members that match no known standby
 * @param anyReceiver whether every receiver counts, which makes N unknown
 */
record SynchronousStandbys(
    int needed,
    int possible,
    Set<String> members,
    List<String> unknown,
    boolean anyReceiver,
    SynchronousCommitConfig waited) {

  /**
   * The levels of {@code synchronous_commit} that never wait for a standby (PostgreSQL manual,
   * 19.5.1).
   */
  private static final Set<String> ASYNCHRONOUS_LEVELS = Set.of("local", "off");

  static SynchronousStandbys of(PreFailoverTopology preFailoverTopology) {
    SynchronousCommitConfig commitConfig = preFailoverTopology.waited();
    SynchronousSetting setting = SynchronousSetting.of(commitConfig.standbyNames());
    List<String> receiverNames = lowercaseAll(commitConfig.receivers());
    List<String> standbyNames =
        lowercaseAll(
            preFailoverTopology.standbys().stream()
                .map(node -> commitConfig.nameOf(node))
                .toList());
    Set<String> members = new LinkedHashSet<>(setting.names());
    primaryNames(preFailoverTopology)
        .filter(members::contains)
        .filter(name -> !receiverNames.contains(name) && !standbyNames.contains(name))
        .findFirst()
        .ifPresent(members::remove);
    return new SynchronousStandbys(
        ASYNCHRONOUS_LEVELS.contains(commitConfig.level()) ? 0 : setting.needed(),
        members.stream().mapToInt(name -> receiverCount(name, receiverNames, standbyNames)).sum(),
        Set.copyOf(members),
        members.stream()
            .filter(name -> !standbyNames.contains(name) && !GatedList.isGate(name))
            .toList(),
        setting.anyReceiver(),
        commitConfig);
  }

  /**
   * Several receivers can share a name, and each counts (PostgreSQL manual, 19.6.2), including
   * those outside the inventory.
   */
  private static int receiverCount(String name, List<String> receivers, List<String> standbys) {
    long receiverMatches = receivers.stream().filter(name::equals).count();
    long standbyMatches = standbys.stream().filter(name::equals).count();
    return (int) Math.max(1, Math.max(receiverMatches, standbyMatches));
  }

  /**
   * All servers usually share the setting, so it also lists the primary. Its name must be guessed
   * if it was never a standby.
   */
  private static Stream<String> primaryNames(PreFailoverTopology preFailoverTopology) {
    SynchronousCommitConfig commitConfig = preFailoverTopology.waited();
    List<StandbyNameResolver.Named> standbyNames =
        preFailoverTopology.standbys().stream()
            .map(node ->
                new StandbyNameResolver.Named(
                    lowercase(node.name()), lowercase(commitConfig.nameOf(node))))
            .toList();
    return preFailoverTopology.cluster().node(preFailoverTopology.oldPrimary()).stream()
        .flatMap(node ->
            Stream.concat(
                Stream.of(lowercase(commitConfig.nameOf(node))),
                StandbyNameResolver.likelyNames(lowercase(node.name()), standbyNames)));
  }

  boolean isSynchronous(Node node) {
    return anyReceiver || members.contains(lowercase(waited.nameOf(node)));
  }

  /** Counts the receivers that may have confirmed commits under that name. */
  int receiverCount(String name) {
    return receiverCount(
        name, lowercaseAll(waited.receivers()), lowercaseAll(waited.names().values()));
  }

  boolean isDistant(GatedList list, Node node) {
    return list.distant().contains(lowercase(waited.nameOf(node)));
  }

  /** Counts the followers that can confirm the given primary's commits. */
  long countSynchronous(NodeId primary, Collection<Node> followers) {
    return followers.stream()
        .filter(node -> !node.id().equals(primary) && isSynchronous(node))
        .count();
  }

  private static List<String> lowercaseAll(Collection<String> names) {
    return names.stream().map(SynchronousStandbys::lowercase).toList();
  }

  private static String lowercase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
