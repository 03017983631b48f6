package org.failoverdashboard.regions.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.failoverdashboard.regions.internal.secrets.RotatingSecretCipher;
import org.failoverdashboard.regions.internal.secrets.SecretFiles;
import org.failoverdashboard.regions.internal.secrets.StoredNodeCredentials;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemoryInventoryTest {
  private static final NodeId N1 = new NodeId(new UUID(0, 1));
  private static final NodeId N2 = new NodeId(new UUID(0, 2));
  private static final ClusterId ORDERS = new ClusterId(new UUID(0, 3));

  private final FakeDatabase database = new FakeDatabase();
  private InventorySnapshot stored = snapshot(5, N1);
  private @Nullable InventorySnapshot concurrentChange;
  private Runnable duringRead = () -> {};
  private boolean databaseDown;
  private int changeCount;
  private int readCount;
  private boolean pauseFails;
  private final List<Cluster> pausedClusters = new ArrayList<>();
  private final MemoryInventory inventory =
      new MemoryInventory(
          database,
          new Stored(),
          new NodePasswords(
              new RotatingSecretCipher(Optional.empty(), Optional.empty(), new SecureRandom()),
              Map.of("PW", "secret")::get,
              new SecretFiles(Optional.empty())),
          ServerTls.PREFERRED,
          () -> changeCount++);

  private static InventorySnapshot snapshot(long term, NodeId primary) {
    Node node =
        new Node(
            N1,
            "n1",
            "eu-west-1",
            new HostPort("db1", 5432),
            new HostPort("db1", 5432),
            Promotion.ALLOWED,
            0,
            false);
    return new InventorySnapshot(
        List.of(),
        List.of(
            new Cluster(ORDERS, "orders", Policy.DEFAULT, List.of(node), term, primary, false, 1)),
        Map.of(N1, new StoredNodeCredentials("observer", "postgres", "env:PW", null)),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of());
  }

  /** The claim raises the term, and the publication follows in the same term. */
  @Test
  void readThatOverlapsAPublicationDoesNotRestoreTheFormerPrimary() {
    inventory.refresh();
    stored = snapshot(6, N1);
    duringRead = () -> inventory.published(ORDERS, 6, N2);

    inventory.refresh();

    assertThat(inventory.cluster(ORDERS).orElseThrow().primary()).isEqualTo(N2);
  }

  @Test
  void controlDatabaseReplacesLocalCopyCompletely() {
    inventory.startFrom(snapshot(9, N2));
    databaseDown = true;
    inventory.refresh();
    assertThat(term()).isEqualTo(9);
    assertThat(inventory.isLocalCopy()).isTrue();
    assertThat(inventory.confirmedSnapshot()).isEmpty();

    databaseDown = false;
    inventory.refresh();
    inventory.startFrom(snapshot(9, N2));
    assertThat(inventory.isLocalCopy()).isFalse();
    assertThat(inventory.confirmedSnapshot()).contains(stored);
  }

  @Test
  void notifiesListenersWhenUnchangedCopyIsConfirmed() {
    inventory.startFrom(stored);
    inventory.refresh();
    assertThat(changeCount).isEqualTo(2);
  }

  private long term() {
    return inventory.cluster("orders").orElseThrow().term();
  }

  @Test
  void notifiesListenersOnlyOnChange() {
    inventory.refresh();
    inventory.refresh();
    assertThat(changeCount).isEqualTo(1);
  }

  @Test
  void reloadsOnlyWhenRevisionChanges() {
    inventory.refresh();
    inventory.refresh();
    assertThat(readCount).isEqualTo(1);

    stored = snapshot(6, N2);
    inventory.refresh();

    assertThat(readCount).isEqualTo(2);
    assertThat(term()).isEqualTo(6);
  }

  @Test
  void reloadsAfterConcurrentChange() {
    concurrentChange = snapshot(6, N2);
    inventory.refresh();
    assertThat(term()).isEqualTo(6);

    inventory.refresh();
    inventory.refresh();

    assertThat(readCount).isEqualTo(2);
    assertThat(changeCount).isEqualTo(1);
  }

  @Test
  void retriesFailedReload() {
    databaseDown = true;
    inventory.refresh();

    databaseDown = false;
    inventory.refresh();

    assertThat(term()).isEqualTo(5);
  }

  @Test
  void doesNotQueryControlDatabaseBeforeMigration() {
    database.migrated = false;
    inventory.refresh();
    assertThat(inventory.clusters()).isEmpty();
  }

  @Test
  void servesFromMemoryWhileDatabaseIsDown() {
    inventory.refresh();
    databaseDown = true;
    inventory.refresh();
    assertThat(inventory.cluster(ORDERS)).isPresent();
    assertThat(inventory.credentials(N1).password()).isEqualTo("secret");
    assertThat(database.failureMessage).contains("connection refused");
  }

  @Test
  void termNeverDecreases() {
    inventory.refresh();
    inventory.published(ORDERS, 6, N2);
    inventory.refresh();
    assertThat(term()).isEqualTo(6);
    inventory.published(ORDERS, 4, N1);
    assertThat(term()).isEqualTo(6);
    assertThat(inventory.cluster("orders").orElseThrow().primary()).isEqualTo(N2);
  }

  @Test
  void restoresClusterPauseLostByControlDatabase() {
    InventorySnapshot before = stored;
    stored = mapClusters(before, cluster -> copy(cluster, true, 2));
    inventory.refresh();

    stored = before;
    pauseFails = true;
    inventory.refresh();
    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
    assertThat(database.failureMessage).as("it answers").isNull();

    pauseFails = false;
    inventory.refresh();
    assertThat(pausedClusters).extracting(Cluster::version).containsExactly(2L);
    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
    inventory.refresh();
    assertThat(pausedClusters).hasSize(1);
  }

  @Test
  void pausesClusterWhosePolicyChangeWasLost() {
    InventorySnapshot before = stored;
    Policy monitorOnlyPolicy = Policy.DEFAULT.with(PolicyField.AUTOMATIC_FAILOVER, false);
    stored = mapClusters(before, cluster -> copy(cluster.with(monitorOnlyPolicy), false, 2));
    inventory.refresh();

    stored = before;
    inventory.refresh();

    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
  }

  @Test
  void doesNotPauseClusterWhenOnlyMetadataChangeWasLost() {
    InventorySnapshot before = stored;
    stored = mapClusters(before, cluster -> copy(cluster, false, 2));
    inventory.refresh();

    stored = before;
    inventory.refresh();

    assertThat(pausedClusters).isEmpty();
    assertThat(inventory.cluster("orders").orElseThrow().version()).isEqualTo(1);
  }

  private static InventorySnapshot mapClusters(
      InventorySnapshot snapshot, UnaryOperator<Cluster> change) {
    return new InventorySnapshot(
        snapshot.regions(),
        snapshot.clusters().stream().map(change).toList(),
        snapshot.access(),
        snapshot.patroni(),
        Map.of(),
        Map.of(),
        Map.of());
  }

  private static Cluster copy(Cluster it, boolean paused, long version) {
    return new Cluster(
        it.id(), it.name(), it.policy(), it.nodes(), it.term(), it.primary(), paused, version);
  }

  @Test
  void unresolvableCredentialsThrowMissingSecret() {
    assertThatThrownBy(() -> inventory.credentials(N2)).isInstanceOf(MissingSecretException.class);
  }

  private final class Stored implements MemoryInventory.Source {
    @Override
    public String revision() {
      String revision = storedOrFail().toString();
      if (concurrentChange != null) {
        stored = concurrentChange;
        concurrentChange = null;
      }
      return revision;
    }

    @Override
    public InventorySnapshot read() {
      duringRead.run();
      readCount++;
      return storedOrFail();
    }

    @Override
    public void pause(List<Cluster> clusters) {
      if (pauseFails) {
        throw new IllegalStateException("cannot execute UPDATE in a read-only transaction");
      }
      pausedClusters.addAll(clusters);
      stored = mapClusters(stored, cluster -> copy(cluster, true, cluster.version() + 1));
    }

    private InventorySnapshot storedOrFail() {
      if (databaseDown) {
        throw new IllegalStateException("connection refused");
      }
      return stored;
    }
  }

  private static final class FakeDatabase implements ControlDatabase {
    private boolean migrated = true;
    private @Nullable String failureMessage;

    @Override
    public Status status() {
      return new Status(migrated ? State.READY : State.WAITING, "");
    }

    @Override
    public void reportAvailable() {
      failureMessage = null;
    }

    @Override
    public void reportUnavailable(String reason) {
      failureMessage = reason;
    }
  }
}
