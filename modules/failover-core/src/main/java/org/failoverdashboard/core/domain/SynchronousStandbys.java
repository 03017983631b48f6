package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.CommitWait;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * For how many of which receivers a commit of the old primary waited.
 *
 * <p>That sessions keep {@code synchronous_commit} at the server's own level or higher is taken for
 * granted here; {@link Loss.Unwaited} tells of the others.
 *
 * @param needed W: how many must have flushed a commit before it is acknowledged; 0 when none
 * @param possible N: how many receivers may have been among those that a commit waited for
 * @param members the names that count, in lower case, the old primary's own left out
 * @param unknown those of them that no standby is known to report under
 * @param anyReceiver every receiver counts, so that nobody knows how many did
 */
record SynchronousStandbys(
    int needed,
    int possible,
    Set<String> members,
    List<String> unknown,
    boolean anyReceiver,
    CommitWait waited) {

  /**
   * The levels of {@code synchronous_commit} at which a commit waits for no standby, whoever is
   * named (PostgreSQL manual, 19.5.1).
   */
  private static final Set<String> LOCAL = Set.of("local", "off");

  static SynchronousStandbys of(Electorate electorate) {
    CommitWait waited = electorate.waited();
    SynchronousSetting setting = SynchronousSetting.of(waited.standbyNames());
    List<String> receivers = folded(waited.receivers());
    List<String> standbys =
        folded(electorate.standbys().stream().map(node -> waited.nameOf(node)).toList());
    Set<String> members = new LinkedHashSet<>(setting.names());
    namesOfThePrimary(electorate)
        .filter(members::contains)
        .filter(name -> !receivers.contains(name) && !standbys.contains(name))
        .findFirst()
        .ifPresent(members::remove);
    return new SynchronousStandbys(
        LOCAL.contains(waited.level()) ? 0 : setting.needed(),
        members.stream().mapToInt(name -> bearers(name, receivers, standbys)).sum(),
        Set.copyOf(members),
        members.stream().filter(name -> !standbys.contains(name)).toList(),
        setting.anyReceiver(),
        waited);
  }

  /**
   * Several may report under one name, and each counts (PostgreSQL manual, 19.6.2): those that
   * stream as more than the nodes of that name are strangers.
   */
  private static int bearers(String name, List<String> receivers, List<String> standbys) {
    long seen = receivers.stream().filter(name::equals).count();
    long known = standbys.stream().filter(name::equals).count();
    return (int) Math.max(1, Math.max(seen, known));
  }

  /**
   * All servers of a cluster share the setting, so that it names the primary too, who does not
   * stream from itself. One that was never a standby may not tell its name.
   */
  private static Stream<String> namesOfThePrimary(Electorate electorate) {
    CommitWait waited = electorate.waited();
    List<StandbyName.Named> others =
        electorate.standbys().stream()
            .map(node -> new StandbyName.Named(fold(node.name()), fold(waited.nameOf(node))))
            .toList();
    return electorate.cluster().node(electorate.oldPrimary()).stream()
        .flatMap(node ->
            Stream.concat(
                Stream.of(fold(waited.nameOf(node))),
                StandbyName.likely(fold(node.name()), others)));
  }

  boolean counts(Node node) {
    return anyReceiver || members.contains(fold(waited.nameOf(node)));
  }

  /** How many of these confirm the commits of that primary, which never waits for itself. */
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
