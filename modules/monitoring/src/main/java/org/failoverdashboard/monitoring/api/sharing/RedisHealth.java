package org.failoverdashboard.monitoring.api.sharing;

/** Whether this observer can share its live state with the others. */
public interface RedisHealth {
  /**
   * Whether Redis answers now. Returns within 300 ms and remembers its answer for at most one
   * second, so that health checks can ask as often as they like.
   */
  boolean available();
}
