package org.failoverdashboard.core.readiness;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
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
public record OwnershipResolver(
    List<ServerInspection> servers, OwnershipRecord title, @Nullable ManagerStatus patroni) {
  public OwnershipResolver {
    servers = List.copyOf(servers);
  }

  /**
   * Keeps the previously known owner if no server responded. The servers may be in a restart that
   * the owner requested.
   */
  public OwnershipResolver withLastKnownOwner(Optional<OwnershipResolver> last) {
    if (last.isEmpty() || answered().findAny().isPresent()) {
      return this;
    }
    return new OwnershipResolver(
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

  private Stream<ServerInspection> answered() {
    return servers.stream().filter(ServerInspection::answered);
  }

  /**
   * Returns whether the role may neither promote nor repoint, as on managed services or with {@code
   * failover_watch}.
   */
  boolean lacksPrivileges() {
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
  private Optional<OwnershipMarker> effectiveMarker() {
    return servers.stream().flatMap(OwnershipResolver::markers).max(OwnershipMarker.LATEST);
  }

  private static Stream<OwnershipMarker> markers(ServerInspection server) {
    return server.all(Kind.HOLD).flatMap(fact -> OwnershipMarker.parse(fact.name()).stream());
  }

  /** Returns another installation's marker, unless this one has taken over since. */
  Optional<OwnershipMarker> foreignMarker() {
    return effectiveMarker()
        .filter(ownershipMarker -> !ownershipMarker.installation().equals(title.installation()))
        .filter(ownershipMarker -> ownershipMarker.taken() >= title.taken());
  }

  /** Returns whether the effective marker belongs to this installation. */
  public boolean isOwnedHere() {
    return effectiveMarker()
        .filter(ownershipMarker -> ownershipMarker.installation().equals(title.installation()))
        .isPresent();
  }

  /** Returns whether this installation must not change the servers. */
  boolean isMonitorOnly() {
    return title.fresh() || isManagedElsewhere();
  }

  private boolean isManagedElsewhere() {
    return patroni != null
        || lacksPrivileges()
        || managers().findAny().isPresent()
        || foreignMarker().isPresent();
  }

  /**
   * Returns the servers on which ALTER SYSTEM may be tested: they are owned here and no operation
   * is running.
   */
  public List<ServerInspection> idleServers() {
    boolean fenced =
        answered()
            .map(server -> server.setting("synchronous_standby_names"))
            .anyMatch(FencingStandbyNames::isFencingValue);
    boolean rests = isOwnedHere() && !isMonitorOnly() && !title.acting() && !fenced;
    return rests ? answered().filter(server -> !server.node().maintenance()).toList() : List.of();
  }

  /** Returns the number of the next takeover; empty if no other installation owns the cluster. */
  public Optional<Integer> nextTakeoverNumber() {
    return foreignMarker().map(ownershipMarker -> ownershipMarker.taken() + 1);
  }

  /**
   * Returns the marker to write on the primary; empty if it is current or not allowed. Monitoring
   * alone never claims a cluster.
   */
  public Optional<OwnershipMarker> markerToWrite(Cluster cluster, String observer) {
    // The control database may have lost a takeover. The number must not decrease, or the
    // previous owner would resume managing the cluster.
    int taken =
        effectiveMarker()
            .filter(ownershipMarker -> ownershipMarker.installation().equals(title.installation()))
            .map(ownershipMarker -> Math.max(ownershipMarker.taken(), title.taken()))
            .orElse(title.taken());
    OwnershipMarker own =
        new OwnershipMarker(
            title.installation(), cluster.id().value(), taken, cluster.term(), observer);
    Optional<OwnershipMarker> ours = effectiveMarker().filter(own::hasSameOwner);
    boolean stands =
        ours.filter(ownershipMarker ->
                ownershipMarker.taken() >= own.taken() && ownershipMarker.term() >= own.term())
            .isPresent();
    boolean acts =
        cluster.policy().automaticFailover()
            || title.taken() > 0
            || title.acted()
            || ours.isPresent();
    return stands || !acts || isManagedElsewhere() ? Optional.empty() : Optional.of(own);
  }

  /** Returns all markers on a node, sorted, one per line. */
  public String markersOn(Node node) {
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
  public Optional<ServerInspection> publishedLater(Cluster cluster) {
    Comparator<ServerInspection> latest =
        Comparator.<ServerInspection>comparingLong(server -> termOn(server, cluster))
            .thenComparing(server ->
                !FencingStandbyNames.isFencingValue(server.setting("synchronous_standby_names")));
    List<ServerInspection> later =
        answered()
            .filter(server -> !server.inRecovery() && termOn(server, cluster) > cluster.term())
            .sorted(latest.reversed())
            .toList();
    boolean two = later.size() > 1 && latest.compare(later.get(0), later.get(1)) == 0;
    return two ? Optional.empty() : later.stream().findFirst();
  }

  /** Returns the term in this installation's marker on that server; 0 if there is none. */
  public long termOn(ServerInspection server, Cluster cluster) {
    return markers(server)
        .filter(ownershipMarker -> ownershipMarker.installation().equals(title.installation()))
        .filter(ownershipMarker -> ownershipMarker.cluster().equals(cluster.id().value()))
        .mapToLong(OwnershipMarker::term)
        .max()
        .orElse(0);
  }
}
