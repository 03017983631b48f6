package org.failoverdashboard.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundRobinBatcherTest {
  private static final int COUNT = 20;

  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(COUNT);
  private final List<Integer> all = IntStream.range(0, 1_000).boxed().toList();

  @Test
  void eachHasOneTurn() {
    List<Integer> had = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      had.addAll(roundRobinBatcher.next(all));
    }

    assertThat(had).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void noTurnHasManyMoreThanAnother() {
    for (int i = 0; i < COUNT; i++) {
      assertThat(roundRobinBatcher.next(all)).hasSizeBetween(20, 90);
    }
  }

  @Test
  void whoStaysKeepsItsTurnWhateverBecomesOfTheOthers() {
    List<Integer> first = roundRobinBatcher.next(all);
    for (int i = 1; i < COUNT; i++) {
      roundRobinBatcher.next(List.of());
    }

    assertThat(roundRobinBatcher.next(first)).isEqualTo(first);
  }
}
