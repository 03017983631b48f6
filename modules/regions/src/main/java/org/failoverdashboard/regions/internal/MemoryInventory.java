package org.failoverdashboard.regions.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.network.ServerTls;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.failoverdashboard.regions.internal.secrets.StoredAccess;
import org.jspecify.annotations.Nullable;

/**
 * The inventory as last read.
 *
 * <p>Readers see one snapshot as a whole, never a mixture of two readings. A cluster's term never
 * goes back, whatever a slow reading brings, and no cluster is acted on whose last change is gone.
 */
final class MemoryInventory implements Inventory {
  private static final System.Logger LOG = System.getLogger(MemoryInventory.class.getName());

  private final ControlDatabase database;
  private final Source source;
  private final NodePasswords passwords;
  private final ServerTls tls;
  private final Runnable changed;
  private final Object reading = new Object();

  /** Of what was read last; null before the first reading. */
  private @Nullable String revision;

  private volatile InventorySnapshot snapshot = InventorySnapshot.EMPTY;

  /**
   * @param changed told after each change
   */
  MemoryInventory(
      ControlDatabase database,
      Source source,
      NodePasswords passwords,
      ServerTls tls,
      Runnable changed) {
    this.database = database;
    this.source = source;
    this.passwords = passwords;
    this.tls = tls;
    this.changed = changed;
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
    return snapshot.cluster(id);
  }

  @Override
  public Optional<Cluster> cluster(String name) {
    return snapshot.cluster(name);
  }

  @Override
  public ServerTls tls() {
    return tls;
  }

  @Override
  public Credentials credentials(NodeId node) {
    StoredAccess access = snapshot.access().get(node);
    if (access == null) {
      throw new MissingSecretException("the inventory has no node " + node);
    }
    return new Credentials(access.user(), passwords.of(node, access), access.database());
  }

  @Override
  public Optional<PatroniApi> patroni(ClusterId cluster) {
    return Optional.ofNullable(snapshot.patroni().get(cluster))
        .map(stored -> passwords.of(cluster, stored));
  }

  /** Without opening the password: this is asked at every probe. */
  @Override
  public boolean hasPatroni(ClusterId cluster) {
    return snapshot.patroni().containsKey(cluster);
  }

  @Override
  public void refresh() {
    if (!database.migrated()) {
      return;
    }
    // One reading at a time: a slow one must not replace what a later one has found.
    synchronized (reading) {
      try {
        readIfAnother();
      } catch (RuntimeException unreadable) {
        String reason = "The control database did not answer: " + Causes.rootMessage(unreadable);
        LOG.log(System.Logger.Level.DEBUG, reason, unreadable);
        database.silent(reason);
      }
    }
  }

  /** The revision is asked for first: what changes before the reading is read once more. */
  private void readIfAnother() {
    String current = source.revision();
    if (current.equals(revision)) {
      return;
    }
    InventorySnapshot read = source.read();
    List<Cluster> lost = snapshot.changesLostIn(read);
    if (lost.isEmpty()) {
      revision = current;
      take(known -> read.withTermsOf(known));
    } else {
      InventorySnapshot paused = paused(lost, read);
      take(known -> paused.withTermsOf(known));
    }
  }

  /** Where that cannot be done now they stay as they are known; the next reading tries again. */
  private InventorySnapshot paused(List<Cluster> lost, InventorySnapshot read) {
    try {
      source.pause(lost);
      return source.read();
    } catch (RuntimeException notNow) {
      String names = lost.stream().map(Cluster::name).collect(Collectors.joining(", "));
      LOG.log(
          System.Logger.Level.WARNING,
          "The control database lost the last change of " + names + ", and cannot be told to pause",
          notNow);
      return read.with(lost);
    }
  }

  @Override
  public void published(ClusterId cluster, long term, NodeId primary) {
    take(known -> known.published(cluster, term, primary));
  }

  private void take(UnaryOperator<InventorySnapshot> change) {
    synchronized (this) {
      InventorySnapshot before = snapshot;
      snapshot = change.apply(before);
      if (snapshot.equals(before)) {
        return;
      }
    }
    changed.run();
  }

  /** Where the inventory is read from. All throw an unchecked exception when it does not answer. */
  interface Source {
    /**
     * Differs from the one before whenever anything of the inventory does; costs far less than
     * reading it.
     */
    String revision();

    InventorySnapshot read();

    /**
     * Pauses clusters whose last change is gone, until a person has looked at them.
     *
     * @param known as they were with that change
     */
    void pause(List<Cluster> known);
  }
}
