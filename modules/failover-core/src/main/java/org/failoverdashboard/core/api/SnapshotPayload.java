package org.failoverdashboard.core.api;

import java.util.Map;

/**
 * Converts a snapshot to and from an event payload, so that a decision can be replayed. The payload
 * holds only strings, numbers, booleans, lists and maps. Intervals between monotonic timestamps are
 * preserved.
 */
public final class SnapshotPayload {
  private SnapshotPayload() {}

  public static Map<String, Object> of(DecisionSnapshot snapshot) {
    return RecordMaps.write(snapshot);
  }

  /**
   * Reads a payload written by {@link #of}, also after a JSON round trip.
   *
   * @throws IllegalArgumentException if an incompatible version wrote it
   */
  public static DecisionSnapshot read(Map<?, ?> payload) {
    return RecordMaps.read(payload, DecisionSnapshot.class);
  }
}
