package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/** No effect without an intent that is younger than a second. */
class StepAuthorizerTest {
  private static final Duration MAX_INTENT_AGE = Duration.ofSeconds(1);

  private final TestCluster cluster = TestCluster.deadPrimary();
  private final Map<FailoverStep, List<Node>> detachStep =
      Map.of(FailoverStep.DETACH, List.of(cluster.node("beta")));
  private final FakeWorld world = new FakeWorld(cluster);
  private final FakeTime time = new FakeTime();
  private final StepAuthorizer stepAuthorizer =
      new StepAuthorizer(
          new FailoverClaim(new UUID(0, 7), new UUID(0, 8), 8, cluster.topology(), 1),
          world,
          world,
          time,
          MAX_INTENT_AGE);

  @Test
  void authorizationFailsAfterThreeSlowIntentWrites() {
    assertThatExceptionOfType(FailoverLogException.class)
        .isThrownBy(
            () -> stepAuthorizer.recordIntent(detachStep, () -> simulateSlowRecord(MAX_INTENT_AGE)))
        .satisfies(
            failure -> assertThat(failure.kind()).isEqualTo(FailoverLogException.Kind.UNAVAILABLE));

    assertThat(time.nanos).isEqualTo(MAX_INTENT_AGE.multipliedBy(3).toNanos());
    assertThat(world.reportedSteps).isEmpty();
  }

  @Test
  void acceptsIntentWrittenJustUnderTimeLimit() throws FailoverLogException {
    stepAuthorizer.recordIntent(detachStep, () -> simulateSlowRecord(MAX_INTENT_AGE.minusNanos(1)));

    assertThat(world.reportedSteps).containsExactly("DETACH [beta]");
  }

  @Test
  void renewsExpiredIntentBeforeStep() throws Exception {
    stepAuthorizer.recordIntent(detachStep);
    time.sleep(MAX_INTENT_AGE.minusNanos(1));
    stepAuthorizer.renewIntent(FailoverStep.DETACH, cluster.node("beta"));
    assertThat(world.log).containsExactly("record [DETACH]");

    time.sleep(Duration.ofNanos(1));
    stepAuthorizer.renewIntent(FailoverStep.DETACH, cluster.node("beta"));

    assertThat(world.log).containsExactly("record [DETACH]", "record [DETACH]");
  }

  private void simulateSlowRecord(Duration duration) {
    time.sleep(duration);
  }
}
