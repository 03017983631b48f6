package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(10)
class ViewWriteQueueTest {
  private final ViewWriteQueue viewWriteQueue = new ViewWriteQueue();

  @Test
  void keepsOnlyTheNewestViewOfEachCluster() throws InterruptedException {
    ClusterView orders = view("orders", 1);
    ClusterView newerOrders = view("orders", 2);
    ClusterView catalog = view("catalog", 1);
    viewWriteQueue.put(orders);
    viewWriteQueue.put(catalog);
    viewWriteQueue.put(newerOrders);

    assertThat(viewWriteQueue.take()).isEqualTo(newerOrders);
    assertThat(viewWriteQueue.take()).isEqualTo(catalog);
  }

  @Test
  void changedViewsAreDequeuedBeforeRenewals() throws InterruptedException {
    ClusterView renewedView = view("orders", 1);
    ClusterView changedView = view("catalog", 1);
    viewWriteQueue.renew(renewedView);
    viewWriteQueue.put(changedView);

    assertThat(viewWriteQueue.take()).isEqualTo(changedView);
    assertThat(viewWriteQueue.take()).isEqualTo(renewedView);
  }

  @Test
  void renewalNeverReplacesOrFollowsQueuedChange() throws InterruptedException {
    ClusterView changedView = view("orders", 2);
    viewWriteQueue.renew(view("orders", 1));
    viewWriteQueue.put(changedView);
    viewWriteQueue.renew(view("orders", 1));
    viewWriteQueue.put(view("catalog", 1));

    assertThat(viewWriteQueue.take()).isEqualTo(changedView);
    assertThat(viewWriteQueue.take()).isEqualTo(view("catalog", 1));
  }

  @Test
  void deferredViewIsDequeuedOnceReleased() throws InterruptedException {
    assertThat(viewWriteQueue.defer(view("orders", 1))).isTrue();
    assertThat(viewWriteQueue.defer(view("orders", 2))).isFalse();
    viewWriteQueue.renew(view("orders", 1));
    viewWriteQueue.renew(view("catalog", 1));
    assertThat(viewWriteQueue.take()).isEqualTo(view("catalog", 1));

    viewWriteQueue.release(view("orders", 1).id());

    assertThat(viewWriteQueue.take()).isEqualTo(view("orders", 2));
  }

  @Test
  void newerViewDiscardsDeferredView() throws InterruptedException {
    viewWriteQueue.defer(view("orders", 1));
    viewWriteQueue.put(view("orders", 2));
    viewWriteQueue.release(view("orders", 1).id());
    viewWriteQueue.renew(view("catalog", 1));

    assertThat(viewWriteQueue.take()).isEqualTo(view("orders", 2));
    assertThat(viewWriteQueue.take()).isEqualTo(view("catalog", 1));
  }

  @Test
  void putWakesWaitingConsumer() throws InterruptedException {
    ClusterView view = view("orders", 1);
    Thread.ofVirtual().start(() -> viewWriteQueue.put(view));

    assertThat(viewWriteQueue.take()).isEqualTo(view);
  }

  private static ClusterView view(String name, long term) {
    return new ClusterView(
        new ClusterId(
            UUID.nameUUIDFromBytes(name.getBytes(java.nio.charset.StandardCharsets.UTF_8))),
        name,
        term,
        null,
        new Diagnosis(Diagnosis.Kind.UNKNOWN, null, ""),
        false,
        List.of(),
        List.of(),
        Instant.EPOCH);
  }
}
