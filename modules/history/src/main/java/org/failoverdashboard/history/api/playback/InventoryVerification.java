package org.failoverdashboard.history.api.playback;

import org.jspecify.annotations.Nullable;

/**
 * The result of comparing the inventory tables with a replay of the inventory events. Both states
 * are canonical JSON, so equal states have equal text.
 *
 * @param replayed the replayed state
 * @param stored the state in the tables
 * @param first the first difference, if any
 */
public record InventoryVerification(String replayed, String stored, @Nullable Difference first) {

  /**
   * A value that differs between the events and the tables.
   *
   * @param path such as {@code cluster:orders/paused}
   * @param replayed the replayed value, if any
   * @param stored the stored value, if any
   */
  public record Difference(String path, @Nullable String replayed, @Nullable String stored) {}

  public boolean consistent() {
    return first == null;
  }
}
