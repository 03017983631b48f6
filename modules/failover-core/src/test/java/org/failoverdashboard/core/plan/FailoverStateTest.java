package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.failoverdashboard.core.plan.FailoverState.Trigger;
import org.junit.jupiter.api.Test;

final class FailoverStateTest extends DeadPrimary {
  @Test
  void aRecordedPromotionNeverLeadsToARollback() {
    assertThat(FailoverState.values())
        .filteredOn(FailoverState::isPromotionRecorded)
        .isNotEmpty()
        .allSatisfy(state ->
            assertThat(state.transitions().values()).allMatch(FailoverState::isPromotionRecorded));
    assertThatIllegalStateException()
        .isThrownBy(() -> FailoverState.RECORDING_PROMOTION.nextState(Trigger.ROLL_BACK));
  }

  @Test
  void cancelsRepointTasksWhenTheControlDatabaseFailsAfterThePromotion()
      throws InterruptedException {
    world.onCall("record PUBLISH beta", () -> world.databaseDown = true);
    Failover failover = failover();

    assertThat(failover.resume(FailoverProgress.NONE)).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(failover.state()).isEqualTo(FailoverState.PROMOTING);
    assertThat(world.log).containsSubsequence("record PUBLISH beta", "cancelled [gamma]");
  }
}
