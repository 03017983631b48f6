package org.failoverdashboard.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundRobinBatcherTest {
  private static final int BATCH_COUNT = 20;

  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(BATCH_COUNT);
  private final List<Integer> items = IntStream.range(0, 1_000).boxed().toList();

  @Test
  void returnsEachItemOncePerCycle() {
    List<Integer> returnedItems = new ArrayList<>();
    for (int i = 0; i < BATCH_COUNT; i++) {
      returnedItems.addAll(roundRobinBatcher.next(items));
    }

    assertThat(returnedItems).containsExactlyInAnyOrderElementsOf(items);
  }

  @Test
  void batchesHaveSimilarSizes() {
    for (int i = 0; i < BATCH_COUNT; i++) {
      assertThat(roundRobinBatcher.next(items)).hasSizeBetween(20, 90);
    }
  }

  @Test
  void itemKeepsItsBatchWhenOtherItemsChange() {
    List<Integer> first = roundRobinBatcher.next(items);
    for (int i = 1; i < BATCH_COUNT; i++) {
      roundRobinBatcher.next(List.of());
    }

    assertThat(roundRobinBatcher.next(first)).isEqualTo(first);
  }
}
