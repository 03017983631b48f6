package org.failoverdashboard.simulation.postgres;

/**
 * One commit in the write-ahead log. Two logs that hold the same row agree on everything before it.
 */
public final class WalRecord {
  private final long id;
  private final Timeline timeline;
  private final String label;

  WalRecord(long id, Timeline timeline, String label) {
    this.id = id;
    this.timeline = timeline;
    this.label = label;
  }

  public int timelineId() {
    return timeline.id();
  }

  Timeline timeline() {
    return timeline;
  }

  boolean hasLabel(String other) {
    return label.equals(other);
  }

  @Override
  public String toString() {
    return label + "#" + id + "@" + timeline.id();
  }
}
