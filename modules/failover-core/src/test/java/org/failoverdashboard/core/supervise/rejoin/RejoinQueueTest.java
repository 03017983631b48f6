package org.failoverdashboard.core.supervise.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;

class RejoinQueueTest {
  private final Set<NodeId> running = new HashSet<>();
  private final RejoinQueue queue = new RejoinQueue(1, running);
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

    running.add(id("delta"));
    assertThat(queue.hasSlotFor(id("beta"))).isTrue();
    running.add(id("beta"));
    assertThat(queue.hasSlotFor(id("gamma"))).isTrue();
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
        0,
        () -> {
          if (queue.hasSlotFor(id(name)) && running.add(id(name))) {
            started.add(name);
          }
        });
  }

  private NodeId id(String name) {
    return cluster.node(name).id();
  }
}
