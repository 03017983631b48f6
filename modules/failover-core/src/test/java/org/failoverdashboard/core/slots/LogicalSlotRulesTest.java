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
  private static final LogicalSlot CDC = slot("cdc", 50);
  private static final String COPY = CDC.copyName();

  private final Set<Condition> conditions = EnumSet.complementOf(EnumSet.of(Condition.DELAYED));
  private List<LogicalSlot> originals = List.of(CDC);
  private int free = 2;

  private static LogicalSlot slot(String name, int confirmed, Flag... flags) {
    return new LogicalSlot(
        name, "shop", "pgoutput", Lsn.parse("0/" + confirmed), 100, Set.of(flags));
  }

  private LogicalSlotRules with(LogicalSlot... slots) {
    return new LogicalSlotRules(originals, new LogicalSlotState(conditions, free, List.of(slots)));
  }

  @Test
  void copyIsReadyOnceTheConsumerReachesIt() {
    assertThat(with().tasks(0)).containsExactly(new Create(CDC));
    assertThat(with().losses()).containsExactly("cdc (it has not been copied yet)");
    assertThat(with(slot(COPY, 0, Flag.ACTIVE)).activatable()).isEmpty();
    assertThat(with(slot(COPY, 51)).activatable()).isEmpty();
    assertThat(with(slot(COPY, 51)).tasks(0)).isEmpty();
    assertThat(with(slot(COPY, 50)).activatable()).containsExactly(CDC);
    assertThat(with(slot(COPY, 50)).preserved()).isEmpty();
    assertThat(with(slot(COPY, 50)).tasks(0)).isEmpty();
    assertThat(with(slot(COPY, 49)).tasks(0)).containsExactly(new Advance(CDC));
  }

  @Test
  void dropsOnlyItsOwnSlots() {
    originals = List.of();

    assertThat(with(slot(COPY, 50), slot("cdc", 40), slot("failover_copy_mine", 50)).tasks(0))
        .containsExactly(new Drop(COPY, "the copy is no longer needed"));
  }

  @Test
  void dropsInvalidatedAndOversizedCopies() {
    assertThat(with(slot(COPY, 40, Flag.INVALIDATED)).tasks(0))
        .containsExactly(new Drop(COPY, "it was invalidated"));
    assertThat(with(slot(COPY, 50)).tasks(99)).singleElement().isInstanceOf(Drop.class);
    assertThat(with(slot(COPY, 50)).tasks(100)).isEmpty();
  }

  @Test
  void dropsAnActivatedSlotOnlyFromAStandby() {
    assertThat(with(slot(COPY, 40), slot("cdc", 40)).tasks(0))
        .containsExactly(new Drop("cdc", "its switchover was not completed"), new Advance(CDC));

    conditions.remove(Condition.IN_RECOVERY);
    originals = List.of();
    assertThat(with(slot(COPY, 40), slot("cdc", 40)).tasks(0))
        .containsExactly(new Drop(COPY, "the copy is no longer needed"));
  }

  @Test
  void verifiesASlotOfTheSameName() {
    assertThat(with(slot("cdc", 40)).preserved()).containsExactly(CDC);
    assertThat(with(slot("cdc", 51, Flag.SYNCED, Flag.ACTIVE)).preserved()).containsExactly(CDC);
    for (LogicalSlot unusable :
        List.of(
            slot("cdc", 51),
            slot("cdc", 40, Flag.ACTIVE),
            slot("cdc", 40, Flag.SYNCED, Flag.TEMPORARY),
            new LogicalSlot("cdc", "other", "pgoutput", CDC.confirmed(), 0, Set.of()))) {
      assertThat(with(unusable).losses()).hasSize(1);
      assertThat(with(unusable).tasks(0)).isEmpty();
    }
  }

  @Test
  void enablesFeedbackBeforeSynchronizationAndOnlyWhenNeeded() {
    originals = List.of(slot("cdc", 50, Flag.FAILOVER, Flag.TWO_PHASE));
    assertThat(with().tasks(0)).containsExactly(new Enable("sync_replication_slots"));
    conditions.remove(Condition.SENDS_FEEDBACK);
    assertThat(with().tasks(0)).containsExactly(new Enable("hot_standby_feedback"));
    originals = List.of();
    assertThat(with().tasks(0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "WAL_LEVEL_LOGICAL, wal_level",
    "DECODES_ON_STANDBY, PostgreSQL 16",
    "MAY_MANAGE_SLOTS, REPLICATION",
    "SENDS_FEEDBACK, hot_standby_feedback"
  })
  void namesTheMissingPrerequisite(Condition missing, String cause) {
    conditions.removeAll(Set.of(missing, Condition.MAY_ENABLE_FEEDBACK));

    assertThat(with().losses()).singleElement().asString().contains(cause);
    assertThat(with().tasks(0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"TWO_PHASE, two-phase", "PROTECTED_CONSUMER, superuser"})
  void reportsSlotsThatCannotMove(Flag flag, String cause) {
    originals = List.of(slot("cdc", 50, flag));

    assertThat(with(slot(COPY, 50)).losses()).singleElement().asString().contains(cause);
  }

  @Test
  void reservesASlotForTheActivation() {
    free = 1;

    assertThat(with().losses()).containsExactly("cdc (max_replication_slots is too low by 1)");
    assertThat(with().tasks(0)).isEmpty();
    assertThat(with(slot(COPY, 50)).losses()).isEmpty();
  }
}
