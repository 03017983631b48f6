package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FailoverHooksTest extends DeadPrimary {

  private final TestCluster isolatedCluster =
      TestCluster.deadPrimary("").maxLossBytes(1 << 20).primaryMayBeAlive();
  private final Set<Hook> failingHooks = EnumSet.noneOf(Hook.class);
  private final World hookWorld = new World();

  private final class World extends FakeWorld implements HookRunner {

    World() {
      super(isolatedCluster);
    }

    @Override
    public HookRunner hooks() {
      return this;
    }

    @Override
    public boolean isResponding(NodeId node) {
      return !server("alpha").down && !server("alpha").unresponsive;
    }

    @Override
    public boolean has(Hook hook, Cluster hookCluster) {
      return true;
    }

    @Override
    public Optional<String> run(
        Hook hook, FailoverClaim claim, Map<String, String> values, BooleanSupplier mayProceed) {
      call(hook.name());
      assertThat(values.keySet()).containsAll(hook.placeholders());
      return mayProceed.getAsBoolean() && !failingHooks.contains(hook)
          ? Optional.empty()
          : Optional.of("failed");
    }
  }

  private FailoverResult runFailover(TestCluster testCluster) throws InterruptedException {
    return failover(testCluster, hookWorld).resume(hookWorld.progress(claim(testCluster)));
  }

  @Test
  void runsFenceHookBeforePromotionAndIgnoresLaterHookFailure() throws InterruptedException {
    failingHooks.add(Hook.AFTER_PROMOTION);

    runFailover(isolatedCluster);

    assertThat(hookWorld.log)
        .containsSubsequence(
            "BEFORE_PROMOTION",
            "FENCE",
            "promote beta",
            "published beta",
            "AFTER_PROMOTION",
            "record COMPLETED")
        .doesNotContain("AFTER_FAILURE");
  }

  @ParameterizedTest
  @CsvSource({"FENCE, fence-failed", "BEFORE_PROMOTION, hook-vetoed"})
  void hookFailureAbandonsFailoverOfUnresponsivePrimary(Hook hook, String rule)
      throws InterruptedException {
    hookWorld.server("alpha").down = false;
    hookWorld.server("alpha").unresponsive = true;
    failingHooks.add(hook);

    assertThat(abandoned(runFailover(isolatedCluster)).rule()).isEqualTo(rule);
    assertThat(hookWorld.promotions).isEmpty();
    assertThat(hookWorld.log)
        .containsSubsequence("restore beta", "AFTER_FAILURE", "record ABANDONED");
    assertThat(hookWorld.log.contains("FENCE")).isEqualTo(hook == Hook.FENCE);
  }

  @Test
  void aCrashedPrimaryIsReplacedEvenIfTheFenceFails() throws InterruptedException {
    failingHooks.add(Hook.FENCE);

    runFailover(TestCluster.deadPrimary("").maxLossBytes(1 << 20));

    assertThat(hookWorld.log).containsSubsequence("FENCE", "record COMPLETED");
  }

  @Test
  void aSynchronousQuorumNeedsNoFenceCommand() throws InterruptedException {
    runFailover(cluster.primaryMayBeAlive());

    assertThat(hookWorld.log).contains("record COMPLETED").doesNotContain("FENCE");
  }

  @Test
  void dataLossLimitAppliesDespiteFenceHook() throws InterruptedException {
    runFailover(isolatedCluster.maxLossBytes(0));

    assertThat(hookWorld.log).contains("record ABANDONED").doesNotContain("FENCE");
  }

  @ParameterizedTest
  @EnumSource(names = {"BEFORE_PROMOTION", "FENCE"})
  void pausingClusterDuringHookPreventsPromotion(Hook hook) throws InterruptedException {
    hookWorld.onCall(
        hook.name(), () -> hookWorld.veto = new GuardVeto("paused", "paused", "resume"));

    assertThat(runFailover(isolatedCluster))
        .isEqualTo(new FailoverResult.Abandoned("vetoed", "paused"));
    assertThat(hookWorld.log.contains("FENCE")).isEqualTo(hook == Hook.FENCE);
  }

  @Test
  void aReturningPrimaryIsReadOnlyUntilTheRollback() throws InterruptedException {
    hookWorld.onCall("FENCE", () -> hookWorld.server("alpha").down = false);
    failingHooks.add(Hook.FENCE);

    runFailover(isolatedCluster);

    assertThat(hookWorld.log).containsSubsequence("FENCE", "fence alpha", "lift alpha");
    assertThat(hookWorld.server("alpha").fenced).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"BEFORE_PROMOTION, 1", "FENCE, 2", "AFTER_PROMOTION, 1"})
  void nextLeaderRepeatsInterruptedHook(String hook, int fenceCount) throws InterruptedException {
    hookWorld.onCall(hook, () -> hookWorld.leading = false);
    assertThat(runFailover(isolatedCluster)).isInstanceOf(FailoverResult.Suspended.class);
    hookWorld.leading = true;

    assertCompleted(runFailover(isolatedCluster));
    assertThat(hookWorld.log).filteredOn(hook::equals).hasSize(2);
    assertThat(hookWorld.log).filteredOn("FENCE"::equals).hasSize(fenceCount);
    assertThat(hookWorld.promotions).containsExactly("beta");
  }

  @Test
  void beforePromotionHookRunsAgainForReplacementCandidate() throws InterruptedException {
    hookWorld.server("beta").backlog = 500;

    runFailover(isolatedCluster);

    assertThat(hookWorld.log)
        .containsSubsequence(
            "BEFORE_PROMOTION", "FENCE", "replay beta", "BEFORE_PROMOTION", "promote gamma")
        .containsOnlyOnce("FENCE");
  }
}
