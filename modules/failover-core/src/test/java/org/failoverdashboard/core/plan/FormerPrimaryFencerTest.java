package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/** What is under way with the old primary while everything else goes on. */
class FormerPrimaryFencerTest {
  private final TestCluster cluster = TestCluster.deadPrimary();
  private final FakeWorld world = new FakeWorld(cluster);
  private final FakeTime time = new FakeTime();
  private final Later later = new Later();
  private final FormerPrimaryFencer fencer = createFencer(later);

  @Test
  void stopsFencingWhenCancelled() throws InterruptedException {
    fencer.retryFor(Duration.ofSeconds(1));
    world.server("alpha").down = false;

    fencer.cancel();

    assertThat(world.log).isEmpty();
    assertThat(later.canceledCount).isEqualTo(1);
  }

  @Test
  void cancelsFirstFencingAttempt() throws InterruptedException {
    fencer.tryToFence();

    fencer.cancel();

    assertThat(later.canceledCount).isEqualTo(1);
  }

  @Test
  void startsInitialFencingAttemptOnlyOnce() throws InterruptedException {
    fencer.tryToFence();
    fencer.tryToFence();

    assertThat(later.startedCount).isEqualTo(1);
  }

  /** At 250, at 500 and at 750 ms, which is the end: it has just been tried. */
  @Test
  void retriesFencingUntilDeadline() {
    createFencer(world).retryFor(Duration.ofMillis(750));

    assertThat(world.log).filteredOn("fence alpha"::equals).hasSize(3);
    assertThat(time.nanos).isEqualTo(Duration.ofMillis(750).toNanos());
  }

  @Test
  void stopsRetryingOnceFenced() {
    world.server("alpha").down = false;

    createFencer(world).retryFor(Duration.ofMillis(750));

    assertThat(world.log).filteredOn("fence alpha"::equals).hasSize(1);
    assertThat(time.nanos).isEqualTo(Duration.ofMillis(250).toNanos());
  }

  private FormerPrimaryFencer createFencer(ParallelExecutor parallelExecutor) {
    FailoverClaim claim =
        new FailoverClaim(new UUID(0, 7), new UUID(0, 8), 8, cluster.topology(), 1);
    StepAuthorizer stepAuthorizer =
        new StepAuthorizer(claim, world, world, time, StepTimeouts.DEFAULT.intent());
    world.intents.add(FailoverStep.FENCE + " alpha");
    return new FormerPrimaryFencer(
        cluster.topology(), world, parallelExecutor, stepAuthorizer, time);
  }

  /** Runs a started task only when it is awaited or canceled. */
  private static final class Later implements ParallelExecutor {
    int startedCount;
    int canceledCount;

    @Override
    public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
      startedCount++;
      return new Pending<>() {
        @Override
        public Map<Node, T> await() throws InterruptedException {
          Map<Node, T> results = new HashMap<>();
          for (Node node : nodes) {
            try {
              results.put(node, task.with(node));
            } catch (NodeOperationException failure) {
              results.remove(node);
            }
          }
          return results;
        }

        @Override
        public void cancel() throws InterruptedException {
          canceledCount++;
          await();
        }
      };
    }
  }
}
