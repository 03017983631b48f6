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
 * Determines from the server inspections which installation or tool manages a cluster. Two managers
 * would undo each other's changes.
 *
 * @param title this installation's ownership record
 * @param patroni the state reported by the configured Patroni; null if there is none
 */
public record WhoActs(List<Inspection> servers, Title title, @Nullable PatroniCluster patroni) {
  public WhoActs {
    servers = List.copyOf(servers);
  }

  /**
   * Keeps the previously known owner if no server responded. The servers may be in a restart that
   * the owner requested.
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

  /**
   * Returns whether the role may neither promote nor repoint, as on managed services or with {@code
   * failover_watch}.
   */
  boolean nobody() {
    return answered().findAny().isPresent()
        && answered()
            .allMatch(server -> server.missing("promote", "set-primary-conninfo").count() == 2);
  }

  /** Returns other failover managers, unless Patroni is configured. */
  Stream<Fact> managers() {
    return patroni == null
        ? servers.stream().flatMap(server -> server.all(Kind.MANAGER))
        : Stream.empty();
  }

  /** Returns the effective ownership marker, if any. */
  private Optional<Hold> held() {
    return servers.stream().flatMap(WhoActs::holds).max(Hold.LATEST);
  }

  private static Stream<Hold> holds(Inspection server) {
    return server.all(Kind.HOLD).flatMap(fact -> Hold.parse(fact.name()).stream());
  }

  /** Returns another installation's marker, unless this one has taken over since. */
  Optional<Hold> heldElsewhere() {
    return held()
        .filter(hold -> !hold.installation().equals(title.installation()))
        .filter(hold -> hold.taken() >= title.taken());
  }

  /** Returns whether the effective marker belongs to this installation. */
  public boolean heldHere() {
    return held().filter(hold -> hold.installation().equals(title.installation())).isPresent();
  }

  /** Returns whether this installation must not change the servers. */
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
   * Returns the servers on which ALTER SYSTEM may be tested: they are owned here and no operation
   * is running.
   */
  public List<Inspection> atRest() {
    boolean fenced =
        answered()
            .map(server -> server.setting("synchronous_standby_names"))
            .anyMatch(WaitForNobody::isIn);
    boolean rests = heldHere() && !notUs() && !title.acting() && !fenced;
    return rests ? answered().filter(server -> !server.node().maintenance()).toList() : List.of();
  }

  /** Returns the number of the next takeover; empty if no other installation owns the cluster. */
  public Optional<Integer> toTakeOver() {
    return heldElsewhere().map(hold -> hold.taken() + 1);
  }

  /**
   * Returns the marker to write on the primary; empty if it is current or not allowed. Monitoring
   * alone never claims a cluster.
   */
  public Optional<Hold> toLeave(Cluster cluster, String observer) {
    // The control database may have lost a takeover. The number must not decrease, or the
    // previous owner would resume managing the cluster.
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

  /** Returns all markers on a node, sorted, one per line. */
  public String holdsOn(Node node) {
    return answered()
        .filter(server -> server.node().id().equals(node.id()))
        .flatMap(server -> server.all(Kind.HOLD))
        .map(Fact::name)
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns the server that was published in a later term than the control database knows, after
   * that lost data. Of two with the same term, the unfenced one wins.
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

  /** Returns the term in this installation's marker on that server; 0 if there is none. */
  public long termOn(Inspection server, Cluster cluster) {
    return holds(server)
        .filter(hold -> hold.installation().equals(title.installation()))
        .filter(hold -> hold.cluster().equals(cluster.id().value()))
        .mapToLong(Hold::term)
        .max()
        .orElse(0);
  }
}
