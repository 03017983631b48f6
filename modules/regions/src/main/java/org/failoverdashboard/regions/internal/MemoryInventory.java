package org.failoverdashboard.regions.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.threads.CoalescedAction;
import org.failoverdashboard.regions.api.inventory.ClientRouting;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.ClusterPort;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.failoverdashboard.regions.internal.secrets.StoredNodeCredentials;
import org.failoverdashboard.regions.internal.secrets.StoredRouting;
import org.jspecify.annotations.Nullable;

/**
 * Caches the inventory in memory.
 *
 * <p>Invariants: readers see one consistent snapshot. A cluster's term never decreases, even after
 * a stale read. A cluster whose last change was lost is paused.
 */
final class MemoryInventory implements Inventory {
  private static final System.Logger LOG = System.getLogger(MemoryInventory.class.getName());

  private final ControlDatabase database;
  private final Source source;
  private final NodePasswords passwords;
  private final ServerTls tls;
  private final Runnable onChange;
  private final Object reloadLock = new Object();

  /** A lost region causes a refresh and a change for each of its clusters. */
  private final Runnable reload = new CoalescedAction(this::reloadNow);

  /** The revision of the last read; null before the first. */
  private @Nullable String loadedRevision;

  private volatile InventorySnapshot snapshot = InventorySnapshot.EMPTY;
  private volatile ClusterIndex index = ClusterIndex.of(InventorySnapshot.EMPTY);

  /** The origin of the snapshot. It is LOCAL_COPY whenever a reader can see the copy. */
  private volatile Origin origin = Origin.NONE;

  private enum Origin {
    NONE,
    LOCAL_COPY,
    CONTROL_DATABASE
  }

  /**
   * @param onChange called after each change
   */
  MemoryInventory(
      ControlDatabase database,
      Source source,
      NodePasswords passwords,
      ServerTls tls,
      Runnable onChange) {
    this.database = database;
    this.source = source;
    this.passwords = passwords;
    this.tls = tls;
    this.onChange = new CoalescedAction(onChange);
  }

  @Override
  public List<Region> regions() {
    return snapshot.regions();
  }

  @Override
  public List<Cluster> clusters() {
    return snapshot.clusters();
  }

  @Override
  public Optional<Cluster> cluster(ClusterId id) {
    return Optional.ofNullable(index().byId().get(id));
  }

  @Override
  public Optional<Cluster> cluster(String name) {
    return Optional.ofNullable(index().byName().get(name));
  }

  /** Built at the first lookup, because a lost region changes the snapshot hundreds of times. */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost more than the search.
  private ClusterIndex index() {
    InventorySnapshot current = snapshot;
    ClusterIndex cached = index;
    if (cached.snapshot() != current) {
      cached = ClusterIndex.of(current);
      index = cached;
    }
    return cached;
  }

  @Override
  public ServerTls tls() {
    return tls;
  }

  @Override
  public Credentials credentials(NodeId node) {
    StoredNodeCredentials credentials = snapshot.access().get(node);
    if (credentials == null) {
      throw new MissingSecretException("the inventory has no node " + node);
    }
    return new Credentials(
        credentials.user(), passwords.of(node, credentials), credentials.database());
  }

  @Override
  public Optional<PatroniApi> patroni(ClusterId cluster) {
    return Optional.ofNullable(snapshot.patroni().get(cluster))
        .map(stored -> passwords.of(cluster, stored));
  }

  /** Avoids decrypting the password, because this is called for every probe. */
  @Override
  public boolean hasPatroni(ClusterId cluster) {
    return snapshot.patroni().containsKey(cluster);
  }

  @Override
  public Optional<CloudNativePgRef> cloudNativePg(ClusterId cluster) {
    return Optional.ofNullable(snapshot.cloudNativePg().get(cluster));
  }

  @Override
  public boolean isLocalCopy() {
    return origin == Origin.LOCAL_COPY;
  }

