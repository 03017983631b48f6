package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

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

  private final TestCluster isolated = TestCluster.dead("").maxLossBytes(1 << 20).mayLive();
  private final Set<Hook> failing = EnumSet.noneOf(Hook.class);
  private final World hooked = new World();

  private final class World extends FakeWorld implements HookRunner {

    World() {
      super(isolated);
    }

    @Override
    public HookRunner hooks() {
      return this;
    }

    @Override
    public boolean isResponding(NodeId node) {
      return !server("alpha").down && !server("alpha").silent;
    }

    @Override
    public boolean has(Hook hook, Cluster of) {
      return true;
    }

    @Override
    public Optional<String> run(
        Hook hook, FailoverClaim claim, Map<String, String> values, BooleanSupplier proceed) {
      call(hook.name());
      assertThat(values.keySet()).containsAll(hook.placeholders());
      return proceed.getAsBoolean() && !failing.contains(hook)
          ? Optional.empty()
          : Optional.of("failed");
    }
  }

  private FailoverResult run(TestCluster of) throws InterruptedException {
    return failover(of, hooked).resume(hooked.progress(claim(of)));
  }

  @Test
  void fencesBeforeThePromotionAndIgnoresAFailureAfterIt() throws InterruptedException {
    failing.add(Hook.AFTER_PROMOTION);

    run(isolated);

    assertThat(hooked.log)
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
  void aFailureEndsTheFailoverOfAnUnresponsivePrimary(Hook hook, String rule)
      throws InterruptedException {
    hooked.server("alpha").down = false;
    hooked.server("alpha").silent = true;
    failing.add(hook);

    assertThat(run(isolated))
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class, end -> assertThat(end.rule()).isEqualTo(rule));
    assertThat(hooked.promotions).isEmpty();
    assertThat(hooked.log).containsSubsequence("restore beta", "AFTER_FAILURE", "record ABANDONED");
    assertThat(hooked.log.contains("FENCE")).isEqualTo(hook == Hook.FENCE);
  }

  @Test
  void aCrashedPrimaryIsReplacedEvenIfTheFenceFails() throws InterruptedException {
    failing.add(Hook.FENCE);

    run(TestCluster.dead("").maxLossBytes(1 << 20));

    assertThat(hooked.log).containsSubsequence("FENCE", "record COMPLETED");
  }

  @Test
  void aSynchronousQuorumNeedsNoFenceCommand() throws InterruptedException {
    run(cluster.mayLive());

    assertThat(hooked.log).contains("record COMPLETED").doesNotContain("FENCE");
  }

  @Test
  void theDataLossLimitStillApplies() throws InterruptedException {
    run(isolated.maxLossBytes(0));

    assertThat(hooked.log).contains("record ABANDONED").doesNotContain("FENCE");
  }

  @ParameterizedTest
  @EnumSource(names = {"BEFORE_PROMOTION", "FENCE"})
  void aPauseDuringACommandPreventsThePromotion(Hook hook) throws InterruptedException {
    hooked.onCall(
        hook.name(), () -> hooked.objection = new GuardVeto("paused", "paused", "resume"));

    assertThat(run(isolated)).isEqualTo(new FailoverResult.Abandoned("vetoed", "paused"));
    assertThat(hooked.log.contains("FENCE")).isEqualTo(hook == Hook.FENCE);
  }

  @Test
  void aReturningPrimaryIsReadOnlyUntilTheRollback() throws InterruptedException {
    hooked.onCall("FENCE", () -> hooked.server("alpha").down = false);
    failing.add(Hook.FENCE);

    run(isolated);

    assertThat(hooked.log).containsSubsequence("FENCE", "fence alpha", "lift alpha");
    assertThat(hooked.server("alpha").fenced).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"BEFORE_PROMOTION, 1", "FENCE, 2", "AFTER_PROMOTION, 1"})
  void theNextLeaderRepeatsAnInterruptedCommand(String hook, int fences)
      throws InterruptedException {
    hooked.onCall(hook, () -> hooked.leading = false);
    assertThat(run(isolated)).isInstanceOf(FailoverResult.Suspended.class);
    hooked.leading = true;

    assertThat(run(isolated)).isInstanceOf(FailoverResult.Completed.class);
    assertThat(hooked.log).filteredOn(hook::equals).hasSize(2);
    assertThat(hooked.log).filteredOn("FENCE"::equals).hasSize(fences);
    assertThat(hooked.promotions).containsExactly("beta");
  }

  @Test
  void aReplacementCandidateNeedsItsOwnApproval() throws InterruptedException {
    hooked.server("beta").heldUp = true;

    run(isolated);

    assertThat(hooked.log)
        .containsSubsequence("promote beta", "BEFORE_PROMOTION", "promote gamma")
        .containsOnlyOnce("FENCE");
  }
}
