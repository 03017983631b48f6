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
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final TestCluster cluster = TestCluster.dead();
  private final Map<FailoverStep, List<Node>> cut =
      Map.of(FailoverStep.CUT, List.of(cluster.node("beta")));
  private final FakeWorld world = new FakeWorld(cluster);
  private final FakeTime time = new FakeTime();
  private final StepAuthorizer stepAuthorizer =
      new StepAuthorizer(
          new FailoverClaim(new UUID(0, 7), new UUID(0, 8), 8, cluster.electorate(), 1),
          world,
          world,
          time,
          FRESH);

  @Test
  void failsAfterThreeSlowWrites() {
    assertThatExceptionOfType(FailoverLogException.class)
        .isThrownBy(() -> stepAuthorizer.recordIntent(cut, () -> recordTakes(FRESH)))
        .satisfies(
            slow -> assertThat(slow.kind()).isEqualTo(FailoverLogException.Kind.UNAVAILABLE));

    assertThat(time.nanos).isEqualTo(FRESH.multipliedBy(3).toNanos());
    assertThat(world.told).isEmpty();
  }

  @Test
  void acceptsWriteJustUnderTimeLimit() throws FailoverLogException {
    stepAuthorizer.recordIntent(cut, () -> recordTakes(FRESH.minusNanos(1)));

    assertThat(world.told).containsExactly("CUT [beta]");
  }

  @Test
  void renewsExpiredIntentBeforeStep() throws Exception {
    stepAuthorizer.recordIntent(cut);
    time.sleep(FRESH.minusNanos(1));
    stepAuthorizer.renew(FailoverStep.CUT, cluster.node("beta"));
    assertThat(world.log).containsExactly("record [CUT]");

    time.sleep(Duration.ofNanos(1));
    stepAuthorizer.renew(FailoverStep.CUT, cluster.node("beta"));

    assertThat(world.log).containsExactly("record [CUT]", "record [CUT]");
  }

  private void recordTakes(Duration duration) {
    time.sleep(duration);
  }
}