  /** Serves the local copy until the control database is first read. */
  void startFrom(InventorySnapshot localCopy) {
    synchronized (reloadLock) {
      if (origin == Origin.NONE) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Monitoring {0} clusters from the local inventory copy until the control database is available.",
            localCopy.clusters().size());
        origin = Origin.LOCAL_COPY;
        updateSnapshot(_ -> localCopy);
      }
    }
  }

  /** Returns the inventory if it came from the control database. */
  Optional<InventorySnapshot> confirmedSnapshot() {
    return origin == Origin.CONTROL_DATABASE ? Optional.of(snapshot) : Optional.empty();
  }

  @Override
  public Optional<ClusterPort> port(String cluster) {
    return Optional.ofNullable(snapshot.ports().get(cluster));
  }

  @Override
  public ClientRouting clientRouting(ClusterId cluster) {
    return snapshot.routing(cluster).routing();
  }

  @Override
  public String clientSecret(ClusterId cluster, String secretId) {
    StoredRouting stored = snapshot.clients().get(cluster);
    return stored == null ? "" : passwords.of(stored, secretId);
  }

  @Override
  public void refresh() {
    if (database.migrated()) {
      reload.run();
    }
  }

  private void reloadNow() {
    // Reads are serialized, so that a slow one cannot overwrite a newer result.
    synchronized (reloadLock) {
      try {
        reloadIfChanged();
        origin = Origin.CONTROL_DATABASE;
      } catch (RuntimeException readFailure) {
        String reason =
            "The control database is unavailable: " + ExceptionCauses.rootMessage(readFailure);
        LOG.log(System.Logger.Level.DEBUG, reason, readFailure);
        database.reportUnavailable(reason);
      }
    }
  }

  /** Reads the revision first, so that a concurrent change triggers another reload. */
  private void reloadIfChanged() {
    String currentRevision = source.revision();
    if (currentRevision.equals(loadedRevision)) {
      return;
    }
    InventorySnapshot beforeRead = snapshot;
    InventorySnapshot loaded = source.read();
    if (isLocalCopy()) {
      // The copy may predate a restore, so none of its terms or versions is kept.
      loadedRevision = currentRevision;
      synchronized (this) {
        snapshot = loaded;
      }
      origin = Origin.CONTROL_DATABASE;
      onChange.run();
      return;
    }
    List<Cluster> staleClusters = snapshot.changesLostIn(loaded);
    if (staleClusters.isEmpty()) {
      loadedRevision = currentRevision;
      updateSnapshot(previous -> loaded.withTermsOf(previous, beforeRead));
    } else {
      InventorySnapshot pausedSnapshot = pauseAndReload(staleClusters, loaded);
      updateSnapshot(previous -> pausedSnapshot.withTermsOf(previous, beforeRead));
    }
  }

  /** If pausing fails, keeps the cached clusters and retries at the next refresh. */
  private InventorySnapshot pauseAndReload(List<Cluster> staleClusters, InventorySnapshot loaded) {
    try {
      source.pause(staleClusters);
      return source.read();
    } catch (RuntimeException failure) {
      String names = staleClusters.stream().map(Cluster::name).collect(Collectors.joining(", "));
      LOG.log(
          System.Logger.Level.WARNING,
          "The control database lost the last change to "
              + names
              + ", and pausing failed. It will be retried",
          failure);
      return loaded.withClusters(staleClusters);
    }
  }

  @Override
  public void published(ClusterId cluster, long term, NodeId primary) {
    updateSnapshot(previous -> previous.withPublishedPrimary(cluster, term, primary));
  }

  @Override
  public void quorumRecorded(ClusterId cluster, SynchronousQuorum quorum) {
    updateSnapshot(previous ->
        previous.withClusters(
            previous.cluster(cluster).map(it -> it.withLatest(quorum)).stream().toList()));
  }

  private void updateSnapshot(UnaryOperator<InventorySnapshot> change) {
    synchronized (this) {
      InventorySnapshot previousSnapshot = snapshot;
      snapshot = change.apply(previousSnapshot);
      if (snapshot.equals(previousSnapshot)) {
        return;
      }
    }
    onChange.run();
  }

  /**
   * The storage behind the cache. Its methods throw an unchecked exception if it is unavailable.
   */
  interface Source {
    /** Returns a cheap fingerprint that changes whenever the inventory does. */
    String revision();

    InventorySnapshot read();

    /**
     * Pauses clusters whose last change was lost, until a user reviews them.
     *
     * @param clusters the clusters including that change
     */
    void pause(List<Cluster> clusters);
  }
}
