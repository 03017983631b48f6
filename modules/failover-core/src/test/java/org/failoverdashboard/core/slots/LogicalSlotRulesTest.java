package org.failoverdashboard.core.slots;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.slots.LogicalSlot.Flag;
import org.failoverdashboard.core.slots.LogicalSlotRules.Advance;
import org.failoverdashboard.core.slots.LogicalSlotRules.Create;
import org.failoverdashboard.core.slots.LogicalSlotRules.Drop;
import org.failoverdashboard.core.slots.LogicalSlotRules.Enable;
import org.failoverdashboard.core.slots.LogicalSlotState.Condition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogicalSlotRulesTest {
  private static final LogicalSlot CDC_SLOT = slot("cdc", 50);
  private static final String COPY_NAME = CDC_SLOT.copyName();

  private final Set<Condition> conditions = EnumSet.complementOf(EnumSet.of(Condition.DELAYED));
  private List<LogicalSlot> originals = List.of(CDC_SLOT);
  private int freeSlots = 2;

  private static LogicalSlot slot(String name, int confirmedLsn, Flag... flags) {
    return new LogicalSlot(
        name, "shop", "pgoutput", Lsn.parse("0/" + confirmedLsn), 100, Set.of(flags));
  }

  private LogicalSlotRules rulesWith(LogicalSlot... slots) {
    return new LogicalSlotRules(
        originals, new LogicalSlotState(conditions, freeSlots, List.of(slots)));
  }

  @Test
  void slotCopyIsReadyOnceConsumerReachesItsPosition() {
    assertThat(rulesWith().tasks(0)).containsExactly(new Create(CDC_SLOT));
    assertThat(rulesWith().losses()).containsExactly("cdc (it has not been copied yet)");
    assertThat(rulesWith(slot(COPY_NAME, 0, Flag.ACTIVE)).activatable()).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 51)).activatable()).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 51)).tasks(0)).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 50)).activatable()).containsExactly(CDC_SLOT);
    assertThat(rulesWith(slot(COPY_NAME, 50)).preserved()).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 50)).tasks(0)).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 49)).tasks(0)).containsExactly(new Advance(CDC_SLOT));
  }

  @Test
  void dropsOnlySlotCopiesItCreated() {
    originals = List.of();

    assertThat(
            rulesWith(slot(COPY_NAME, 50), slot("cdc", 40), slot("failover_copy_mine", 50))
                .tasks(0))
        .containsExactly(new Drop(COPY_NAME, "the copy is no longer needed"));
  }

  @Test
  void dropsInvalidatedAndOversizedSlotCopies() {
    assertThat(rulesWith(slot(COPY_NAME, 40, Flag.INVALIDATED)).tasks(0))
        .containsExactly(new Drop(COPY_NAME, "it was invalidated"));
    assertThat(rulesWith(slot(COPY_NAME, 50)).tasks(99)).singleElement().isInstanceOf(Drop.class);
    assertThat(rulesWith(slot(COPY_NAME, 50)).tasks(100)).isEmpty();
  }

  @Test
  void dropsAnActivatedSlotOnlyFromAStandby() {
    assertThat(rulesWith(slot(COPY_NAME, 40), slot("cdc", 40)).tasks(0))
        .containsExactly(
            new Drop("cdc", "its switchover was not completed"), new Advance(CDC_SLOT));

    conditions.remove(Condition.IN_RECOVERY);
    originals = List.of();
    assertThat(rulesWith(slot(COPY_NAME, 40), slot("cdc", 40)).tasks(0))
        .containsExactly(new Drop(COPY_NAME, "the copy is no longer needed"));
  }

  @Test
  void existingSlotWithSameNameMustBeUsable() {
    assertThat(rulesWith(slot("cdc", 40)).preserved()).containsExactly(CDC_SLOT);
    assertThat(rulesWith(slot("cdc", 51, Flag.SYNCED, Flag.ACTIVE)).preserved())
        .containsExactly(CDC_SLOT);
    for (LogicalSlot unusableSlot :
        List.of(
            slot("cdc", 51),
            slot("cdc", 40, Flag.ACTIVE),
            slot("cdc", 40, Flag.SYNCED, Flag.TEMPORARY),
            new LogicalSlot("cdc", "other", "pgoutput", CDC_SLOT.confirmed(), 0, Set.of()))) {
      assertThat(rulesWith(unusableSlot).losses()).hasSize(1);
      assertThat(rulesWith(unusableSlot).tasks(0)).isEmpty();
    }
  }

  @Test
  void enablesHotStandbyFeedbackBeforeSlotSyncOnlyWhenNeeded() {
    originals = List.of(slot("cdc", 50, Flag.FAILOVER, Flag.TWO_PHASE));
    assertThat(rulesWith().tasks(0)).containsExactly(new Enable("sync_replication_slots"));
    conditions.remove(Condition.SENDS_FEEDBACK);
    assertThat(rulesWith().tasks(0)).containsExactly(new Enable("hot_standby_feedback"));
    originals = List.of();
    assertThat(rulesWith().tasks(0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "WAL_LEVEL_LOGICAL, wal_level",
    "DECODES_ON_STANDBY, PostgreSQL 16",
    "MAY_MANAGE_SLOTS, REPLICATION",
    "SENDS_FEEDBACK, hot_standby_feedback"
  })
  void reportsMissingPrerequisiteForPreservingSlots(Condition missingCondition, String cause) {
    conditions.removeAll(Set.of(missingCondition, Condition.MAY_ENABLE_FEEDBACK));

    assertThat(rulesWith().losses()).singleElement().asString().contains(cause);
    assertThat(rulesWith().tasks(0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"TWO_PHASE, two-phase", "PROTECTED_CONSUMER, superuser"})
  void reportsSlotsThatCannotMoveToStandby(Flag flag, String cause) {
    originals = List.of(slot("cdc", 50, flag));

    assertThat(rulesWith(slot(COPY_NAME, 50)).losses()).singleElement().asString().contains(cause);
  }

  @Test
  void requiresFreeSlotForActivatingSlotCopy() {
    freeSlots = 1;

    assertThat(rulesWith().losses()).containsExactly("cdc (max_replication_slots is too low by 1)");
    assertThat(rulesWith().tasks(0)).isEmpty();
    assertThat(rulesWith(slot(COPY_NAME, 50)).losses()).isEmpty();
  }
}
