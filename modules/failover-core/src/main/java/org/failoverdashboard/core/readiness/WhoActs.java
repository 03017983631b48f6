package org.failoverdashboard.core.readiness;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Who may act on the servers of a cluster, by what they say: two that do undo each other, whoever
 * of them is right.
 *
 * @param title of this installation
 * @param patroni what the Patroni says that is declared to decide about the cluster; null where
 *     none is
 */
public record WhoActs(List<Inspection> servers, Title title, @Nullable PatroniCluster patroni) {
  public WhoActs {
    servers = List.copyOf(servers);
  }

  /**
   * What was known before, where nobody answered now: whoever acted on the servers has not left for
   * that. A busy machine may be late, in the very restart that the other one has ordered.
   */
  public WhoActs since(Optional<WhoActs> last) {
    if (last.isEmpty() || answered().findAny().isPresent()) {
      return this;
    }
    return new WhoActs(
        servers.stream().map(server -> server.and(last.get().claimsOn(server.node()))).toList(),
        title,
        patroni);
  }

  private List<Fact> claimsOn(Node node) {
    return servers.stream()
        .filter(server -> server.node().id().equals(node.id()))
        .flatMap(server -> Stream.concat(server.all(Kind.MANAGER), server.all(Kind.HOLD)))
        .toList();
  }

  private Stream<Inspection> answered() {
    return servers.stream().filter(Inspection::answered);
  }

  /** Managed services let nobody do either, and so do the rights of {@code failover_watch}. */
  boolean nobody() {
    return answered().findAny().isPresent()
        && answered()
            .allMatch(server -> server.missing("promote", "set-primary-conninfo").count() == 2);
  }

  /** Other programs for the same purpose, but a Patroni that takes orders. */
  Stream<Fact> managers() {
    return patroni == null
        ? servers.stream().flatMap(server -> server.all(Kind.MANAGER))
        : Stream.empty();
  }

  /** The hold that counts; empty where none was left. */
  private Optional<Hold> held() {
    return servers.stream().flatMap(WhoActs::holds).max(Hold.LATEST);
  }

  private static Stream<Hold> holds(Inspection server) {
    return server.all(Kind.HOLD).flatMap(fact -> Hold.parse(fact.name()).stream());
  }

  /** Another installation's, which no order of this one came after. */
  Optional<Hold> heldElsewhere() {
    return held()
        .filter(hold -> !hold.installation().equals(title.installation()))
        .filter(hold -> hold.taken() >= title.taken());
  }

  /** Whether the hold that counts is this installation's. */
  public boolean heldHere() {
    return held().filter(hold -> hold.installation().equals(title.installation())).isPresent();
  }

  /** Whether this installation has to leave them alone. */
  boolean notUs() {
    return title.fresh() || others();
  }

  private boolean others() {
    return patroni != null
        || nobody()
        || managers().findAny().isPresent()
        || heldElsewhere().isPresent();
  }

  /**
   * Those on which a setting may be written to see whether that works: this installation acts on
   * the cluster, and nobody is at its servers now.
   */
  public List<Inspection> atRest() {
    boolean fenced =
        answered()
            .map(server -> server.setting("synchronous_standby_names"))
            .anyMatch(WaitForNobody::isIn);
    boolean rests = heldHere() && !notUs() && !title.acting() && !fenced;
    return rests ? answered().filter(server -> !server.node().maintenance()).toList() : List.of();
  }

  /** The number of an order that takes the cluster over; empty where nobody else holds it. */
  public Optional<Integer> toTakeOver() {
    return heldElsewhere().map(hold -> hold.taken() + 1);
  }

  /**
   * What this installation has to write on the primary; empty where it stands there, or may not.
   * Who only watches takes the cluster from nobody.
   */
  public Optional<Hold> toLeave(Cluster cluster, String observer) {
    // Taken by an order that the control database may have forgotten: the number never goes down,
    // or whoever held the cluster before would take it for his again.
    int taken =
        held()
            .filter(hold -> hold.installation().equals(title.installation()))
            .map(hold -> Math.max(hold.taken(), title.taken()))
            .orElse(title.taken());
    Hold own =
        new Hold(title.installation(), cluster.id().value(), taken, cluster.term(), observer);
    Optional<Hold> ours = held().filter(own::isOfTheSame);
    boolean stands =
        ours.filter(hold -> hold.taken() >= own.taken() && hold.term() >= own.term()).isPresent();
    boolean acts =
        cluster.policy().automaticFailover()
            || title.taken() > 0
            || title.acted()
            || ours.isPresent();
    return stands || !acts || others() ? Optional.empty() : Optional.of(own);
  }

  /** All that stands on a node, as text in order. */
  public String holdsOn(Node node) {
    return answered()
        .filter(server -> server.node().id().equals(node.id()))
        .flatMap(server -> server.all(Kind.HOLD))
        .map(Fact::name)
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /**
   * The server that this installation published last, in a later term than its records know, since
   * the control database lost that. Old primaries name earlier terms; where one that was promoted a
   * moment ago still names the same as the one before it, that one is fenced.
   */
  public Optional<Inspection> publishedLater(Cluster cluster) {
    Comparator<Inspection> latest =
        Comparator.<Inspection>comparingLong(server -> termOn(server, cluster))
            .thenComparing(
                server -> !WaitForNobody.isIn(server.setting("synchronous_standby_names")));
    List<Inspection> later =
        answered()
            .filter(server -> !server.inRecovery() && termOn(server, cluster) > cluster.term())
            .sorted(latest.reversed())
            .toList();
    boolean two = later.size() > 1 && latest.compare(later.get(0), later.get(1)) == 0;
    return two ? Optional.empty() : later.stream().findFirst();
  }

  /** In which term this installation published it, as it says itself; 0 where it does not. */
  public long termOn(Inspection server, Cluster cluster) {
    return holds(server)
        .filter(hold -> hold.installation().equals(title.installation()))
        .filter(hold -> hold.cluster().equals(cluster.id().value()))
        .mapToLong(Hold::term)
        .max()
        .orElse(0);
  }
}
