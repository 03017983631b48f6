package org.failoverdashboard.simulation.postgres;

/**
 * One commit in the write-ahead log. Two logs that hold the same row agree on everything before it.
 */
public final class WalRecord {
  private final long id;
  private final int timeline;
  private final String what;

  WalRecord(long id, int timeline, String what) {
    this.id = id;
    this.timeline = timeline;
    this.what = what;
  }

  public int timeline() {
    return timeline;
  }

  boolean is(String other) {
    return what.equals(other);
  }

  @Override
  public String toString() {
    return what + "#" + id + "@" + timeline;
  }
}
