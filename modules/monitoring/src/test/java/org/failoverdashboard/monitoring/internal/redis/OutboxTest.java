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
class OutboxTest {
  private final Outbox outbox = new Outbox();

  @Test
  void keepsOnlyTheNewestViewOfEachCluster() throws InterruptedException {
    ClusterView orders = view("orders", 1);
    ClusterView newerOrders = view("orders", 2);
    ClusterView catalog = view("catalog", 1);
    outbox.put(orders);
    outbox.put(catalog);
    outbox.put(newerOrders);

    assertThat(outbox.take()).isEqualTo(newerOrders);
    assertThat(outbox.take()).isEqualTo(catalog);
  }

  @Test
  void changesAreTakenBeforeRenewals() throws InterruptedException {
    ClusterView renewed = view("orders", 1);
    ClusterView news = view("catalog", 1);
    outbox.renew(renewed);
    outbox.put(news);

    assertThat(outbox.take()).isEqualTo(news);
    assertThat(outbox.take()).isEqualTo(renewed);
  }

  @Test
  void renewalNeverReplacesOrFollowsQueuedChange() throws InterruptedException {
    ClusterView news = view("orders", 2);
    outbox.renew(view("orders", 1));
    outbox.put(news);
    outbox.renew(view("orders", 1));
    outbox.put(view("catalog", 1));

    assertThat(outbox.take()).isEqualTo(news);
    assertThat(outbox.take()).isEqualTo(view("catalog", 1));
  }

  @Test
  void deferredViewIsTakenAfterRelease() throws InterruptedException {
    assertThat(outbox.hold(view("orders", 1))).isTrue();
    assertThat(outbox.hold(view("orders", 2))).isFalse();
    outbox.renew(view("orders", 1));
    outbox.renew(view("catalog", 1));
    assertThat(outbox.take()).isEqualTo(view("catalog", 1));

    outbox.release(view("orders", 1).id());

    assertThat(outbox.take()).isEqualTo(view("orders", 2));
  }

  @Test
  void newerViewDiscardsDeferredView() throws InterruptedException {
    outbox.hold(view("orders", 1));
    outbox.put(view("orders", 2));
    outbox.release(view("orders", 1).id());
    outbox.renew(view("catalog", 1));

    assertThat(outbox.take()).isEqualTo(view("orders", 2));
    assertThat(outbox.take()).isEqualTo(view("catalog", 1));
  }

  @Test
  void putWakesWaitingConsumer() throws InterruptedException {
    ClusterView view = view("orders", 1);
    Thread.ofVirtual().start(() -> outbox.put(view));

    assertThat(outbox.take()).isEqualTo(view);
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
