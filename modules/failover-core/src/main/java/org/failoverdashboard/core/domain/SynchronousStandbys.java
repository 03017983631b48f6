package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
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
 * @param possible N: how many receivers could have confirmed a commit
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
  private static final Set<String> LOCAL = Set.of("local", "off");

  static SynchronousStandbys of(PreFailoverTopology preFailoverTopology) {
    SynchronousCommitConfig waited = preFailoverTopology.waited();
    SynchronousSetting setting = SynchronousSetting.of(waited.standbyNames());
    List<String> receivers = folded(waited.receivers());
    List<String> standbys =
        folded(preFailoverTopology.standbys().stream().map(node -> waited.nameOf(node)).toList());
    Set<String> members = new LinkedHashSet<>(setting.names());
    namesOfThePrimary(preFailoverTopology)
        .filter(members::contains)
        .filter(name -> !receivers.contains(name) && !standbys.contains(name))
        .findFirst()
        .ifPresent(members::remove);
    return new SynchronousStandbys(
        LOCAL.contains(waited.level()) ? 0 : setting.needed(),
        members.stream().mapToInt(name -> receiverCount(name, receivers, standbys)).sum(),
        Set.copyOf(members),
        members.stream().filter(name -> !standbys.contains(name)).toList(),
        setting.anyReceiver(),
        waited);
  }

  /**
   * Several receivers can share a name, and each counts (PostgreSQL manual, 19.6.2), including
   * those outside the inventory.
   */
  private static int receiverCount(String name, List<String> receivers, List<String> standbys) {
    long seen = receivers.stream().filter(name::equals).count();
    long known = standbys.stream().filter(name::equals).count();
    return (int) Math.max(1, Math.max(seen, known));
  }

  /**
   * All servers usually share the setting, so it also lists the primary. Its name must be guessed
   * if it was never a standby.
   */
  private static Stream<String> namesOfThePrimary(PreFailoverTopology preFailoverTopology) {
    SynchronousCommitConfig waited = preFailoverTopology.waited();
    List<StandbyNameResolver.Named> others =
        preFailoverTopology.standbys().stream()
            .map(
                node -> new StandbyNameResolver.Named(fold(node.name()), fold(waited.nameOf(node))))
            .toList();
    return preFailoverTopology.cluster().node(preFailoverTopology.oldPrimary()).stream()
        .flatMap(node ->
            Stream.concat(
                Stream.of(fold(waited.nameOf(node))),
                StandbyNameResolver.likelyNames(fold(node.name()), others)));
  }

  boolean counts(Node node) {
    return anyReceiver || members.contains(fold(waited.nameOf(node)));
  }

  /** Counts the followers that can confirm the given primary's commits. */
  long among(NodeId primary, Collection<Node> followers) {
    return followers.stream().filter(node -> !node.id().equals(primary) && counts(node)).count();
  }

  private static List<String> folded(Collection<String> names) {
    return names.stream().map(SynchronousStandbys::fold).toList();
  }

  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
