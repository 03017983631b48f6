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
  private @Nullable InventorySnapshot storedInTheMiddle;
  private boolean down;
  private int changes;
  private int readings;
  private boolean pausesFail;
  private final List<Cluster> pausedAgain = new ArrayList<>();
  private final MemoryInventory inventory =
      new MemoryInventory(
          database,
          new Stored(),
          new NodePasswords(
              new RotatingSecretCipher(Optional.empty(), Optional.empty(), new SecureRandom()),
              Map.of("PW", "secret")::get,
              new SecretFiles(Optional.empty())),
          ServerTls.WHERE_OFFERED,
          () -> changes++);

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
        Map.of());
  }

  @Test
  void controlDatabaseReplacesLocalCopyCompletely() {
    inventory.startFrom(snapshot(9, N2));
    down = true;
    inventory.refresh();
    assertThat(term()).isEqualTo(9);
    assertThat(inventory.isLocalCopy()).isTrue();
    assertThat(inventory.confirmed()).isEmpty();

    down = false;
    inventory.refresh();
    inventory.startFrom(snapshot(9, N2));
    assertThat(inventory.isLocalCopy()).isFalse();
    assertThat(inventory.confirmed()).contains(stored);
  }

  @Test
  void notifiesListenersWhenUnchangedCopyIsConfirmed() {
    inventory.startFrom(stored);
    inventory.refresh();
    assertThat(changes).isEqualTo(2);
  }

  private long term() {
    return inventory.cluster("orders").orElseThrow().term();
  }

  @Test
  void tellsOfAChangeOnlyWhenThereIsOne() {
    inventory.refresh();
    inventory.refresh();
    assertThat(changes).isEqualTo(1);
  }

  @Test
  void readsOnlyWhatMayHaveChanged() {
    inventory.refresh();
    inventory.refresh();
    assertThat(readings).isEqualTo(1);

    stored = snapshot(6, N2);
    inventory.refresh();

    assertThat(readings).isEqualTo(2);
    assertThat(term()).isEqualTo(6);
  }

  @Test
  void whatChangesWhileItIsReadIsReadOnceMore() {
    storedInTheMiddle = snapshot(6, N2);
    inventory.refresh();
    assertThat(term()).isEqualTo(6);

    inventory.refresh();
    inventory.refresh();

    assertThat(readings).isEqualTo(2);
    assertThat(changes).isEqualTo(1);
  }

  @Test
  void aReadingThatFailedIsMadeAgain() {
    down = true;
    inventory.refresh();

    down = false;
    inventory.refresh();

    assertThat(term()).isEqualTo(5);
  }

  @Test
  void asksNothingBeforeTheTablesAreThere() {
    database.migrated = false;
    inventory.refresh();
    assertThat(inventory.clusters()).isEmpty();
  }

  @Test
  void answersFromMemoryWhileTheDatabaseIsGone() {
    inventory.refresh();
    down = true;
    inventory.refresh();
    assertThat(inventory.cluster(ORDERS)).isPresent();
    assertThat(inventory.credentials(N1).password()).isEqualTo("secret");
    assertThat(database.silence).contains("connection refused");
  }

  @Test
  void aTermNeverGoesBack() {
    inventory.refresh();
    inventory.published(ORDERS, 6, N2);
    inventory.refresh();
    assertThat(term()).isEqualTo(6);
    inventory.published(ORDERS, 4, N1);
    assertThat(term()).isEqualTo(6);
    assertThat(inventory.cluster("orders").orElseThrow().primary()).isEqualTo(N2);
  }

  @Test
  void aPauseThatTheDatabaseLostIsMadeAgain() {
    InventorySnapshot before = stored;
    stored = with(before, cluster -> paused(cluster, 2));
    inventory.refresh();

    stored = before;
    pausesFail = true;
    inventory.refresh();
    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
    assertThat(database.silence).as("it answers").isNull();

    pausesFail = false;
    inventory.refresh();
    assertThat(pausedAgain).extracting(Cluster::version).containsExactly(2L);
    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
    inventory.refresh();
    assertThat(pausedAgain).hasSize(1);
  }

  @Test
  void aClusterWhosePolicyWentBackIsPaused() {
    InventorySnapshot before = stored;
    Policy watching = Policy.DEFAULT.with(PolicyField.AUTOMATIC_FAILOVER, false);
    stored = with(before, cluster -> versioned(cluster.with(watching), 2));
    inventory.refresh();

    stored = before;
    inventory.refresh();

    assertThat(inventory.cluster("orders").orElseThrow().paused()).isTrue();
  }

  @Test
  void whatIsOnlyToFindAClusterByMayBeLost() {
    InventorySnapshot before = stored;
    stored = with(before, cluster -> versioned(cluster, 2));
    inventory.refresh();

    stored = before;
    inventory.refresh();

    assertThat(pausedAgain).isEmpty();
    assertThat(inventory.cluster("orders").orElseThrow().version()).isEqualTo(1);
  }

  private static InventorySnapshot with(InventorySnapshot all, UnaryOperator<Cluster> change) {
    return new InventorySnapshot(
        all.regions(), all.clusters().stream().map(change).toList(), all.access(), all.patroni());
  }

  private static Cluster paused(Cluster it, long version) {
    return new Cluster(
        it.id(), it.name(), it.policy(), it.nodes(), it.term(), it.primary(), true, version);
  }

  private static Cluster versioned(Cluster it, long version) {
    return new Cluster(
        it.id(), it.name(), it.policy(), it.nodes(), it.term(), it.primary(), false, version);
  }

  @Test
  void aReferenceThatLeadsNowhereIsSaidWithoutAnyPassword() {
    assertThatThrownBy(() -> inventory.credentials(N2)).isInstanceOf(MissingSecretException.class);
  }

  private final class Stored implements MemoryInventory.Source {
    @Override
    public String revision() {
      String revision = answered().toString();
      if (storedInTheMiddle != null) {
        stored = storedInTheMiddle;
        storedInTheMiddle = null;
      }
      return revision;
    }

    @Override
    public InventorySnapshot read() {
      readings++;
      return answered();
    }

    @Override
    public void pause(List<Cluster> known) {
      if (pausesFail) {
        throw new IllegalStateException("cannot execute UPDATE in a read-only transaction");
      }
      pausedAgain.addAll(known);
      stored = with(stored, cluster -> paused(cluster, cluster.version() + 1));
    }

    private InventorySnapshot answered() {
      if (down) {
        throw new IllegalStateException("connection refused");
      }
      return stored;
    }
  }

  private static final class FakeDatabase implements ControlDatabase {
    private boolean migrated = true;
    private @Nullable String silence;

    @Override
    public Status status() {
      return new Status(migrated ? State.READY : State.WAITING, "");
    }

    @Override
    public void reportAvailable() {
      silence = null;
    }

    @Override
    public void reportUnavailable(String reason) {
      silence = reason;
    }
  }
}
