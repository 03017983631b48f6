package org.failoverdashboard.core.supervise.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.rejoin.RejoinQueue.Transfer;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;

class RejoinQueueTest {
  private final Map<NodeId, Long> running = new HashMap<>();
  private final RejoinQueue queue = new RejoinQueue(1, running, 0);
  private final List<String> started = new ArrayList<>();
  private final TestCluster cluster =
      TestCluster.healthy()
          .standbyNames("")
          .writes("alpha", 1000)
          .withNode("delta")
          .refuses("beta")
          .refuses("gamma")
          .fails("delta", FailureKind.TIMED_OUT);

  @Test
  void blockedCommitsGoFirst() throws FailoverLogException {
    add("delta", cluster.observations());
    add("beta", cluster.observations());
    add("gamma", blocked());

    queue.runInOrder();

    assertThat(started).containsExactly("gamma");
  }

  @Test
  void doesNotWaitForLessUrgentRejoins() {
    add("delta", cluster.observations());
    add("beta", cluster.observations());
    add("gamma", blocked());

    running.put(id("delta"), 0L);
    assertThat(queue.hasSlotFor(id("beta"))).isTrue();
    running.put(id("beta"), 0L);
    assertThat(queue.hasSlotFor(id("gamma"))).isTrue();
  }

  @Test
  void formerPrimaryOfASwitchoverDoesNotWaitForOtherRejoins() {
    running.put(id("beta"), 0L);

    assertThat(hasSlot(Transfer.MINIMAL)).isTrue();
    assertThat(hasSlot(Transfer.REWIND)).isFalse();
  }

  @Test
  void rewindPassesLongRejoinsUpToTwiceTheLimit() {
    long minuteAgo = -Duration.ofMinutes(1).toNanos();
    running.put(id("beta"), minuteAgo);
    assertThat(hasSlot(Transfer.REWIND)).isTrue();
    assertThat(hasSlot(Transfer.COPY)).isFalse();

    running.put(id("delta"), minuteAgo);
    assertThat(hasSlot(Transfer.REWIND)).isFalse();
    assertThat(hasSlot(Transfer.MINIMAL)).isTrue();
  }

  private boolean hasSlot(Transfer transfer) {
    queue.add(cluster.observations(), id("gamma"), transfer, 0, () -> {});
    return queue.hasSlotFor(id("gamma"));
  }

  private ClusterObservations blocked() {
    return TestCluster.healthy()
        .sendsTo("alpha", 1, "other", "async")
        .refuses("gamma")
        .observations();
  }

  private void add(String name, ClusterObservations observations) {
    queue.add(
        observations,
        id(name),
        Transfer.REWIND,
        0,
        () -> {
          if (queue.hasSlotFor(id(name)) && running.put(id(name), 0L) == null) {
            started.add(name);
          }
        });
  }

  private NodeId id(String name) {
    return cluster.node(name).id();
  }
}
