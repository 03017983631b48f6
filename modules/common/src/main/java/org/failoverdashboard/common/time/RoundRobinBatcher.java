package org.failoverdashboard.common.time;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Splits periodic work into rotating batches to avoid load spikes.
 *
 * <p>Invariant: each item appears exactly once per full rotation, even if other items are added or
 * removed.
 */
public final class RoundRobinBatcher {
  private final int batchCount;
  private final AtomicInteger nextBatch = new AtomicInteger();

  /**
   * @param batchCount at least one
   */
  public RoundRobinBatcher(int batchCount) {
    this.batchCount = batchCount;
  }

  /** Returns the next batch. */
  public <T extends Object> List<T> next(Collection<T> items) {
    return next(items, item -> item);
  }

  /**
   * Returns the next batch.
   *
   * @param id returns an item's stable identity
   */
  public <T extends Object> List<T> next(Collection<T> items, Function<T, Object> id) {
    int batchIndex = Math.floorMod(nextBatch.getAndIncrement(), batchCount);
    return items.stream()
        .filter(item -> Math.floorMod(mixHash(id.apply(item)), batchCount) == batchIndex)
        .toList();
  }

  /** Mixes the hash, because ids created close together differ in few bits. */
  private static int mixHash(Object id) {
    int hash = id.hashCode() * 0x9E37_79B1;
    return hash ^ hash >>> 16;
  }
}
