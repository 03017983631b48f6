package org.failoverdashboard.core.readiness;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Ownership;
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
    if (last.isEmpty() || respondingServers().findAny().isPresent()) {
      return this;
    }
    return new OwnershipResolver(
        servers.stream()
            .map(server -> server.and(last.get().ownershipClaims(server.node())))
            .toList(),
        title,
        patroni);
  }

  private List<Fact> ownershipClaims(Node node) {
    return servers.stream()
        .filter(server -> server.node().id().equals(node.id()))
        .flatMap(server -> Stream.concat(server.all(Kind.MANAGER), server.all(Kind.HOLD)))
        .toList();
  }

  private Stream<ServerInspection> respondingServers() {
    return servers.stream().filter(ServerInspection::hasResponded);
  }

  /**
   * Returns whether the role may neither promote nor repoint, as on managed services or with {@code
   * failover_watch}.
   */
  boolean lacksPrivileges() {
    return respondingServers().findAny().isPresent()
        && respondingServers()
            .allMatch(
                server -> server.missingPrivileges("promote", "set-primary-conninfo").count() == 2);
  }

  /** Returns other failover managers, unless Patroni is configured. */
  Stream<Fact> otherManagers() {
    return patroni == null
        ? servers.stream().flatMap(server -> server.all(Kind.MANAGER))
        : Stream.empty();
  }

  /** Returns the effective ownership marker, if any. */
  private Optional<OwnershipMarker> effectiveMarker() {
    return servers.stream().flatMap(OwnershipResolver::markers).max(OwnershipMarker.BY_RECENCY);
  }

  private static Stream<OwnershipMarker> markers(ServerInspection server) {
    return server.all(Kind.HOLD).flatMap(fact -> OwnershipMarker.parse(fact.name()).stream());
  }

  /** Returns another installation's marker, unless this one has taken over since. */
  Optional<OwnershipMarker> foreignMarker() {
    return effectiveMarker()
        .filter(ownershipMarker -> !title.owns(ownershipMarker))
        .filter(ownershipMarker -> ownershipMarker.taken() >= title.taken());
  }

  /** Returns whether the effective marker belongs to this installation. */
  public boolean isOwnedHere() {
    return effectiveMarker().filter(title::owns).isPresent();
  }

  /** Returns whether a server has a marker from before a recovery of this installation's group. */
  public boolean hasInheritedMarker() {
    return servers.stream().flatMap(OwnershipResolver::markers).anyMatch(title::inherits);
  }

  /** Returns the ownership. The absence of another manager counts only if a server responded. */
  Ownership resolve() {
    if (isMonitorOnly()) {
      return Ownership.FOREIGN;
    }
    return isOwnedHere() || respondingServers().findAny().isPresent()
        ? Ownership.OURS
        : Ownership.UNKNOWN;
  }

  /** Returns whether this installation must not change the servers. */
  boolean isMonitorOnly() {
    return title.fresh() || isManagedElsewhere();
  }

  private boolean isManagedElsewhere() {
    return patroni != null
        || lacksPrivileges()
        || otherManagers().findAny().isPresent()
        || foreignMarker().isPresent();
  }

  /**
   * Returns the servers on which ALTER SYSTEM may be tested: they are owned here and no operation
   * is running.
   */
  public List<ServerInspection> idleServers() {
    boolean anyServerFenced =
        respondingServers()
            .map(server -> server.setting("synchronous_standby_names"))
            .anyMatch(FencingStandbyNames::isFencingValue);
    boolean inactive = isOwnedHere() && !isMonitorOnly() && !title.acting() && !anyServerFenced;
    return inactive
        ? respondingServers().filter(server -> !server.node().maintenance()).toList()
        : List.of();
  }

  /** Names the installation that a takeover would replace. */
  public static ActionPreview previewTakeover(
      Cluster cluster, Optional<OwnershipResolver> ownership) {
    Optional<OwnershipMarker> owner = ownership.flatMap(OwnershipResolver::foreignMarker);
    return new ActionPreview(
        owner
            .map(it ->
                "The installation of instance %s manages %s now."
                    .formatted(it.instance(), cluster.name()))
            .orElse("No other installation manages %s.".formatted(cluster.name())),
        PreviewDigest.of(
            List.of(
                cluster.id(), owner.map(it -> it.installation() + " " + it.taken()).orElse(""))));
  }

  /** Returns the number of the next takeover; empty if no other installation owns the cluster. */
  public Optional<Integer> nextTakeoverNumber() {
    return foreignMarker().map(ownershipMarker -> ownershipMarker.taken() + 1);
  }

  /**
   * Returns the marker to write on the primary; empty if it is current or not allowed. Monitoring
   * alone never claims a cluster.
   */
  public Optional<OwnershipMarker> markerToWrite(Cluster cluster, String instanceName) {
    if (hasInheritedMarker() && publishedLater(cluster).isPresent()) {
      // The predecessor's marker is the only record of that term until it is restored.
      return Optional.empty();
    }
    // The control database may have lost a takeover. The number must not decrease, or the
    // previous owner would resume managing the cluster. A predecessor must see a takeover.
    int takeovers =
        effectiveMarker()
            .filter(title::owns)
            .map(it -> Math.max(it.taken(), title.taken()) + (title.inherits(it) ? 1 : 0))
            .orElse(title.taken());
    // The former members display this field, which says why they have stopped.
    String writer =
        title.predecessors().isEmpty()
            ? instanceName
            : instanceName + " (its group replaced an earlier one with failover group recover)";
    OwnershipMarker newMarker =
        new OwnershipMarker(
            title.installation(), cluster.id().value(), takeovers, cluster.term(), writer);
    Optional<OwnershipMarker> existingMarker = effectiveMarker().filter(newMarker::hasSameOwner);
    boolean upToDate =
        existingMarker
            .filter(ownershipMarker ->
                ownershipMarker.taken() >= newMarker.taken()
                    && ownershipMarker.term() >= newMarker.term())
            .isPresent();
    boolean active =
        cluster.policy().automaticFailover()
            || title.taken() > 0
            || title.acted()
            || hasInheritedMarker()
            || existingMarker.isPresent();
    return upToDate || !active || isManagedElsewhere() ? Optional.empty() : Optional.of(newMarker);
  }

  /** Returns all markers on a node, sorted, one per line. */
  public String markersOn(Node node) {
    return respondingServers()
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
    Comparator<ServerInspection> byRecency =
        Comparator.<ServerInspection>comparingLong(server -> termOn(server, cluster))
            .thenComparing(server ->
                !FencingStandbyNames.isFencingValue(server.setting("synchronous_standby_names")));
    List<ServerInspection> newerPrimaries =
        respondingServers()
            .filter(server -> !server.inRecovery() && termOn(server, cluster) > cluster.term())
            .sorted(byRecency.reversed())
            .toList();
    boolean primaryAmbiguous =
        newerPrimaries.size() > 1
            && byRecency.compare(newerPrimaries.get(0), newerPrimaries.get(1)) == 0;
    return primaryAmbiguous ? Optional.empty() : newerPrimaries.stream().findFirst();
  }

  /** Returns the term in this installation's marker on that server; 0 if there is none. */
  public long termOn(ServerInspection server, Cluster cluster) {
    return markers(server)
        .filter(title::owns)
        .filter(ownershipMarker -> ownershipMarker.cluster().equals(cluster.id().value()))
        .mapToLong(OwnershipMarker::term)
        .max()
        .orElse(0);
  }
}
