package org.failoverdashboard.history.api.past;

import org.jspecify.annotations.Nullable;

/**
 * The result of comparing the inventory tables with a replay of the inventory events. Both states
 * are canonical JSON, so equal states have equal text.
 *
 * @param told the replayed state
 * @param stored the state in the tables
 * @param first the first difference, if any
 */
public record InventoryProof(String told, String stored, @Nullable Difference first) {

  /**
   * A value that is not what was told of it.
   *
   * @param path to the value: stream, then names of fields: {@code cluster:orders/paused}
   * @param told null when nothing is told of it
   * @param stored null when it is not there
   */
  public record Difference(String path, @Nullable String told, @Nullable String stored) {}

  public boolean holds() {
    return first == null;
  }
}
